package io.omnipaxos.spring.scheduling;

import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.service.job.RunRecord.Outcome;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Stops the runs of a job that exceed its timeout or that an operator cancels. A run that is still at work one drain timeout later is
 * abandoned, and its token ends. Guarded by the job.
 */
final class JobTimeouts {

    /** Each abandoned run keeps a thread and costs a handover, so with this many the job starts no further run on this node. */
    static final int MAX_ABANDONED = 3;

    private static final String OPEN_TRANSACTION =
            "An open transaction of an abandoned run can block later runs with its locks,"
                    + " unless the job has @LeaderOnly(fenced = true)";

    private final JobOptions options;
    private final JobEnvironment environment;
    private final JobLeadership tenure;
    private final JobRuns runs;
    private final UnfinishedRuns unfinished;

    /** The runs that were told to stop, and for how long each had run by then. */
    private final Map<Run, Duration> stopping = new LinkedHashMap<>();

    /** The runs whose token has ended. */
    private final Set<Run> outliving = new HashSet<>();

    JobTimeouts(
            JobOptions options,
            JobEnvironment environment,
            JobLeadership tenure,
            JobRuns runs,
            UnfinishedRuns unfinished) {
        this.options = options;
        this.environment = environment;
        this.tenure = tenure;
        this.runs = runs;
        this.unfinished = unfinished;
    }

    boolean allowsRun() {
        return runs.abandoned().size() < MAX_ABANDONED;
    }

    void check(JobRecord record) {
        Map.copyOf(stopping).forEach(this::follow);
        outliving.retainAll(runs.active());
        for (Run run : runs.active()) {
            if (stopping.containsKey(run)) {
                continue;
            }
            if (isCancelled(run, record) || unfinished.isCancelled(run)) {
                stop(run, Outcome.CANCELLED, "was cancelled by an operator");
            } else if (!options.timeout().isZero() && run.elapsed().compareTo(options.timeout()) >= 0) {
                stop(run, Outcome.TIMED_OUT, "has exceeded its timeout of " + options.timeout());
            } else if (tenure.hasEnded(run.id().token()) && run.isWorking()) {
                followWithoutToken(run);
            }
        }
    }

    /** No record can carry a request for these runs. Returns whether there are any. */
    boolean cancelUnrecorded(Instant startedBy) {
        List<Run> unrecorded = runs.active().stream()
                .filter(run -> !run.isRecorded())
                .filter(run -> !Instant.ofEpochMilli(run.claim().startedAt()).isAfter(startedBy))
                .toList();
        unrecorded.stream()
                .filter(run -> !stopping.containsKey(run))
                .forEach(run -> stop(run, Outcome.CANCELLED, "was cancelled by an operator"));
        return !unrecorded.isEmpty();
    }

    private static boolean isCancelled(Run run, JobRecord record) {
        return record.runs().stream()
                .anyMatch(
                        recorded -> recorded.cancelRequested() && recorded.id().equals(run.id()));
    }

    private void stop(Run run, Outcome outcome, String reason) {
        stopping.put(run, run.elapsed());
        String advice = runs.abandoned().isEmpty() ? "" : ". " + OPEN_TRANSACTION;
        // Cancelling a publisher calls the application, which must not happen under the job's lock.
        environment.execute(() -> {
            String stacks = stacks(run);
            if (run.stop(outcome)) {
                options.log()
                        .warn(
                                "The run of the job {} for {} {}, and is stopped{}{}",
                                run.job(),
                                time(run),
                                reason,
                                advice,
                                stacks);
            }
        });
    }

    private void follow(Run run, Duration stoppedAfter) {
        long token = run.id().token();
        if (run.state().isOver() && !run.isWorking()) {
            stopping.remove(run);
            return;
        }
        if (run.state() != Run.State.STOPPING && run.state() != Run.State.ABANDONED) {
            return;
        }
        if (run.elapsed().minus(stoppedAfter).compareTo(tenure.drainTimeout()) >= 0) {
            stopping.remove(run);
            abandon(run);
        } else if (!tenure.admits(token) && !tenure.isSuspended(token)) {
            // The token ends anyway. Without a result, the next leader would record an interruption and might rerun it.
            tenure.retire(token);
            run.abandon();
        }
    }

    /** The job waits for such a run. A later handover does not, if an earlier one has already interrupted it. */
    private void followWithoutToken(Run run) {
        if (outliving.add(run)) {
            options.log()
                    .warn(
                            "The run of the job {} for {} continues after its token {} has ended. No further run starts on a node that"
                                    + " knows of it, until it ends, times out, or is stopped with the action cancel-job{}",
                            run.job(),
                            time(run),
                            run.id().token(),
                            run.wasInterrupted() ? stacks(run) : "");
        }
        if (run.wasInterrupted()) {
            run.releaseHandovers();
            run.closeAdmission();
        }
    }

    private void abandon(Run run) {
        options.log()
                .error(
                        "The run of the job {} for {} has not stopped within omnipaxos.handover.drain-timeout, and is abandoned. Its token {}"
                                + " ends with a handover, which drains all other work of the same leadership. Give blocking calls their own"
                                + " timeouts, or give the job its own name. {}{}",
                        run.job(),
                        time(run),
                        run.id().token(),
                        OPEN_TRANSACTION,
                        stacks(run));
        run.abandon();
        run.releaseHandovers();
        if (allowsRun()) {
            tenure.retire(run.id().token());
        } else {
            suspend(run, tenure.isAdmitting() ? tenure.token() : run.id().token());
        }
    }

    private void suspend(Run run, long token) {
        options.log()
                .error(
                        "The job {} has {} abandoned runs that are still at work on this node, and starts no further run here until one of"
                                + " them ends. Remove the cause, and restart this node",
                        run.job(),
                        runs.abandoned().size());
        tenure.retireToOtherNode(token);
    }

    private static Instant time(Run run) {
        return Instant.ofEpochMilli(run.claim().scheduledAt());
    }

    private static String stacks(Run run) {
        return run.threads().stream()
                .map(thread -> Stream.of(thread.getStackTrace())
                        .map(frame -> System.lineSeparator() + "\tat " + frame)
                        .collect(Collectors.joining(
                                "", System.lineSeparator() + "Thread \"" + thread.getName() + "\":", "")))
                .collect(Collectors.joining());
    }
}
