package io.omnipaxos.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.effect.ClockReading;
import io.omnipaxos.effect.Lease;
import io.omnipaxos.internal.leadership.admission.Admissions;
import io.omnipaxos.internal.support.concurrent.StalledChannel;
import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.NotLeaderException;
import io.omnipaxos.leadership.WorkContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@SuppressWarnings("try")
class AdmissionsTest {

    private static final Ballot BALLOT = new Ballot(1, 1, 0, 1);
    private static final Ballot LATER = new Ballot(1, 2, 0, 1);

    private final Host host = new InterposingHost();
    private Runnable meanwhile = () -> {};
    private final Admissions admissions = new Admissions(host, () -> new NotLeaderException("no leader", null));

    @Test
    void theDrainWaitsForTheWorkThatRunningWorkWentOnTo() {
        lead(BALLOT, 7);
        Admission whole = admissions.admit();
        CompletableFuture<Void> drained = drain(BALLOT);

        Admission part;
        try (whole;
                Admission.Scope scope = whole.bind()) {
            part = admissions.admit();
        }

        assertThat(part.fencingToken()).isEqualTo(7);
        assertThat(drained).isNotDone();
        part.close();
        assertThat(drained).isDone();
    }

    @Test
    void theDrainOfAnEarlierLeadershipDoesNotWaitForWorkOfALaterOne() {
        lead(LATER, 8);
        List<CompletableFuture<Void>> drained = new ArrayList<>();
        // While the work is counted, and its leadership is not known yet.
        meanwhile = () -> drained.add(admissions.drained(BALLOT));

        try (Admission work = admissions.admit()) {
            assertThat(work.fencingToken()).isEqualTo(8);
            assertThat(drained)
                    .singleElement()
                    .satisfies(drain -> assertThat(drain).isDone());
        }
    }

    @Test
    void theDrainWaitsForWorkThatIsAdmittedMeanwhile() {
        lead(BALLOT, 7);
        List<CompletableFuture<Void>> drained = new ArrayList<>();
        meanwhile = () -> drained.add(drain(BALLOT));

        try (Admission work = admissions.admit()) {
            assertThat(drained).hasSize(1).noneMatch(CompletableFuture::isDone);
        }

        assertThat(drained).allMatch(CompletableFuture::isDone);
    }

    @Test
    void workThatIsOverGoesOnToNothing() {
        lead(BALLOT, 7);
        Admission whole = admissions.admit();
        try (Admission.Scope scope = whole.bind()) {
            whole.close();
            CompletableFuture<Void> drained = drain(BALLOT);

            assertThatThrownBy(admissions::admit).isInstanceOf(NotLeaderException.class);

            assertThat(drained).isDone();
        }
    }

    @Test
    void workOfAnEarlierLeadershipIsNoPartOfTheOneThatDrains() {
        lead(BALLOT, 7);
        Admission whole = admissions.admit();
        lead(LATER, 8);
        CompletableFuture<Void> unused = drain(LATER);

        try (whole;
                Admission.Scope scope = whole.bind()) {
            assertThatThrownBy(admissions::admit).isInstanceOf(NotLeaderException.class);
        }
    }

    @Test
    void workOfAnEarlierLeadershipGetsNoNewToken() {
        lead(BALLOT, 7);
        Admission paused = admissions.admit();
        lead(LATER, 9);

        try (paused;
                Admission.Scope scope = paused.bind()) {
            assertThatThrownBy(admissions::admit)
                    .isInstanceOf(NotLeaderException.class)
                    .hasMessage("the work belongs to an earlier leadership");
        }

        try (Admission next = admissions.admit()) {
            assertThat(next.fencingToken()).isEqualTo(9);
        }
    }

    @Test
    void workGoesOnToNothingOnceTheLeaseIsLost() {
        lead(BALLOT, 7);
        Admission whole = admissions.admit();
        admissions.publish(null);

        try (whole;
                Admission.Scope scope = whole.bind()) {
            assertThatThrownBy(admissions::admit).isInstanceOf(NotLeaderException.class);
        }
    }

    @Test
    void whatRunsIsNamedUntilItEnds() {
        lead(BALLOT, 7);

        try (Admission work = admissions.admit();
                Admission.Scope scope = work.bind()) {
            assertThat(admissions.runningWork())
                    .singleElement()
                    .asString()
                    .startsWith("thread " + Thread.currentThread().getName() + ", token 7, for ")
                    .endsWith(" ms");
        }

        assertThat(admissions.runningWork()).isEmpty();
    }

