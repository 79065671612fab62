package io.omnipaxos.spring.test;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.effect.ClockReading;
import io.omnipaxos.effect.Lease;
import io.omnipaxos.internal.leadership.tenure.Grantor;
import io.omnipaxos.internal.leadership.tenure.LeadershipContext;
import io.omnipaxos.internal.leadership.tenure.LocalLeadership;
import io.omnipaxos.internal.leadership.tenure.Observations;
import io.omnipaxos.internal.protocol.directory.NodeDirectory;
import io.omnipaxos.internal.support.concurrent.SerialExecutor;
import io.omnipaxos.leadership.Leader;
import io.omnipaxos.leadership.LeaderChange;
import io.omnipaxos.leadership.LeadershipListener;
import io.omnipaxos.leadership.Leaderships;
import io.omnipaxos.leadership.Tenure;
import io.omnipaxos.node.Host;
import io.omnipaxos.node.NodeObserver;
import io.omnipaxos.node.NodeSettings;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Grants the leadership of the cluster when a test says so, on a clock that stands still. Like a node, it has a loop and a thread
 * for callbacks. Thread-safe.
 */
final class TestGrantor implements Grantor, SerialExecutor, AutoCloseable {

    private static final Logger LOGGER = LoggerFactory.getLogger(TestGrantor.class);
    private static final ClockReading NOW = new ClockReading(0, 0);

    private final NodeSettings settings;
    private final LongSupplier nextToken;
    private final LocalLeadership leadership;
    private final CallbackThread callbacks = new CallbackThread();
    private final ScheduledExecutorService loop = Host.machine().thread("omnipaxos-test-loop");
    private final ExecutorService answers = Host.machine().threads("omnipaxos-test-answers");

    private volatile @Nullable Leader other;

    /** This node's tenure, also during its handover. Used on the loop. */
    private @Nullable Tenure held;

    /** @param nextToken begins a leadership in the log, and returns its token */
    TestGrantor(NodeSettings settings, LongSupplier nextToken) {
        this.settings = settings;
        this.nextToken = nextToken;
        this.leadership = new LocalLeadership("", () -> NOW, this);
    }

    LocalLeadership leadership() {
        return leadership;
    }

    CallbackThread callbacks() {
        return callbacks;
    }

    /** @param late called before a handover that has timed out completes */
    void start(LeadershipListener listener, List<NodeObserver> observers, Runnable late) {
        NodeObserver others = new Observations(observers, answers);
        NodeObserver observer = new NodeObserver() {
            @Override
            public void handover(long successor, String reason, CompletionStage<Boolean> over) {
                others.handover(successor, reason, over);
                var _ = over.thenAccept(inTime -> {
                    if (!inTime) {
                        late.run();
                    }
                });
            }
        };
        Leaderships.Registration _ = leadership.addListener(listener);
        leadership.start(new LeadershipContext(
                settings, this, callbacks, answers, observer, (kind, event) -> {}, NodeDirectory.NONE, () -> false));
    }

    Tenure elect() {
        return step(this::beginTenure);
    }

    private Tenure beginTenure() {
        long token = nextToken.getAsLong();
        Tenure tenure = new Tenure(ballot(token, pid()), token);
        other = null;
        held = tenure;
        // Work that an earlier test has left running must not delay this one.
        leadership.ignoreWorkBefore(tenure.ballot());
        leadership
                .admissions()
                .publish(new Lease(
                        tenure.ballot(), token, NOW, settings.leaseDuration().toNanos()));
        leadership.elected(tenure);
        report(new Leader(pid(), tenure.ballot()), "this node leads with token " + token);
        return tenure;
    }

    /** Ends this node's tenure as a lost lease does. Returns whether any leader was known. */
    boolean revoke(String reason) {
        return step(() -> {
            boolean known = held != null || other != null;
            endTenure(reason);
            return known;
        });
    }

    /** Makes another node the leader, or none if the pid is 0. */
    void follow(long pid, String reason) {
        boolean _ = step(() -> {
            changeLeader(pid, reason);
            return true;
        });
    }

    /** Runs a task on the loop, and waits for the callbacks that it causes. */
    private <T> T step(Supplier<T> task) {
        T result;
        try {
            result = CompletableFuture.supplyAsync(task, loop).join();
        } catch (RejectedExecutionException closed) {
            throw new IllegalStateException("the context of this leadership is closed", closed);
        } catch (CompletionException failed) {
            throw new IllegalStateException("the leadership could not be changed", failed.getCause());
        }
        awaitCallbacks();
        return result;
    }

    void awaitCallbacks() {
        callbacks.await(callbacks.idle());
    }

    private void endTenure(String reason) {
        Tenure ended = held;
        if (ended != null) {
            held = null;
            leadership.admissions().publish(null);
            leadership.revoked(ended, reason);
        }
    }

    private void changeLeader(long pid, String reason) {
        other = pid == 0 ? null : new Leader(pid, ballot(nextToken.getAsLong(), pid));
        report(other, pid == 0 ? reason : "node " + pid + " leads");
    }

    private void report(@Nullable Leader leader, String reason) {
        leadership.leaderChanged(new LeaderChange(Instant.now(), leader, reason));
    }

    private Ballot ballot(long number, long pid) {
        return new Ballot(settings.configuration().id(), number, 0, pid);
    }

    private static String handoverReason(long successor) {
        return successor == 0 ? "this node has given leadership up" : "leadership is transferred to node " + successor;
    }

    @Override
    public long pid() {
        return settings.pid();
    }

    @Override
    public @Nullable Leader knownLeader() {
        return other;
    }

    @Override
    public void endLeadership(long successor, boolean evenIfNobodyFollows) {
        if (held == null) {
            leadership.handoverRefused("this node does not lead");
        } else {
            leadership.beginHandover(held.ballot(), successor, handoverReason(successor));
            leadership.limitHandover();
        }
    }

    @Override
    public void release(Ballot ballot, long successor) {
        execute(
                () -> {
                    if (held != null && held.ballot().equals(ballot)) {
                        endTenure(handoverReason(successor));
                        if (successor == pid()) {
                            beginTenure();
                        } else {
                            changeLeader(successor, handoverReason(successor));
                        }
                    }
                },
                () -> {});
    }

    /** Completes after the current step and its callbacks, so that a test can check their effects. */
    @Override
    public CompletableFuture<Long> nextLeader(long successor) {
        return CompletableFuture.completedFuture(successor)
                .thenComposeAsync(_ -> callbacks.idle(), loop)
                .orTimeout(settings.revokeTimeout().toNanos(), TimeUnit.NANOSECONDS)
                .handle((idle, late) -> successor);
    }

    @Override
    public void execute(Runnable task, Runnable otherwise) {
        try {
            loop.execute(() -> run(task));
        } catch (RejectedExecutionException closed) {
            otherwise.run();
        }
    }

    @Override
    public Future<?> later(Duration delay, Runnable task) {
        return loop.schedule(() -> run(task), delay.toNanos(), TimeUnit.NANOSECONDS);
    }

    private void run(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException failure) {
            fail(failure);
        }
    }

    @Override
    public void fail(Throwable failure) {
        LOGGER.error("The leadership of the test could not be changed", failure);
    }

    @Override
    public void close() {
        loop.shutdownNow();
        callbacks.close();
        answers.shutdown();
    }
}
