package io.omnipaxos.internal.spring.callback;

import io.omnipaxos.internal.leadership.tenure.CallbackQueue;
import io.omnipaxos.internal.leadership.tenure.CallbackStep;
import io.omnipaxos.internal.leadership.tenure.Term;
import io.omnipaxos.internal.spring.call.CallFencing;
import io.omnipaxos.internal.spring.call.FencedMethod;
import io.omnipaxos.internal.spring.scope.TenureScope;
import io.omnipaxos.internal.spring.work.LibraryCallbacks;
import io.omnipaxos.internal.spring.work.OverdueCallbacks;
import io.omnipaxos.internal.spring.work.Preparations;
import io.omnipaxos.internal.spring.work.WorkGate;
import io.omnipaxos.leadership.Admission;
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
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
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
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

/**
 * Calls the callbacks one by one, each on its own, and then publishes the application event. The callbacks bracket the work: the
 * {@link WorkGate} opens after an election, and a {@link Revocation} waits for the work that has passed it.
 *
 * <p>The node calls in on its thread for callbacks. The callbacks of a bean made later catch up on a thread of their
 * own, as the thread that makes the bean must not wait for other callbacks. Each call is a step of the node's
 * {@link CallbackQueue}, which makes these threads take turns and limits each call.
 *
 * <p>The bean dispatches for the cluster's leadership, and holds one further instance for each name.
 */
public final class LeadershipCallbacks implements LeadershipListener {

    private static final Logger LOGGER = LoggerFactory.getLogger(LeadershipCallbacks.class);

    /** Stands for the listeners of an event that are no annotated methods. */
    private static final Method ANY_LISTENER =
            ClassUtils.getMethod(ApplicationEventPublisher.class, "publishEvent", Object.class);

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

    // Written only by the steps of the queue.
    private volatile @Nullable Election election;
    private volatile @Nullable Revocation revocation;

    /** Waits for the revocation. */
    private volatile @Nullable Election delayed;

    /** The state that the dispatchers of the cluster's leadership and of all names have in common. */
    private static final class Shared {

        private final LongAdder failures = new LongAdder();

        /** The elected events that have listeners, each with whether one of them does more than log. */
        private final Map<Class<?>, Boolean> listeners = new ConcurrentHashMap<>();

        /** For each of those events, the listener whose fencing applies to all. It opts out only if all do. */
        private final Map<Class<?>, Method> fencedListeners = new ConcurrentHashMap<>();

        private volatile CallFencing fencing = CallFencing.UNAVAILABLE;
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
                : named.computeIfAbsent(
                        leadershipName, added -> new LeadershipCallbacks(this, added).declareListeners());
    }

    @Override
    public void elected(Tenure tenure) {
        joinQueue();
        inTurn(() -> dispatcher.elected(tenure));
    }

    @Override
    public void revoked(Tenure tenure, String reason) {
        inTurn(() -> dispatcher.revoked(tenure, reason));
    }

    @Override
    public void ended(Tenure tenure) {
        // The revoked callbacks may use scoped beans.
        Revocation pending = revocation;
        if (pending == null) {
            scope.end(tenure);
        } else {
            CallbackQueue.continueAfter(
                    pending.finished(),
                    new CallbackStep(CallbackStep.Kind.CLEANUP, this, null, () -> scope.end(tenure)));
        }
    }

    @Override
    public void changed(LeaderChange change) {
        joinQueue();
        inTurn(() -> dispatcher.changed(change));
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

    /** Sets an action that precedes each election and change of any leadership, and may block. */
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
        Runnable step = () -> {
            onTheirWay.decrementAndGet();
            inTurn(action);
        };
        latecomers.execute(() -> {
            CallbackQueue known = queue;
            if (known == null || known.equals(CallbackQueue.current())) {
                step.run();
            } else {
                known.runBetween(step);
            }
        });
    }

    private void inTurn(Runnable action) {
        turn.lock();
        try {
            action.run();
        } finally {
            turn.unlock();
        }
    }

