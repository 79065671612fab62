package io.omnipaxos.spring.simulation;

import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.LeaderOnly.Otherwise;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** A bean with leader-only work. */
class Worker {

    private final Leadership leadership;
    private final Helper helper;

    Worker(Leadership leadership, Helper helper) {
        this.leadership = leadership;
        this.helper = helper;
    }

    /** Ends when the future completes. */
    @LeaderOnly
    public CompletableFuture<Void> begin(Work work) {
        work.begin(leadership.fencingToken());
        work.calledOther(callHelper());
        return work.done();
    }

    /** Ends when the method returns, after virtual time. */
    @LeaderOnly
    public void block(Work work, Runnable waiting) {
        // Clears the interrupt that has kept this call from waiting.
        Thread.interrupted();
        work.begin(leadership.fencingToken());
        waiting.run();
        work.wokenUp(leadership::fencingToken, this::callHelper);
    }

    private long callHelper() {
        return withoutWaiting(helper::token);
    }

    /** Virtual time stands still during a call, so an interrupt ends its wait for the callbacks, or for a suspended lease. */
    static <T> T withoutWaiting(Supplier<T> call) {
        if (Thread.currentThread().isInterrupted()) {
            return call.get();
        }
        Thread.currentThread().interrupt();
        try {
            return call.get();
        } finally {
            Thread.interrupted();
        }
    }

    @LeaderOnly(otherwise = Otherwise.SKIP)
    public void skip(Application application, Runnable ran) {
        application.expectPrepared(leadership.fencingToken());
        ran.run();
    }

    @LeaderOnly
    public long reject(Application application) {
        application.expectPrepared(leadership.fencingToken());
        return leadership.fencingToken();
    }

    /** Another bean with leader-only work. */
    static class Helper {

        private final Leadership leadership;

        Helper(Leadership leadership) {
            this.leadership = leadership;
        }

        @LeaderOnly
        public long token() {
            return leadership.fencingToken();
        }
    }
}
