package io.omnipaxos.spring.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneId;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Reads the map values that release 0.10.0 stored on Spring Boot 3.5.16, with Jackson 2. One application had the default settings, and the
 * other wrote dates and durations as timestamps. Each line has a key and the stored text.
 */
@Tag("component")
class RecordedValuesTests {

    private final ReplicatedMaps maps = TestMaps.of(new MapStateMachine());

    @ParameterizedTest
    @ValueSource(strings = {"defaults.txt", "timestamps.txt"})
    void valuesThatJackson2WroteAreReadCompletely(String file) throws IOException {
        for (String line : Files.readAllLines(Path.of("src/test/resources/recorded/0.10.0/jackson-2", file))) {
            String[] entry = line.split(" ", 2);
            maps.get("values").put(entry[0], entry[1]);
        }

        assertThat(maps.get("values").entries().values())
                .containsOnlyKeys(Jackson2Values.all().keySet());
        SoftAssertions.assertSoftly(softly -> Jackson2Values.all()
                .forEach((key, value) -> softly.assertThat(read(key, value))
                        .as(key)
                        .usingRecursiveComparison()
                        .isEqualTo(value)));
    }

    private Object read(String key, Object like) {
        Class<?> type = like instanceof ZoneId ? ZoneId.class : like.getClass();
        return maps.get("values", type).get(key).orElseThrow();
    }
}
