package io.omnipaxos.faults.check;

import static io.omnipaxos.faults.history.Event.Kind.COUNT;
import static io.omnipaxos.faults.history.Event.Kind.COUNT_ATTEMPT;
import static io.omnipaxos.faults.history.Event.Kind.CRON;
import static io.omnipaxos.faults.history.Event.Kind.HOLD;
import static io.omnipaxos.faults.history.Event.Kind.KEY;
import static io.omnipaxos.faults.history.Event.Kind.PROGRESS_DUE;
import static io.omnipaxos.faults.history.Event.Kind.READ;
import static io.omnipaxos.faults.history.Event.Kind.RESTORE;
import static io.omnipaxos.faults.history.Event.Kind.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.faults.history.Event;
import io.omnipaxos.faults.history.Event.Kind;
import io.omnipaxos.faults.history.History;
import io.omnipaxos.faults.workload.Effects;
import io.omnipaxos.faults.workload.Workload;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Shows each rule failing on a small history, and passing on a similar one. Times are in seconds. */
class RuleTests {

    private static final long BOUND = Progress.BOUND.toSeconds();

    /** When the suite reads the database. */
    private static final long END = 50;

    private final List<Event> events = new ArrayList<>();

    @Test
    void successiveHoldersPass() {
        add(1, HOLD, 5, 0, 1);
        add(1, HOLD, 5, 2, 3);
        add(2, HOLD, 6, 4, 5);

        assertThat(violatedSafetyRules()).isEmpty();
    }

    @Test
    void sampleOfAPausedHolderProvesNoOverlap() {
        add(1, HOLD, 5, 0, 1);
        add(1, HOLD, 5, 2, 20);
        add(2, HOLD, 6, 4, 5);
        add(2, HOLD, 6, 10, 11);

        assertThat(violatedSafetyRules()).isEmpty();
    }

    @Test
    void holderBetweenTwoSamplesOfAnotherFails() {
        Event first = add(1, HOLD, 5, 0, 1);
        Event intruder = add(2, HOLD, 6, 2, 3);
        Event last = add(1, HOLD, 5, 4, 5);

        assertThat(check(Rule.ONE_HOLDER)).flatMap(Violation::evidence).containsExactly(first, intruder, last);
    }

    @Test
    void lowerTokenAfterAHigherOneFails() {
        add(1, HOLD, 6, 0, 1);
        add(2, HOLD, 5, 2, 3);

        assertThat(violatedSafetyRules()).containsExactly(Rule.RISING_TOKENS);
    }

    @Test
    void sameTokenOnTwoNodesFails() {
        add(1, HOLD, 5, 0, 1);
        add(2, HOLD, 5, 2, 3);

        assertThat(violatedSafetyRules()).containsExactly(Rule.RISING_TOKENS);
    }

    @Test
    void concurrentOperationsMayEndInAnyOrder() {
        add(1, WRITE, 2, 0, 2);
        add(2, WRITE, 1, 1, 5);
        add(3, READ, 0, 1, 6);
        add(3, READ, 3, 7, 8);

        assertThat(violatedSafetyRules()).isEmpty();
    }

    @Test
    void valueThatIsAcknowledgedTwiceFails() {
        add(1, WRITE, 1, 0, 2);
        add(2, WRITE, 1, 1, 3);

        assertThat(violatedSafetyRules()).containsExactly(Rule.NO_LOST_WRITE);
    }

    @Test
    void incrementBelowAnAcknowledgedValueFails() {
        add(1, WRITE, 3, 0, 1);
        add(2, WRITE, 2, 2, 3);

        assertThat(violatedSafetyRules()).containsExactly(Rule.NO_LOST_WRITE);
    }

    @ParameterizedTest
    @EnumSource(names = {"WRITE", "READ"})
    void readThatMissesAnEarlierValueFails(Kind earlier) {
        add(1, earlier, 2, 0, 1);
        add(2, READ, 1, 2, 3);

        assertThat(violatedSafetyRules()).containsExactly(Rule.NO_STALE_READ);
    }

    @Test
    void cronTimeThatStartsTwiceFails() {
        add(1, CRON, 100, 0, 0);
        add(1, CRON, 101, 1, 1);
        assertThat(violatedSafetyRules()).isEmpty();

        add(2, CRON, 101, 2, 2);
        assertThat(violatedSafetyRules()).containsExactly(Rule.CRON_TIME_ONCE);
    }

