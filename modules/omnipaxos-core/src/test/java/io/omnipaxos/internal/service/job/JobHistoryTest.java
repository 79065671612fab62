package io.omnipaxos.internal.service.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.internal.service.job.JobCommand.Adopt;
import io.omnipaxos.internal.service.job.JobCommand.Advance;
import io.omnipaxos.internal.service.job.JobCommand.Cancel;
import io.omnipaxos.internal.service.job.JobCommand.Declared;
import io.omnipaxos.internal.service.job.JobCommand.Finish;
import io.omnipaxos.internal.service.job.JobCommand.RequestRerun;
import io.omnipaxos.internal.service.job.JobCommand.Return;
import io.omnipaxos.internal.service.job.JobCommand.Start;
import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.service.job.PassedTimes;
import io.omnipaxos.service.job.PassedTimes.Reason;
import io.omnipaxos.service.job.RerunState;
import io.omnipaxos.service.job.RunRecord;
import io.omnipaxos.service.job.RunRecord.Claim;
import io.omnipaxos.service.job.RunRecord.Outcome;
import io.omnipaxos.service.job.RunRecord.Trigger;
import io.omnipaxos.service.job.StartedTimes;
import io.omnipaxos.service.job.Turn;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The rules of feature level 3, for a cron schedule that is due at every multiple of ten. */
class JobHistoryTest {

    private static final String KEY = "cron";

    private JobRecord record = JobRecord.EMPTY;
    private int level = 3;
    private long token;
    private long sequence;

    @BeforeEach
    void adopt() {
        token++;
        assertThat(apply(new Adopt(turn(), record.turn(), 1, true, List.of(new Declared(KEY, true, 0, false)))))
                .isTrue();
    }

    @Test
    void successesDoNotDisplaceTheLatestFailures() {
        List.of(Outcome.FAILED, Outcome.FAILED, Outcome.TIMED_OUT, Outcome.CANCELLED)
                .forEach(this::run);
        succeed(50);

        assertThat(record.runs()).hasSize(JobHistory.RUNS + JobHistory.FAILURES);
        assertThat(record.runs()).extracting(run -> run.claim().scheduledAt()).startsWith(20L, 30L, 40L, 450L);
    }

    @Test
    void level2KeepsOnlyTheLastTenRuns() {
        level = 2;
        run(Outcome.FAILED);
        succeed(10);

        assertThat(record.runs()).hasSize(10).allMatch(run -> run.outcome() == Outcome.SUCCEEDED);
    }

    @Test
    void onlyAdjacentTimesWithTheSameReasonAreMerged() {
        pass(2, Reason.PAUSED);
        pass(1, Reason.PAUSED);
        pass(1, Reason.NO_LEADER);
        succeed(20);
        pass(1, Reason.NO_LEADER);

        assertThat(record.passedTimes())
                .containsExactly(
                        new PassedTimes(10, 30, 3, Reason.PAUSED, KEY),
                        new PassedTimes(40, 40, 1, Reason.NO_LEADER, KEY),
                        new PassedTimes(250, 250, 1, Reason.NO_LEADER, KEY));
        assertThat(record.totals()).isEqualTo(new JobRecord.Totals(20, 0, 2, 3));
    }

    @Test
    void skipsDoNotDisplaceAMiss() {
        pass(1, Reason.NO_LEADER);
        for (int i = 0; i < 50; i++) {
            succeed(1);
            pass(1, Reason.PREVIOUS_RUN);
        }

        assertThat(record.passedTimes()).hasSize(1 + JobHistory.RANGES);
        assertThat(record.passedTimes().get(0).reason()).isEqualTo(Reason.NO_LEADER);
    }

    @Test
    void aTimeThatWasMadeUpIsRefusedAfterItsRerunHasLeftTheHistory() {
        run(Outcome.FAILED);
        pass(3, Reason.NO_LEADER);
        for (long time : List.of(10L, 30L)) {
            assertThat(apply(new RequestRerun(time))).isTrue();
            finish(rerun(time), Outcome.SUCCEEDED);
        }
        succeed(20);

        assertThat(List.of(10L, 20L, 30L, 40L, 50L))
                .extracting(record::rerunState)
                .containsExactly(
                        RerunState.SUCCEEDED,
                        RerunState.POSSIBLE,
                        RerunState.SUCCEEDED,
                        RerunState.POSSIBLE,
                        RerunState.UNKNOWN);
        assertThat(apply(new RequestRerun(30))).isFalse();
    }

    @Test
    void aMissedTimeThatIsRerunCannotStartWhenTheCursorMovesBack() {
        pass(2, Reason.NO_LEADER);
        apply(new RequestRerun(20));
        apply(new Advance(turn(), KEY, 20, 10, 0, null));

        assertThat(apply(start())).isFalse();
    }

    @Test
    void aReturnedRerunWaitsAgain() {
        run(Outcome.FAILED);
        apply(new RequestRerun(10));
        Start rerun = rerun(10);

        apply(new Return(turn(), rerun.turn(), 0));

        assertThat(record.requestedReruns()).containsExactly(10L);
        assertThat(cursor()).isEqualTo(10);
    }

    @Test
    void aLateSuccessWithdrawsTheRequestedRerun() {
        Start start = start();
        apply(start);
        finish(start, Outcome.INTERRUPTED);
        assertThat(apply(new RequestRerun(10))).isTrue();

        finish(start, Outcome.SUCCEEDED);

        assertThat(record.requestedReruns()).isEmpty();
    }

