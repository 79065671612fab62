package io.omnipaxos.spring.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

/** Values that an earlier or later release of the application wrote. */
class ValueEvolutionTests {

    private static final JsonMapper STRICT = JsonMapper.builder()
            .enable(
                    DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES,
                    DeserializationFeature.FAIL_ON_IGNORED_PROPERTIES,
                    DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES,
                    DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES,
                    DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
            .build();

    private final MapStateMachine machine = new MapStateMachine();
    private final ReplicatedMaps maps = TestMaps.of(machine, STRICT);

    static class WithoutEquals {
        public long used;
        public String note;
    }

    static class WithGeneratedDefault {
        public long used;
        public UUID id = UUID.randomUUID();
    }

    record WithArray(long used, String[] pages, String note) {}

    @com.fasterxml.jackson.annotation.JsonIgnoreProperties("pages")
    record WithIgnoredProperty(long used, int limit) {}

    static List<Class<?>> types() {
        return List.of(WithoutEquals.class, WithGeneratedDefault.class, WithArray.class, WithIgnoredProperty.class);
    }

    @ParameterizedTest
    @MethodSource("types")
    <V> void valueJustReadMatches(Class<V> type) {
        for (String stored : List.of("{\"used\":1}", "{\"used\":1,\"pages\":[\"a\"],\"later\":true}")) {
            maps.get("m").put("a", stored);
            maps.get("m").put("b", stored);
            V read = maps.get("m", type).get("a").orElseThrow();
            V listed = maps.get("m", type).entries().values().get("b");

            assertThat(maps.get("m", type).replace("a", read, read).applied()).isTrue();
            assertThat(maps.get("m", type).remove("b", listed).applied()).isTrue();
        }
    }

    @ParameterizedTest
    @MethodSource("types")
    <V> void overwrittenValueDoesNotMatch(Class<V> type) {
        maps.get("m").put("a", "{\"used\":1}");
        V read = maps.get("m", type).get("a").orElseThrow();
        maps.get("m").put("a", "{\"used\":2}");

        assertThat(maps.get("m", type).replace("a", read, read).applied()).isFalse();
    }

    @Test
    void valueModifiedAfterReadingDoesNotMatch() {
        ReplicatedMap<WithoutEquals> map = maps.get("m", WithoutEquals.class);
        map.put("a", new WithoutEquals());
        WithoutEquals read = map.get("a").orElseThrow();
        read.used = 2;

        assertThat(map.remove("a", read).applied()).isFalse();
    }
}
