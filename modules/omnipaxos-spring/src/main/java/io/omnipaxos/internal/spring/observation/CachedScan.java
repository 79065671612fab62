package io.omnipaxos.internal.spring.observation;

import io.omnipaxos.internal.support.concurrent.Daemons;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Limits the time that readers spend on a scan, however many there are. The result of a small scan is not kept. That of a large one is
 * reused for a multiple of the time that it took. One thread scans at a time, and readers get the previous result meanwhile, unless it
 * is very old. A slow scan is repeated on a thread of its own, so that it delays no health probe. Thread-safe.
 */
public final class CachedScan<T> {

    public static final int SMALL = 100;

    private static final int COST_FACTOR = 20;
    private static final long MIN_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long MAX_NANOS = TimeUnit.MINUTES.toNanos(2);
    private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final ThreadFactory THREADS = Daemons.numbered("scan");

    private final Supplier<T> scan;
    private final ToIntFunction<T> size;
    private final LongSupplier nanoTime;
    private final Semaphore turn = new Semaphore(1);
    private volatile @Nullable Kept<T> kept;

    private record Kept<T>(T result, long validUntil, boolean slow) {}

    /** @param size the number of entries that a scan has visited */
    public CachedScan(Supplier<T> scan, ToIntFunction<T> size) {
        this(scan, size, System::nanoTime);
    }

    public CachedScan(Supplier<T> scan, ToIntFunction<T> size, LongSupplier nanoTime) {
        this.scan = scan;
        this.size = size;
        this.nanoTime = nanoTime;
    }

    public T get() {
        Kept<T> previous = keptWithin(MAX_NANOS);
        if (previous == null) {
            turn.acquireUninterruptibly();
        } else if (!turn.tryAcquire()) {
            return previous.result();
        }
        boolean handedOver = false;
        try {
            Kept<T> valid = keptWithin(0);
            if (valid != null) {
                return valid.result();
            }
            if (previous == null || !previous.slow()) {
                return refresh();
            }
            THREADS.newThread(this::refreshAndRelease).start();
            handedOver = true;
            return previous.result();
        } finally {
            if (!handedOver) {
                turn.release();
            }
        }
    }

    /** Returns the last result unless it has been outdated for this long. */
    private @Nullable Kept<T> keptWithin(long nanos) {
        Kept<T> last = kept;
        return last != null && nanoTime.getAsLong() - last.validUntil() < nanos ? last : null;
    }

    private void refreshAndRelease() {
        try {
            refresh();
        } finally {
            turn.release();
        }
    }

    private T refresh() {
        long start = nanoTime.getAsLong();
        T fresh = scan.get();
        long cost = nanoTime.getAsLong() - start;
        long validUntil = start + cost + Math.clamp(COST_FACTOR * cost, MIN_NANOS, MAX_NANOS);
        kept = size.applyAsInt(fresh) > SMALL ? new Kept<>(fresh, validUntil, cost > SLOW_NANOS) : null;
        return fresh;
    }
}
