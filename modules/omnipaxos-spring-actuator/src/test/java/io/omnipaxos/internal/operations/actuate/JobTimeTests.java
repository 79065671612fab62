package io.omnipaxos.internal.operations.actuate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullAndEmptySource;
import org.junit.jupiter.params.provider.ValueSource;

class JobTimeTests {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "2027-03-01T01:00:00Z",
                " 2027-03-01t01:00:00.000z ",
                "2027-03-01T02:00+01:00",
                "2027-03-01 02:00:00 +0100",
                "2027-03-01 02:00:00+01",
                "2027-02-28T19:30-05:30",
                "2027-03-01T02:00+01:00[Europe/Berlin]",
                "2027-03-01T02:00[Europe/Berlin]"
            })
    void readsATimeWithAnOffsetOrAZone(String text) throws ActionRefusedException {
        assertThat(JobTime.parse(text)).isEqualTo("2027-03-01T01:00:00Z");
    }

    @ParameterizedTest
    @NullAndEmptySource
    @ValueSource(strings = {"2027-03-01T02:00:00", "2027-03-01", "2027-02-30T01:00:00Z", "1803862800000", "yesterday"})
    void showsTheExpectedFormForAnythingElse(String text) {
        assertThatExceptionOfType(ActionRefusedException.class)
                .isThrownBy(() -> JobTime.parse(text))
                .withMessageContaining("with its offset");
    }
}
