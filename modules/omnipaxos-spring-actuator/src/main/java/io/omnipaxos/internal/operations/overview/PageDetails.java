package io.omnipaxos.internal.operations.overview;

import io.omnipaxos.internal.support.keys.KeyNames;
import java.security.Principal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/** Decides who sees keys and the messages of exceptions in the live view. Both can contain personal data and credentials. */
public final class PageDetails {

    private static final String HIDDEN = "(hidden)";
    private static final String NOTICE =
            "keys and messages are shown only to authenticated users, unless omnipaxos.dashboard.show-details is always";
    private static final Set<String> SECTIONS_WITHOUT_KEYS =
            Set.of("overview", "jobs", "job", "unfinished", "names", "run-once");
    private static final Pattern EXCEPTION = Pattern.compile("[\\w.$]*(Exception|Error)\\b");
    private static final JsonMapper JSON = JsonMapper.shared();

    private final boolean always;

    /** @param always whether users see the details without authentication too */
    public PageDetails(boolean always) {
        this.always = always;
    }

    /** Spring Security can give anonymous users a principal. */
    public boolean areShownTo(@Nullable Principal user) {
        return always || (user != null && !user.getClass().getSimpleName().equals("AnonymousAuthenticationToken"));
    }

    /** Returns the response to a read that the user may not make, or null. Its status is that of a hidden health component. */
    public @Nullable Reply refusal(String section, Map<String, String> query, @Nullable Principal user) {
        boolean hasKeys = !SECTIONS_WITHOUT_KEYS.contains(section)
                || !query.getOrDefault("key", "").isEmpty()
                || KeyNames.keyOf(query.getOrDefault("job", "")) != null;
        return hasKeys && !areShownTo(user) ? new Reply(404, Map.of("message", NOTICE)) : null;
    }

    /** Writes a response as JSON, without what the user may not see. */
    public byte[] write(Object body, @Nullable Principal user) {
        byte[] json = JSON.writeValueAsBytes(body);
        return areShownTo(user) ? json : JSON.writeValueAsBytes(hide("", JSON.readValue(json, Object.class)));
    }

    private static Object hide(String field, Object value) {
        if (value instanceof Map<?, ?> members) {
            Map<Object, @Nullable Object> shown = new LinkedHashMap<>();
            members.forEach((name, member) ->
                    shown.put(name, member == null ? null : hide(nameOf(field, name), member)));
            return shown;
        } else if (value instanceof List<?> items) {
            return items.stream().map(item -> hide(field, item)).toList();
        } else if (!(value instanceof String text)) {
            return value;
        } else {
            return switch (field) {
                case "error", "rootCause", "listingError", "lastFailure" -> exceptionOf(text);
                case "key", "lock", "frames", "work", "runningWork", "events.reason", "changes.reason" -> HIDDEN;
                case "problems.message", "problem.message", "problem", "advice" -> NOTICE;
                default -> text;
            };
        }
    }

    /** Some names are used for several things, which only their parent tells apart. */
    private static String nameOf(String parent, Object name) {
        return name.equals("reason") || name.equals("message") || parent.equals("peers")
                ? parent + "." + name
                : name.toString();
    }

    private static String exceptionOf(String error) {
        Matcher type = EXCEPTION.matcher(error);
        return type.lookingAt() ? type.group() : HIDDEN;
    }
}
