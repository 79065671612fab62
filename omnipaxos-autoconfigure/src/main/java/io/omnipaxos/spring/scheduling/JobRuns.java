package io.omnipaxos.spring.scheduling;

import io.omnipaxos.service.job.JobCommand;
import io.omnipaxos.service.job.RunRecord;
import io.omnipaxos.service.job.RunRecord.Outcome;
import io.omnipaxos.spring.scheduling.JobWriter.Result;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * The runs of a job on this node, from their claim until the log has their result or their return. Each holds an admission for that
 * long, so that a handover waits for it. Guarded by the job.
 */
final class JobRuns {

    private final JobWriter writer;
    private final JobJournal journal;
    private final boolean rerunInterrupted;

    private final List<Run> active = new ArrayList<>();
    private final Queue<Run> unstarted = new ArrayDeque<>();
    private final Queue<Finished> finished = new ArrayDeque<>();

    private record Finished(Run run, JobCommand.Finish command) {}

    JobRuns(JobWriter writer, JobJournal journal, boolean rerunInterrupted) {
        this.writer = writer;
        this.journal = journal;
        this.rerunInterrupted = rerunInterrupted;
    }

    Run add(Run run) {
        active.add(run);
        run.timer().occupy();
        return run;
    }

    /** A queued {@code @Async} call does not count, because its executor may have discarded it. */
    boolean isIdle() {
        return active.stream().allMatch(Run::isQueued);
    }

    /** The log has refused the claim, so there is nothing to return. */
    void refused(Run run) {
        active.remove(run);
    }

    /** The method was surely not called, so its time can go back to the schedule. */
    void notStarted(Run run) {
        active.remove(run);
        run.timer().returned();
        if (run.isRecorded()) {
            unstarted.add(run);
        } else {
            run.closeAdmission();
        }
    }

    /** A handover does not wait for queued calls. The next leader runs their times. */
    void abandonQueued(JobLeadership tenure) {
        for (Run run : List.copyOf(active)) {
            if (!tenure.admits(run.id().token()) && run.abandonIfQueued()) {
                notStarted(run);
            }
        }
    }

    /**
     * Also ends the earlier runs that are still queued, because an executor does not report that it has discarded a task.
     *
     * @param superseded whether a later leader has already recorded the run as interrupted
     */
    void ended(Run run, Outcome outcome, Duration duration, @Nullable Throwable failure, boolean superseded) {
        for (Run earlier : List.copyOf(active.subList(0, active.indexOf(run)))) {
            if (earlier.endIfQueued()) {
                Exception discarded = new RejectedExecutionException(
                        "The executor of @Async has not started this run, although a later one has ended");
                record(earlier, Outcome.FAILED, Duration.ZERO, discarded, superseded);
            }
        }
        record(run, outcome, duration, failure, superseded);
    }

    private void record(Run run, Outcome outcome, Duration duration, @Nullable Throwable failure, boolean superseded) {
        active.remove(run);
        String error = failure == null ? null : FailureText.of(failure);
        journal.ended(run.claim(), outcome, superseded);
        if (run.isRecorded()) {
            finished.add(new Finished(
                    run, new JobCommand.Finish(run.id(), outcome, duration.toMillis(), error, rerunInterrupted)));
        } else {
            journal.remember(
                    RunRecord.running(run.id(), run.claim()).ended(outcome, duration.toMillis(), error, false));
            run.closeAdmission();
        }
    }

    /** Returns whether there was a claim to return. */
    boolean writeReturn() {
        Run run = unstarted.peek();
        if (run == null) {
            return false;
        }
        writer.write(
                new JobCommand.Return(writer.nextTurn(run.id().token()), run.id(), run.previousCursor()), result -> {
                    if (result != Result.UNKNOWN) {
                        unstarted.remove().closeAdmission();
                    }
                });
        return true;
    }

    /** Returns whether there was a result to report. */
    boolean writeResult() {
        Finished next = finished.peek();
        if (next == null) {
            return false;
        }
        writer.write(next.command(), result -> {
            if (result != Result.UNKNOWN) {
                finished.remove().run().closeAdmission();
            }
        });
        return true;
    }

    /** Lets a handover continue without the returns and results that are not written yet. */
    void releaseUnwritten() {
        unstarted.forEach(Run::closeAdmission);
        finished.forEach(ended -> ended.run().closeAdmission());
    }

    /** The ended and the current runs that the log does not have. */
    List<RunRecord> unrecorded(long token) {
        List<RunRecord> runs = new ArrayList<>(journal.unrecorded(token));
        active.stream()
                .filter(run -> !run.isRecorded())
                .forEach(run -> runs.add(RunRecord.running(run.id(), run.claim())));
        return runs;
    }
}
