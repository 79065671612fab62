package io.omnipaxos.spring.scheduling;

import java.util.Collection;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Declares jobs whose keys and schedules are known only at run time, such as one export for each tenant. Each key is a job with the
 * guarantees of a {@code @LeaderOnly @Scheduled} method, and the keys are spread over the nodes that list them. Thread-safe.
 *
 * <p>If a supplier takes more than half the removal delay, it is interrupted, and the node keeps its last list. While
 * three calls hang, no further one starts. If nodes disagree, a key runs on a node that lists it, with that node's
 * schedule. A key that returns within the removal delay keeps its history and its pause; of the cron times in between,
 * only the latest can still run.
 *
 * <p>Meters are per job. Of each kind of message about keys, five a minute are logged, and the others at DEBUG.
 *
 * <h2>Schedules</h2>
 *
 * <p>A new or changed schedule applies once the node that runs the key has read it, and an earlier time neither runs nor counts as missed.
 * If a run may be due before the next refresh, use {@link JobKey#at}. Changing a schedule does not repeat a time that has started. A due
 * time that has not started when its schedule changes or its key is removed does not run. Daylight saving is handled as for other jobs.
 *
 * <p>A key that waits for a thread still runs after a restart or outage of any length, unless its next time has become due. Waiting causes
 * no write, and the key is not reported as overdue while its node keeps starting other keys. A crash interrupts all runs whose start is
 * recorded, even if their handler was not called yet. Runs of one key overlap only if one is abandoned or its node is silent.
 *
 * <h2>The supplier</h2>
 *
 * <p>It is called without a transaction. The record of an unlisted key is deleted after the removal delay, which is the longer of
 * {@code omnipaxos.scheduling.key-removal-delay} and four refresh intervals. The supplier must not read from a cache or replica that is
 * older than half of that. A key that returns later is new, so a {@link JobKey#at} runs again. A supplier that throws or hangs is reported
 * as a problem.
 *
 * <h2>Limits</h2>
 *
 * <p>An idle key with a full history takes about 2 kB of heap on every node, and more if its text is long or no other key has its cron
 * expression. {@code omnipaxos.scheduling.max-keys} applies to each job, so several large jobs need enough heap for all their keys
 * together. Keyed jobs need run records, and with {@code omnipaxos.enabled=false} nothing is called. A keyed job that replaces a scheduled
 * method needs another name than that method's job.
 */
public interface KeyedJobs {

    /** The work for one key and time. */
    @FunctionalInterface
    interface Handler {

        /** Does the work on the calling thread. An exception fails the run. */
        void run(KeyedRun run) throws Exception;
    }

    /** Declares a job with the {@linkplain KeyedJobOptions#defaults() default options}. */
    default KeyedJob declare(String name, Supplier<? extends Collection<JobKey>> keys, Handler handler) {
        return declare(name, KeyedJobOptions.defaults(), keys, handler);
    }

    /**
     * Declares a job on this node. Nothing is called before the application is ready.
     *
     * @param name up to 200 letters, digits and {@code ._-:$#}
     * @param keys returns all keys that exist now; every node calls it regularly, on a thread of its own
     * @throws IllegalArgumentException if the name is invalid or belongs to another job
     */
    KeyedJob declare(
            String name, KeyedJobOptions options, Supplier<? extends Collection<JobKey>> keys, Handler handler);

    /** Returns the job that this node has declared under this name. */
    Optional<KeyedJob> find(String name);
}
