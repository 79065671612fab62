package io.omnipaxos.faults.adoption;

import static io.omnipaxos.faults.adoption.LockedJob.CALLED;
import static io.omnipaxos.faults.adoption.LockedJob.FIXED_DELAY;
import static io.omnipaxos.faults.adoption.LockedJob.LONG;
import static io.omnipaxos.faults.adoption.LockedJob.SHARED_A;
import static io.omnipaxos.faults.adoption.LockedJob.SHARED_B;
import static io.omnipaxos.faults.adoption.LockedJob.SHORT;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.faults.adoption.Step.Kind;
import java.util.Comparator;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Unless a test has its own steps, the cron times from 4,000 to 24,000 are due. */
class TallyTests {

    private static final String ONE = "node1.1";
    private static final String TWO = "node2.2";

    private final Tally control = tally(runs(SHORT, ONE, 4_000, 8_000));
    private final Stream<Execution> turnsOfOne = runs(FIXED_DELAY, ONE, 4_000, 8_000, 12_000);
    private final Tally bothTakeTurns =
            tally(runs(FIXED_DELAY, ONE, 4_000, 8_000, 12_000), runs(FIXED_DELAY, TWO, 6_000, 10_000, 14_000));

    @Test
    void lateRunCountsForItsOwnTime() {
        Tally adopted = tally(late(4_000, 8_100), late(8_000, 8_600));

        assertThat(adopted.lostTimes(SHORT, control)).isEmpty();
        assertThat(adopted.forbiddenRepeats(SHORT)).isEmpty();
    }

    @Test
    void neitherAFailedRunNorARepeatReplacesALostTime() {
        Tally adopted = tally(failed(4_000), runs(SHORT, ONE, 8_000, 8_500));

        assertThat(adopted.violations(control))
                .anyMatch(text -> text.startsWith("step: SHORT finishes 1 times, and 2 in the control"));
    }

    @Test
    void gainInOneStepDoesNotHideALossInAnother() {
        Tally adopted = in(
                tally(runs(SHORT, ONE, 8_000, 12_000)),
                step(Kind.ORDERLY, 3_000, 7_000),
                step(Kind.ORDERLY, 7_000, 15_000));

        assertThat(adopted.lostTimes(SHORT, control)).singleElement().asString().endsWith("[4000]");
    }

    @Test
    void methodWithASharedLockMayLoseOnlyTwoTimes() {
        Tally all = tally(runs(CALLED, ONE, 4_000, 8_000, 12_000));

        assertThat(tally(runs(CALLED, ONE, 4_000)).lostTimes(CALLED, all)).isEmpty();
        assertThat(tally().lostTimes(CALLED, all)).hasSize(1);
    }

    @Test
    void refusalExcusesATimeOnlyIfTheFaultStrandedTheLock() {
        Step kill = step(Kind.STALL, 3_000, 27_000);
        Tally stranded = refused(tally(), SHORT, 4_010, 8_010, 20_010);
        Tally takenSince = refused(tally(runs(SHORT, ONE, 4_000)), SHORT, 8_010);
        Tally afterExpiry = tally(runs(SHORT, ONE, 20_000));

        assertThat(in(stranded, kill).lostTimes(SHORT, control)).isEmpty();
        assertThat(in(stranded, kill).lostTimes(SHORT, afterExpiry)).hasSize(1);
        assertThat(in(stranded, step(Kind.LOG_OUTAGE, 3_000, 27_000)).lostTimes(SHORT, control))
                .hasSize(1);
        assertThat(in(takenSince, kill).lostTimes(SHORT, control)).hasSize(1);
        assertThat(in(tally(), kill).lostTimes(SHORT, control)).hasSize(1);
    }

    @Test
    void runThatTheDatabaseDelayedExcusesTheTimeThatItCovers() {
        Step restart = step(Kind.OUTAGE, 20_000, 27_000);
        Tally punctual = tally(runs(LONG, ONE, 12_000, 24_000));

        assertThat(in(tally(runs(LONG, ONE, 19_000)), restart).lostTimes(LONG, punctual))
                .isEmpty();
        assertThat(in(tally(runs(LONG, ONE, 21_000)), restart).lostTimes(LONG, punctual))
                .hasSize(1);
    }

    @Test
    void fixedDelayOnOnlyOneReplicaFails() {
        assertThat(tally(turnsOfOne).violations(bothTakeTurns))
                .contains(
                        "step: node2.2 has 0 turns of the fixed delay, and 3 in the control",
                        "The fixed delay finishes 3 runs and loses 0 races. The control finishes 6");
    }

