package io.omnipaxos.spring.scheduling;

import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.service.job.RunRecord.Outcome;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Stops the runs of a job that exceed its timeout or that an operator cancels. A run that is still at work one drain timeout later is
 * abandoned, and its token ends. So is a run that outlives its token. Guarded by the job.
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

    /** The runs that were told to stop, and for how long each had run by then. */
    private final Map<Run, Duration> stopping = new LinkedHashMap<>();

    /** The runs whose token has ended, and when that was first seen. */
    private final Map<Run, Long> outliving = new LinkedHashMap<>();

    JobTimeouts(JobOptions options, JobEnvironment environment, JobLeadership tenure, JobRuns runs) {
        this.options = options;
        this.environment = environment;
        this.tenure = tenure;
        this.runs = runs;
    }

    boolean allowsRun() {
        return runs.abandoned().size() < MAX_ABANDONED;
    }

    void check(JobRecord record) {
        Map.copyOf(stopping).forEach(this::follow);
        outliving.keySet().retainAll(runs.active());
        for (Run run : runs.active()) {
            if (stopping.containsKey(run)) {
                continue;
            }
            if (isCancelled(run, record)) {
                stop(run, Outcome.CANCELLED, "was cancelled by an operator");
            } else if (!options.timeout().isZero() && run.elapsed().compareTo(options.timeout()) >= 0) {
                stop(run, Outcome.TIMED_OUT, "has exceeded its timeout of " + options.timeout());
            } else if (run.id().token() != tenure.token() && run.isWorking()) {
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
        } else if (!tenure.admits(token)) {
            // The token ends anyway. Without a result, the next leader would record an interruption and might rerun it.
            tenure.retire(token);
            run.abandon();
        }
    }

    /** Another node would not wait for this run, so this one does not either when it leads again. A lost lease usually
     * interrupts nothing: such a run gets one drain timeout to finish, or is left to its own timeout. */
    private void followWithoutToken(Run run) {
        if (!outliving.containsKey(run) && !run.wasInterrupted()) {
            options.log()
                    .warn(
                            "The run of the job {} for {} continues after its token {} has ended, and can overlap the next leader's run. Only"
                                    + " the transactions of @LeaderOnly(fenced = true) are protected. To stop such runs, set"
                                    + " omnipaxos.lease.interrupt-on-loss=true",
                            run.job(),
                            time(run),
                            run.id().token());
        }
        long since = outliving.computeIfAbsent(run, first -> tenure.now());
        boolean drained = Duration.ofMillis(Math.abs(tenure.now() - since)).compareTo(tenure.drainTimeout()) >= 0;
        boolean abandons = run.wasInterrupted()
                ? drained || tenure.isAdmitting()
                : drained && tenure.isAdmitting() && options.timeout().isZero();
        if (!abandons) {
            return;
        }
        options.log()
                .warn(
                        "The run of the job {} for {} has outlived its token {}, and is abandoned. If it ends, its result"
                                + " is recorded. {}{}",
                        run.job(),
                        time(run),
                        run.id().token(),
                        OPEN_TRANSACTION,
                        stacks(run));
        run.outlive();
        if (!allowsRun()) {
            suspend(run, tenure.isAdmitting() ? tenure.token() : run.id().token());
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
            suspend(run, run.id().token());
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