    @Test
    void lostUpdateOfTheCounterFails() {
        add(1, COUNT, 1, 0, 5);
        add(2, COUNT, 1, 2, 3);

        assertThat(violatedSafetyRules()).containsExactly(Rule.NO_LOST_COUNT);
    }

    @Test
    void counterMaySkipOnlyValuesWithAnUnknownOutcome() {
        add(1, COUNT, 1, 0, 1);
        add(2, COUNT, 3, 4, 5);
        assertThat(violatedSafetyRules()).containsExactly(Rule.NO_DOUBLE_COUNT);

        add(1, COUNT_ATTEMPT, 2, 2, 2);
        assertThat(violatedSafetyRules()).isEmpty();
    }

    @Test
    void incrementWithAnUnknownOutcomeMayHaveCommittedOrNot() {
        increment(1, true, true);
        increment(2, false, true);
        increment(3, false, false);
        total(2);

        assertThat(check(Rule.COUNTER_MATCHES)).isEmpty();
    }

    @Test
    void lostIncrementFailsEvenIfItWasNeverAcknowledged() {
        increment(1, false, true);
        increment(1, true, true);
        total(1);

        assertThat(check(Rule.NO_LOST_COUNT)).isEmpty();
        assertThat(check(Rule.COUNTER_MATCHES)).singleElement().asString().contains("lost an increment");
    }