    @Test
    void aCancelledRunDoesNotStartAgainAfterACrashOrAReturn() {
        Start returned = start();
        apply(returned);
        Start crashed = start();
        apply(crashed);
        assertThat(apply(new Cancel(List.of(returned.turn(), crashed.turn())))).isTrue();

        apply(new Return(turn(), returned.turn(), 0));
        adopt();

        assertThat(record.runs())
                .extracting(RunRecord::outcome)
                .containsExactly(Outcome.CANCELLED, Outcome.INTERRUPTED);
        assertThat(record.pendingRerun()).isNull();
        assertThat(cursor()).isEqualTo(20);
    }

    @Test
    void aLateCancellationLeavesTheNextRunAlone() {
        Start first = start();
        apply(first);
        finish(first, Outcome.SUCCEEDED);
        apply(start());

        assertThat(apply(new Cancel(List.of(first.turn())))).isFalse();
        assertThat(record.runs()).noneMatch(RunRecord::cancelRequested);
    }

    @Test
    void requestsAndMadeUpTimesAreBounded() {
        pass(2000, Reason.NO_LEADER);
        for (long time = 10; apply(new RequestRerun(time)); time += 10) {
            assertThat(record.requestedReruns()).hasSizeLessThanOrEqualTo(JobRecord.MAX_REQUESTED_RERUNS);
        }
        assertThat(record.rerunState(20_000)).isEqualTo(RerunState.TOO_MANY);

        for (long time = 10; time <= 10 * (JobHistory.MAX_MADE_UP + 1); time += 10) {
            apply(new RequestRerun(time));
            finish(rerun(time), Outcome.SUCCEEDED);
        }

        assertThat(record.madeUpTimes()).isEmpty();
        assertThat(record.rerunState(10)).isEqualTo(RerunState.UNKNOWN);
    }

    /** A fenced job deletes the stored times that its record does not mention, so they must never run again. */
    @Test
    void noTimeIsRerunAfterItsSuccessOrAfterTheRecordHasForgottenIt() {
        int reruns = 0;
        for (int seed = 0; seed < 50; seed++) {
            Random random = new Random(seed);
            record = JobRecord.EMPTY;
            adopt();
            Set<Long> started = new HashSet<>();
            Set<Long> closed = new HashSet<>();
            for (int step = 0; step < 300; step++) {
                Outcome outcome = random.nextInt(4) > 0 ? Outcome.SUCCEEDED : Outcome.FAILED;
                long time = cursor() - 10L * random.nextInt(60);
                int choice = random.nextInt(6);
                if (choice == 0) {
                    pass(1 + random.nextInt(4), Reason.values()[random.nextInt(Reason.values().length)]);
                    continue;
                } else if (choice < 3) {
                    time = run(outcome);
                } else if (apply(new RequestRerun(time))) {
                    assertThat(closed).as("seed %d", seed).doesNotContain(time);
                    finish(rerun(time), outcome);
                    reruns++;
                } else {
                    continue;
                }
                started.add(time);
                if (outcome == Outcome.SUCCEEDED) {
                    closed.add(time);
                }
                started.stream().filter(old -> !record.mentions(old)).forEach(closed::add);
            }
        }
        assertThat(reruns).isGreaterThan(1000);
    }

    /** Another schedule that shares the skipped time may not have reached it yet. */
    @Test
    void theLatestSkippedTimesNeverCountAsStarted() {
        for (int gap = 0; gap < StartedTimes.MAX_RANGES; gap++) {
            succeed(1);
            pass(2, Reason.PREVIOUS_RUN);
        }
        succeed(1);
        pass(1, Reason.PREVIOUS_RUN);
        long skipped = cursor();
        succeed(1);

        assertThat(record.schedule(KEY).started().contains(skipped)).isFalse();
        assertThat(record.schedule(KEY).started().ranges()).hasSize(StartedTimes.MAX_RANGES);
    }

    private void succeed(int runs) {
        for (int i = 0; i < runs; i++) {
            run(Outcome.SUCCEEDED);
        }
    }

    private long run(Outcome outcome) {
        Start start = start();
        assertThat(apply(start)).isTrue();
        finish(start, outcome);
        return start.to();
    }

    private Start start() {
        long time = cursor() + 10;
        return new Start(turn(), new Claim(KEY, Trigger.SCHEDULE, time, time, 1, 1), cursor(), time);
    }

    private Start rerun(long time) {
        Start start = new Start(turn(), new Claim(KEY, Trigger.MANUAL_RERUN, time, cursor(), 1, 1), 0, 0);
        assertThat(apply(start)).isTrue();
        return start;
    }

    private void finish(Start start, Outcome outcome) {
        assertThat(apply(new Finish(start.turn(), outcome, 1, null, false))).isTrue();
    }

    private void pass(int count, Reason reason) {
        long last = cursor() + 10L * count;
        assertThat(apply(new Advance(
                        turn(), KEY, cursor(), last, 0, new PassedTimes(cursor() + 10, last, count, reason))))
                .isTrue();
    }

    private long cursor() {
        return record.schedule(KEY).cursor();
    }

    private Turn turn() {
        return new Turn(token, ++sequence);
    }

    private boolean apply(JobCommand command) {
        JobRecord next = JobRules.apply(record, command, level);
        record = next == null ? record : next;
        return next != null;
    }
}
