package io.omnipaxos.internal.spring.node;

import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.internal.coordination.Coordinator;
import io.omnipaxos.internal.leadership.tenure.Eligibility;
import io.omnipaxos.internal.node.apply.Service;
import io.omnipaxos.internal.spring.names.ReservedNames;
import io.omnipaxos.leadership.NameStatus;
import io.omnipaxos.lock.FencedLocks;
import io.omnipaxos.node.AppendException;
import io.omnipaxos.node.NodeObserver;
import io.omnipaxos.node.NodeStatus;
import io.omnipaxos.node.OmniPaxosNode;
import io.omnipaxos.statemachine.StateMachine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/**
 * Owns the node of an application context and its state. A node runs once, so each start of the context creates a new one. Thread-safe.
 *
 * <p>Like a {@code DataSource}, the node is available to beans from their initialization to their destruction. Other classes decide
 * when each step is due:
 *
 * <ol>
 *   <li>The first use {@linkplain #use starts} the node, or else {@code NodeStart} does, just before the web server.
 *   <li>{@code NodeCandidacy} lets it {@linkplain #stand stand} in the last phase. Leader-only work and callbacks run only from then on.
 *   <li>{@code AdmissionEnd} or {@code NodeCandidacy} begins the {@linkplain #handOver handover}, and the latter waits for it.
 *   <li>{@code NodeEnd} {@linkplain #end ends} the node after all its users have stopped or were destroyed.
 * </ol>
 *
 * <p>A use does not start the node during AOT processing, before {@code spring.context.checkpoint=onRefresh} or
 * {@code spring.context.exit=onRefresh} takes effect, or while the context is stopped.
 */
public final class NodeLifeCycle {

    private static final Logger LOG = LoggerFactory.getLogger(NodeLifeCycle.class);

    /** For the other nodes to start, where they can reach this one. */
    private static final Duration START_TIMEOUT = Duration.ofSeconds(30);

    private final ConfigurableListableBeanFactory beans;
    private final Consumer<Boolean> callbacksSuspended;
    private final Coordinator coordinator;
    private final boolean participates;
    private final LockDrain lockDrain;
    private final NodeParts parts;
    private final FirstLeader firstLeader = new FirstLeader(this::knowsLeader);
    private final AtomicReference<Stage> stage = new AtomicReference<>(Stage.IDLE);

    /** Looked up at the first use, because the beans that a node needs may themselves depend on its log or its locks. */
    private volatile @Nullable NodeSource source;

    private volatile Eligibility.Application application = Eligibility.Application.READY;
    private volatile NodeDemand demand = new NodeDemand(this::node);

    /** The thread that starts or stops the context. A failed call fails its phase, so it waits longer than others. */
    private volatile Thread lifecycleThread = Thread.currentThread();

    private volatile boolean contextStarted;
    private volatile boolean contextClosing;

    // of the latest start

    private volatile @Nullable OmniPaxosNode node;

    /** The start of a joining node until a member has sent the configuration, and otherwise null. */
    private volatile @Nullable Preparation waiting;

    private volatile boolean joins;
    private volatile @Nullable String failure;
    private @Nullable CompletableFuture<Boolean> handover;

    private enum Stage {
        /** No node runs, and a use starts one. */
        IDLE,
        STARTING,
        CANDIDATE,
        HANDING_OVER,
        STOPPING,
        /** No node runs, and uses are refused. */
        ENDED
    }

    /**
     * @param beans has a {@link NodeSource}
     * @param participates whether the node may lead at all
     * @param shutdownTimeout how long the node waits for locks to be released, from the start of the shutdown
     */
    public NodeLifeCycle(
            ConfigurableListableBeanFactory beans,
            Consumer<Boolean> callbacksSuspended,
            Coordinator coordinator,
            boolean participates,
            Duration shutdownTimeout) {
        this.beans = beans;
        this.callbacksSuspended = callbacksSuspended;
        this.coordinator = coordinator;
        this.participates = participates;
        this.lockDrain = new LockDrain(coordinator, shutdownTimeout);
        this.parts = new NodeParts(beans, this::partTypes, this::end);
    }

