package io.omnipaxos.internal.log.embedded;

import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.effect.ClockReading;
import io.omnipaxos.effect.Effects;
import io.omnipaxos.internal.protocol.identity.BootstrapRules;
import io.omnipaxos.internal.protocol.identity.Clearance;
import io.omnipaxos.internal.protocol.workload.Workload;
import io.omnipaxos.internal.support.concurrent.LoopThread;
import io.omnipaxos.log.Command;
import io.omnipaxos.message.Envelope;
import io.omnipaxos.node.Elections;
import io.omnipaxos.node.Host;
import io.omnipaxos.node.NodeSettings;
import io.omnipaxos.replica.Input;
import io.omnipaxos.storage.Storage;
import io.omnipaxos.transport.Transport;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Schedules the {@linkplain ReplicaStepper steps} on two threads that share one lock. The storage thread steps log traffic and then writes and syncs
 * without the lock, so a command needs no thread switch to reach the disk. The loop thread steps ticks and heartbeats, also
 * during a write, so a slow disk costs no lease. "The loop" is whichever of them holds the lock.
 */
final class NodeLoop extends LoopThread implements Transport.Receiver {

    private final NodeSettings settings;
    private final Host host;
    private final ReplicaStepper stepper;
    private final Inbox inbox;
    private final long wakeHorizonNanos;
    private final Worker loopThread;
    private final Worker storageThread;

    // Confined to the storage thread.
    private @Nullable Effects nextWrite;
    private boolean written;

    /** Whether a task has changed the storage directly, and the storage thread has not continued yet. */
    private boolean exclusive;

    private volatile boolean waitsToLead;
    /** When the replica is woken next, on the monotonic clock. */
    private long wakesAtNanos = Long.MAX_VALUE;

    private Future<?> nextWake = CompletableFuture.completedFuture(null);

    /**
     * @param writer the storage thread
     * @param failed told once, on the loop's thread, why the loop has stopped itself
     */
    NodeLoop(
            NodeSettings settings,
            Host host,
            Storage storage,
            Elections elections,
            Workload workload,
            BootstrapRules bootstrap,
            ScheduledExecutorService thread,
            ScheduledExecutorService writer,
            ReplicaView view,
            Consumer<Throwable> failed) {
        super(thread, failed);
        this.loopThread = new Worker(thread, this::stepOnLoopThread);
        this.storageThread = new Worker(writer, this::stepAndWrite);
        this.settings = settings;
        this.host = host;
        this.wakeHorizonNanos = 3 * settings.tickInterval().toNanos();
        this.stepper = new ReplicaStepper(settings, host, storage, elections, workload, bootstrap, view);
        this.inbox = stepper.inbox();
    }

    /** Continues with what a restore or recovery has written to the storage. The loop's. */
    void reload() {
        stepper.reload();
    }

    /** The loop's. */
    Clearance clearance() {
        return stepper.replica().clearance();
    }

    /** Returns the origin for outgoing messages. Called on the loop's thread. */
    long origin() {
        return stepper.replica().origin();
    }

    /** Sets, before the start, a filter for the messages of this node's own cluster. It runs on the loop's thread. */
    void filterMessages(Predicate<Envelope> filter) {
        stepper.filterMessages(filter);
    }

    /** The configuration in force when the node was started. */
    ClusterConfiguration configuration() {
        return stepper.replica().status().configuration();
    }

    /**
     * Begins to step.
     *
     * @param runner does the effects
     * @param appliedSince asked on the loop's thread before each step
     * @param tickAction done on the loop's thread with each tick
     * @param proposal told on the loop's thread of each command just before it is stepped; false if nobody waits for it
     *     any more
     */
    void start(
            EffectRunner runner,
            Supplier<@Nullable Input> appliedSince,
            Runnable tickAction,
            Predicate<Command> proposal) {
        stepper.start(runner, appliedSince, tickAction, proposal);
        start();
        host.onFatalError(this::fail);
        repeat(settings.tickInterval(), this::tick);
    }

    @Override
    public boolean received(Envelope envelope) {
        Input.Received input = new Input.Received(envelope, host.now());
        boolean taken = isRunning() && inbox.offer(input);
        if (taken) {
            workerFor(input).schedule();
        }
        return taken;
    }

    /** Takes a command to be proposed, for the first time or again. Any thread. */
    void propose(Command command) {
        stepper.propose(command);
        storageThread.schedule();
    }

    /** Drops queued commands that nobody waits for any more. A stalled write would otherwise let them accumulate. */
    void retainProposals(Predicate<Command> open) {
        stepper.retainProposals(open);
    }

    @Override
    public void reconnected(long pid) {
        own(at -> new Input.Reconnected(pid, at));
    }

    @Override
    public void gone(long pid) {
        own(at -> new Input.Gone(pid, at));
    }

