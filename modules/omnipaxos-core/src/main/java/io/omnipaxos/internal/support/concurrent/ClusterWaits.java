package io.omnipaxos.internal.support.concurrent;

import io.omnipaxos.internal.support.concurrent.RequestThreads.Request;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Waits for the cluster, within the limit of {@link RequestThreads}. Other threads are never refused. */
public final class ClusterWaits {

    public static final String REASON = "this node has no leader, and its peers need the remaining threads of the web"
            + " server. Set omnipaxos.transport.port to give them their own";

    private ClusterWaits() {}

    /** The calling thread must not wait any longer. What it has waited for may still happen. */
    public static final class RefusedException extends Exception {

        private static final long serialVersionUID = 1L;

        public RefusedException() {
            super(REASON, null, false, false);
        }
    }

    /** Returns whether the calling thread must neither begin nor continue a wait. */
    public static boolean isRefused() {
        Request request = RequestThreads.current();
        return request != null && request.isExcess();
    }

    /** As {@link #isRefused()}, for work that is in progress and would be lost. It gives up its thread last. */
    public static boolean mustAbort() {
        Request request = RequestThreads.current();
        if (request == null || !request.isServerExhausted()) {
            return false;
        }
        request.abortedWaits++;
        return true;
    }

    /** Returns how often {@link #mustAbort()} has returned true in the calling thread's request. */
    public static int aborted() {
        Request request = RequestThreads.current();
        return request == null ? 0 : request.abortedWaits;
    }

    /** As {@link Future#get(long, TimeUnit)}. */
    public static <T> T get(CompletableFuture<T> future, long timeoutNanos)
            throws InterruptedException, ExecutionException, TimeoutException, RefusedException {
        long start = System.nanoTime();
        if (isRefusedBefore(future, timeoutNanos)) {
            throw new RefusedException();
        }
        return future.get(timeoutNanos - (System.nanoTime() - start), TimeUnit.NANOSECONDS);
    }

    /** Precedes {@link Future#get()}, which must not follow if the result is true. */
    public static boolean refusesGet(CompletableFuture<?> future) throws InterruptedException {
        return isRefusedBefore(future, Long.MAX_VALUE);
    }

    /** Precedes {@link CompletableFuture#join()}, which must not follow if the result is true. Preserves an interrupt. */
    public static boolean refusesJoin(CompletableFuture<?> future) {
        try {
            return refusesGet(future);
        } catch (InterruptedException interrupted) {
            boolean refused = refusesJoin(future);
            Thread.currentThread().interrupt();
            return refused;
        }
    }

    /** Returns whether a change, such as a release, was committed. After a refusal it continues without the caller. */
    public static boolean confirm(CompletableFuture<Boolean> committed) {
        return !refusesJoin(committed) && committed.join();
    }

    private static boolean isRefusedBefore(CompletableFuture<?> future, long timeoutNanos) throws InterruptedException {
        Request request = RequestThreads.current();
        if (request == null) {
            return false;
        }
        // A timed get would create a stack trace for each poll.
        CountDownLatch done = new CountDownLatch(1);
        var _ = future.whenComplete((value, failure) -> done.countDown());
        long start = System.nanoTime();
        for (long left = timeoutNanos;
                left > 0 && !future.isDone();
                left = timeoutNanos - (System.nanoTime() - start)) {
            if (request.isExcess()) {
                return true;
            }
            done.await(Math.min(left, request.pollNanos()), TimeUnit.NANOSECONDS);
        }
        return false;
    }
}