    /** The first call must not hold the monitor: creating a bean may wait for the thread that holds Spring's singleton lock. */
    private NodeSource source() {
        NodeSource known = source;
        if (known == null) {
            known = beans.getBean(NodeSource.class);
            source = known;
        }
        return known;
    }

    private List<Class<?>> partTypes() {
        List<Class<?>> types = new ArrayList<>(source().beanTypes());
        types.addAll(
                List.of(NodeSource.class, NodeLifeCycle.class, StateMachine.class, Service.class, NodeObserver.class));
        return types;
    }

    // the state

    /** Returns the node of the latest start, or null if there is none yet. */
    public @Nullable OmniPaxosNode node() {
        return node;
    }

    /** Returns whether a leadership of this node is hidden from the application, which is not ready for it. */
    boolean isStarting() {
        Stage current = stage.get();
        return current == Stage.STARTING || current == Stage.IDLE;
    }

    private boolean isCandidate() {
        return stage.get() == Stage.CANDIDATE && participates;
    }

    private boolean isRunning() {
        OmniPaxosNode present = node;
        return present != null && present.status().state() == NodeStatus.State.RUNNING;
    }

    private boolean knowsLeader() {
        OmniPaxosNode present = node;
        return present != null && !isStarting() && present.leadership().leader().isPresent();
    }

    FirstLeader firstLeader() {
        return firstLeader;
    }

    Optional<String> joining() {
        Preparation asking = waiting;
        Joining question = asking == null ? null : asking.joining();
        if (question != null) {
            return Optional.of(question.words());
        }
        OmniPaxosNode present = node;
        return joins && (present == null || !present.becameMember())
                ? Optional.of("learns what the members have decided")
                : Optional.empty();
    }

    Optional<String> failure() {
        return Optional.ofNullable(failure);
    }

    // uses

    /** Returns the coordinator's locks, whose use starts the node. */
    public FencedLocks locks() {
        return new OnDemandLocks(coordinator.locks(), () -> {
            lockDrain.refuseWhileDraining();
            prepare();
        });
    }

    /** Makes a call to the log, which may have to start the node first. */
    <T> CompletableFuture<T> use(Supplier<CompletableFuture<T>> call) {
        try {
            prepare();
        } catch (AppendException unavailable) {
            return CompletableFuture.failedFuture(unavailable);
        }
        CompletableFuture<T> result = call.get();
        if (stage.get() != Stage.CANDIDATE) {
            demand.track(result);
        }
        return result;
    }

    /** @throws AppendException if the application is starting and cannot have a log yet */
    private void prepare() {
        Stage current = stage.get();
        if (current == Stage.CANDIDATE || current == Stage.ENDED) {
            return;
        }
        if (current == Stage.IDLE) {
            refuseInTrainingRun();
            parts.create();
        }
        if (isStarting()) {
            startIfIdle();
        }
        if (Thread.currentThread() == lifecycleThread) {
            awaitLog();
        }
    }

    private void refuseInTrainingRun() {
        if (!contextStarted && TrainingRun.isActive()) {
            throw new AppendException(
                    AppendException.Outcome.NO_LEADER,
                    "the node does not start during AOT processing, or before the context exits or takes a checkpoint on"
                            + " refresh, because every copy of the result would be the same node. Move this call to a"
                            + " SmartLifecycle or an ApplicationRunner");
        }
    }

