package io.omnipaxos.spring.scheduling;

import io.omnipaxos.internal.support.keys.KeyNames;
import java.util.concurrent.CompletableFuture;

/** A declared {@linkplain KeyedJobs keyed job}. Thread-safe. */
public interface KeyedJob {

    String name();

    /** Returns the name of one key's job, {@code name/key}, with which {@link ScheduledJobs} finds, runs and pauses it. */
    default String nameOf(String key) {
        return KeyNames.jobName(name(), key);
    }

    /**
     * Makes all nodes list the keys now, instead of at their next poll. Inside a transaction, that happens after the commit.
     *
     * @return completes when this node has applied its new list, or fails as the supplier did. Inside a transaction it is already
     *     complete, so that waiting for it cannot block the commit; likewise before the application is ready
     */
    CompletableFuture<Void> refresh();
}