    @Test
    void inheritedContextCarriesTheTokenOfEachLeadership() throws Exception {
        lead(BALLOT, 7);
        Admissions other = leading(20);
        WorkContext context;
        try (Admission first = admissions.admit();
                Admission.Scope outer = first.bind();
                Admission second = other.admit();
                Admission.Scope inner = second.bind()) {
            context = WorkContext.current();
        }

        assertThat(context.wrapCallable(() -> List.of(admissions.boundTokenOrNone(), other.boundTokenOrNone()))
                        .call())
                .containsExactly(7L, 20L);
        assertThat(WorkContext.current().isEmpty()).isTrue();
    }

    @Test
    void scopesOfTwoLeadershipsCloseInAnyOrder() {
        lead(BALLOT, 7);
        Admissions other = leading(20);
        Admission.Scope first = admissions.admit().bind();
        Admission.Scope second = other.admit().bind();

        first.close();
        assertThat(admissions.findBoundToken()).isEmpty();
        assertThat(other.findBoundToken()).hasValue(20);

        second.close();
        assertThat(WorkContext.current().isEmpty()).isTrue();
    }

    @Test
    void interruptCancelsOnlyWorkOfTheEndingLeadership() {
        List<String> cancelled = new ArrayList<>();
        lead(BALLOT, 7);
        admissions.admit().onInterrupt(() -> cancelled.add("early"));
        Admission registersLate = admissions.admit();
        lead(LATER, 8);
        admissions.admit().onInterrupt(() -> cancelled.add("next leadership"));

        admissions.interruptRunning(BALLOT);
        admissions.interruptRunning(BALLOT);
        registersLate.onInterrupt(() -> cancelled.add("late"));

        assertThat(cancelled).containsExactly("early", "late");
    }

    @Test
    void theInterruptOfAnEarlierLeadershipSparesLaterWorkThatIsBeingAdmitted() {
        lead(LATER, 8);
        List<String> late = new ArrayList<>();
        meanwhile = () -> late.addAll(admissions.interruptRunning(BALLOT));

        try (Admission work = admissions.admit()) {
            work.onInterrupt(() -> late.add("cancelled"));
        }

        assertThat(late).isEmpty();
    }