    @Test
    void phaseExcusesOneTurnInAStepButNotInTheTotal() {
        Tally adopted = tally(turnsOfOne, runs(FIXED_DELAY, TWO, 6_000, 10_000));

        assertThat(adopted.lostTurns(bothTakeTurns)).isEmpty();
        assertThat(adopted.lostRuns(bothTakeTurns)).hasSize(1);
    }

    @Test
    void refusalIsATurnOnlyIfTheOtherReplicaRan() {
        Tally alone = tally(turnsOfOne);
        Tally colliding = refused(alone, FIXED_DELAY, 4_010, 8_010, 12_010);

        assertThat(colliding.lostTurns(bothTakeTurns)).isEmpty();
        assertThat(colliding.lostRuns(bothTakeTurns)).isEmpty();
        assertThat(refused(alone, FIXED_DELAY, 6_000, 10_000, 14_000).lostTurns(bothTakeTurns))
                .hasSize(1);
    }

    @Test
    void eachReplicaMustFinishAnAdoptedRun() {
        Tally adopted = tally(original(4_000), failed(8_000), runs(SHORT, TWO, 12_000));

        assertThat(adopted.violations(control))
                .contains("node1 finishes no adopted run of SHORT")
                .doesNotContain("node2 finishes no adopted run of SHORT");
    }

    @Test
    void adoptedRunIsRepeatedOnlyWithoutTheLogOrAfterAFailure() {
        Tally twice = tally(runs(SHORT, ONE, 4_000), late(4_000, 4_500));

        assertThat(twice.violations(control)).anyMatch(text -> text.startsWith("A run repeats a time"));
        assertThat(in(twice, step(Kind.LOG_OUTAGE, 3_000, 27_000)).forbiddenRepeats(SHORT))
                .isEmpty();
        assertThat(tally(failed(4_000), late(4_000, 4_500)).forbiddenRepeats(SHORT))
                .isEmpty();
    }

    @Test
    void originalRunIsNotRepeatedByALateRun() {
        assertThat(tally(original(4_000), late(4_000, 4_500)).forbiddenRepeats(SHORT))
                .isEmpty();
        assertThat(tally(original(4_000), late(4_000, 8_100)).forbiddenRepeats(SHORT))
                .hasSize(1);
    }

    @Test
    void methodsWithOneLockNameMustNotOverlap() {
        assertThat(tally(runs(SHARED_A, ONE, 4_000), runs(SHARED_B, TWO, 4_399)).violations(control))
                .anyMatch(text -> text.startsWith("A run overlaps another"));
        assertThat(tally(runs(SHARED_A, ONE, 4_000), runs(SHARED_B, TWO, 4_400)).overlapping(SHARED_B))
                .isEmpty();
    }

    private static Stream<Execution> runs(LockedJob job, String source, long... starts) {
        return LongStream.of(starts)
                .mapToObj(began -> new Execution(job, source, began, began, began + job.duration, true));
    }

    private static Stream<Execution> original(long began) {
        return Stream.of(new Execution(SHORT, ONE, 0, began, began + SHORT.duration, true));
    }

    private static Stream<Execution> late(long time, long began) {
        return Stream.of(new Execution(SHORT, TWO, time, began, began + SHORT.duration, true));
    }

    private static Stream<Execution> failed(long time) {
        return Stream.of(new Execution(SHORT, ONE, time, time, time, false));
    }

    private static Step step(Kind kind, long from, long until) {
        return new Step("step", kind, 3_000, from, until, List.of(ONE, TWO));
    }

    @SafeVarargs
    private static Tally tally(Stream<Execution>... parts) {
        Stream<Execution> all = Stream.empty();
        for (Stream<Execution> part : parts) {
            all = Stream.concat(all, part);
        }
        return new Tally(
                all.sorted(Comparator.comparingLong(Execution::began)).toList(),
                List.of(),
                List.of(step(Kind.ORDERLY, 3_000, 27_000)));
    }

    private static Tally in(Tally tally, Step... steps) {
        return new Tally(tally.executions(), tally.refusals(), List.of(steps));
    }

    private static Tally refused(Tally tally, LockedJob job, long... instants) {
        List<Refusal> refusals = LongStream.of(instants)
                .mapToObj(instant -> new Refusal(job.lock, TWO, instant))
                .toList();
        return new Tally(tally.executions(), refusals, tally.steps());
    }
}
