package io.omnipaxos.spring.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.fixtures.DocumentedMeter;
import io.omnipaxos.fixtures.Releases;
import io.omnipaxos.internal.operations.actuate.NodeDescription;
import io.omnipaxos.internal.operations.actuate.OmniPaxosEndpoint;
import io.omnipaxos.internal.operations.overview.OverviewHints;
import io.omnipaxos.spring.actuate.ActionDescription;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;
import org.springframework.util.ClassUtils;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Configuration files, scripts and dashboards that were written for the last release find every name that they use: of
 * properties, at the endpoint, and of meters. With {@code -Dapi=record} what is new is added to the file; nothing is ever
 * taken out that way.
 */
class PublishedNamesTests {

    private static final Path FILE = Path.of("src", "test", "resources", "recorded", "names.txt");
    private static final String METADATA = "META-INF/spring-configuration-metadata.json";
    private static final Pattern ACTION =
            Pattern.compile("(?m)^\\| `([a-z-]+)` \\|.*\\| (?:the leader|any node) .*\\|$");

    /** Names of the last release whose removal has an upgrade step in the changelog. */
    private static final Set<String> REMOVED = Set.of("endpoint: action raise-feature-level");

    @Test
    void noneIsGoneAndNewOnesAreRecorded() throws IOException {
        Set<String> recorded = new TreeSet<>(Files.readAllLines(FILE));
        Set<String> present = new TreeSet<>();
        addProperties(present);
        addFields("endpoint: field ", NodeDescription.class, present);
        addFields("endpoint: field of an answer to an action ", ActionDescription.class, present);
        OverviewHints.responseTypes()
                .forEach(type -> addFields("endpoint: field of " + type.getSimpleName() + " ", type, present));
        addActions(present);
        addMeters(present);

        assertThat(recorded)
                .as(
                        "what was written for an earlier release breaks. Keep the old name beside the new one; if all"
                                + " that could be written before still can, exchange the line in %s by hand",
                        FILE)
                .isSubsetOf(present);
        assertThat(withoutDefaults(
                        Files.readAllLines(FILE.resolveSibling(Releases.last()).resolve("names.txt"))))
                .filteredOn(name -> !REMOVED.contains(name))
                .as("the names of release " + Releases.last())
                .isSubsetOf(withoutDefaults(present));
        if ("record".equals(System.getProperty("api"))) {
            Files.write(FILE, present);
        } else {
            assertThat(present)
                    .as("these names are a promise from now on; record them: ./mvnw -pl omnipaxos-autoconfigure"
                            + " -am test -Dtest=PublishedNamesTests -Dapi=record"
                            + " -Dsurefire.failIfNoSpecifiedTests=false")
                    .isSubsetOf(recorded);
        }
    }

    /** A release may make a default safer, which takes a deliberate change of the current file. */
    private static List<String> withoutDefaults(Collection<String> names) {
        return names.stream()
                .map(name -> name.replaceFirst(", by default .*", ""))
                .toList();
    }

    private static void addProperties(Set<String> names) throws IOException {
        for (URL file :
                Collections.list(PublishedNamesTests.class.getClassLoader().getResources(METADATA))) {
            try (InputStream content = file.openStream()) {
                JsonMapper.shared()
                        .readTree(content)
                        .path("properties")
                        .valueStream()
                        .filter(property -> isOurs(property.path("name").asString()))
                        .forEach(property -> addProperty(property, names));
            }
        }
    }

    private static boolean isOurs(String property) {
        return property.startsWith("omnipaxos.")
                || property.startsWith("management.") && property.contains(".omnipaxos.");
    }

    private static void addProperty(JsonNode property, Set<String> names) {
        String name = "property " + property.path("name").asString();
        String type = property.path("type").asString();
        if (type.startsWith("io.omnipaxos.")) {
            Object[] values = ClassUtils.resolveClassName(type, null).getEnumConstants();
            for (Object value : values) {
                names.add(name + " may be " + value.toString().toLowerCase(Locale.ROOT));
            }
            type = "one of these";
        }
        JsonNode value = property.path("defaultValue");
        names.add(
                name + ": " + type + (value.isMissingNode() ? "" : ", by default " + value.asString(value.toString())));
    }

    private static void addFields(String path, Class<?> description, Set<String> names) {
        for (RecordComponent component : description.getRecordComponents()) {
            String name = path + component.getName();
            Class<?> type = component.getType();
            if (component.getGenericType() instanceof ParameterizedType list && type == List.class) {
                Type element = list.getActualTypeArguments()[0];
                name += "[]";
                type = element instanceof Class<?> known ? known : Object.class;
            }
            names.add(name + (type.isRecord() ? "" : ": " + type.getSimpleName().toLowerCase(Locale.ROOT)));
            if (type.isRecord()) {
                addFields(name + ".", type, names);
            }
        }
    }

    /** The actions are those of the page, which other tests ask for one by one. */
    private static void addActions(Set<String> names) throws IOException {
        for (Method method : OmniPaxosEndpoint.class.getMethods()) {
            if (method.isAnnotationPresent(WriteOperation.class)) {
                Arrays.stream(method.getParameters())
                        .forEach(parameter -> names.add("endpoint: parameter " + parameter.getName()));
            }
        }
        Matcher action = ACTION.matcher(Files.readString(Path.of("..", "docs", "reference", "endpoint.md")));
        while (action.find()) {
            names.add("endpoint: action " + action.group(1));
        }
    }

    /** As on the page, which {@code MetricsDocsTests} compares with what is registered. */
    private static void addMeters(Set<String> names) throws IOException {
        String page = Files.readString(Path.of("..", "docs", "reference", "metrics.md"));
        for (DocumentedMeter meter : DocumentedMeter.parse(page)) {
            String name = "meter " + meter.name();
            names.add(name + ": " + (meter.type() + " " + meter.unit()).strip());
            meter.tags().forEach((tag, values) -> {
                names.add(name + " has the tag " + tag);
                if (!tag.equals("peer")) {
                    values.forEach(value -> names.add(name + " has the tag " + tag + " = " + value));
                }
            });
        }
    }
}
