package io.omnipaxos.spring.callback;

import io.omnipaxos.internal.lifecycle.LibraryCallbacks;
import io.omnipaxos.internal.lifecycle.OverdueCallbacks;
import io.omnipaxos.internal.lifecycle.Preparations;
import io.omnipaxos.internal.lifecycle.PreparedBeans;
import io.omnipaxos.internal.tenure.CallbackQueue;
import io.omnipaxos.internal.tenure.CallbackStep;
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
import java.util.concurrent.atomic.AtomicInteger;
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
 * own, as the thread that makes the bean must not wait for other callbacks. Each call is a step of the node's
 * {@link CallbackQueue}, which makes these threads take turns and limits each call.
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
    private final Shared shared;
    private final SuspendableListener dispatcher;

    private final CallbackTasks tasks;
    private volatile @Nullable CallbackQueue queue;

    /** Counts the calls that are due, but have not had their turn in the queue. */
    private final AtomicInteger onTheirWay = new AtomicInteger();

    /** Keeps the callbacks in turn if the caller has no queue. */
    private final ReentrantLock turn = new ReentrantLock(true);

    private final ElectedBeans electedBeans = new ElectedBeans();

    /** Guards the fields below. It is never held while a callback runs. */
    private final Object monitor = new Object();

    private final List<Callback> callbacks = new ArrayList<>();

    /** The callbacks of each bean that was created after the first notification, until it has received the current state. */
    private final List<List<Callback>> late = new ArrayList<>();

    private @Nullable Tenure tenure;
    private @Nullable LeaderChange change;
    private boolean hasDispatched;
    private long lastToken;

    /** The state that the dispatchers of the cluster's leadership and of all names have in common. */
    private static final class Shared {

        private final LongAdder failures = new LongAdder();
        private volatile boolean suspended;
        private volatile Runnable gate = () -> {};
        private volatile OverdueCallbacks overdue = new OverdueCallbacks();
        private volatile Preparations preparations = new Preparations();
        private volatile BiConsumer<String, Throwable> failureListener = (what, thrown) -> {};
    }

    /**
     * Creates a dispatcher without callbacks.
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
        this.shared = new Shared();
        this.dispatcher = new SuspendableListener(new Dispatcher(), () -> shared.suspended);
        this.tasks = new CallbackTasks(name);
    }

    private LeadershipCallbacks(LeadershipCallbacks unnamed, String name) {
        this.scope = unnamed.scope.of(name);
        this.leadership = scope::leadership;
        this.events = unnamed.events;
        this.latecomers = unnamed.latecomers;
        this.activities = unnamed.activities;
        this.name = name;
        this.shared = unnamed.shared;
        this.dispatcher = new SuspendableListener(new Dispatcher(), () -> shared.suspended);
        this.tasks = new CallbackTasks(name);
    }

    /** Returns the dispatcher for a name, or this one for the empty name. */
    LeadershipCallbacks of(String leadershipName) {
        return leadershipName.isEmpty()
                ? this
                : named.computeIfAbsent(leadershipName, added -> new LeadershipCallbacks(this, added));
    }

    @Override
    public void elected(Tenure tenure) {
        joinQueue();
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
        joinQueue();
        dispatcher.changed(change);
    }

    /**
     * Sets whether the elections and changes of all leaderships are held back, as they are while the node runs in an
     * application that is starting or stopping. Those that are still current follow when the suspension ends. Not meant for
     * applications.
     */
    public void setSuspended(boolean suspend) {
        Supplier<Stream<LeadershipCallbacks>> dispatchers =
                () -> Stream.concat(Stream.of(this), named.values().stream());
        List<LeadershipCallbacks> known = dispatchers.get().toList();
        known.forEach(each -> each.onTheirWay.incrementAndGet());
        try {
            shared.suspended = suspend;
            dispatchers.get().forEach(each -> {
                if (suspend) {
                    each.dispatcher.discardChange();
                } else {
                    each.dispatcher.resume(each::runLate);
                }
            });
        } finally {
            known.forEach(each -> each.onTheirWay.decrementAndGet());
        }
    }

    /**
     * Sets an action that precedes each election and change of any leadership, and may block.
     *
     * @deprecated Only for the library: another gate would replace the one that delays callbacks at startup.
     */
    @Deprecated(since = "0.6.0")
    public void setGate(Runnable action) {
        shared.gate = action;
    }

    /** Remembers the queue through which the node calls in. After a restart, the calls of the former node come first. */
    private void joinQueue() {
        CallbackQueue current = CallbackQueue.current();
        CallbackQueue former = queue;
        if (current != null && !current.equals(former)) {
            if (former != null) {
                former.drain();
            }
            queue = current;
            shared.overdue.watch(name, current);
        }
    }

    /** Runs callbacks that the node does not cause on a thread of their own, under the same limits. */
    private void runLate(Runnable action) {
        onTheirWay.incrementAndGet();
        Runnable inTurn = () -> {
            onTheirWay.decrementAndGet();
            action.run();
        };
        latecomers.execute(() -> {
            CallbackQueue known = queue;
            if (known == null || known.equals(CallbackQueue.current())) {
                inTurn.run();
            } else {
                known.runBetween(inTurn);
            }
        });
    }

    private final class Dispatcher implements LeadershipListener {

        @Override
        public void elected(Tenure begun) {
            afterGate(() -> {
                Object event =
                        name.isEmpty() ? new LeaderElectedEvent(begun) : new NamedLeaderElectedEvent(name, begun);
                scope.begin(begun);
                logIfResumed(begun);
                // Keeps the revoked event from being skipped with this one: a listener may stop what a callback has
                // started.
                CallbackQueue.continueWith(
                        new CallbackStep(CallbackStep.Kind.ELECTED, CallbackQueue.currentTerm(), null, () -> {}));
                dispatch(CallbackKind.ELECTED, begun, event, () -> tenure = begun);
            });
        }

        @Override
        public void revoked(Tenure over, String reason) {
            Object event = name.isEmpty()
                    ? new LeaderRevokedEvent(over, reason)
                    : new NamedLeaderRevokedEvent(name, over, reason);
            tasks.stop();
            scope.revoke(over);
            preparedBeans().runWaitingCallsFirst();
            dispatch(CallbackKind.REVOKED, over, event, () -> tenure = null);
        }

        @Override
        public void changed(LeaderChange latest) {
            Object event = name.isEmpty() ? new LeaderChangedEvent(latest) : new NamedLeaderChangedEvent(name, latest);
            afterGate(() -> dispatch(CallbackKind.CHANGED, latest, event, () -> change = latest));
        }

        /** The gate has its own limit. */
        private void afterGate(Runnable action) {
            CallbackQueue.continueWith(CallbackStep.internal(() -> {
                shared.gate.run();
                action.run();
            }));
        }
    }

    /** A worker that polls its token does not end at a lapse that it has not seen, and the next callback starts another. */
    private void logIfResumed(Tenure begun) {
        List<Callback> unrevoked;
        synchronized (monitor) {
            boolean resumed = lastToken == begun.fencingToken();
            lastToken = begun.fencingToken();
            if (!resumed || (callbacks.isEmpty() && !name.isEmpty())) {
                return;
            }
            unrevoked = callbacks.stream()
                    .filter(each -> each.kind() == CallbackKind.ELECTED && begun.equals(electedBeans.tenureOf(each)))
                    .toList();
        }
        String subject = name.isEmpty() ? "The leadership" : "Leadership '" + name + "'";
        if (unrevoked.isEmpty()) {
            LOGGER.info("{} has resumed with the same fencing token {}", subject, begun.fencingToken());
        } else {
            LOGGER.warn(
                    "{} has resumed with the same fencing token {}, so {} is called again. A thread that its earlier call"
                            + " started may still be running: use @WhileLeader for such work, or stop it in @OnLeaderRevoked",
                    subject,
                    begun.fencingToken(),
                    unrevoked);
        }
    }

    CallbackTasks tasks() {
        return tasks;
    }

    /** Looks up what callbacks need, so that none does on its thread, where others may be making beans. */
    void prepare(OverdueCallbacks report, Preparations ofBeans) {
        shared.overdue = report;
        shared.preparations = ofBeans;
        Objects.requireNonNull(leadership.get());
        Objects.requireNonNull(activities.get());
        scope.prepare();
    }

    /** How many callbacks and event listeners threw. */
    public long failures() {
        return shared.failures.sum();
    }

    /**
     * Sets a listener for tests, which receives each failure on the callback's thread, before the next callback.
     *
     * @param listener gets what failed, in words, and what it threw; must not throw itself
     */
    public void onFailure(BiConsumer<String, Throwable> listener) {
        shared.failureListener = listener;
    }

    /**
     * Adds all callbacks of a bean atomically, so that a bean that is elected is also revoked. They receive the current state, if there
     * is one. Has no effect for another name of the same bean, and never waits for a callback.
     */
    void register(List<Callback> ofBean) {
        synchronized (monitor) {
            Object bean = ofBean.get(0).receiver();
            if (callbacks.stream().anyMatch(callback -> callback.isOf(bean))
                    || late.stream().anyMatch(waiting -> waiting.get(0).isOf(bean))) {
                return;
            }
            declare(ofBean);
            if (!hasDispatched) {
                callbacks.addAll(ofBean);
                return;
            }
            late.add(ofBean);
        }
        runLate(() -> catchUp(ofBean));
    }

    /** Declares what work waits for, and what it may use without waiting. */
    private void declare(List<Callback> ofBean) {
        Object bean = ofBean.get(0).target();
        boolean ofLibrary = bean instanceof LibraryCallbacks;
        List<String> elected = ofBean.stream()
                .filter(callback -> callback.kind() == CallbackKind.ELECTED)
                .map(Callback::toString)
                .toList();
        if (!elected.isEmpty()) {
            preparedBeans()
                    .add(new PreparedBeans.Bean(
                            bean,
                            ofLibrary ? "the start of " + bean : String.join(" and ", elected),
                            ofBean.stream().anyMatch(Callback::usedByWork),
                            () -> shared.suspended || onTheirWay.get() > 0));
        }
        ofBean.stream()
                .filter(callback -> callback.kind() == CallbackKind.REVOKED && !callback.usedByWork() && !ofLibrary)
                .forEach(callback -> preparedBeans().undeclaredResources().add(callback.toString(), token -> true));
    }

    /** Removes the callbacks of a bean that is being destroyed. Waits for its tasks, but never for a callback. */
    void unregister(Object bean) {
        synchronized (monitor) {
            callbacks.removeIf(callback -> callback.isOf(bean));
            late.removeIf(ofBean -> ofBean.get(0).isOf(bean));
        }
        preparedBeans().remove(bean);
        tasks.release(bean);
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
            boolean isUpToDate =
                    !revokeIfElected(ofBean) && Objects.equals(presentTenure, electedBeans.tenureOf(ofBean.get(0)));
            for (Callback callback : inOrder(ofBean.stream())) {
                Object present =
                        switch (callback.kind()) {
                            case ELECTED -> isUpToDate ? null : presentTenure;
                            case TASK -> presentTenure;
                            case CHANGED -> presentChange;
                            case REVOKED -> null;
                        };
                if (present != null) {
                    schedule(callback, present);
                }
            }
        } finally {
            turn.unlock();
        }
    }

    /** A bean that is initialized again may still run what it started before it was destroyed. Returns whether it is revoked. */
    private boolean revokeIfElected(List<Callback> ofBean) {
        Tenure previous = electedBeans.tenureOf(ofBean.get(0));
        if (previous == null) {
            return false;
        }
        List<Callback> revoked = inOrder(ofBean.stream().filter(callback -> callback.kind() == CallbackKind.REVOKED));
        revoked.forEach(callback -> schedule(callback, previous));
        return !revoked.isEmpty();
    }

    private void dispatch(CallbackKind kind, Object fact, Object event, Runnable remember) {
        turn.lock();
        try {
            List<Callback> due = remembering(remember, kind);
            if (kind == CallbackKind.REVOKED) {
                scheduleRevoked(due, fact);
            } else {
                due.forEach(callback -> schedule(callback, fact));
            }
            String listener = "A listener of " + event.getClass().getSimpleName();
            // Each term is a receiver of its own, so that one stuck listener does not keep later events from all
            // others.
            CallbackQueue.continueWith(new CallbackStep(
                    kind.step(), CallbackQueue.currentTerm(), listener, inScope(fact, () -> {
                        if (kind != CallbackKind.REVOKED || !isElected()) {
                            isolated(listener, () -> events.publishEvent(event));
                        }
                    })));
        } finally {
            turn.unlock();
        }
    }

    private boolean isElected() {
        synchronized (monitor) {
            return tenure != null;
        }
    }

    /** A callback that waits for a task of its bean delays only those with a higher order, and those of dependent beans. */
    private void scheduleRevoked(List<Callback> due, Object fact) {
        List<Callback> delayed = tasks.behindUnits(due);
        due.stream()
                .filter(callback -> !callback.usedByWork())
                .sorted(Comparator.comparingInt(Callback::order).thenComparing(delayed::contains))
                .forEach(callback -> {
                    tasks.continueAfterUnits(callback.receiver());
                    schedule(callback, fact);
                });
        due.stream()
                .filter(Callback::usedByWork)
                .forEach(callback -> CallbackQueue.continueAfterDrain(step(callback, fact)));
    }

    private void schedule(Callback callback, Object fact) {
        CallbackQueue.continueWith(step(callback, fact));
    }

    private CallbackStep step(Callback callback, Object fact) {
        return new CallbackStep(callback.kind().step(), callback.target(), callback.toString(), inScope(fact, () -> {
            if (callback.kind() == CallbackKind.TASK) {
                tasks.start(
                        callback,
                        leadership.get(),
                        (Tenure) fact,
                        preparedBeans().undeclaredResources());
            } else if (isRegistered(callback) && !isSuperseded(callback, fact)) {
                if (callback.kind() == CallbackKind.ELECTED) {
                    elect(callback, (Tenure) fact);
                } else {
                    call(callback, fact);
                }
            }
        }));
    }

    /** The second revocation after an abandoned callback can come from a node that has since been replaced. */
    private boolean isSuperseded(Callback callback, Object fact) {
        Tenure current = callback.kind() == CallbackKind.REVOKED ? electedBeans.tenureOf(callback) : null;
        return current != null && !current.equals(fact);
    }

    /** The steps that the action adds have the same scope, such as the starts of lifecycle beans. */
    private Runnable inScope(Object fact, Runnable action) {
        if (!(fact instanceof Tenure of)) {
            return action;
        }
        return () -> {
            scope.within(of, action);
            CallbackQueue.decorateContinuations(next -> inScope(of, next));
        };
    }

    /** The bean of a queued callback may have been destroyed while another callback ran. */
    private boolean isRegistered(Callback callback) {
        synchronized (monitor) {
            return callbacks.stream().anyMatch(present -> present.receiver() == callback.receiver());
        }
    }

    private List<Callback> remembering(Runnable remember, CallbackKind kind) {
        synchronized (monitor) {
            remember.run();
            hasDispatched = true;
            return inOrder(callbacks.stream()
                    .filter(callback -> callback.kind() == kind
                            || (kind == CallbackKind.ELECTED && callback.kind() == CallbackKind.TASK)));
        }
    }

    /** A task follows the last elected callback of its own bean and of those that all work uses, or else comes first. */
    private List<Callback> inOrder(Stream<Callback> callbacks) {
        List<Callback> all =
                callbacks.sorted(Comparator.comparingInt(Callback::order)).toList();
        List<Callback> ordered = new ArrayList<>(all);
        ordered.removeIf(callback -> callback.kind() == CallbackKind.TASK);
        all.stream().filter(callback -> callback.kind() == CallbackKind.TASK).forEach(task -> {
            int position = ordered.size();
            while (position > 0
                    && !preparedBeans().isNeededBy(ordered.get(position - 1).receiver(), task.receiver())) {
                position--;
            }
            ordered.add(position, task);
        });
        return ordered;
    }

    private void elect(Callback callback, Tenure begun) {
        tasks.awaitCleanup(callback.receiver());
        Preparations.runCallback(() -> call(callback, begun));
        List<Callback> ofBean;
        synchronized (monitor) {
            ofBean = inOrder(callbacks.stream()
                    .filter(other -> other.kind() == CallbackKind.ELECTED && other.isOf(callback.receiver())));
        }
        if (!ofBean.isEmpty() && ofBean.get(ofBean.size() - 1).method().equals(callback.method())) {
            // After the steps that the callback has added, which start lifecycle beans.
            CallbackQueue.continueWith(
                    CallbackStep.internal(() -> preparedBeans().prepared(callback.receiver(), begun.fencingToken())));
        }
    }

    private PreparedBeans preparedBeans() {
        return shared.preparations.get(name);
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

    /** Catches errors too, because a class that is missing in one callback must not keep another from stopping its work. */
    private void isolated(Object what, Activities.Work work) {
        try {
            work.run();
        } catch (Throwable thrown) {
            shared.failures.increment();
            LOGGER.error("{} failed", what, thrown);
            shared.failureListener.accept(what.toString(), thrown);
        }
    }
}
