package io.omnipaxos.spring.callback;

import io.omnipaxos.leadership.LeaderChange;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.LeadershipListener;
import io.omnipaxos.leadership.Tenure;
import io.omnipaxos.spring.LeaderChangedEvent;
import io.omnipaxos.spring.LeaderElectedEvent;
import io.omnipaxos.spring.LeaderRevokedEvent;
import io.omnipaxos.spring.NamedLeaderChangedEvent;
import io.omnipaxos.spring.NamedLeaderElectedEvent;
import io.omnipaxos.spring.NamedLeaderRevokedEvent;
import io.omnipaxos.spring.observation.Activities;
import io.omnipaxos.spring.scope.TenureScope;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationEventPublisher;

/**
 * Calls the callbacks one by one, each on its own, and then publishes the application event.
 *
 * <p>The node calls in on its thread for callbacks. The callbacks of a bean made later catch up on a thread of their
 * own, as the thread that makes the bean must not wait for other callbacks. Only these threads take turns.
 *
 * <p>The bean dispatches for the cluster's leadership, and holds one further instance for each name.
 */
public final class LeadershipCallbacks implements LeadershipListener {

    private static final Logger LOGGER = LoggerFactory.getLogger(LeadershipCallbacks.class);

    /** Empty for the cluster's leadership. */
    private final String name;

    private final Map<String, LeadershipCallbacks> named = new ConcurrentHashMap<>();
    private final Supplier<Leadership> leadership;
    private final ApplicationEventPublisher events;
    private final Executor latecomers;
    private final Supplier<Activities> activities;
    private final TenureScope scope;
    private final LongAdder failures;
    private final AtomicBoolean suspended;
    private final AtomicReference<Runnable> gate;
    private final SuspendableListener dispatcher;

    /** Held while callbacks run, by the threads that run them and by no other. */
    private final ReentrantLock turn = new ReentrantLock(true);

    /** Guarded by {@link #turn}. */
    private final ElectedBeans electedBeans = new ElectedBeans();

    /** Guards the fields below; held for moments only. */
    private final Object monitor = new Object();

    private final List<Callback> callbacks = new ArrayList<>();

    /** Those of beans that have yet to catch up. */
    private final List<List<Callback>> late = new ArrayList<>();

    private @Nullable Tenure tenure;
    private @Nullable LeaderChange change;
    private boolean hasDispatched;

    private final AtomicReference<BiConsumer<String, Throwable>> failureListener;

    /**
     * Makes a dispatcher without callbacks.
     *
     * @param leadership the argument of callbacks, asked when one is called
     * @param latecomers runs the callbacks of beans that are made after the first change
     * @param activities surrounds each callback, asked when one is called
     * @param scope told when leaderships begin and end
     */
    public LeadershipCallbacks(
            Supplier<Leadership> leadership,
            ApplicationEventPublisher events,
            Executor latecomers,
            Supplier<Activities> activities,
            TenureScope scope) {
        this.leadership = leadership;
        this.events = events;
        this.latecomers = latecomers;
        this.activities = activities;
        this.scope = scope;
        this.name = "";
        this.failures = new LongAdder();
        this.suspended = new AtomicBoolean();
        this.gate = new AtomicReference<>(() -> {});
        this.dispatcher = new SuspendableListener(new Dispatcher(), suspended::get);
        this.failureListener = new AtomicReference<>((what, thrown) -> {});
    }

    private LeadershipCallbacks(LeadershipCallbacks unnamed, String name) {
        this.scope = unnamed.scope.of(name);
        this.leadership = scope::leadership;
        this.events = unnamed.events;
        this.latecomers = unnamed.latecomers;
        this.activities = unnamed.activities;
        this.name = name;
        this.failures = unnamed.failures;
        this.suspended = unnamed.suspended;
        this.gate = unnamed.gate;
        this.dispatcher = new SuspendableListener(new Dispatcher(), suspended::get);
        this.failureListener = unnamed.failureListener;
    }

    /** Returns the dispatcher for a name, or this one for the empty name. */
    LeadershipCallbacks of(String leadershipName) {
        return leadershipName.isEmpty()
                ? this
                : named.computeIfAbsent(leadershipName, added -> new LeadershipCallbacks(this, added));
    }

    @Override
    public void elected(Tenure tenure) {
        dispatcher.elected(tenure);
    }

    @Override
    public void revoked(Tenure tenure, String reason) {
        dispatcher.revoked(tenure, reason);
    }

    @Override
    public void ended(Tenure tenure) {
        scope.end(tenure);
    }

    @Override
    public void changed(LeaderChange change) {
        dispatcher.changed(change);
    }

    /**
     * Sets whether the elections and changes of all leaderships are held back, as they are while the node runs in an
     * application that is starting or stopping. Those that are still current follow when the suspension ends. Not meant for
     * applications.
     */
    public void setSuspended(boolean suspend) {
        suspended.set(suspend);
        Stream.concat(Stream.of(this), named.values().stream()).forEach(each -> {
            if (suspend) {
                each.dispatcher.discardChange();
            } else {
                each.dispatcher.resume(latecomers);
            }
        });
    }

    /**
     * Sets an action that precedes each election and change of any leadership, and may block.
     *
     * @deprecated Only for the library: another gate would replace the one that delays callbacks at startup.
     */
    @Deprecated(since = "0.6.0")
    public void setGate(Runnable action) {
        gate.set(action);
    }

    private final class Dispatcher implements LeadershipListener {

        @Override
        public void elected(Tenure begun) {
            Objects.requireNonNull(gate.get()).run();
            Object event = name.isEmpty() ? new LeaderElectedEvent(begun) : new NamedLeaderElectedEvent(name, begun);
            scope.begin(begun);
            scope.within(begun, () -> dispatch(CallbackKind.ELECTED, begun, event, () -> tenure = begun));
        }