    private final class Dispatcher implements LeadershipListener {

        @Override
        public void elected(Tenure begun) {
            afterGate(() -> {
                Revocation pending = revocation;
                if (pending == null) {
                    new Election(begun).begin(null);
                } else if (!workGate().isClosed(begun.fencingToken(), true) && pending.cancelFor(begun)) {
                    revocation = null;
                    pending.finished().complete(null);
                    new Election(begun).begin(pending);
                } else {
                    new Election(begun).beginAfter(pending);
                }
            });
        }

        @Override
        public void revoked(Tenure over, String reason) {
            if (delayed != null) {
                // No bean was notified of this term.
                setDelayed(null);
                return;
            }
            election = null;
            tasks.stop();
            List<Callback> all = remembering(() -> tenure = null);
            boolean waits = all.stream().anyMatch(Callback::excludesWork) || listenersAffectWork();
            Revocation begun = new Revocation(
                    over,
                    all,
                    waits ? CallbackQueue.currentTerm().drain() : CompletableFuture.completedFuture(null),
                    new CompletableFuture<>());
            revocation = begun;
            ofKind(CallbackKind.REVOKED, all).filter(each -> !each.usedByWork()).forEach(each -> schedule(each, over));
            CallbackQueue.continueAfter(
                    begun.drained(), new CallbackStep(CallbackStep.Kind.REVOKED, begun, null, () -> {
                        if (!begun.finished().isDone()) {
                            if (waits) {
                                workGate().close();
                            }
                            finish(begun, reason);
                        }
                    }));
        }

        private void finish(Revocation drained, String reason) {
            Tenure over = drained.tenure();
            revocation = null;
            scope.revoke(over);
            ofKind(CallbackKind.REVOKED, drained.callbacks())
                    .filter(Callback::usedByWork)
                    .forEach(each -> schedule(each, over));
            Object event = name.isEmpty()
                    ? new LeaderRevokedEvent(over, reason)
                    : new NamedLeaderRevokedEvent(name, over, reason);
            publish(CallbackKind.REVOKED, over, event, () -> {});
            drained.finished().complete(null);
        }

        @Override
        public void changed(LeaderChange latest) {
            Object event = name.isEmpty() ? new LeaderChangedEvent(latest) : new NamedLeaderChangedEvent(name, latest);
            afterGate(() -> {
                ofKind(CallbackKind.CHANGED, remembering(() -> change = latest))
                        .forEach(each -> schedule(each, latest));
                publish(CallbackKind.CHANGED, latest, event, () -> {});
            });
        }

        /** The gate has its own limit. */
        private void afterGate(Runnable action) {
            CallbackQueue.continueWith(CallbackStep.internal(() -> {
                shared.gate.run();
                action.run();
            }));
        }
    }

    /** The elected callbacks and listeners of one term. When all have returned, the gate opens and the tasks start. */
    private final class Election {

        private final Tenure begun;
        private final Term term = CallbackQueue.currentTerm();
        private final AtomicInteger remaining = new AtomicInteger(1);

        Election(Tenure begun) {
            this.begun = begun;
        }

        void beginAfter(Revocation pending) {
            setDelayed(this);
            CallbackQueue.continueAfter(pending.finished(), CallbackStep.internal(() -> {
                if (equals(delayed)) {
                    setDelayed(null);
                    begin(null);
                }
            }));
        }

