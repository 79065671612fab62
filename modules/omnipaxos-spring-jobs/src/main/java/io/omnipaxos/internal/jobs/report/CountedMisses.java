package io.omnipaxos.internal.jobs.report;

import io.omnipaxos.service.job.JobCommand;
import io.omnipaxos.service.job.JobService;
import io.omnipaxos.service.job.PassedTimes;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the latest missed time of each job below feature level 3, where a record only counts them. It follows the commands that
 * this node applies, so it lacks the times before the snapshot from which the node has started. Thread-safe.
 */
final class CountedMisses {

    private final Map<String, PassedTimes> latest = new ConcurrentHashMap<>();

    /** The command that is being applied, which may yet be refused. Used by the thread that applies the log only. */
    private @Nullable JobCommand applying;

    CountedMisses(JobService records) {
        records.addCommandListener((job, command) -> applying = command);
        records.addListener(this::accepted, () -> {});
    }

    private void accepted(String job) {
        if (applying instanceof JobCommand.Advance advance && advance.missed() > 0) {
            if (advance.passed() == null) {
                latest.put(
                        job,
                        new PassedTimes(advance.to(), advance.to(), advance.missed(), PassedTimes.Reason.NO_LEADER));
            } else {
                latest.remove(job);
            }
        } else if (applying instanceof JobCommand.Remove) {
            latest.remove(job);
        }
    }

    /** Returns null if the job has missed no time, or its record has the latest one. */
    @Nullable
    PassedTimes of(String job) {
        return latest.get(job);
    }
}
