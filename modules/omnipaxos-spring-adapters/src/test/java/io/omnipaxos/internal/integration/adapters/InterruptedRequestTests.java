package io.omnipaxos.internal.integration.adapters;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;

import io.omnipaxos.leadership.LeaseState;
import io.omnipaxos.lock.FencedLock;
import io.omnipaxos.lock.FencedLocks;
import io.omnipaxos.lock.LockException;
import io.omnipaxos.spring.integration.OmniPaxosLockRegistry;
import io.omnipaxos.spring.shedlock.OmniPaxosLockProvider;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.function.Supplier;
import net.javacrumbs.shedlock.core.LockConfiguration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.integration.store.SimpleMessageStore;
import org.springframework.messaging.Message;
import org.springframework.messaging.support.GenericMessage;

@Timeout(60)
class InterruptedRequestTests {

    private final Queue<Supplier<CompletableFuture<Optional<FencedLock>>>> responses = new ArrayDeque<>();
    private final FencedLocks locks =
            (key, timeout, keepUntil) -> responses.remove().get();
    private final Lock lock = new OmniPaxosLockRegistry(locks).obtain("group");
    private final FencedLock granted = mock();

    private final CompletableFuture<Optional<FencedLock>> free =
            CompletableFuture.completedFuture(Optional.of(granted));
    private final CompletableFuture<Optional<FencedLock>> taken = CompletableFuture.completedFuture(Optional.empty());
    private final CompletableFuture<Optional<FencedLock>> outage =
            CompletableFuture.failedFuture(new LockException(LockException.Reason.UNAVAILABLE, "no quorum", null));

    @BeforeEach
    void holdGrantedLock() {
        given(granted.leaseState()).willReturn(LeaseState.HELD);
    }

    @AfterEach
    void clearInterrupt() {
        Thread.interrupted();
    }

    @Test
    void messageIsStoredUnderAFreeKeyAndTheInterruptFollowsTheUnlock() throws InterruptedException {
        SimpleMessageStore store = new SimpleMessageStore();
        Message<String> second = new GenericMessage<>("second");
        store.addMessageToGroup("group", new GenericMessage<>("first"));
        interruptBefore(free);

        lock.lockInterruptibly();
        store.addMessageToGroup("group", second);
        lock.unlock();

        assertThat(Thread.interrupted()).isTrue();
        assertThat(store.messageGroupSize("group")).isEqualTo(2);
    }

    @Test
    void holderThatBlocksIsInterruptedOnce() throws InterruptedException {
        interruptBefore(free);

        lock.lockInterruptibly();
        assertThatExceptionOfType(InterruptedException.class).isThrownBy(new CountDownLatch(1)::await);
        lock.unlock();

        assertThat(Thread.interrupted()).isFalse();
    }

    @Test
    void threadThatIsAlreadyInterruptedSendsNoRequest() {
        Thread.currentThread().interrupt();

        assertInterrupted();
    }

    @Test
    void interruptedAttemptDoesNotWaitForAnotherHolder() {
        interruptBefore(taken);

        assertInterrupted();
    }

    @Test
    void interruptedAttemptDoesNotWaitForTheEndOfAnOutage() {
        interruptBefore(outage);

        assertInterrupted();
    }

    @Test
    void interruptWithdrawsAWaitingRequest() {
        CompletableFuture<Optional<FencedLock>> waiting = new CompletableFuture<>();
        responses.add(() -> taken);
        responses.add(() -> {
            Thread.currentThread().interrupt();
            return waiting;
        });

        assertInterrupted();

        assertThat(waiting).isCancelled();
    }

    @Test
    void callerWithTimeLeftWaitsThroughAnOutage() throws InterruptedException {
        responses.add(() -> outage);
        responses.add(() -> free);

        assertThat(lock.tryLock(1, TimeUnit.HOURS)).isTrue();
        lock.unlock();
    }

    @Test
    void callerWithoutTimeLeftLearnsOfAnOutage() {
        responses.add(() -> outage);

        assertThatExceptionOfType(LockException.class).isThrownBy(() -> lock.tryLock(0, TimeUnit.SECONDS));
    }

    @Test
    void shedLockGetsAFreeKeyAndKeepsTheInterrupt() {
        LockConfiguration job = new LockConfiguration(Instant.now(), "job", Duration.ofHours(1), Duration.ZERO);
        interruptBefore(free);

        assertThat(new OmniPaxosLockProvider(locks).lock(job)).isPresent();
        assertThat(Thread.interrupted()).isTrue();
    }

    private void assertInterrupted() {
        assertThatExceptionOfType(InterruptedException.class).isThrownBy(lock::lockInterruptibly);
        assertThat(Thread.interrupted()).isFalse();
    }

    /** Interrupts the next caller, and responds only if it waits despite that. */
    private void interruptBefore(CompletableFuture<Optional<FencedLock>> response) {
        responses.add(() -> {
            Thread.currentThread().interrupt();
            return new CompletableFuture<>() {
                @Override
                public Optional<FencedLock> join() {
                    return response.join();
                }
            };
        });
    }
}