    private void awaitLog() {
        Stage current = stage.get();
        OmniPaxosNode present = node;
        if (current == Stage.HANDING_OVER || current == Stage.STOPPING || contextClosing) {
            if (present != null && isRunning()) {
                demand.awaitLeader(present);
            }
            return;
        }
        if (current != Stage.STARTING || !(isRunning() || joining().isPresent())) {
            return;
        }
        boolean alone =
                present != null && present.status().configuration().nodes().size() == 1;
        boolean unreachable = source().needsWebServer() && !alone;
        Duration patience = unreachable && present != null ? present.settings().appendTimeout() : START_TIMEOUT;
        String problem = demand.awaitLog(patience);
        if (problem != null) {
            throw new AppendException(
                    AppendException.Outcome.NO_LEADER,
                    "the application is starting, and its node cannot use the log: " + problem
                            + (unreachable
                                    ? ". Peers reach this node through the application's port, which opens only after"
                                            + " the beans are initialized, so nodes that start together cannot form a"
                                            + " quorum yet. Set omnipaxos.transport.port to a port for peers, or move this"
                                            + " call to an ApplicationRunner"
                                    : ". Start the other nodes at the same time, or move this call to an ApplicationRunner"));
        }
    }

    /** Returns whether the node is to stand as a last resort. Callbacks are then suspended, because it runs no work. */
    private boolean prepareLastResort() {
        Stage current = stage.get();
        boolean stands = (current == Stage.STARTING || current == Stage.STOPPING)
                && participates
                && (demand.isPending() || coordinator.isUsingLocks())
                && source().logNeedsLeader();
        if (stands && current == Stage.STOPPING) {
            suspendCallbacks();
        }
        return stands;
    }

    // 1. the start

    /** Starts the node unless a use has done that. From now on, work waits for the first leader. */
    public void start() {
        firstLeader.starting();
        parts.create();
        synchronized (this) {
            if (stage.get() != Stage.STARTING && stage.get() != Stage.CANDIDATE) {
                // A node that has handed over cannot become a candidate again.
                halt();
                begin();
            }
        }
    }

    /** Also waits for another thread that is starting the node. */
    private synchronized void startIfIdle() {
        if (stage.get() == Stage.IDLE) {
            begin();
        }
    }

    /** A node that joins a cluster starts later, as soon as a member has told it the configuration. */
    private void begin() {
        suspendCallbacks();
        demand = new NodeDemand(this::node);
        lockDrain.reset();
        // First, because the node's parts may use it while it starts.
        stage.set(Stage.STARTING);
        try {
            Preparation preparation = source().prepare();
            Joining joining = preparation.joining();
            handover = null;
            joins = false;
            failure = null;
            if (joining == null) {
                open(preparation, null);
            } else {
                node = null;
                waiting = preparation;
                var _ = joining.begin().thenAccept(told -> openLate(preparation, told));
            }
        } catch (RuntimeException | Error notStarted) {
            stage.set(Stage.IDLE);
            throw notStarted;
        }
    }

    @SuppressWarnings("ReferenceEquality")
    private synchronized void openLate(Preparation preparation, ClusterConfiguration told) {
        if (waiting != preparation) {
            // Closed meanwhile.
            return;
        }
        try {
            open(preparation, told);
            if (isCandidate()) {
                standNode();
            }
        } catch (Throwable notStarted) {
            // No caller sees this failure. An error is shown with its type, because its message may be only a class
            // name.
            LOG.error("The node could not be started after it received the configuration from a member", notStarted);
            failure = "could not be started: "
                    + (notStarted instanceof Error ? notStarted.toString() : notStarted.getMessage());
        } finally {
            waiting = null;
        }
    }

    private void open(Preparation preparation, @Nullable ClusterConfiguration told) {
        OmniPaxosNode created = preparation.node(told);
        try {
            joins = preparation.isToJoin()
                    && !created.settings()
                            .configuration()
                            .contains(created.settings().pid());
            created.start();
        } catch (Throwable failedToStart) {
            created.close();
            throw failedToStart;
        }
        created.standAsLastResort(this::prepareLastResort);
        node = created;
    }

    // 2. the candidacy

