package io.omnipaxos.spring.docs;

import static java.util.stream.Collectors.joining;

import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.springframework.util.ClassUtils;
import tools.jackson.databind.JsonNode;

/** Renders the configuration metadata as the tables of the reference page. */
final class PropertyTables {

    /** A property belongs to the last section that matches it. */
    private static final List<Section> SECTIONS = List.of(
            new Section("The node and its cluster", ""),
            new Section("Time", "(tick-|election-tick|resend-|lease|handover|callback|health|session)"),
            new Section("Scheduled jobs", "scheduling"),
            new Section("Names and locks", "(names|locks)"),
            new Section("Database and fencing", "(database|fencing)"),
            new Section("Storage", "(storage|bootstrap|recovery)"),
            new Section("Between peers", "(transport|routing)"),
            new Section("Replicated maps", "map"),
            new Section("Stepping aside", "step-aside"),
            new Section("Monitoring", "(dashboard|redis|management)"));

    /** Property names, placeholders and paths, which Markdown must not interpret. */
    private static final Pattern CODE =
            Pattern.compile("(?<=^| )(\\S*[\\[{*/_~]\\S*?|[a-z-]+(\\.[a-z0-9-]+)+)(?=[.,;]?( |$))");

    private record Section(String title, String prefix) {

        boolean matches(String name) {
            return Pattern.compile("(omnipaxos\\.)?" + prefix).matcher(name).lookingAt();
        }
    }

    private PropertyTables() {}

    static String of(Collection<JsonNode> properties) {
        Map<Section, StringBuilder> tables = new LinkedHashMap<>();
        SECTIONS.forEach(section -> tables.put(
                section,
                new StringBuilder("## " + section.title() + "\n\n| name | default | description |\n|---|---|---|\n")));
        for (JsonNode property : properties) {
            String name = property.path("name").asString();
            Section section = SECTIONS.stream()
                    .filter(each -> each.matches(name))
                    .reduce((first, last) -> last)
                    .orElseThrow();
            tables.get(section)
                    .append("| `%s` | %s | %s%s |\n"
                            .formatted(
                                    name,
                                    defaultOf(property),
                                    CODE.matcher(property.path("description").asString())
                                            .replaceAll("`$1`"),
                                    choicesOf(property)));
        }
        return String.join("\n", tables.values());
    }

    private static String defaultOf(JsonNode property) {
        String value = property.path("defaultValue").asString("");
        if (value.isEmpty()) {
            return "";
        }
        return "`" + (typeOf(property).isEnum() ? value.replace('_', '-') : value) + "`";
    }

    private static String choicesOf(JsonNode property) {
        Object[] choices = typeOf(property).getEnumConstants();
        return choices == null
                ? ""
                : Arrays.stream(choices)
                        .map(choice ->
                                choice.toString().toLowerCase(Locale.ROOT).replace('_', '-'))
                        .collect(joining("`, `", " One of `", "`."));
    }

    private static Class<?> typeOf(JsonNode property) {
        return ClassUtils.resolveClassName(property.path("type").asString().replaceFirst("<.*", ""), null);
    }
}
