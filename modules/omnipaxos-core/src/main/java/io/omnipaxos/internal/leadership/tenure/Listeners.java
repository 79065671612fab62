package io.omnipaxos.internal.leadership.tenure;

import io.omnipaxos.internal.leadership.tenure.CallbackStep.Kind;
import io.omnipaxos.leadership.LeadershipListener;
import io.omnipaxos.leadership.Leaderships;
import io.omnipaxos.leadership.Tenure;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Calls the listeners of one leadership. {@code elected} and {@code revoked} alternate strictly, also if a handover is followed
 * by a lost lease. Used on the loop, unless a method says otherwise.
 */
final class Listeners {

    private final LeadershipLog log;
    private final List<Entry> entries = new CopyOnWriteArrayList<>();

    /** Null between a revocation and the next election. */
    private volatile @Nullable Election election;

    /** The token of the current election, once its calls are queued; otherwise 0. */
    private volatile long queuedToken;

    private long lastToken;

    /** One call of {@code elected}. Not a record, because a tenure that resumes is elected again. */
    static final class Election {

        final Tenure tenure;
        final AtomicBoolean lapseSeen = new AtomicBoolean();

        Election(Tenure tenure) {
            this.tenure = tenure;
        }
    }

    Listeners(LeadershipLog log) {
        this.log = log;
    }

    /** @param queue null while the node is not running */
    Leaderships.Registration add(LeadershipListener listener, @Nullable CallbackQueue queue) {
        Entry entry = new Entry(listener);
        entries.add(entry);
        Election current = election;
        if (current != null && queue != null) {
            queue.add(List.of(entry.step(Kind.ELECTED, "elected", each -> each.elected(current.tenure))));
        }
        return entry;
    }

    /** Returns the election that the listeners consider current, or null. Thread-safe. */
    @Nullable
    Election election() {
        return entries.isEmpty() ? null : election;
    }

    void elected(CallbackQueue queue, Tenure tenure) {
        if (election == null) {
            if (tenure.fencingToken() == lastToken) {
                queue.resumeTenure();
            } else {
                queue.endTenure();
            }
            lastToken = tenure.fencingToken();
            election = new Election(tenure);
            call(queue, Kind.ELECTED, "elected", listener -> listener.elected(tenure));
            queuedToken = tenure.fencingToken();
        }
    }

    /** Thread-safe. */
    boolean hasQueuedElection(long token) {
        return queuedToken == token;
    }

    /** As {@link #suspended}, for a tenure that will not resume. */
    CompletableFuture<Void> revoked(CallbackQueue queue, String reason) {
        CompletableFuture<Void> returned = suspended(queue, reason);
        queue.endTenure();
        return returned;
    }

    /**
     * Reports a revocation of the current tenure, unless it was reported already.
     *
     * @return completes once the listeners have returned or are abandoned
     */
    CompletableFuture<Void> suspended(CallbackQueue queue, String reason) {
        Election ended = election;
        if (ended == null) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> returned = new CompletableFuture<>();
        queuedToken = 0;
        Term term = queue.endTerm(steps(Kind.REVOKED, "revoked", listener -> listener.revoked(ended.tenure, reason)));
        // Only now, so that the call can be repeated after running out of memory.
        election = null;
        // A separate task, because a simulated listener takes its time after it has returned.
        queue.add(List.of(CallbackStep.internal(() -> {
            var _ = queue.deferredSteps(term).thenRun(() -> returned.complete(null));
        })));
        return returned;
    }

    /** Thread-safe. */
    void call(CallbackQueue queue, Kind kind, String event, Consumer<LeadershipListener> call) {
        queue.add(steps(kind, event, call));
    }

    private List<CallbackStep> steps(Kind kind, String event, Consumer<LeadershipListener> call) {
        return entries.stream().map(entry -> entry.step(kind, event, call)).toList();
    }

    final class Entry implements Leaderships.Registration {

        private final LeadershipListener listener;
        private volatile boolean removed;

        Entry(LeadershipListener listener) {
            this.listener = listener;
        }

        CallbackStep step(Kind kind, String event, Consumer<LeadershipListener> call) {
            return new CallbackStep(
                    kind, this, listener.getClass().getName() + "." + event + "()", () -> invoke(event, call));
        }

        private void invoke(String event, Consumer<LeadershipListener> call) {
            try {
                if (!removed) {
                    call.accept(listener);
                }
            } catch (Throwable failure) {
                log.listenerFailed(event, failure);
            }
        }

        @Override
        public void close() {
            removed = true;
            entries.remove(this);
        }
    }
}