    @Test
    void theInterruptOfAnEarlierLeadershipSparesLaterWorkThatBeginsBeforeItIsSent() {
        lead(BALLOT, 7);
        Admission stuck = admissions.admit();
        lead(LATER, 8);
        CompletableFuture<Void> cancelling = new CompletableFuture<>();
        CompletableFuture<Void> bound = new CompletableFuture<>();
        CompletableFuture<List<String>> late = new CompletableFuture<>();
        stuck.onInterrupt(() -> {
            cancelling.complete(null);
            bound.join();
        });
        meanwhile = () -> {
            new Thread(() -> late.complete(admissions.interruptRunning(BALLOT))).start();
            cancelling.join();
        };

        work(admissions, () -> {
            bound.complete(null);
            assertThat(late.join()).singleElement().asString().endsWith("token 7");
            assertThat(Thread.interrupted()).isFalse();
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void workThatBeginsAfterTheLossIsInterrupted(boolean lostWhileAdmitted) {
        lead(BALLOT, 7);
        if (lostWhileAdmitted) {
            meanwhile = this::loseLease;
        }
        Admission work = admissions.admit();
        if (!lostWhileAdmitted) {
            loseLease();
        }

        try (Admission.Scope scope = work.bind()) {
            assertThat(Thread.currentThread().isInterrupted()).isTrue();
        }

        assertThat(Thread.interrupted()).isFalse();
    }

    @Test
    void workWithoutAThreadIsCancelledIfTheLeaseIsLostWhileItIsAdmitted() {
        lead(BALLOT, 7);
        meanwhile = this::loseLease;
        AtomicBoolean cancelled = new AtomicBoolean();
        Admission work = admissions.admit();

        work.onInterrupt(() -> cancelled.set(true));

        assertThat(cancelled).isTrue();
        try (Admission.Scope scope = work.bind()) {
            assertThat(Thread.interrupted()).isFalse();
        }
    }

    @Test
    void workThatBeginsAfterItsLeaseHasResumedIsNotInterrupted() {
        lead(BALLOT, 7);
        Admission waiting = admissions.admit();
        loseLease();

        lead(BALLOT, 7);

        try (Admission.Scope scope = waiting.bind()) {
            assertThat(Thread.interrupted()).isFalse();
        }
    }

    @Test
    void anInterruptThatBlocksDoesNotStallTheNode() {
        lead(BALLOT, 7);
        StalledChannel file = new StalledChannel();
        Admission work = admissions.admit();
        new Thread(() -> {
                    Admission.Scope scope = work.bind();
                    file.write();
                    scope.close();
                })
                .start();
        file.writing.join();

        try {
            assertThat(CompletableFuture.supplyAsync(() -> admissions.interruptRunning(BALLOT)))
                    .succeedsWithin(Duration.ofSeconds(30));
            assertThat(file.closing).succeedsWithin(Duration.ofSeconds(30));
        } finally {
            file.recovered.complete(null);
        }
    }

    @Test
    void nestedWorkIsInterruptedOnce() throws InterruptedException {
        lead(BALLOT, 7);
        AtomicInteger interrupts = new AtomicInteger();
        CompletableFuture<Void> interrupted = new CompletableFuture<>();
        CompletableFuture<Void> entered = new CompletableFuture<>();
        CompletableFuture<Void> release = new CompletableFuture<>();
        Runnable inner = () -> {
            entered.complete(null);
            release.join();
        };
        Thread worker = new Thread(() -> work(admissions, () -> work(admissions, inner))) {
            @Override
            public void interrupt() {
                interrupts.incrementAndGet();
                interrupted.complete(null);
            }
        };
        worker.start();
        entered.join();

        assertThat(admissions.interruptRunning(BALLOT)).hasSize(2);
        interrupted.join();
        release.complete(null);
        worker.join();

        assertThat(interrupts).hasValue(1);
    }

    @Test
    void anInterruptLastsUntilTheEndOfTheOutermostWorkThatItIsFor() {
        lead(BALLOT, 7);
        Admissions name = leading(20);

        work(admissions, () -> {
            work(name, () -> interruptThisThread(name));
            assertThat(Thread.interrupted()).isFalse();
            work(name, () -> work(admissions, () -> interruptThisThread(admissions)));
            assertThat(Thread.currentThread().isInterrupted()).isTrue();
        });
        assertThat(Thread.interrupted()).isFalse();

        Admission closed = admissions.admit();
        try (Admission.Scope scope = closed.bind()) {
            closed.close();
            work(admissions, () -> interruptThisThread(admissions));
        }
        assertThat(Thread.interrupted()).isFalse();
    }

    @Test
    void noInterruptWaitsForAnother() throws InterruptedException {
        lead(BALLOT, 7);
        CountDownLatch entered = new CountDownLatch(2);
        CountDownLatch sent = new CountDownLatch(2);
        CompletableFuture<Void> release = new CompletableFuture<>();
        AtomicBoolean awaitedAlone = new AtomicBoolean();
        Runnable call = () -> {
            entered.countDown();
            release.join();
        };
        for (int i = 0; i < 2; i++) {
            new Thread(() -> work(admissions, call)) {
                @Override
                public void interrupt() {
                    sent.countDown();
                    release.join();
                }

                @Override
                public boolean isInterrupted() {
                    try {
                        awaitedAlone.compareAndSet(false, !sent.await(10, TimeUnit.SECONDS));
                    } catch (InterruptedException unexpected) {
                        throw new AssertionError(unexpected);
                    }
                    return true;
                }
            }.start();
        }
        entered.await();

        admissions.interruptRunning(BALLOT);
        sent.await();
        release.complete(null);

        assertThat(awaitedAlone).isFalse();
    }

    private static void work(Admissions of, Runnable call) {
        try (Admission admission = of.admit();
                Admission.Scope scope = admission.bind()) {
            call.run();
        }
    }

    private static void interruptThisThread(Admissions of) {
        of.interruptRunning(BALLOT);
        while (!Thread.currentThread().isInterrupted()) {
            Thread.onSpinWait();
        }
    }

    private Admissions leading(long token) {
        Admissions other = new Admissions(host, () -> new NotLeaderException("no leader", null));
        other.publish(new Lease(BALLOT, token, host.now(), Duration.ofHours(1).toNanos()));
        return other;
    }

    private void lead(Ballot ballot, long token) {
        admissions.publish(
                new Lease(ballot, token, host.now(), Duration.ofHours(1).toNanos()));
    }

    private void loseLease() {
        admissions.publish(null);
        admissions.interruptRunning(BALLOT);
    }

    private CompletableFuture<Void> drain(Ballot ballot) {
        admissions.stopFor(ballot);
        return admissions.drained(ballot);
    }

    /** This machine, on which something happens when it is asked for the time. */
    private final class InterposingHost implements Host {

        private final Host machine = Host.machine();

        @Override
        public ClockReading now() {
            Runnable once = meanwhile;
            meanwhile = () -> {};
            once.run();
            return machine.now();
        }

        @Override
        public ScheduledExecutorService thread(String name) {
            return machine.thread(name);
        }

        @Override
        public ExecutorService threads(String name) {
            return machine.threads(name);
        }
    }
}
