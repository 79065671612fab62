package io.omnipaxos.spring.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.fixtures.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.springframework.util.ClassUtils;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;

/** What an IDE shows of each property is complete, and the page of all properties says the same. */
class PropertiesDocsTests {

    private static Map<String, JsonNode> properties;
    private static JsonNode hints;

    @BeforeAll
    static void read() throws IOException {
        List<JsonNode> metadata = new ArrayList<>();
        for (Path module : Repository.publishedModules()) {
            Path file = module.resolve("target/classes/META-INF/spring-configuration-metadata.json");
            if (Files.exists(file)) {
                metadata.add(JsonMapper.shared().readTree(Files.readString(file)));
            }
        }
        ArrayNode allHints = JsonMapper.shared().createArrayNode();
        metadata.forEach(file -> file.path("hints").forEach(allHints::add));
        hints = allHints;
        properties = metadata.stream()
                .flatMap(file -> file.path("properties").valueStream())
                .collect(Collectors.toMap(
                        property -> property.path("name").asString(),
                        property -> property,
                        (one, other) -> one,
                        TreeMap::new));
    }

    @Test
    void everyPropertyHasATypeAndADescriptionInWholeSentences() {
        assertThat(properties).isNotEmpty().allSatisfy((name, property) -> {
            assertThat(property.path("type").asString()).as(name).isNotEmpty();
            assertThat(property.path("description").asString()).as(name).matches("[A-Z].*\\.");
        });
    }

    @Test
    void everyPropertyHasADefaultOrSaysInWordsWhatHoldsWithoutIt() {
        assertThat(properties).allSatisfy((name, property) -> {
            if (!property.has("defaultValue")) {
                assertThat(property.path("description").asString()).as(name).containsPattern("[Dd]efaults to|required");
            }
        });
    }

    /** A hint for a name that is none helps nobody. */
    @Test
    void everyHintIsForAProperty() {
        assertThat(hints.valueStream().map(hint -> hint.path("name").asString()))
                .isNotEmpty()
                .allSatisfy(name -> assertThat(properties).containsKey(name.replaceFirst("\\.(keys|values)$", "")));
    }

    /** An IDE offers the keys and values of a map by hints, and the words of a choice as it is an enum. */
    @Test
    void mapsAndChoicesCanBeCompleted() {
        assertThat(properties).allSatisfy((name, property) -> {
            String type = property.path("type").asString();
            if (type.startsWith("java.util.Map")) {
                assertThat(hints.findValuesAsString("name")).contains(name + ".keys", name + ".values");
            } else if (type.startsWith("io.omnipaxos.")) {
                assertThat(ClassUtils.resolveClassName(type, null)).matches(Class::isEnum);
            }
        });
    }

    @Test
    void thePageIsGeneratedFromTheMetadata() throws IOException {
        GeneratedPage.of("docs/reference/properties.md").assertHas(PropertyTables.of(properties.values()));
    }
}