    @Test
    void acknowledgedIncrementWithoutARowFails() {
        increment(1, true, false);
        total(0);

        assertThat(check(Rule.COUNTER_MATCHES)).singleElement().asString().contains("has no row");
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 3})
    void totalThatDiffersFromTheRowsFails(long total) {
        increment(1, true, true);
        increment(2, true, true);
        total(total);

        assertThat(check(Rule.COUNTER_MATCHES)).singleElement().asString().contains("the total");
    }

    @Test
    void rowThatNoNodeWroteFails() {
        rows(Effects.COUNTER, 1);
        total(1);

        assertThat(check(Rule.COUNTER_MATCHES)).singleElement().asString().contains("no node tried");
    }

    @Test
    void incrementAfterTheFinalReadNeedsNoRow() {
        total(0);
        add(1, COUNT, Effects.COUNTER, 1, END - 1, END + 1);

        assertThat(check(Rule.COUNTER_MATCHES)).isEmpty();
    }

    @Test
    void secondRowForATimeFails() {
        settled(100, 0, 1);
        settled(102, 0, 2);
        rows(Effects.JOB, 100, 101);
        total(0);
        assertThat(check(Rule.ONE_ROW_PER_TIME)).isEmpty();

        rows(Effects.JOB, 101);
        assertThat(check(Rule.ONE_ROW_PER_TIME)).singleElement().asString().contains("two rows");
    }

    @ParameterizedTest
    @CsvSource({"0, 0, 1", "1, 1, 0", "2, 2, 1", "0, 1, 2"})
    void timeWithoutARowMustBeReportedOnceAndWhenItOccurs(long reported, long reportedLater, int violations) {
        settled(100, 0, 1);
        settled(103, reported, 2);
        settled(105, reportedLater, 3);
        rows(Effects.JOB, 100, 102, 103, 104);
        total(0);

        assertThat(check(Rule.ONE_ROW_PER_TIME)).hasSize(violations);
    }

    @Test
    void failedRunNeedsAFaultThatCanBreakItsConnection() {
        settled(100, 0, 1);
        add(0, Kind.FAULT, "AIMED_PAUSE", 1, 1, 1);
        add(1, Kind.JOB_FAILURE, Effects.JOB, 100, 2, 2);
        settled(101, 0, 3);
        total(0);
        assertThat(check(Rule.ONE_ROW_PER_TIME)).singleElement().asString().contains("[100] have no row");

        add(0, Kind.FAULT, "DATABASE_RESTART", 2, 1, 1);
        assertThat(check(Rule.ONE_ROW_PER_TIME)).isEmpty();
    }

    @Test
    void rowsAreComparedFromTheLastRestoreOn() {
        add(1, COUNT, Effects.COUNTER, 7, -9, -8);
        settled(90, 0, -8);
        add(1, Kind.JOB_ATTEMPT, Effects.JOB, 95, -8, -8);
        add(0, RESTORE, 0, -7, -1);
        settled(95, 0, 0);
        increment(5, true, true);
        settled(100, 0, 1);
        settled(101, 0, 2);
        rows(Effects.JOB, 95, 95, 100);
        total(5);
        assertThat(violatedSafetyRules()).isEmpty();

        rows(Effects.COUNTER, 5);
        rows(Effects.JOB, 100);
        assertThat(violatedSafetyRules()).containsExactly(Rule.COUNTER_MATCHES, Rule.ONE_ROW_PER_TIME);
    }

    @Test
    void restoreMayResetValuesAndOverlapHolders() {
        add(1, HOLD, 5, 0, 1);
        add(1, WRITE, 7, 0, 1);
        add(0, RESTORE, 0, 2, 10);
        add(2, HOLD, 6, 3, 4);
        add(1, HOLD, 5, 5, 6);
        add(2, READ, 6, 11, 12);
        add(2, WRITE, 7, 13, 14);
        add(0, KEY, 2, 11, 11);

        assertThat(violatedSafetyRules()).isEmpty();
    }

    @Test
    void tokensKeysAndLaterWritesAreCheckedAfterARestore() {
        add(1, HOLD, 5, 0, 1);
        add(0, RESTORE, 0, 2, 10);
        add(0, KEY, 0, 11, 11);
        add(2, HOLD, 4, 11, 12);
        add(1, WRITE, 7, 11, 12);
        add(2, WRITE, 7, 13, 14);

        assertThat(violatedSafetyRules()).containsExactly(Rule.RISING_TOKENS, Rule.NO_LOST_WRITE, Rule.KEYS_RESTORED);
    }

    @ParameterizedTest
    @EnumSource
    void workloadThatResumesAfterTheBoundFails(Workload late) {
        add(0, late.group().due(), "node1", 0, 0, 0);
        for (Workload workload : Workload.values()) {
            addWork(workload, workload == late ? BOUND + 1 : BOUND);
        }
        assertThat(check(Rule.PROGRESS)).singleElement().asString().contains(late.name());

        addWork(late, BOUND);
        assertThat(check(Rule.PROGRESS)).isEmpty();
    }

    @Test
    void nodeThatDoesNotWriteAgainFails() {
        add(2, WRITE, 1, 0, 0);
        add(0, PROGRESS_DUE, "node1,node2", 0, 1, 1);
        Stream.of(Workload.values()).forEach(workload -> addWork(workload, 2));

        assertThat(check(Rule.PROGRESS)).singleElement().asString().contains("[a write of node2]");
    }

    @Test
    void requiredWorkGrowsWithTheDuration() {
        assertThat(check(Rule.ENOUGH_WORK)).isNotEmpty();

        for (Workload workload : Workload.values()) {
            Stream.of(1, 2, 3).forEach(time -> addWork(workload, time));
        }
        assertThat(check(Rule.ENOUGH_WORK)).isEmpty();

        addWork(Workload.LOCKS, 41);
        assertThat(check(Rule.ENOUGH_WORK)).asString().contains("LEADERSHIP").doesNotContain("LOCKS");
    }

    private void increment(long value, boolean acknowledged, boolean committed) {
        add(1, COUNT_ATTEMPT, Effects.COUNTER, value, value, value);
        if (acknowledged) {
            add(1, COUNT, Effects.COUNTER, value, value, value);
        }
        if (committed) {
            rows(Effects.COUNTER, value);
        }
    }

    private void settled(long nextTime, long omitted, long when) {
        add(1, Kind.JOB_SETTLED, String.valueOf(nextTime), omitted, when, when);
    }

    private void rows(String subject, long... values) {
        LongStream.of(values).forEach(value -> add(0, Kind.ROW, subject, value, END, END));
    }

    private void total(long value) {
        add(0, Kind.TOTAL, Effects.COUNTER, value, END, END);
    }

    private void addWork(Workload workload, long time) {
        workload.subjects().forEach(subject -> add(1, workload.kind(), subject, 1, time, time));
    }

    private Event add(int node, Kind kind, long value, long start, long end) {
        return add(node, kind, "subject", value, start, end);
    }

    private Event add(int node, Kind kind, String subject, long value, long start, long end) {
        long second = Duration.ofSeconds(1).toNanos();
        Event event = new Event("node" + node + ".1", kind, subject, value, start * second, end * second);
        events.add(event);
        return event;
    }

    private List<Violation> check(Rule rule) {
        return rule.check(new History(events));
    }

    private Set<Rule> violatedSafetyRules() {
        Set<Rule> rules = EnumSet.complementOf(EnumSet.of(Rule.PROGRESS, Rule.ENOUGH_WORK));
        rules.removeIf(rule -> check(rule).isEmpty());
        return rules;
    }
}
