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
