package io.omnipaxos.faults.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.faults.history.Event;
import io.omnipaxos.faults.history.Event.Kind;
import io.omnipaxos.faults.history.History;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Shows each rule for jobs failing on a small history, and passing on a similar one. Events are one second apart. */
class JobRuleTests {

    private static final String JOB = "job";

    private final List<Event> events = new ArrayList<>();
    private Duration clock = Duration.ZERO;

    @Test
    void timeThatStartsTwiceFails() {
        start(1, 5);
        start(1, 6);

        assertThat(violatedRules()).containsExactly(Rule.CRON_TIME_ONCE);
    }

    @Test
    void laterTimeWithALowerTokenFails() {
        start(1, 5);
        start(2, 9);
        start(3, 9);
        assertThat(violatedRules()).isEmpty();

        start(4, 5);
        assertThat(violatedRules()).containsExactly(Rule.JOB_TOKEN_NEVER_FALLS);
    }

    @Test
    void pausedNodeMayStartItsEarlierTimeLate() {
        start(2, 9);
        start(1, 5);

        assertThat(violatedRules()).isEmpty();
    }

    @Test
    void tokenMustNotFallAcrossARestore() {
        start(1, 9);
        add(Kind.RESTORE, "database", 0);
        start(2, 5);

        assertThat(violatedRules()).containsExactly(Rule.JOB_TOKEN_NEVER_FALLS);
    }

    @Test
    void runsOfTwoLiveHoldersMustNotOverlap() {
        add(Kind.HOLD, JOB, 5);
        add(Kind.HOLD, JOB, 9);
        add(Kind.HOLD, JOB, 5);
        add(Kind.HOLD, JOB, 9);

        assertThat(violatedRules()).contains(Rule.ONE_HOLDER);
    }

    @ParameterizedTest
    @CsvSource({"JOB_PASSED, NO_LEADER", "JOB_UNSUCCESSFUL, INTERRUPTED"})
    void timeWithoutAStartMustBeReported(Kind report, String reason) {
        start(1, 5);
        start(3, 5);
        add(report, "other@" + reason, 2);
        assertThat(violatedRules()).isEmpty();

        add(Kind.ACCOUNTS_DUE, "jobs", 4);
        assertThat(violatedRules()).containsExactly(Rule.EVERY_TIME_ACCOUNTED);

        add(report, JOB + "@" + reason, 2);
        assertThat(violatedRules()).isEmpty();
    }

    @Test
    void jobThatHasStoppedMustBeOverdueSinceItsOldestTime() {
        start(1, 5);
        add(Kind.JOB_OVERDUE, JOB, 2);
        add(Kind.ACCOUNTS_DUE, "jobs", 9);
        assertThat(violatedRules()).containsExactly(Rule.EVERY_TIME_ACCOUNTED);

        add(Kind.JOB_OVERDUE, JOB, 3);
        assertThat(violatedRules()).containsExactly(Rule.EVERY_TIME_ACCOUNTED);

        add(Kind.JOB_OVERDUE, JOB, 2);
        assertThat(violatedRules()).isEmpty();
    }

    @Test
    void timesAreAccountedForOnBothSidesOfARestore() {
        start(1, 5);
        start(3, 5);
        add(Kind.RESTORE, "database", 0);
        start(7, 6);
        start(9, 6);
        add(Kind.ACCOUNTS_DUE, "jobs", 10);

        assertThat(Rule.EVERY_TIME_ACCOUNTED.check(new History(events)))
                .singleElement()
                .asString()
                .contains("[2, 8]");
    }

    @Test
    void startedTimeThatIsReportedAsSkippedFails() {
        start(1, 5);
        add(Kind.JOB_PASSED, JOB + "@PREVIOUS_RUN", 1);

        assertThat(violatedRules()).containsExactly(Rule.TRUE_JOB_HISTORY);
    }

    @ParameterizedTest
    @ValueSource(strings = {"PAUSED", "DISABLED"})
    void impossibleReasonFails(String reason) {
        start(1, 5);
        add(Kind.JOB_PASSED, JOB + "@" + reason, 2);

        assertThat(violatedRules()).containsExactly(Rule.TRUE_JOB_HISTORY);
    }

    @Test
    void scheduleOfAHungRunMustContinueWithANewToken() {
        hang(1, 5);
        commit(2, 5);
        start(3, 6);
        assertThat(violatedRules()).containsExactly(Rule.HUNG_JOB_CONTINUES);

        commit(4, 6);
        assertThat(violatedRules()).isEmpty();
    }

    @Test
    void scheduleThatContinuesOnlyAfterTheHangFails() {
        hang(1, 5);
        add(Kind.HANG_END, JOB, 1);
        commit(2, 6);

        assertThat(violatedRules()).containsExactly(Rule.HUNG_JOB_CONTINUES);
    }

    @Test
    void scheduleThatContinuesOnlyAfterTheBoundFails() {
        hang(1, 5);
        clock = clock.plus(Progress.BOUND);
        commit(2, 6);

        assertThat(violatedRules()).containsExactly(Rule.HUNG_JOB_CONTINUES);
    }

    @Test
    void rowOfAHungRunFails() {
        hang(1, 5);
        commit(2, 6);
        add(Kind.HANG_END, JOB, 1);
        add(Kind.ROW, JOB, 2);
        assertThat(violatedRules()).isEmpty();

        add(Kind.ROW, JOB, 1);
        assertThat(violatedRules()).containsExactly(Rule.LATE_WRITE_REFUSED);
    }

    private void start(long time, long token) {
        add(Kind.CRON, JOB, time);
        add(Kind.JOB_TOKEN, JOB + "@" + token, time);
    }

    private void hang(long time, long token) {
        start(time, token);
        add(Kind.HANG, JOB, time);
    }

    private void commit(long time, long token) {
        start(time, token);
        add(Kind.JOB_COMMIT, JOB, time);
    }

    private void add(Kind kind, String subject, long value) {
        clock = clock.plusSeconds(1);
        events.add(new Event("node1.1", kind, subject, value, clock.toNanos(), clock.toNanos()));
    }

    private List<Rule> violatedRules() {
        return Stream.of(Rule.values())
                .filter(rule -> rule != Rule.ENOUGH_WORK
                        && !rule.check(new History(events)).isEmpty())
                .toList();
    }
}