        /** @param cancelled the revocation whose beans have kept their state, or null */
        void begin(@Nullable Revocation cancelled) {
            election = this;
            scope.begin(begun);
            List<Callback> due = remembering(() -> tenure = begun).stream()
                    .filter(each -> each.preparesWork() && (cancelled == null || !cancelled.skips(each)))
                    .toList();
            logIfResumed(begun, due);
            // Keeps the revoked event from being skipped with this one: a listener may stop what a callback has
            // started.
            CallbackQueue.continueWith(new CallbackStep(CallbackStep.Kind.ELECTED, term, null, () -> {}));
            remaining.addAndGet(due.size());
            due.forEach(each -> schedule(each, begun, this::returned));
            if (cancelled == null) {
                Object event =
                        name.isEmpty() ? new LeaderElectedEvent(begun) : new NamedLeaderElectedEvent(name, begun);
                publish(CallbackKind.ELECTED, begun, event, this::returned);
                return;
            }
            CallbackQueue.continueWith(CallbackStep.internal(this::returned));
            if (cancelled.owesElection() || listenersAffectWork()) {
                term.renewWhenIdle();
            }
        }

        /** A callback that has been abandoned can return after its term. */
        private void returned() {
            if (remaining.decrementAndGet() == 0
                    && equals(election)
                    && !workGate().hasFailed(term)) {
                workGate().open(begun.fencingToken(), term);
                startWork(remembering(() -> {}), begun);
            }
        }
    }

    private void setDelayed(@Nullable Election next) {
        delayed = next;
        workGate().setDelayed(next == null ? null : "the elected callbacks of " + subject());
    }

    private String subject() {
        return name.isEmpty() ? "the leadership" : "leadership '" + name + "'";
    }

    /** Tasks come first, because the start of a component can block. */
    private void startWork(List<Callback> candidates, Tenure begun) {
        candidates.stream()
                .filter(Callback::startsWork)
                .sorted(Comparator.comparing(each -> each.kind() != CallbackKind.TASK))
                .forEach(each -> schedule(each, begun));
    }

    /** A worker that polls its token does not end at a lapse that it has not seen, and the next callback starts another. */
    private void logIfResumed(Tenure begun, List<Callback> due) {
        synchronized (monitor) {
            boolean resumed = lastToken == begun.fencingToken();
            lastToken = begun.fencingToken();
            if (!resumed || (callbacks.isEmpty() && !name.isEmpty())) {
                return;
            }
        }
        List<Callback> unrevoked = due.stream()
                .filter(each -> each.affectsWork()
                        && !(each.receiver() instanceof LibraryCallbacks)
                        && begun.equals(electedBeans.tenureOf(each)))
                .toList();
        String subject = StringUtils.capitalize(subject());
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

    CallFencing fencing() {
        return shared.fencing;
    }

    /** Looks up what callbacks need, so that none does on its thread, where others may be making beans. */
    void prepare(OverdueCallbacks report, Preparations ofBeans, ListableBeanFactory context) {
        shared.overdue = report;
        shared.preparations = ofBeans;
        shared.fencing = CallFencing.of(context);
        Objects.requireNonNull(leadership.get());
        Objects.requireNonNull(activities.get());
        scope.prepare();
        for (Class<?> event : ListenerCollector.ELECTED_EVENTS) {
            for (Method method : ListenerCollector.listenersOf(event, context)) {
                shared.listeners.merge(event, !LoggingCode.onlyLogs(method), Boolean::logicalOr);
                shared.fencedListeners.merge(
                        event,
                        method,
                        (other, _) -> FencedMethod.of(other.getDeclaringClass(), other)
                                        .isUnfenced()
                                ? method
                                : other);
            }
        }
        declareListeners();
        named.values().forEach(LeadershipCallbacks::declareListeners);
    }

    private LeadershipCallbacks declareListeners() {
        if (shared.listeners.containsKey(electedEvent())) {
            requireElection("listener of " + electedEvent().getSimpleName(), listenersAffectWork());
        }
        return this;
    }

    private boolean listenersAffectWork() {
        return shared.listeners.getOrDefault(electedEvent(), false);
    }

    private Class<?> electedEvent() {
        return name.isEmpty() ? LeaderElectedEvent.class : NamedLeaderElectedEvent.class;
    }

    private void requireElection(String callback, boolean mayBeginWork) {
        workGate().require(() -> shared.suspended || onTheirWay.get() > 0);
        if (mayBeginWork) {
            shared.preparations.firstCallback().complete(callback);
        }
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
            Object bean = ofBean.getFirst().receiver();
            if (callbacks.stream().anyMatch(callback -> callback.isOf(bean))
                    || late.stream().anyMatch(waiting -> waiting.getFirst().isOf(bean))) {
                return;
            }
            for (Callback callback : ofBean) {
                if (callback.preparesWork()) {
                    requireElection("callback " + callback, callback.affectsWork());
                } else if (callback.receiver() instanceof LibraryCallbacks) {
                    shared.preparations.firstCallback().complete("leader-only component");
                }
            }
            if (!hasDispatched) {
                callbacks.addAll(ofBean);
                return;
            }
            late.add(ofBean);
        }
        Runnable reopen =
                ofBean.stream().anyMatch(Callback::preparesWork) ? workGate().closeForLateBean() : () -> {};
        runLate(() -> {
            catchUp(ofBean);
            CallbackQueue.continueWith(CallbackStep.internal(() -> {
                reopen.run();
                Election current = election;
                if (current != null
                        && current.remaining.get() == 0
                        && !workGate().hasFailed(current.term)
                        && isRegistered(ofBean.getFirst())) {
                    startWork(ofBean, current.begun);
                }
            }));
        });
    }

