package io.omnipaxos.internal.jobs.engine;

import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.service.job.RunRecord;
import io.omnipaxos.service.job.Turn;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Follows, for the leader, the recorded runs that have an {@link ExternalLock} on any node. An adoption records all of them as interrupted.
 * So a new leader waits for those whose process lives, and the present one adopts the job again if a process has ended.
 */
final class LockHolders {

    private static final long SILENCE_MILLIS = 5000;

    private final Step step;
    private final JobPolicy policy;
    private final JobLeadership tenure;

    private Map<Turn, Long> silentSince = Map.of();

    LockHolders(Step step, JobPolicy policy, JobLeadership tenure) {
        this.step = step;
        this.policy = policy;
        this.tenure = tenure;
    }

    void follow(JobRecord record) {
        Map<Turn, Long> silent = new HashMap<>();
        for (RunRecord run : record.runs()) {
            if (tenure.isAdmitting()
                    && run.isRunning()
                    && !step.view().isAliveSince(run.claim().node(), run.claim().startedAt())) {
                silent.put(run.id(), silentSince.getOrDefault(run.id(), tenure.now()));
            }
        }
        silentSince = silent;
        if (record.turn().token() == tenure.token() && record.runs().stream().anyMatch(this::isLost)) {
            tenure.retire(tenure.token());
        }
    }

    private boolean isLost(RunRecord run) {
        return Math.abs(tenure.now() - silentSince.getOrDefault(run.id(), tenure.now())) >= SILENCE_MILLIS;
    }

    /** Whether a run is at work with the lock. It may have extended the lock, unless a later run has started or an operator asks for one. */
    boolean isLocked(JobRecord record) {
        ExternalLock lock = policy.externalLock();
        List<RunRecord> runs = record.runs();
        return lock != null
                && runs.stream()
                        .filter(run -> run.isRunning() && !isLost(run))
                        .anyMatch(run -> !lock.hasExpired(run, tenure.now())
                                || (run.equals(runs.getLast()) && !JobPlanner.isRequested(record)));
    }
}
