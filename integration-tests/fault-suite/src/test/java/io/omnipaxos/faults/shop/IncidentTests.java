package io.omnipaxos.faults.shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.omnipaxos.faults.shop.Incident.Type;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class IncidentTests {

    @Test
    void drawsTheWholeRangeAndBothSidesOfEachTimeout() {
        Random random = new Random(1);

        List<Long> lengths = Stream.generate(
                        () -> Incident.draw(Type.PAUSE, random).length().toMillis())
                .limit(2_000)
                .toList();

        assertThat(lengths).anyMatch(length -> length < 120).anyMatch(length -> length > 27_000);
        for (int timeout : List.of(500, 2_000, 3_000, 5_000, 10_000)) {
            assertThat(lengths)
                    .filteredOn(length -> length < timeout && length > timeout * 0.9)
                    .hasSizeGreaterThan(40);
            assertThat(lengths)
                    .filteredOn(length -> length > timeout && length < timeout * 1.1)
                    .hasSizeGreaterThan(40);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"cut-off:600ms", "empty-disk"})
    void printsTheTextThatRepeatsIt(String text) {
        assertThat(Incident.parse(text)).hasToString(text);
    }

    @ParameterizedTest
    @ValueSource(strings = {"pause", "outage:31s", "kill:1s"})
    void rejectsAnUnsuitableLength(String text) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Incident.parse(text))
                .withMessageContaining("length");
    }
}
