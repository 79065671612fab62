package io.omnipaxos.spring.scheduling;

import io.omnipaxos.service.job.JobCommand;
import io.omnipaxos.service.job.RunRecord;
import io.omnipaxos.service.job.RunRecord.Outcome;
import io.omnipaxos.spring.scheduling.JobWriter.Result;
import io.omnipaxos.spring.scheduling.Run.State;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.RejectedExecutionException;

/**
 * The runs of a job on this node, from their claim until the log has their result or their return. Each holds an admission for that
 * long, so that a handover waits for it. Guarded by the job.
 */
final class JobRuns {

    private final JobWriter writer;
    private final JobJournal journal;
    private final boolean rerunInterrupted;
    private final OutcomeLog outcomes = new OutcomeLog();

    private final List<Run> active = new ArrayList<>();
    private final List<Run> abandoned = new ArrayList<>();
    private final Queue<Run> unstarted = new ArrayDeque<>();
    private final Queue<Finished> finished = new ArrayDeque<>();

    private record Finished(Run run, JobCommand.Finish command) {}

    JobRuns(JobWriter writer, JobJournal journal, boolean rerunInterrupted) {
        this.writer = writer;
        this.journal = journal;
        this.rerunInterrupted = rerunInterrupted;
    }

    void add(Run run) {
        active.add(run);
    }

    /** The runs that are claimed, and neither over nor abandoned, the oldest first. */
    List<Run> active() {
        return List.copyOf(active);
    }

    /** The abandoned runs whose work continues. */
    List<Run> abandoned() {
        return List.copyOf(abandoned);
    }

    /** A queued {@code @Async} call does not count, because its executor may have discarded it. */
    boolean isIdle() {
        return active().stream().allMatch(run -> run.state() == State.QUEUED);
    }

    /** Whether no run is in progress, apart from abandoned ones, and the log has every result and return. */
    boolean isSettled() {
        return active().isEmpty() && unstarted.isEmpty() && finished.isEmpty();
    }

    /** Whether any run needs to be followed, or its result or return to be written. */
    boolean hasWork() {
        return !active.isEmpty() || !abandoned.isEmpty() || !unstarted.isEmpty() || !finished.isEmpty();
    }

    /** The log has refused the claim, so there is nothing to return. */
    void refused(Run run) {
        active.remove(run);
    }

    /** A handover does not wait for queued calls. The next leader runs their times. */
    void withdrawQueued(JobLeadership tenure) {
        active().stream().filter(run -> !tenure.admits(run.id().token())).forEach(Run::withdrawIfQueued);
    }

    /**
     * Follows a run into its current state.
     *
     * @param holdsLease whether this node still has the lease of the run's token
     * @param superseded whether a later leader has already recorded the run as interrupted
     */
    void changed(Run run, boolean holdsLease, boolean superseded) {
        State state = run.state();
        int position = active.indexOf(run);
        if (!state.isOver()) {
            if (position < 0) {
                active.add(run);
            }
        } else if (position >= 0) {
            List<Run> earlier = List.copyOf(active.subList(0, position));
            active.remove(position);
            if (state == State.RETURNED) {
                returned(run);
                return;
            }
            if (state == State.ABANDONED) {
                abandoned.add(run);
            } else if (run.hasWorked()) {
                failDiscarded(earlier);
            }
            record(run, run.report(holdsLease), superseded);
        }
        if (state == State.ABANDONED && !run.isWorking() && abandoned.remove(run)) {
            journal.log()
                    .warn(
                            "The abandoned run of the job {} for {} has ended after {}. Its recorded outcome stays",
                            run.job(),
                            Instant.ofEpochMilli(run.claim().scheduledAt()),
                            run.elapsed());
        }
    }

    private void returned(Run run) {
        if (run.isRecorded()) {
            unstarted.add(run);
        } else {
            run.closeAdmission();
        }
    }

    /** An executor does not report that it has discarded a task. */
    private static void failDiscarded(List<Run> earlier) {
        for (Run run : earlier) {
            if (run.state() == State.QUEUED) {
                run.failIfQueued(new RejectedExecutionException(
                        "The executor of @Async has not started this run, although a later one has ended"));
            }
        }
    }

    private void record(Run run, Run.Result result, boolean superseded) {
        Outcome outcome = result.outcome();
        Duration duration = result.duration();
        Throwable failure = result.failure();
        String error = failure == null ? null : FailureText.of(failure);
        if (result.isNews()) {
            outcomes.ended(journal.log(), run.job(), run.claim(), outcome, error);
            journal.ended(run.claim(), outcome, superseded);
        }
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
                    if (result == Result.REFUSED) {
                        // Another leadership has adopted the job, and waits for a result.
                        finished.add(new Finished(
                                run, new JobCommand.Finish(run.id(), Outcome.INTERRUPTED, 0, null, rerunInterrupted)));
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
        active().stream()
                .filter(run -> !run.isRecorded())
                .forEach(run -> runs.add(RunRecord.running(run.id(), run.claim())));
        return runs;
    }
}