    /** Sets what the node learns about its application when it becomes a candidate. */
    public void watch(Eligibility.Application watched) {
        application = watched;
    }

    synchronized void stand() {
        stage.set(Stage.CANDIDATE);
        callbacksSuspended.accept(false);
        if (participates) {
            standNode();
        } else {
            LOG.info("This node votes and holds the log, but never leads: omnipaxos.participate is false");
        }
    }

    private void standNode() {
        firstLeader.standing();
        OmniPaxosNode present = node;
        if (present != null) {
            present.watchApplication(application);
            present.stand();
        }
    }

    /** Suspends or resumes the candidacy. Has no effect before {@link #stand} or once shutdown has begun. */
    public synchronized void setCandidate(boolean candidate) {
        OmniPaxosNode present = node;
        if (isCandidate() && present != null) {
            if (candidate) {
                present.stand();
            } else {
                present.withdraw();
            }
        }
    }

    // 3. the handover

    void stopAdmitting() {
        firstLeader.end();
        Optional.ofNullable(node).ifPresent(OmniPaxosNode::stopAdmitting);
    }

    /** Starts the handover, or returns the one that has already started. */
    synchronized CompletableFuture<Boolean> handOver() {
        if (stage.get() == Stage.CANDIDATE || stage.get() == Stage.STARTING) {
            lifecycleThread = Thread.currentThread();
            demand = new NodeDemand(this::node);
            lockDrain.shutdownBegins();
            stage.set(Stage.HANDING_OVER);
        }
        if (handover == null) {
            OmniPaxosNode present = node;
            handover = present == null ? CompletableFuture.completedFuture(false) : present.handOver();
        }
        // Without the monitor, because the end holds it while it waits for the node's threads.
        var _ = handover.thenRun(() -> stage.compareAndSet(Stage.HANDING_OVER, Stage.STOPPING));
        return handover;
    }

    /** Whether the handover waits only for jobs that are adopted from ShedLock, and does not need the web server. */
    boolean awaitsOnlyAdoptedJobs() {
        OmniPaxosNode present = node;
        if (stage.get() != Stage.HANDING_OVER || present == null || source().logNeedsLeader()) {
            return false;
        }
        List<String> busy = coordinator.leaderships().status().stream()
                .filter(name -> !name.runningWork().isEmpty())
                .map(NameStatus::name)
                .toList();
        return present.runningWork().isEmpty()
                && !busy.isEmpty()
                && busy.stream().allMatch(name -> name.startsWith(ReservedNames.SHEDLOCK));
    }

    void suspendCallbacks() {
        callbacksSuspended.accept(true);
    }

    // 4. the end

    /**
     * Ends the node once its locks are released. It then waits up to ten seconds each for a disk write, a command and a snapshot in
     * progress, and up to the revoke timeout for callbacks.
     */
    void end() {
        lockDrain.drain(() -> {
            synchronized (this) {
                stage.set(Stage.ENDED);
                halt();
            }
        });
    }

    /** Closes the node at once, without a handover. Its status remains available. */
    public synchronized void halt() {
        Preparation unfinished = waiting;
        waiting = null;
        if (unfinished != null) {
            unfinished.discard();
        }
        Optional.ofNullable(node).ifPresent(OmniPaxosNode::close);
    }

    // the context

    /** The context starts its lifecycle beans. */
    void contextStarts() {
        contextStarted = true;
        lifecycleThread = Thread.currentThread();
        allowStart();
    }

    void contextCloses() {
        contextClosing = true;
        lifecycleThread = Thread.currentThread();
    }

    /** Lets a use start a node again after the end. */
    void allowStart() {
        stage.compareAndSet(Stage.ENDED, Stage.IDLE);
    }

    /** Returns the names of the beans that the source needs, and of their dependencies. */
    Set<String> neededBeans() {
        return parts.withDependencies(source().beanTypes());
    }

    void orderDestruction() {
        parts.orderDestruction();
    }
}
