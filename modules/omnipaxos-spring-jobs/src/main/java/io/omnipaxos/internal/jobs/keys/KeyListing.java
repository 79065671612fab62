package io.omnipaxos.internal.jobs.keys;

import io.omnipaxos.internal.jobs.engine.Schedule;
import io.omnipaxos.internal.jobs.runtime.FailureText;
import io.omnipaxos.internal.jobs.runtime.KeyText;
import io.omnipaxos.internal.support.concurrent.Interrupter;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls the key supplier of a job regularly and on request. Only a tick starts a call, and only one call counts at a time, so any
 * number of requests cause at most one further call. Thread-safe.
 */
public final class KeyListing {

    private static final Logger LOGGER = LoggerFactory.getLogger(KeyListing.class);

    /** With this many calls that have ignored their interrupt, no further one starts. */
    public static final int MAX_CALLS = 3;

    private static final String EXCESS = "excess";
    private static final long MAX_RETRY_MILLIS = 10_000;

    private final KeyedDeclaration job;
    private final Target target;
    private final List<Call> unfinished = new ArrayList<>();

    /** The call whose result is awaited. */
    private @Nullable Call current;

    private @Nullable CompletableFuture<Void> requested;
    private long endedAt = Schedule.LONG_AGO;
    private boolean started;
    private @Nullable String loggedKind;
    private volatile @Nullable Failure problem;
    private volatile @Nullable Instant listedAt;

    /** Why the keys are not listed, or only some of them. */
    public record Failure(long since, String detail, boolean excess) {}

    public interface Target {

        /** Applies the keys of a call that began at the given time. Returns why some of them are not served, or null. */
        @Nullable
        String apply(List<ListedKey> keys, long began);
    }

    public KeyListing(KeyedDeclaration job, Target target) {
        this.job = job;
        this.target = target;
    }

    public synchronized void start() {
        endedAt = started ? endedAt : Schedule.LONG_AGO;
        started = true;
    }

    /** Interrupts the supplier. Returns a future that completes when it is no longer at work. */
    public CompletableFuture<Void> stop() {
        List<CompletableFuture<Void>> waiting = new ArrayList<>();
        CompletableFuture<Void> ended = CompletableFuture.completedFuture(null);
        synchronized (this) {
            started = false;
            if (requested != null) {
                waiting.add(requested);
                requested = null;
            }
            Call call = current;
            if (call != null) {
                ended = call.ended;
                if (giveUp(call)) {
                    waiting.add(call.result);
                }
            }
        }
        waiting.forEach(result -> result.completeExceptionally(
                new IllegalStateException("The keyed job " + job.name() + " was stopped with its application")));
        return ended;
    }

    synchronized boolean isStarted() {
        return started;
    }

    /** Returns the result of a call that begins after this request. It is complete unless listing has started. */
    public synchronized CompletableFuture<Void> request() {
        if (!started) {
            return CompletableFuture.completedFuture(null);
        }
        requested = requested == null ? new CompletableFuture<>() : requested;
        return requested;
    }

    public synchronized void tick(long now) {
        Call call = current;
        if (call != null) {
            if (Math.abs(now - call.began) >= job.freshMillis() && !call.returned) {
                Exception timeout = timeout(call);
                giveUp(call);
                fail(call.result, "timeout", String.valueOf(timeout.getMessage()), timeout, now);
            }
        } else if (started && (requested != null || Math.abs(now - endedAt) >= pauseMillis())) {
            if (unfinished.size() < MAX_CALLS) {
                begin(now);
            } else {
                refuse(
                        MAX_CALLS + " calls of the key supplier hang. No further call starts until one of them ends",
                        now);
            }
        }
    }

    /** Reports why the supplier is not called, and fails the requests. */
    synchronized void refuse(String reason, long now) {
        if (started && (requested != null || !reason.equals(loggedKind))) {
            fail(takeRequest(), reason, reason, null, now);
        }
    }

    private long pauseMillis() {
        long interval = job.options().refreshInterval().toMillis();
        return problem == null ? interval : Math.min(interval, MAX_RETRY_MILLIS);
    }

    private CompletableFuture<Void> takeRequest() {
        CompletableFuture<Void> result = requested == null ? new CompletableFuture<>() : requested;
        requested = null;
        return result;
    }

