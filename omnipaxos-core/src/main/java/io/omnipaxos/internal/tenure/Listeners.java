package io.omnipaxos.internal.tenure;

import io.omnipaxos.internal.concurrent.ShutdownThreads;
import io.omnipaxos.leadership.LeadershipListener;
import io.omnipaxos.leadership.Leaderships;
import io.omnipaxos.leadership.Tenure;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Calls the listeners of one leadership. {@code elected} and {@code revoked} alternate strictly, also if a handover is followed
 * by a lost lease. Used on the loop, unless a method says otherwise.
 */
final class Listeners {

    private final LeadershipLog log;
    private final List<Entry> entries = new CopyOnWriteArrayList<>();
    private @Nullable Tenure elected;

    /** The thread that is inside a listener. */
    private volatile @Nullable Thread calling;

    Listeners(LeadershipLog log) {
        this.log = log;
    }

    /** @param executor null while the node is not running */
    Leaderships.Registration add(LeadershipListener listener, @Nullable Executor executor) {
        Entry entry = new Entry(listener);
        entries.add(entry);
        Tenure tenure = elected;
        if (tenure != null && executor != null) {
            executor.execute(() -> entry.invoke("elected", each -> each.elected(tenure)));
        }
        return entry;
    }

    void elected(Executor executor, Tenure tenure) {
        if (elected == null) {
            elected = tenure;
            call(executor, "elected", listener -> listener.elected(tenure));
        }
    }

    /**
     * Reports the end of the current tenure, unless it was reported already.
     *
     * @return completes once the listeners have returned
     */
    CompletableFuture<Void> revoked(Executor executor, String reason) {
        Tenure tenure = elected;
        if (tenure == null) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> returned = new CompletableFuture<>();
        call(executor, "revoked", listener -> listener.revoked(tenure, reason));
        // Only now, so that the call can be repeated after running out of memory.
        elected = null;
        // A separate task, because a simulated listener takes its time after it has returned.
        executor.execute(() -> returned.complete(null));
        return returned;
    }

    /** Returns whether a listener has started the shutdown, so that it and all later calls wait for its end. Thread-safe. */
    boolean waitForShutdown() {
        return ShutdownThreads.waitsForShutdown(calling);
    }

    /** Returns whether the calling thread is inside a listener. Thread-safe. */
    boolean isCallingThread() {
        return Thread.currentThread().equals(calling);
    }

    /** Thread-safe. */
    void call(Executor executor, String event, Consumer<LeadershipListener> call) {
        if (!entries.isEmpty()) {
            List<Entry> receivers = List.copyOf(entries);
            executor.execute(() -> receivers.forEach(entry -> entry.invoke(event, call)));
        }
    }

    private final class Entry implements Leaderships.Registration {

        private final LeadershipListener listener;
        private volatile boolean removed;

        Entry(LeadershipListener listener) {
            this.listener = listener;
        }

        void invoke(String event, Consumer<LeadershipListener> call) {
            calling = Thread.currentThread();
            try {
                if (!removed) {
                    call.accept(listener);
                }
            } catch (Throwable failure) {
                log.listenerFailed(event, failure);
            } finally {
                calling = null;
            }
        }

        @Override
        public void close() {
            removed = true;
            entries.remove(this);
        }
    }
}
