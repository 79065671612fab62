package io.omnipaxos.spring.scheduling;

import io.omnipaxos.internal.jobs.keys.KeyedOptions;
import io.omnipaxos.internal.service.job.Retries;
import java.time.Duration;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.springframework.util.Assert;

/** The options of a {@linkplain KeyedJobs keyed job}. Immutable: each method returns a copy. */
public final class KeyedJobOptions {

    private int concurrency = 10;
    private Duration refreshInterval = Duration.ofSeconds(30);
    private @Nullable Duration timeout;
    private boolean catchUp;
    private boolean rerunInterrupted;
    private long maxRetries;
    private Duration delay = Retries.DEFAULT_DELAY;
    private Duration maxDelay = Retries.LONGEST_DELAY;
    private boolean waitForUnfinished;
    private boolean fenced;
    private boolean unfenced;
    private boolean transactional;
    private @Nullable BiConsumer<String, Runnable> around;

    private KeyedJobOptions() {}

    /** Returns the options of a job that runs ten keys at a time on each node, and lists its keys every 30 seconds. */
    public static KeyedJobOptions defaults() {
        return new KeyedJobOptions();
    }

    /**
     * Sets how many keys run at the same time on each node.
     *
     * <p>Other due keys wait, the oldest time first. A waiting time is skipped only when the next one of its key has
     * come.
     */
    public KeyedJobOptions concurrency(int runs) {
        Assert.isTrue(runs >= 1, () -> "The concurrency of a keyed job must be at least 1, but is " + runs);
        KeyedJobOptions copy = copy();
        copy.concurrency = runs;
        return copy;
    }

    /** Sets the time between two calls of the key supplier on each node. */
    public KeyedJobOptions refreshInterval(Duration interval) {
        Assert.isTrue(
                interval.compareTo(Duration.ofMillis(100)) >= 0 && interval.compareTo(Duration.ofDays(1)) <= 0,
                () -> "The refresh interval of a keyed job must be between 100 ms and one day, but is " + interval);
        KeyedJobOptions copy = copy();
        copy.refreshInterval = interval;
        return copy;
    }

    /**
     * Stops a run after this time. Zero turns that off. The default is {@code omnipaxos.scheduling.timeout}.
     *
     * <p>Other keys are not affected. Abandoned runs get at most three spare threads for each regular one.
     */
    public KeyedJobOptions timeout(Duration limit) {
        Assert.isTrue(!limit.isNegative(), () -> "The timeout of a keyed job must not be negative, but is " + limit);
        KeyedJobOptions copy = copy();
        copy.timeout = limit;
        return copy;
    }

    /** Runs the latest missed cron time of a key once, however late. */
    public KeyedJobOptions catchUp() {
        KeyedJobOptions copy = copy();
        copy.catchUp = true;
        return copy;
    }

    /**
     * Starts an interrupted run again, at most twice. The handler must be idempotent, or the job {@link
     * #transactional()}.
     *
     * <p>In a burst, up to 128 runs are then claimed ahead of their threads, which is faster. Without this option, a run is
     * claimed only when its thread is free.
     */
    public KeyedJobOptions rerunInterrupted() {
        KeyedJobOptions copy = copy();
        copy.rerunInterrupted = true;
        return copy;
    }

    /**
     * Tries a time again that has failed, timed out or was interrupted, as {@link io.omnipaxos.spring.LeaderOnly#maxRetries()} does. The
     * handler must be idempotent, or the job {@link #transactional()}. The runs of a fixed rate or delay are not retried.
     */
    public KeyedJobOptions maxRetries(long retries) {
        KeyedJobOptions copy = copy();
        copy.maxRetries = retries;
        return copy;
    }

    /** Sets the time before the first {@linkplain #maxRetries retry}, by default one minute. It doubles with each further one. */
    public KeyedJobOptions delay(Duration first) {
        KeyedJobOptions copy = copy();
        copy.delay = first;
        return copy;
    }

    /** Limits the {@link #delay} of later retries. */
    public KeyedJobOptions maxDelay(Duration longest) {
        KeyedJobOptions copy = copy();
        copy.maxDelay = longest;
        return copy;
    }

    /**
     * Lets the next holder of a key wait for the run of a silent node, as {@link
     * io.omnipaxos.spring.LeaderOnly#waitForUnfinished()} does. The job must have a {@linkplain #timeout timeout}.
     */
    public KeyedJobOptions waitForUnfinished() {
        KeyedJobOptions copy = copy();
        copy.waitForUnfinished = true;
        return copy;
    }

    /** Switches fencing off, as {@link io.omnipaxos.spring.Unfenced} does for a method. */
    public KeyedJobOptions unfenced() {
        KeyedJobOptions copy = copy();
        copy.unfenced = true;
        return copy;
    }

    /** Makes the fencing of the handler's transactions {@linkplain io.omnipaxos.spring.LeaderOnly#fenced() strict}. */
    public KeyedJobOptions fenced() {
        KeyedJobOptions copy = copy();
        copy.fenced = true;
        return copy;
    }

    /**
     * Calls the handler in one {@linkplain #fenced() fenced} transaction, which commits at most once for each key and
     * time.
     *
     * <p>The transaction is one of the default manager. {@code @Transactional} methods join it, and any exception rolls
     * it back, including a checked one. Without {@link #around}, startup fails on a routing data source or with
     * Hibernate's multi-tenancy properties, and warns on a data source of an unknown type.
     *
     * <p>The concurrency stays two below the size of the connection pool. With several such jobs, make the pool larger than the sum of
     * their concurrency.
     */
    public KeyedJobOptions transactional() {
        KeyedJobOptions copy = fenced();
        copy.transactional = true;
        return copy;
    }

    /**
     * Wraps each run, including its {@linkplain #transactional() transaction}. Use it to select the tenant before the transaction
     * begins, as in {@code around(TenantContext::runAs)}.
     *
     * <p>For a transactional job, it also wraps the deletion of a removed key's fencing rows. It may throw if the tenant no longer exists.
     *
     * @param wrapper receives the key and the run, which it must call once, on the same thread
     */
    public KeyedJobOptions around(BiConsumer<String, Runnable> wrapper) {
        Assert.notNull(wrapper, "The wrapper of a keyed job must not be null");
        KeyedJobOptions copy = copy();
        copy.around = wrapper;
        return copy;
    }

    /**
     * For the library only.
     *
     * @hidden
     */
    public KeyedOptions values() {
        return new KeyedOptions(
                concurrency,
                refreshInterval,
                timeout,
                catchUp,
                rerunInterrupted,
                Retries.of(maxRetries, delay, maxDelay),
                waitForUnfinished,
                fenced,
                unfenced,
                transactional,
                around);
    }

    private KeyedJobOptions copy() {
        KeyedJobOptions copy = new KeyedJobOptions();
        copy.concurrency = concurrency;
        copy.refreshInterval = refreshInterval;
        copy.timeout = timeout;
        copy.catchUp = catchUp;
        copy.rerunInterrupted = rerunInterrupted;
        copy.maxRetries = maxRetries;
        copy.delay = delay;
        copy.maxDelay = maxDelay;
        copy.waitForUnfinished = waitForUnfinished;
        copy.fenced = fenced;
        copy.unfenced = unfenced;
        copy.transactional = transactional;
        copy.around = around;
        return copy;
    }
}