    /** Takes an input of this node itself. Any thread. */
    void own(Function<ClockReading, Input> input) {
        if (isRunning()) {
            Input timed = input.apply(host.now());
            inbox.add(timed);
            workerFor(timed).schedule();
        }
    }

    /** Lets the loop step soon, whether or not there is an input. Any thread. */
    void stepSoon() {
        storageThread.schedule();
    }

    /** Returns whether a write is pending, so that using the storage would block. The loop's. */
    boolean isWriting() {
        return stepper.isWriting();
    }

    /** Runs a task that reads the storage, between two writes. Any thread. */
    private void executeBetweenWrites(Runnable task) {
        submit(storageThread.executor, () -> guarded(task), () -> {});
    }

    /** Runs a task that writes to the storage directly, once no write is pending. Any thread. */
    void executeExclusively(Runnable task) {
        executeBetweenWrites(() -> {
            if (isWriting()) {
                executeExclusively(task);
            } else {
                exclusive = true;
                task.run();
                storageThread.schedule();
            }
        });
    }

    /** Whether leadership waits for what the state machine applies. Any thread. */
    boolean waitsToLead() {
        return waitsToLead;
    }

    boolean isTakingOver() {
        return stepper.replica().isTakingOver();
    }

    private Worker workerFor(Input input) {
        // Fingerprints arise under load, when the storage thread is awake anyway.
        return Inbox.needsLog(input) || input instanceof Input.Compared ? storageThread : loopThread;
    }

    private void tick() {
        stepper.tick();
        stepOnLoopThread();
        if (exclusive || isWriting()) {
            // Repairs a wake-up that was lost because its caller ran out of memory.
            storageThread.schedule();
        }
    }

    private void stepOnLoopThread() {
        guarded(() -> {
            boolean writing = isWriting();
            drain(loopThread);
            if (!writing && isWriting()) {
                storageThread.schedule();
            }
        });
    }

    private void stepAndWrite() {
        nextWrite = null;
        guarded(this::stepOnStorageThread);
        Effects write = nextWrite;
        if (write != null && isRunning()) {
            try {
                stepper.runner().write(write);
            } catch (Throwable failure) {
                reportEvenIfStopped(failure);
                return;
            }
            written = true;
            storageThread.schedule();
        }
    }

    private void stepOnStorageThread() {
        exclusive = false;
        if (written) {
            written = false;
            stepper.written();
        }
        if (!isWriting()) {
            drain(storageThread);
        } else if (inbox.hasMore(true)) {
            loopThread.schedule();
        }
        nextWrite = stepper.runner().nextWrite();
    }

    private void drain(Worker worker) {
        if (exclusive || stepper.runner().isPaused()) {
            return;
        }
        if (stepper.step()) {
            scheduleWake(worker);
            waitForApplied();
        }
        if (stepper.runner().isPaused()) {
            return;
        }
        stepper.finishTick();
        if (stepper.hasMore()) {
            worker.schedule();
        }
    }

    /** Once more when this begins, as what was applied just before was told to nobody. */
    private void waitForApplied() {
        boolean waits = stepper.replica().waitsToLead();
        if (waits && !waitsToLead) {
            stepSoon();
        }
        waitsToLead = waits;
    }

    /** A moment that was put off is not scheduled again: the replica says at the old one how long it still waits. */
    private void scheduleWake(Worker worker) {
        long wanted = stepper.replica().wakeAtNanos();
        // A later tick schedules a distant moment, unless a heartbeat has put it off by then.
        if (wanted < wakesAtNanos && wanted - host.nanos() <= wakeHorizonNanos) {
            nextWake.cancel(false);
            wakesAtNanos = wanted;
            long left = Math.max(0, wanted - host.nanos());
            // On the current thread, so that the other one sleeps. If a write blocks it, the ticks take over.
            nextWake = later(worker.executor, Duration.ofNanos(left), () -> wake(worker));
        }
    }

    private void wake(Worker worker) {
        wakesAtNanos = Long.MAX_VALUE;
        inbox.add(new Input.Woken(host.now()));
        worker.schedule();
    }

    /** Publishes the state after a notice, so that who is told finds it. */
    void publishStatus() {
        stepper.publishStatus();
    }

    /** One of the two threads, with at most one step scheduled. */
    private final class Worker {

        private final ScheduledExecutorService executor;
        private final Runnable task;
        private final AtomicBoolean scheduled = new AtomicBoolean();

        Worker(ScheduledExecutorService executor, Runnable step) {
            this.executor = executor;
            this.task = () -> {
                scheduled.set(false);
                step.run();
            };
        }

        void schedule() {
            if (isRunning() && scheduled.compareAndSet(false, true)) {
                try {
                    submit(executor, task, () -> {});
                } catch (OutOfMemoryError notScheduled) {
                    scheduled.set(false);
                    throw notScheduled;
                }
            }
        }
    }
}
