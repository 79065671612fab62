package io.omnipaxos.internal.preparation;

import io.omnipaxos.internal.reflection.Proxies;
import io.omnipaxos.internal.tenure.CallbackQueue;
import io.omnipaxos.internal.tenure.Term;
import io.omnipaxos.internal.token.CallbackProgress;
import io.omnipaxos.internal.token.TokenRenewal;
import io.omnipaxos.internal.token.WorkMonitor;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ListableBeanFactory;

/**
 * Knows for each bean with elected callbacks whether they have returned. A bean is <em>preparing</em> from the moment at which a token
 * admits work until they have, but only while the callbacks of its leadership make progress. Thread-safe.
 */
public final class Preparations {

    /** The term of the elected callback that runs on the calling thread, or that has created it. */
    private static final InheritableThreadLocal<@Nullable Term> OF_CALLBACK = new InheritableThreadLocal<>();

    private final Map<Key, Bean> beans = new ConcurrentHashMap<>();

    /** Compares the bean by identity. */
    private record Key(String leadership, Object bean) {

        static Key of(String leadership, Object bean) {
            return new Key(leadership, Proxies.targetOf(bean));
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Key key && key.bean == bean && key.leadership.equals(leadership);
        }

        @Override
        public int hashCode() {
            return 31 * System.identityHashCode(bean) + leadership.hashCode();
        }
    }

    /** One bean under one leadership. */
    public static final class Bean {

        private final BooleanSupplier callbacksAreOnTheirWay;
        private volatile @Nullable Prepared prepared;

        private record Prepared(long token, Term term) {}

        private Bean(BooleanSupplier callbacksAreOnTheirWay) {
            this.callbacksAreOnTheirWay = callbacksAreOnTheirWay;
        }

        /**
         * Returns whether the callbacks have returned for a token.
         *
         * @param running whether the work began earlier, and so continues after a suspension and during a drain
         */
        public boolean isPrepared(long token, boolean running) {
            Prepared last = prepared;
            return last != null
                    && last.token() == token
                    && (running || !last.term().hasEnded());
        }

        /** Returns the progress of the callbacks that work waits for. A leadership that the application implements has none. */
        public CallbackProgress progress(TokenRenewal leadership, long token) {
            if (!(leadership instanceof WorkMonitor monitor)) {
                return CallbackProgress.IDLE;
            }
            // First, because they leave this state by entering the queue.
            boolean onTheirWay = callbacksAreOnTheirWay.getAsBoolean();
            CallbackProgress queued = monitor.callbackProgress(token);
            return onTheirWay && queued == CallbackProgress.IDLE ? CallbackProgress.RUNNING : queued;
        }

        /** Returns whether a job of this bean must not start a run. */
        public boolean isPreparing(TokenRenewal leadership, long token) {
            if (isPrepared(token, false)) {
                return false;
            }
            CallbackProgress progress = progress(leadership, token);
            return progress == CallbackProgress.RUNNING || progress == CallbackProgress.BLOCKED;
        }
    }

    /** Returns the bean of a context, or an instance without any callbacks. */
    public static Preparations of(BeanFactory context) {
        return context instanceof ListableBeanFactory listable
                ? listable.getBeanProvider(Preparations.class, false).stream()
                        .findFirst()
                        .orElseGet(Preparations::new)
                : new Preparations();
    }

    /**
     * Declares that a bean has elected callbacks.
     *
     * @param leadership empty for that of the cluster
     * @param callbacksAreOnTheirWay whether callbacks are due that have not reached the leadership's queue
     */
    public void add(String leadership, Object bean, BooleanSupplier callbacksAreOnTheirWay) {
        beans.put(Key.of(leadership, bean), new Bean(callbacksAreOnTheirWay));
    }

    public void remove(String leadership, Object bean) {
        beans.remove(Key.of(leadership, bean));
    }

    /** Returns null if the bean has no elected callbacks for the leadership. */
    public @Nullable Bean find(String leadership, @Nullable Object bean) {
        return bean == null || beans.isEmpty() ? null : beans.get(Key.of(leadership, bean));
    }

    /** Runs an elected callback. */
    public static void runCallback(Runnable callback) {
        OF_CALLBACK.set(CallbackQueue.currentTerm());
        try {
            callback.run();
        } finally {
            OF_CALLBACK.remove();
        }
    }

    /** Called on the callbacks' thread when the last elected callback of a bean has returned or thrown. */
    public void prepared(String leadership, Object bean, long token) {
        Bean known = find(leadership, bean);
        if (known != null) {
            known.prepared = new Bean.Prepared(token, CallbackQueue.currentTerm());
        }
    }

    /** Returns whether the calling thread runs a callback, or was created by an elected callback of a term that lasts. */
    public static boolean isCallbackThread() {
        Term term = OF_CALLBACK.get();
        return CallbackQueue.current() != null || (term != null && !term.hasEnded());
    }
}
