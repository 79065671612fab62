package io.omnipaxos.internal.jobs.engine;

import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.service.job.RunRecord.Outcome;
import io.omnipaxos.service.job.Turn;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Stops the runs of a job that exceed its timeout or that an operator cancels. A run that is still at work one drain timeout later is
 * abandoned, and its token ends.
 */
public final class JobTimeouts {

    /** Each abandoned run keeps a thread and costs a handover, so with this many the job starts no further run on this node. */
    public static final int MAX_ABANDONED = 3;

    private final Step step;
    private final Duration timeout;
    private final JobLeadership tenure;
    private final JobRuns runs;

    /** The record does not keep the cancellation of a run that it has as interrupted. */
    private final Set<Turn> cancelled = new HashSet<>();

    JobTimeouts(Step step, Duration timeout, JobLeadership tenure, JobRuns runs) {
        this.step = step;
        this.timeout = timeout;
        this.tenure = tenure;
        this.runs = runs;
    }

    boolean allowsRun() {
        return abandoned() < MAX_ABANDONED;
    }

    /** Includes the runs that do not know it yet. */
    private int abandoned() {
        int count = runs.abandoned().size();
        for (ActiveRun run : runs.active()) {
            count += run.stopping() == ActiveRun.Stopping.GIVEN_UP ? 1 : 0;
        }
        return count;
    }

    void cancelRequested(List<Turn> requested) {
        cancelled.addAll(requested);
    }

    void check(JobRecord record) {
        runs.abandoned().forEach(this::followStopped);
        for (ActiveRun run : runs.active()) {
            if (run.stopping() != ActiveRun.Stopping.NO) {
                followStopped(run);
            } else if (run.isAdmitted()) {
                check(run, record);
            }
        }
        cancelled.clear();
    }

    private void check(ActiveRun run, JobRecord record) {
        if (cancelled.contains(run.id()) || isCancelled(run, record)) {
            stop(run, Outcome.CANCELLED);
        } else if (!timeout.isZero() && run.elapsed(step.view().nanos()).compareTo(timeout) >= 0) {
            stop(run, Outcome.TIMED_OUT);
        } else if (tenure.hasEnded(run.token()) && run.isWorking()) {
            followWithoutToken(run);
        }
    }

    /** No record can carry a request to cancel these runs. */
    List<ActiveRun> unrecorded(Instant startedBy) {
        return runs.active().stream()
                .filter(run -> !run.isRecorded() && run.isAdmitted())
                .filter(run -> !Instant.ofEpochMilli(run.claim().startedAt()).isAfter(startedBy))
                .toList();
    }

    void cancelUnrecorded(Instant startedBy) {
        unrecorded(startedBy).stream()
                .filter(run -> run.stopping() == ActiveRun.Stopping.NO)
                .forEach(run -> stop(run, Outcome.CANCELLED));
    }

    private static boolean isCancelled(ActiveRun run, JobRecord record) {
        return record.runs().stream()
                .anyMatch(
                        recorded -> recorded.cancelRequested() && recorded.id().equals(run.id()));
    }

    private void stop(ActiveRun run, Outcome reason) {
        run.stop(step.view().nanos());
        step.emit(new JobNotice.RunStopped(run.ref(), reason, !runs.abandoned().isEmpty()));
        step.emit(new Effect.Stop(run.ref(), reason));
    }

    private void followStopped(ActiveRun run) {
        boolean ignoresStop = run.state() == RunState.STOPPING || run.state() == RunState.ABANDONED;
        if (run.stopping() != ActiveRun.Stopping.TOLD || !ignoresStop) {
            return;
        }
        if (run.sinceStop(step.view().nanos()).compareTo(step.view().drainTimeout()) >= 0) {
            abandon(run);
        } else if (!tenure.admits(run.token()) && !tenure.isSuspended(run.token())) {
            // The token ends anyway. Without a result, the next leader would record an interruption and might rerun it.
            tenure.retire(run.token());
            if (run.state() == RunState.STOPPING) {
                step.change(run, Effect.Action.ABANDON);
            }
        }
    }

    /** The job waits for such a run. A later handover does not, if an earlier one has already interrupted it. */
    private void followWithoutToken(ActiveRun run) {
        if (run.outliveToken()) {
            step.emit(new JobNotice.RunOutlivesToken(run.ref(), run.wasInterrupted()));
        }
        if (run.wasInterrupted()) {
            step.change(run, Effect.Action.RELEASE_NESTED);
            step.change(run, Effect.Action.RELEASE);
        }
    }

    private void abandon(ActiveRun run) {
        run.giveUp();
        step.emit(new JobNotice.RunAbandoned(run.ref()));
        step.change(run, Effect.Action.ABANDON);
        step.change(run, Effect.Action.RELEASE_NESTED);
        if (allowsRun()) {
            tenure.retire(run.token());
        } else {
            step.emit(new JobNotice.TooManyAbandoned(abandoned()));
            tenure.retireToOtherNode(tenure.isAdmitting() ? tenure.token() : run.token());
        }
    }
}