    private void begin(long now) {
        Call call = new Call(now, takeRequest());
        current = call;
        unfinished.add(call);
        try {
            job.background().execute(call);
        } catch (RuntimeException | OutOfMemoryError noThread) {
            current = null;
            unfinished.remove(call);
            endedAt = now;
            requested = call.result;
            throw noThread;
        }
    }

    /** The exception has the stack of the supplier. */
    private Exception timeout(Call call) {
        Exception timeout = new TimeoutException("The key supplier has not returned within "
                + Duration.ofMillis(job.freshMillis()) + ". Give its query a timeout, or increase"
                + " omnipaxos.scheduling.key-removal-delay, which must be twice as long as a call");
        Thread thread = call.thread;
        if (thread != null) {
            timeout.setStackTrace(thread.getStackTrace());
        }
        return timeout;
    }

    /** Returns false if the supplier has already returned. */
    private boolean giveUp(Call call) {
        if (call.returned) {
            return false;
        }
        current = null;
        if (call.interrupter != null) {
            call.interrupter.interrupt();
        }
        return true;
    }

    /** @param kind failures of one kind are logged once in a row */
    private void fail(
            CompletableFuture<Void> result, String kind, String detail, @Nullable Throwable failure, long now) {
        endedAt = now;
        Failure former = problem;
        problem = new Failure(former == null ? now : former.since(), detail, kind.equals(EXCESS));
        if (!kind.equals(loggedKind)) {
            loggedKind = kind;
            LOGGER.warn(
                    kind.equals(EXCESS)
                            ? "Only some keys of the job {} run: those that have run before, and those that are due first. {}"
                            : "Could not list the keys of the job {}, so this node keeps its last list. {}",
                    job.name(),
                    KeyText.printable(detail),
                    failure);
        }
        // What waits for the result must run neither on the ticking thread nor with this lock.
        job.background()
                .execute(() ->
                        result.completeExceptionally(failure == null ? new IllegalStateException(detail) : failure));
    }

    private static String describe(Throwable failure) {
        String advice = failure.getClass().getSimpleName().equals("LazyInitializationException")
                ? "The supplier has no transaction: read the keys in a @Transactional(readOnly = true) method of another bean. "
                : "";
        return advice + "Error: " + FailureText.of(failure);
    }

    /** Why the latest call has failed. */
    public @Nullable Failure failure() {
        return problem;
    }

    public @Nullable Instant listedAt() {
        return listedAt;
    }

    /** One call of the supplier. Its fields are guarded by the listing. */
    private final class Call implements Runnable {

        final long began;
        final CompletableFuture<Void> result;
        final CompletableFuture<Void> ended = new CompletableFuture<>();

        @Nullable
        Thread thread;

        @Nullable
        Interrupter interrupter;

        boolean returned;

        Call(long began, CompletableFuture<Void> result) {
            this.began = began;
            this.result = result;
        }

        @Override
        public void run() {
            Throwable failure = null;
            String excess = null;
            Interrupter own = new Interrupter(Thread.currentThread());
            try {
                if (proceeds(own, false)) {
                    List<ListedKey> keys = job.keys().get();
                    if (proceeds(own, true)) {
                        excess = target.apply(keys, began);
                    }
                }
            } catch (Throwable thrown) {
                failure = thrown;
            }
            own.endAndClear();
            boolean succeeded = end(failure, excess);
            ended.complete(null);
            if (succeeded) {
                result.complete(null);
            }
        }

        private boolean proceeds(Interrupter own, boolean afterSupplier) {
            synchronized (KeyListing.this) {
                thread = Thread.currentThread();
                interrupter = own;
                returned = afterSupplier;
                return equals(current);
            }
        }

        private boolean end(@Nullable Throwable failure, @Nullable String excess) {
            long now = job.clock().millis();
            synchronized (KeyListing.this) {
                unfinished.remove(this);
                if (!equals(current)) {
                    return false;
                }
                current = null;
                if (failure != null) {
                    fail(result, failure.getClass().getName(), describe(failure), failure, now);
                    return false;
                }
                listedAt = Instant.ofEpochMilli(now);
                if (excess != null) {
                    fail(result, EXCESS, excess, null, now);
                    return false;
                }
                if (problem != null) {
                    LOGGER.info("The keys of the job {} are listed again", job.name());
                }
                endedAt = now;
                problem = null;
                loggedKind = null;
                return true;
            }
        }
    }
}