        @Override
        public void revoked(Tenure over, String reason) {
            Object event = name.isEmpty()
                    ? new LeaderRevokedEvent(over, reason)
                    : new NamedLeaderRevokedEvent(name, over, reason);
            scope.revoke(over);
            scope.within(over, () -> dispatch(CallbackKind.REVOKED, over, event, () -> tenure = null));
        }

        @Override
        public void changed(LeaderChange latest) {
            Objects.requireNonNull(gate.get()).run();
            Object event = name.isEmpty() ? new LeaderChangedEvent(latest) : new NamedLeaderChangedEvent(name, latest);
            dispatch(CallbackKind.CHANGED, latest, event, () -> change = latest);
        }
    }

    /** Looks up what callbacks need, so that none does on its thread, where others may be making beans. */
    void prepare() {
        Objects.requireNonNull(leadership.get());
        Objects.requireNonNull(activities.get());
        scope.prepare();
    }

    /** How many callbacks and event listeners threw. */
    public long failures() {
        return failures.sum();
    }

    /**
     * From now on tells of each failure as well, on the thread that called and before the next callback; for tests.
     *
     * @param listener gets what failed, in words, and what it threw; must not throw itself
     */
    public void onFailure(BiConsumer<String, Throwable> listener) {
        failureListener.set(listener);
    }

    /**
     * Adds the callbacks of a bean; they are told the present state if there is one. All at once, or the bean could be
     * told of a leadership and not of its end. Once, also where one object is a bean under several names. Never waits for a
     * callback.
     */
    void register(List<Callback> ofBean) {
        synchronized (monitor) {
            Object bean = ofBean.get(0).receiver();
            if (callbacks.stream().anyMatch(callback -> callback.isOf(bean))
                    || late.stream().anyMatch(waiting -> waiting.get(0).isOf(bean))) {
                return;
            }
            if (!hasDispatched) {
                callbacks.addAll(ofBean);
                return;
            }
            late.add(ofBean);
        }
        latecomers.execute(() -> catchUp(ofBean));
    }

    /** Takes the callbacks of a bean back: it is destroyed. Never waits for a callback, nor for one that runs. */
    void unregister(Object bean) {
        synchronized (monitor) {
            callbacks.removeIf(callback -> callback.isOf(bean));
            late.removeIf(ofBean -> ofBean.get(0).isOf(bean));
        }
        named.values().forEach(each -> each.unregister(bean));
    }

    private void catchUp(List<Callback> ofBean) {
        turn.lock();
        try {
            Tenure presentTenure;
            LeaderChange presentChange;
            synchronized (monitor) {
                if (!late.removeIf(waiting -> waiting == ofBean)) {
                    return;
                }
                callbacks.addAll(ofBean);
                presentTenure = tenure;
                presentChange = change;
            }
            revokeIfElected(ofBean);
            boolean isUpToDate = Objects.equals(presentTenure, electedBeans.tenureOf(ofBean.get(0)));
            for (Callback callback : inOrder(ofBean.stream())) {
                Object present =
                        switch (callback.kind()) {
                            case ELECTED -> isUpToDate ? null : presentTenure;
                            case CHANGED -> presentChange;
                            case REVOKED -> null;
                        };
                if (present instanceof Tenure presentLeadership) {
                    scope.within(presentLeadership, () -> call(callback, presentLeadership));
                } else if (present != null) {
                    call(callback, present);
                }
            }
        } finally {
            turn.unlock();
        }
    }

    /** A bean that is initialized again may still run what it started before it was destroyed. */
    private void revokeIfElected(List<Callback> ofBean) {
        Tenure previous = electedBeans.tenureOf(ofBean.get(0));
        if (previous != null) {
            inOrder(ofBean.stream().filter(callback -> callback.kind() == CallbackKind.REVOKED))
                    .forEach(callback -> scope.within(previous, () -> call(callback, previous)));
        }
    }

    private void dispatch(CallbackKind kind, Object fact, Object event, Runnable remember) {
        turn.lock();
        try {
            for (Callback callback : remembering(remember, kind)) {
                if (isRegistered(callback)) {
                    call(callback, fact);
                }
            }
            isolated("A listener of " + event.getClass().getSimpleName(), () -> events.publishEvent(event));
        } finally {
            turn.unlock();
        }
    }

    /** Its bean may have been destroyed while another callback ran. */
    private boolean isRegistered(Callback callback) {
        synchronized (monitor) {
            return callbacks.stream().anyMatch(present -> present.receiver() == callback.receiver());
        }
    }

    private List<Callback> remembering(Runnable remember, CallbackKind kind) {
        synchronized (monitor) {
            remember.run();
            hasDispatched = true;
            return inOrder(callbacks.stream().filter(callback -> callback.kind() == kind));
        }
    }

    private static List<Callback> inOrder(Stream<Callback> callbacks) {
        return callbacks.sorted(Comparator.comparingInt(Callback::order)).toList();
    }

    private void call(Callback callback, Object fact) {
        if (fact instanceof Tenure notified) {
            electedBeans.called(callback, notified);
        }
        isolated(
                callback,
                () -> activities
                        .get()
                        .callback(
                                callback.kind().observedName(),
                                callback.methodName(),
                                () -> callback.invoke(List.of(leadership.get(), fact))));
    }

    /** Errors as well: a class that is missing in one callback must not keep another from stopping its work. */
    private void isolated(Object what, Activities.Work work) {
        try {
            work.run();
        } catch (Throwable thrown) {
            failures.increment();
            LOGGER.error("{} failed", what, thrown);
            Objects.requireNonNull(failureListener.get()).accept(what.toString(), thrown);
        }
    }
}
