package io.omnipaxos.exploration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ScheduleParserTest {

    private static final String VALID = "5/4/2 extended fine: +0 cut 1-2 4-5; +12 hold 3>1; +1 heal; +0 crash 5";

    @Test
    void readsEveryScheduleAsItIsPrinted() {
        Setup setup = Setup.of(3, 3, 2, Setup.Option.values());
        Schedule schedule = Schedule.of(setup).then(0, Disturbance.WAIT);
        for (Disturbance disturbance : Disturbance.all(setup)) {
            schedule = schedule.then(schedule.steps().size(), disturbance);
        }

        assertThat(ScheduleParser.parse(schedule.toString())).isEqualTo(schedule);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    +0 crash 1         | exactly one colon      | Write it like
                    three: +0 crash 1  | not a cluster          | Write nodes/read quorum/write quorum
                    5/2/2:             | do not fit 5 nodes     | Write nodes/read quorum/write quorum
                    3/2/2 warm:        | no such option         | Use one of [cold,
                    3/2/2: crash 1     | a number of moments    | +2 crash 1
                    3/2/2: +0 crash 1; | a number of moments    | semicolons between steps
                    3/2/2: +0 melt 1   | no such disturbance    | Use one of [crash,
                    3/2/2: +0 hold 1-2 | arguments do not fit   | +2 hold 1>2
                    3/2/2: +0 crash 4  | there is no node 4     | Name nodes from 1 to 3
                    3/2/2: +0 cut 1-1  | has no link to itself  | Name two different nodes
                    """)
    void namesTheCauseAndTheFix(String text, String cause, String fix) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ScheduleParser.parse(text))
                .withMessageContainingAll(cause, fix);
    }

    @Test
    void damagedTextIsReadConsistentlyOrRejectedWithAFix() {
        Random random = new Random(1);
        String characters = VALID + "9\t\n-ä";
        int rejected = 0;
        for (int trial = 0; trial < 500; trial++) {
            int from = random.nextInt(VALID.length());
            char inserted = characters.charAt(random.nextInt(characters.length()));
            String text = new StringBuilder(VALID)
                    .replace(
                            from,
                            from + random.nextInt(4),
                            String.valueOf(inserted).repeat(random.nextInt(3)))
                    .toString();
            try {
                Schedule schedule = ScheduleParser.parse(text);
                assertThat(ScheduleParser.parse(schedule.toString())).isEqualTo(schedule);
            } catch (IllegalArgumentException invalid) {
                assertThat(invalid)
                        .hasMessageMatching("Cannot read '.*' in the schedule: .+\\. (Write|Use|Name) .+\\.");
                rejected++;
            }
        }

        assertThat(rejected).isBetween(100, 490);
    }
}