    /** Removes the callbacks of a bean that is being destroyed. Waits for its tasks, but never for a callback. */
    void unregister(Object bean) {
        synchronized (monitor) {
            callbacks.removeIf(callback -> callback.isOf(bean));
            late.removeIf(ofBean -> ofBean.getFirst().isOf(bean));
        }

        tasks.release(bean);
        named.values().forEach(each -> each.unregister(bean));
    }

    @SuppressWarnings("ReferenceEquality")
    private void catchUp(List<Callback> ofBean) {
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
                !revokeIfElected(ofBean) && Objects.equals(presentTenure, electedBeans.tenureOf(ofBean.getFirst()));
        for (Callback callback : inOrder(ofBean.stream())) {
            Object present = switch (callback.kind()) {
                case ELECTED -> isUpToDate || callback.startsWork() ? null : presentTenure;
                case CHANGED -> presentChange;
                case REVOKED, TASK -> null;
            };
            if (present != null) {
                schedule(callback, present);
            }
        }
    }

    /** A bean that is initialized again may still run what it started before it was destroyed. Returns whether it is revoked. */
    private boolean revokeIfElected(List<Callback> ofBean) {
        Tenure previous = electedBeans.tenureOf(ofBean.getFirst());
        if (previous == null) {
            return false;
        }
        List<Callback> revoked = inOrder(ofBean.stream().filter(callback -> callback.kind() == CallbackKind.REVOKED));
        revoked.forEach(callback -> schedule(callback, previous));
        return !revoked.isEmpty();
    }

    /** @param returned called unless a listener throws, or the event is skipped */
    private void publish(CallbackKind kind, Object fact, Object event, Runnable returned) {
        String listener = "A listener of " + event.getClass().getSimpleName();
        // Each term is a receiver of its own, so that one stuck listener does not keep later events from all others.
        CallbackQueue.continueWith(new CallbackStep(
                kind.step(), CallbackQueue.currentTerm(), listener, inScope(fact, () -> {
                    boolean awaited = kind == CallbackKind.ELECTED && shared.listeners.containsKey(electedEvent());
                    boolean superseded = kind == CallbackKind.REVOKED && election != null;
                    Activities.Work work = () -> events.publishEvent(event);
                    if (kind == CallbackKind.ELECTED) {
                        Method method = shared.fencedListeners.getOrDefault(electedEvent(), ANY_LISTENER);
                        work = fenced(method.getDeclaringClass(), method, (Tenure) fact, work);
                    }
                    if (superseded || isolated(listener, awaited, work) || !awaited) {
                        CallbackQueue.continueWith(CallbackStep.internal(returned));
                    }
                })));
    }

