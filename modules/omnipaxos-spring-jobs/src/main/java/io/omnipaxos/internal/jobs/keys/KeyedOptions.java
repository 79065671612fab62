package io.omnipaxos.internal.jobs.keys;

import io.omnipaxos.internal.service.job.Retries;
import java.time.Duration;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The values of a {@code KeyedJobOptions}. */
public record KeyedOptions(
        int concurrency,
        Duration refreshInterval,
        @Nullable Duration timeout,
        boolean catchUp,
        boolean rerunInterrupted,
        Retries retries,
        boolean waitForUnfinished,
        boolean fenced,
        boolean unfenced,
        boolean transactional,
        @Nullable BiConsumer<String, Runnable> around) {}
