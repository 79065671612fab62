package io.omnipaxos.internal.spring.work;

import io.omnipaxos.internal.leadership.tenure.CallbackQueue;
import io.omnipaxos.internal.leadership.tenure.CallbackStep;
import io.omnipaxos.internal.leadership.tenure.CallbackStep.Kind;
import io.omnipaxos.internal.leadership.tenure.LeadershipView;
import io.omnipaxos.internal.leadership.tenure.Term;
import io.omnipaxos.internal.spring.node.ComponentProblem;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.Tenure;
import io.omnipaxos.spring.OnLeaderElected;
import io.omnipaxos.spring.OnLeaderRevoked;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/**
 * The components of one leadership. They start in ascending order of their phases and stop in descending order; those of one
 * phase stop concurrently. In between they are supervised.
 *
 * <p>Each phase waits up to 30 seconds for the one before it. On the leader, health treats a longer stop like a start
 * that keeps failing. A component that fails to start does not fail the application. A container that other code starts
 * on a follower stops again at its first message.
 */
public final class LifecycleGroup extends Supervisor implements LibraryCallbacks {

    /** Half of the default revoke timeout, so that an interrupted start can stop before a handover gives up. */
    private static final Duration START_LIMIT = Duration.ofSeconds(5);

    /** Spring's default for a shutdown phase. The node limits the successor's wait separately. */
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);

    private static final Duration CHECK_INTERVAL = Duration.ofMillis(250);

    private final String name;
    private final Supplier<Leadership> leadership;
    private final BooleanSupplier contextRunning;
    private final Executor executor;
    private final List<MemberControl> members = new CopyOnWriteArrayList<>();

    /** Held while members stop. */
    private final ReentrantLock changing = new ReentrantLock();

    /** Null while the members should not run. Written under {@link #changing}. */
    private volatile @Nullable Activation activation;

    /** Whether work may be using the members, which therefore stop only after it. */
    private volatile boolean inUse;

    private volatile CompletableFuture<Void> stopping = CompletableFuture.completedFuture(null);

    /** @param name empty for the cluster's leadership */
    public LifecycleGroup(
            String name, Supplier<Leadership> leadership, BooleanSupplier contextRunning, Executor executor) {
        this.name = name;
        this.leadership = leadership;
        this.contextRunning = contextRunning;
        this.executor = executor;
    }

    public Leadership leadership() {
        return leadership.get();
    }

    @Override
    public String leadershipName() {
        return name;
    }

    @Override
    public String toString() {
        return "the listener containers and @LeaderLifecycle beans";
    }

    /** Returns the callbacks to register instead of the group's own, if leader-only work uses its members. */
    public LibraryCallbacks usedByWork() {
        return new UsedByWork();
    }

    public final class UsedByWork implements LibraryCallbacks {

        @Override
        public @Nullable String failedBean() {
            return problems()
                    .filter(problem -> problem.kind() != ComponentProblem.Kind.STOPPED_COMPONENT)
                    .map(ComponentProblem::description)
                    .findFirst()
                    .orElse(null);
        }

        @Override
        public String leadershipName() {
            return name;
        }

        @OnLeaderElected
        void start(Tenure tenure) {
            elected(tenure);
            CallbackQueue.continueWith(CallbackStep.internal(() -> inUse = true));
        }

        @OnLeaderRevoked(usedByWork = true)
        void stop() {
            inUse = false;
            beginStop();
            awaitStop();
        }

        @Override
        public String toString() {
            return "the @LeaderLifecycle beans that work uses";
        }
    }

    public void add(GroupMember member) {
        // A member that ends because the context stops is neither reported nor restarted.
        members.add(new MemberControl(
                new MemberRestarts(member.endsOnlyIf(this::shouldRun), executor, STOP_TIMEOUT), START_LIMIT));
        if (shouldRun()) {
            // The caller may hold a lock of the bean factory, which a starting component could need.
            executor.execute(this::reconcile);
        }
    }

    @OnLeaderElected
    void elected(Tenure tenure) {
        assign(CallbackQueue.currentTerm(), tenure.fencingToken());
        reconcile(CallbackQueue::continueWith);
    }

    /** The members stop in the order of the revoked callbacks, unless an earlier callback delays those. */
    @Override
    protected void onSuspension(Term ending, Runnable action) {
        ending.onDelayedRevocation(() -> {
            if (!inUse) {
                action.run();
            }
        });
    }

    @Override
    protected void startWork() {
        executor.execute(this::reconcile);
    }

    /** Does not block, so that a slow component does not delay the application's callbacks. */
    @OnLeaderRevoked
    @Order(Ordered.HIGHEST_PRECEDENCE)
    void beginStop() {
        stop();
    }

    @Override
    protected void stopWork() {
        stopping = CompletableFuture.runAsync(this::reconcile, executor);
    }

    @OnLeaderRevoked
    void awaitStop() {
        CallbackQueue.continueWith(
                new CallbackStep(Kind.REVOKED, this, "The stop of a leader-only component", stopping::join));
    }

    /** Stops, in the background, the members that other code has started on a follower. */
    public void stopIfFollower() {
        if (!shouldRun()) {
            executor.execute(this::reconcile);
        }
    }

    /** Starts or stops the members according to the current state, and waits for them. */
    public void reconcile() {
        reconcile(step -> step.action().run());
    }

    /** @param steps runs the starts in order, outside {@link #changing}, so that a start which blocks delays no stop */
    private void reconcile(Consumer<CallbackStep> steps) {
        Activation current;
        changing.lock();
        try {
            long token = token();
            if (activation == null && shouldRun()) {
                activation = new Activation();
            } else if (!shouldRun()) {
                activation = null;
                stopAll(token);
            }
            current = activation;
        } finally {
            changing.unlock();
        }
        if (current != null) {
            for (MemberControl member : inStartOrder()) {
                steps.accept(
                        new CallbackStep(Kind.ELECTED, member, member.startDescription(), () -> current.check(member)));
            }
            steps.accept(CallbackStep.internal(current::supervise));
        }
    }

    private boolean shouldRun() {
        return isActive() && contextRunning.getAsBoolean();
    }

    /** Returns the members that should be running but are not, and those whose start has outlasted the leadership. */
    public Stream<ComponentProblem> problems() {
        return members.stream().map(MemberControl::problem).filter(Objects::nonNull);
    }

    private List<MemberControl> inStartOrder() {
        return members.stream()
                .sorted(Comparator.comparingInt(MemberControl::phase))
                .toList();
    }

    private void stopAll(long token) {
        BooleanSupplier resumed = () -> (shouldRun() && token() == token) || stillLeads(token);
        NavigableMap<Integer, List<MemberControl>> phases = members.stream()
                .collect(Collectors.groupingBy(MemberControl::phase, TreeMap::new, Collectors.toList()));
        for (List<MemberControl> phase : phases.descendingMap().values()) {
            CompletableFuture.allOf(
                            phase.stream().map(member -> member.stop(resumed)).toArray(CompletableFuture<?>[]::new))
                    .join();
        }
        // A handover waits for a member whose start is late. The node's timeouts end that handover, and so this loop.
        while (members.stream().anyMatch(MemberControl::isStoppingLate)
                && LeadershipView.of(leadership()).isDraining()) {
            LockSupport.parkNanos(CHECK_INTERVAL.toNanos());
        }
    }

    /** Asks the leadership directly, because a start that blocks the callbacks' thread also blocks the news that the token has resumed. */
    private boolean stillLeads(long token) {
        return isAssigned()
                && contextRunning.getAsBoolean()
                && LeadershipView.of(leadership()).admitsWork(token);
    }

    private boolean waitsForEarlierPhase(MemberControl member) {
        return hasResumedEarly()
                && members.stream().anyMatch(other -> other.phase() < member.phase() && other.isStoppingLate());
    }

    /** One period in which the members should run. */
    private final class Activation {

        /** Keeps the order of the phases if several threads start members. */
        private final ReentrantLock starting = new ReentrantLock();

        private final AtomicBoolean supervised = new AtomicBoolean();

        private boolean isCurrent() {
            return equals(activation) && shouldRun();
        }

        void check(MemberControl member) {
            if (isCurrent() && !waitsForEarlierPhase(member)) {
                starting.lock();
                try {
                    member.check(this::isCurrent);
                } finally {
                    starting.unlock();
                }
            }
        }

        void supervise() {
            if (!supervised.getAndSet(true)) {
                executor.execute(() -> {
                    while (isCurrent()) {
                        LockSupport.parkNanos(CHECK_INTERVAL.toNanos());
                        inStartOrder().forEach(this::check);
                    }
                    supervised.set(false);
                });
            }
        }
    }
}
