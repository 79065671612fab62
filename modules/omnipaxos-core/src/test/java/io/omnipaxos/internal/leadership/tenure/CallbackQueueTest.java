package io.omnipaxos.internal.leadership.tenure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.internal.leadership.tenure.CallbackQueue.Overdue;
import io.omnipaxos.internal.leadership.tenure.CallbackStep.Kind;
import io.omnipaxos.internal.support.concurrent.StalledChannel;
import io.omnipaxos.leadership.LeadershipListener;
import io.omnipaxos.leadership.Tenure;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class CallbackQueueTest {

    private static final int LIMIT = 100;
    private static final int GRACE = 10;
    private static final int RESUMPTION = 30;

    private final ExecutorService thread = Executors.newSingleThreadExecutor();
    private final BlockingQueue<Runnable> ticks = new LinkedBlockingQueue<>();
    private final BlockingQueue<String> calls = new LinkedBlockingQueue<>();
    private final Set<Thread> threads = ConcurrentHashMap.newKeySet();
    private final CompletableFuture<Void> release = new CompletableFuture<>();
    private final CallbackQueue queue =
            new CallbackQueue(thread, ticks::add, Duration.ofSeconds(10), new LeadershipLog(""), null);
    private final Listeners listeners = new Listeners(new LeadershipLog(""));

    @AfterEach
    void close() {
        release.complete(null);
        thread.shutdownNow();
    }

    @Test
    void aSlowCallbackWithinTheLimitKeepsOrderThreadAndPairing() throws InterruptedException {
        elect(this::blockInterruptibly);
        expect("+a", "+b");
        revoke(() -> {});

        tick(LIMIT - 1);
        assertThat(queue.overdue()).isEmpty();
        release.complete(null);

        expectOnly("+c", "-a", "-b", "-c");
        assertThat(threads).hasSize(1);
    }

    @Test
    void anOverdueCallbackIsOnlyReportedWhileTheLeadershipLasts() throws InterruptedException {
        elect(this::blockInterruptibly);
        expect("+a", "+b");

        tick(10 * LIMIT);

        assertThat(queue.overdue()).containsExactly(new Overdue("+b", false));
        release.complete(null);
        expectOnly("+c");
        assertThat(queue.overdue()).isEmpty();
    }

    @Test
    void theEndInterruptsAnOverdueCallbackAndSkipsThoseBehindIt() throws InterruptedException {
        elect(this::blockInterruptibly);
        expect("+a", "+b");
        tick(LIMIT);

        revoke(() -> {});
        tick(1);

        expectOnly("interrupted", "-a", "-b");
        assertThat(threads).hasSize(1);
        assertThat(queue.overdue()).containsExactly(new Overdue("+b", true));
        elect(() -> {});
        expectOnly("+a", "+b", "+c");
        assertThat(queue.overdue()).isEmpty();
    }

    @Test
    void aCallbackThatIgnoresTheInterruptIsRevokedBeforeAndAfterItReturns() throws InterruptedException {
        abandonElectedCallback();

        release.complete(null);

        expectOnly("-b");
    }

    @Test
    void anAbandonedCallbackHoldsBackOnlyItsOwnReceiver() throws InterruptedException {
        abandonElectedCallback();

        elect(() -> {});
        revoke(() -> {});
        elect(() -> {});

        expectOnly("+a", "+c", "-a", "-c", "+a", "+c");
        release.complete(null);
        expectOnly("-b", "+b");
    }

    @Test
    void anOverdueRevokedCallbackIsOvertakenButNotInterrupted() throws InterruptedException {
        elect(() -> {});
        revoke(this::blockInterruptibly);
        expect("+a", "+b", "+c", "-a", "-b");

        tick(LIMIT + GRACE);
        elect(() -> {});

        expectOnly("-c", "+a", "+c");
        release.complete(null);
        expectOnly("+b");
    }

    @Test
    void termsThatHaveEndedBehindAnOverdueCallbackAreNotReplayed() throws InterruptedException {
        elect(this::blockInterruptibly);
        expect("+a", "+b");
        revoke(() -> {});
        elect(this::blockInterruptibly);
        revoke(() -> {});

        tick(LIMIT);

        expectOnly("interrupted", "-a", "-b");
    }

    @Test
    void anElectionOvertakesAnOverdueRevokedCallbackButTheCleanupDoesNot() throws InterruptedException {
        queue.endTerm(List.of(step(Kind.REVOKED, "b", release::join), step(Kind.CLEANUP, "scope", () -> {})));
        expect("-b");

        elect(() -> {});
        tick(LIMIT + GRACE);

        expectOnly("+a", "+c");
        release.complete(null);
        expectOnly("-scope", "+b");
    }

    @Test
    void aReceiverThatMissesAWholeTermIsNotRevoked() throws InterruptedException {
        queue.add(List.of(step(Kind.OTHER, "b", release::join)));
        expect("-b");
        elect(() -> {});
        tick(LIMIT + GRACE);
        expectOnly("+a", "+c");

        revoke(() -> {});

        expectOnly("-a", "-c");
    }

    @Test
    void theEndOfATermDoesNotWaitForACallback() throws InterruptedException {
        elect(() -> {
            CallbackQueue.currentTerm().onEnd(() -> calls.add("ended"));
            CallbackQueue.currentTerm().onDelayedRevocation(() -> calls.add("delayed"));
            calls.add("blocks");
            release.join();
        });
        expect("+a", "+b", "blocks");

        revoke(() -> {});
        tick(1);

        assertThat(calls).containsExactly("ended", "delayed");
    }

    @Test
    void aCallbackOnAnotherThreadHasTheSameLimit() throws InterruptedException {
        new Thread(() -> queue.runBetween(
                        () -> CallbackQueue.continueWith(step(Kind.ELECTED, "b", this::blockInterruptibly))))
                .start();
        expect("+b");

        revoke(() -> {});
        tick(LIMIT);

        expectOnly("interrupted", "-a", "-b", "-c");
    }

    @Test
    void anInterruptThatBlocksDoesNotStallTheTimer() {
        StalledChannel file = new StalledChannel();
        CompletableFuture<Void> unused = release.thenRun(() -> file.recovered.complete(null));
        elect(file::write);
        file.writing.join();
        revoke(() -> {});

        assertThat(CompletableFuture.runAsync(() -> tick(LIMIT + 1))).succeedsWithin(Duration.ofSeconds(30));

        assertThat(file.closing).succeedsWithin(Duration.ofSeconds(30));
        assertThat(queue.overdue()).containsExactly(new Overdue("+b", false));
    }

    /** The target continues while its interrupt has not returned. */
    @Test
    void aCallbackThatReturnsDuringItsInterruptDoesNotStallTheTimer() throws InterruptedException {
        Executor slowToInterrupt = task -> new Thread(task) {
            @Override
            public void interrupt() {
                super.interrupt();
                if (Thread.currentThread() != this) {
                    release.join();
                }
            }
        }.start();
        CallbackQueue slow = new CallbackQueue(slowToInterrupt, ticks::add, Duration.ZERO, new LeadershipLog(""), null);
        slow.add(List.of(step(Kind.ELECTED, "a", this::blockInterruptibly)));
        expect("+a");
        Thread caller = threads.iterator().next();
        slow.endTerm(List.of(step(Kind.REVOKED, "a", () -> {})));
        slow.endTenure();

        tick(GRACE);
        expect("interrupted");
        await().until(() -> caller.getState() == Thread.State.BLOCKED);

        assertThat(CompletableFuture.runAsync(() -> tick(1))).succeedsWithin(Duration.ofSeconds(10));
    }

    @Test
    void aTenureThatResumesInterruptsAndOvertakesNothing() throws InterruptedException {
        blockInListener();

        for (int pause = 0; pause < 2; pause++) {
            suspend();
            tick(RESUMPTION - 1);
            listeners.elected(queue, tenure(7));
            tick(LIMIT);
        }

        assertThat(calls).containsExactly("delayed");
        release.complete(null);
        expectOnly("delayed", "-7", "delayed", "+7", "-7", "+7");
    }

    @Test
    void aChangedCallbackIsNotOvertakenByATenureThatResumes() throws InterruptedException {
        elect(() -> {});
        queue.add(List.of(step(Kind.OTHER, "x", this::blockInterruptibly)));
        expect("+a", "+b", "+c", "-x");

        queue.endTerm(steps(Kind.REVOKED, () -> {}));
        queue.resumeTenure();
        elect(() -> {});
        tick(2 * LIMIT);

        release.complete(null);
        expectOnly("-a", "-b", "-c", "+a", "+b", "+c");
        assertThat(threads).hasSize(1);
    }

    @Test
    void aSuspensionThatLastsEndsALoop() throws InterruptedException {
        blockInListener();

        suspend();
        tick(RESUMPTION);

        expectOnly("delayed", "interrupted", "-7");
    }

    @Test
    void theEndOfATenureThatHadResumedEndsALoopAtOnce() throws InterruptedException {
        blockInListener();
        suspend();
        listeners.elected(queue, tenure(7));
        tick(LIMIT);

        Object unused = listeners.revoked(queue, "handover");
        tick(1);

        expectOnly("delayed", "interrupted", "-7");
    }

    @Test
    void anotherTokenEndsALoopAtOnce() throws InterruptedException {
        blockInListener();
        suspend();

        listeners.elected(queue, tenure(8));
        tick(1);

        expect("delayed", "interrupted", "-7", "+8");
    }

    @Test
    void aTermDoesNotKeepAClosedListener() throws InterruptedException {
        listeners.elected(queue, tenure(7));
        LeadershipListener listener = new LeadershipListener() {};
        WeakReference<Object> closed = new WeakReference<>(listener);

        listeners.add(listener, queue).close();
        listener = null;

        expectOnly();
        for (int attempt = 0; attempt < 10 && closed.get() != null; attempt++) {
            System.gc();
            expectOnly();
        }
        assertThat(closed.get()).isNull();
    }

    private void abandonElectedCallback() throws InterruptedException {
        elect(release::join);
        expect("+a", "+b");
        revoke(() -> {});
        tick(LIMIT + GRACE);
        expectOnly("-a", "-b");
    }

    private void elect(Runnable second) {
        queue.add(steps(Kind.ELECTED, second));
    }

    private void revoke(Runnable second) {
        queue.endTerm(steps(Kind.REVOKED, second));
        queue.endTenure();
    }

    private void suspend() {
        Object unused = listeners.suspended(queue, "paused");
    }

    /** Elects a listener whose first call blocks, and lets that become overdue. */
    private void blockInListener() throws InterruptedException {
        listeners.add(
                new LeadershipListener() {
                    @Override
                    public void elected(Tenure tenure) {
                        CallbackQueue.currentTerm().onDelayedRevocation(() -> calls.add("delayed"));
                        calls.add("+" + tenure.fencingToken());
                        blockInterruptibly();
                    }

                    @Override
                    public void revoked(Tenure tenure, String reason) {
                        calls.add("-" + tenure.fencingToken());
                    }
                },
                null);
        listeners.elected(queue, tenure(7));
        expect("+7");
        tick(LIMIT);
    }

    private static Tenure tenure(long token) {
        return new Tenure(new Ballot(1, token, 0, 1), token);
    }

    private List<CallbackStep> steps(Kind kind, Runnable second) {
        return List.of(step(kind, "a", () -> {}), step(kind, "b", second), step(kind, "c", () -> {}));
    }

    private CallbackStep step(Kind kind, String receiver, Runnable action) {
        String call = (kind == Kind.ELECTED ? "+" : "-") + receiver;
        return new CallbackStep(kind, receiver, call, () -> {
            threads.add(Thread.currentThread());
            calls.add(Thread.currentThread().isInterrupted() ? "a leaked interrupt" : call);
            action.run();
        });
    }

    private void blockInterruptibly() {
        try {
            release.get();
        } catch (InterruptedException | ExecutionException interrupted) {
            calls.add("interrupted");
            Thread.currentThread().interrupt();
        }
    }

    private void tick(int times) {
        for (int tick = 0; tick < times; tick++) {
            ticks.remove().run();
        }
    }

    private void expect(String... expected) throws InterruptedException {
        for (String call : expected) {
            assertThat(calls.poll(1, TimeUnit.MINUTES)).isEqualTo(call);
        }
    }

    private void expectOnly(String... expected) throws InterruptedException {
        expect(expected);
        queue.add(List.of(CallbackStep.internal(() -> calls.add("idle"))));
        expect("idle");
    }
}
