package io.omnipaxos.internal.operations.actions;

import io.omnipaxos.internal.jobs.runtime.KeyText;
import io.omnipaxos.spring.actuate.ActionDescription;
import java.security.Principal;
import java.util.Comparator;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes one line for a write action. It knows no action, and logs whatever fields were sent.
 *
 * @param receiver the endpoint or the live view, in words
 * @param fields as the client has sent them, including the action
 */
record ActionLog(@Nullable Principal user, String receiver, Map<String, ?> fields) {

    private static final Logger LOG = LoggerFactory.getLogger("io.omnipaxos.actions");
    private static final Pattern CREDENTIALS = Pattern.compile("://[^/@\\s]+@");
    private static final Pattern PLAIN_NAME = Pattern.compile("\\w{1,40}");
    private static final int MAX_FIELDS = 20;

    /** Written first, so that a client cannot push them out of the line with other fields. */
    private static final Set<String> TARGETS =
            Set.of("action", "from", "id", "job", "key", "name", "node", "time", "to", "token");

    private static final int MAX_LENGTH = 600;

    /** Performs the action, and logs it if it throws. */
    <T> T perform(Supplier<T> action) {
        try {
            return action.get();
        } catch (RuntimeException failure) {
            write("FAILED " + quoted(failure));
            throw failure;
        }
    }

    void answered(int status, @Nullable Object body) {
        write("status " + status
                + (body instanceof ActionDescription answer
                        ? " " + answer.outcome() + " " + quoted(answer.message())
                        : ""));
    }

    private void write(String result) {
        LOG.info(
                "{} sent {} to {}: {}",
                user == null ? "An unauthenticated client" : "User " + quoted(user.getName()),
                new TreeMap<>(fields)
                        .entrySet().stream()
                                .sorted(Comparator.comparing(field -> !TARGETS.contains(field.getKey())))
                                .limit(MAX_FIELDS)
                                .map(field -> name(field.getKey()) + "=" + quoted(field.getValue()))
                                .collect(Collectors.joining(", ", "{", "}")),
                receiver,
                result);
    }

    private static String name(String field) {
        return PLAIN_NAME.matcher(field).matches() ? field : quoted(field);
    }

    /** The text can end neither its quotes nor its line. */
    private static String quoted(@Nullable Object value) {
        String text = KeyText.cut(CREDENTIALS.matcher(String.valueOf(value)).replaceAll("://***@"), MAX_LENGTH);
        return '"' + KeyText.printable(text.replace("\\", "\\\\").replace("\"", "\\\"")) + '"';
    }
}
