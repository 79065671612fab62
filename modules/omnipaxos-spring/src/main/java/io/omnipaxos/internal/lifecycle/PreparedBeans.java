package io.omnipaxos.internal.lifecycle;

import io.omnipaxos.internal.reflection.Proxies;
import io.omnipaxos.internal.tenure.CallbackQueue;
import io.omnipaxos.internal.tenure.Term;
import io.omnipaxos.internal.tenure.work.CallbackProgress;
import io.omnipaxos.internal.tenure.work.WorkOwner;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Knows for each bean with elected callbacks of one leadership whether they have returned. A bean is <em>preparing</em> from the moment at
 * which a token admits work until they have, or until a callback is overdue. Thread-safe.
 */
public final class PreparedBeans {

    /** Bounded, because a revoked callback may be what ends the running work. */
    private static final long DELAYED_CALLS_SECONDS = 3;

    private final List<Bean> beans = new CopyOnWriteArrayList<>();
    private final AtomicInteger waitingCalls = new AtomicInteger();
    private final UndeclaredResources undeclared = new UndeclaredResources();

    /** A bean with elected callbacks. */
    public static final class Bean {

        private final Object target;
        private final String callbacks;
        private final boolean usedByWork;
        private final BooleanSupplier callbacksAreOnTheirWay;
        private final Set<String> warnings = ConcurrentHashMap.newKeySet();
        private volatile @Nullable Prepared prepared;

        private record Prepared(long token, Term term) {}

        /**
         * @param callbacks names the elected callbacks in messages
         * @param usedByWork whether the work of all other beans waits for it too
         * @param callbacksAreOnTheirWay whether callbacks are due that have not reached the leadership's queue
         */
        public Bean(Object target, String callbacks, boolean usedByWork, BooleanSupplier callbacksAreOnTheirWay) {
            this.target = target;
            this.callbacks = callbacks;
            this.usedByWork = usedByWork;
            this.callbacksAreOnTheirWay = callbacksAreOnTheirWay;
        }

        public boolean isUsedByWork() {
            return usedByWork;
        }

        public String callbacks() {
            return callbacks;
        }

        /** Returns true once for each kind of warning. */
        public boolean isFirstWarning(String kind) {
            return warnings.add(kind);
        }

        private boolean isPrepared(long token, boolean running) {
            Prepared last = prepared;
            return last != null
                    && last.token() == token
                    && (running || !last.term().hasEnded());
        }

        private boolean isNeededBy(@Nullable Object bean) {
            return usedByWork || is(bean);
        }

        private boolean is(@Nullable Object bean) {
            return bean != null && Proxies.targetOf(bean) == target;
        }

        /**
         * Returns the progress of the callbacks that work waits for. A leadership that the application implements has none.
         *
         * @param leads false in a handover, after which no further elected callback is due
         */
        public CallbackProgress progress(WorkOwner leadership, long token, boolean leads) {
            if (leadership.equals(WorkOwner.NONE)) {
                return CallbackProgress.IDLE;
            }
            // First, because they leave this state by entering the queue.
            boolean onTheirWay = leads && callbacksAreOnTheirWay.getAsBoolean();
            CallbackProgress queued = leadership.callbackProgress(token);
            return onTheirWay && queued == CallbackProgress.IDLE ? CallbackProgress.RUNNING : queued;
        }
    }

    PreparedBeans() {}

    public void add(Bean bean) {
        // First, because a call waits longer for such a bean.
        if (bean.usedByWork) {
            beans.add(0, bean);
        } else {
            beans.add(bean);
        }
    }

    public void remove(Object bean) {
        beans.removeIf(known -> known.is(bean));
    }

    /** Called on the callbacks' thread when the last elected callback of a bean has returned or thrown. */
    public void prepared(Object bean, long token) {
        beans.stream()
                .filter(known -> known.is(bean))
                .forEach(known -> known.prepared = new Bean.Prepared(token, CallbackQueue.currentTerm()));
    }

    /**
     * Returns a bean whose callbacks have not returned for a token although the given bean's work needs them, or null.
     *
     * @param running whether the work began earlier, and so continues after a suspension and during a drain
     */
    public @Nullable Bean findUnprepared(@Nullable Object bean, long token, boolean running) {
        for (Bean known : beans) {
            if (!known.isPrepared(token, running) && known.isNeededBy(bean)) {
                return known;
            }
        }
        return null;
    }

    /** Returns whether the work of the second bean waits for the first one. */
    public boolean isNeededBy(Object bean, Object user) {
        return beans.stream().anyMatch(known -> known.is(bean) && known.isNeededBy(user));
    }

    /** Returns whether a job of a bean must not start a run. */
    public boolean isPreparing(Object bean, WorkOwner leadership, long token) {
        Bean awaited = findUnprepared(bean, token, false);
        CallbackProgress progress = awaited == null ? CallbackProgress.IDLE : awaited.progress(leadership, token, true);
        return progress == CallbackProgress.RUNNING || progress == CallbackProgress.SLOW;
    }

    public void beginWait() {
        waitingCalls.incrementAndGet();
    }

    public void endWait() {
        waitingCalls.decrementAndGet();
    }

    /** Lets the calls that a handover has found waiting run before the revoked callbacks, which may discard what those calls need. */
    public void runWaitingCallsFirst() {
        if (waitingCalls.get() > 0) {
            CallbackQueue.continueAfter(CallbackQueue.currentTerm()
                    .drained()
                    .completeOnTimeout(null, DELAYED_CALLS_SECONDS, TimeUnit.SECONDS));
        }
    }

    public UndeclaredResources undeclaredResources() {
        return undeclared;
    }
}