    private void schedule(Callback callback, Object fact) {
        schedule(callback, fact, () -> {});
    }

    /** @param returned called unless the callback fails, or is skipped */
    private void schedule(Callback callback, Object fact, Runnable returned) {
        CallbackQueue.continueWith(new CallbackStep(
                callback.kind().step(), callback.target(), callback.toString(), inScope(fact, () -> {
                    if (callback.kind() == CallbackKind.TASK) {
                        tasks.start(callback, leadership.get(), (Tenure) fact);
                    } else if (!isRegistered(callback) || isSuperseded(callback, fact) || call(callback, fact)) {
                        // After the steps that the callback has added, which start lifecycle beans.
                        CallbackQueue.continueWith(CallbackStep.internal(() -> {
                            String failed =
                                    callback.preparesWork() && callback.receiver() instanceof LibraryCallbacks own
                                            ? own.failedBean()
                                            : null;
                            if (failed == null) {
                                returned.run();
                            } else {
                                workGate().fail(failed, CallbackQueue.currentTerm());
                            }
                        }));
                    }
                })));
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
    @SuppressWarnings("ReferenceEquality")
    private boolean isRegistered(Callback callback) {
        synchronized (monitor) {
            return callbacks.stream().anyMatch(present -> present.receiver() == callback.receiver());
        }
    }

    /** Changes the state that late beans receive, and returns the callbacks that must be notified instead. */
    private List<Callback> remembering(Runnable remember) {
        synchronized (monitor) {
            remember.run();
            hasDispatched = true;
            return inOrder(callbacks.stream());
        }
    }

    private static List<Callback> inOrder(Stream<Callback> callbacks) {
        return callbacks.sorted(Comparator.comparingInt(Callback::order)).toList();
    }

    private static Stream<Callback> ofKind(CallbackKind kind, List<Callback> callbacks) {
        return callbacks.stream().filter(callback -> callback.kind() == kind);
    }

    private WorkGate workGate() {
        return shared.preparations.get(name);
    }

    private boolean call(Callback callback, Object fact) {
        if (fact instanceof Tenure notified) {
            electedBeans.called(callback, notified);
        }
        Activities.Work invoke = () -> callback.invoke(List.of(leadership.get(), fact));
        Activities.Work work = callback.preparesWork() && !(callback.receiver() instanceof LibraryCallbacks)
                ? fenced(callback.target().getClass(), callback.method(), (Tenure) fact, invoke)
                : invoke;
        return isolated(
                callback,
                callback.preparesWork(),
                () -> activities.get().callback(callback.kind().observedName(), callback.methodName(), work));
    }

    private Activities.Work fenced(Class<?> type, Method method, Tenure elected, Activities.Work work) {
        return () ->
                shared.fencing.proceedAsCallback(type, method, name, leadership.get(), elected.fencingToken(), () -> {
                    work.run();
                    return null;
                });
    }

    /**
     * Returns whether the work has succeeded. Catches errors too, because a class that is missing in one callback must not keep another
     * from stopping its work.
     *
     * @param awaited whether leader-only work waits for it
     */
    private boolean isolated(Object what, boolean awaited, Activities.Work work) {
        try {
            if (awaited) {
                try (Admission.Scope _ = Preparations.enterCallback(workGate())) {
                    work.run();
                }
                CallbackQueue.decorateContinuations(next -> () -> {
                    try (Admission.Scope _ = Preparations.enterCallback(workGate())) {
                        next.run();
                    }
                });
            } else {
                work.run();
            }
            return true;
        } catch (Throwable thrown) {
            shared.failures.increment();
            LOGGER.error(
                    "{} failed{}",
                    what,
                    awaited ? ", so no work starts, and this node gives " + subject() + " up" : "",
                    thrown);
            if (awaited) {
                workGate().fail(what.toString(), CallbackQueue.currentTerm());
            }
            shared.failureListener.accept(what.toString(), thrown);
            return false;
        }
    }
}
