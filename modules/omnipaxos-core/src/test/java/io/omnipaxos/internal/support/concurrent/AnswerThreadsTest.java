package io.omnipaxos.internal.support.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What an application does in its continuations costs no thread of the node, and no more than so many others. */
@Timeout(60)
class AnswerThreadsTest {

    private static final int USUAL = 4;
    private static final long NEVER = Duration.ofDays(1).toMillis();

    private final AtomicInteger made = new AtomicInteger();
    private AnswerThreads threads;

    @AfterEach
    void end() {
        threads.shutdownNow();
    }

    @Test
    void tasksBeyondTheBoundWaitForAThread() throws InterruptedException {
        threads = new AnswerThreads(daemons(Integer.MAX_VALUE), USUAL, NEVER);
        CountDownLatch begun = new CountDownLatch(USUAL);
        CountDownLatch mayEnd = new CountDownLatch(1);
        CountDownLatch ended = new CountDownLatch(100);

        for (int i = 0; i < 100; i++) {
            threads.execute(() -> {
                begun.countDown();
                await(mayEnd);
                ended.countDown();
            });
        }
        begun.await();

        mayEnd.countDown();
        ended.await();
        assertThat(made).hasValue(USUAL);
    }

    @Test
    void aTaskThatBlocksHoldsUpNoOther() throws InterruptedException {
        threads = new AnswerThreads(daemons(Integer.MAX_VALUE), 2, NEVER);
        CountDownLatch mayEnd = new CountDownLatch(1);
        CountDownLatch others = new CountDownLatch(100);

        threads.execute(() -> await(mayEnd));
        for (int i = 0; i < 100; i++) {
            threads.execute(others::countDown);
        }

        others.await();
        mayEnd.countDown();
    }

    /** Also the task that comes just when a thread has found nothing more to do. */
    @Test
    void noTaskIsForgotten() throws InterruptedException {
        threads = new AnswerThreads(daemons(Integer.MAX_VALUE), USUAL, NEVER);

        for (int round = 0; round < 20_000; round++) {
            CountDownLatch ended = new CountDownLatch(3);
            for (int i = 0; i < 3; i++) {
                threads.execute(ended::countDown);
            }
            await(ended);
        }
    }

    @Test
    void tasksThatWaitForOneAnotherGetTheThreadsThatTheyNeed() throws InterruptedException {
        threads = new AnswerThreads(daemons(Integer.MAX_VALUE), USUAL, 10);
        CountDownLatch ended = new CountDownLatch(3 * USUAL);

        for (int i = 0; i < 3 * USUAL; i++) {
            threads.execute(() -> {
                ended.countDown();
                await(ended);
            });
        }

        ended.await();
    }

    @Test
    void whereThereCanBeNoMoreThreadsTasksWaitForThoseThatThereAre() throws InterruptedException {
        threads = new AnswerThreads(daemons(1), USUAL, NEVER);
        CountDownLatch ended = new CountDownLatch(100);

        for (int i = 0; i < 100; i++) {
            threads.execute(ended::countDown);
        }

        ended.await();
    }

    @Test
    void whereThereIsNoThreadATaskWaitsUntilThereCanBeOne() throws InterruptedException {
        AtomicInteger refused = new AtomicInteger();
        ThreadFactory daemons = daemons(Integer.MAX_VALUE);
        threads = new AnswerThreads(
                task -> {
                    if (refused.getAndIncrement() == 0) {
                        throw new OutOfMemoryError("unable to create native thread");
                    }
                    return daemons.newThread(task);
                },
                USUAL,
                10);
        CountDownLatch ended = new CountDownLatch(1);

        threads.execute(ended::countDown);

        ended.await();
    }

    @Test
    void whatComesAfterTheEndIsDoneAtOnce() {
        threads = new AnswerThreads(daemons(Integer.MAX_VALUE), USUAL, NEVER);
        threads.shutdown();
        AtomicInteger done = new AtomicInteger();

        threads.execute(done::incrementAndGet);

        assertThat(done).hasValue(1);
    }

    private ThreadFactory daemons(int atMost) {
        return task -> {
            if (made.incrementAndGet() > atMost) {
                throw new OutOfMemoryError("unable to create native thread");
            }
            Thread thread = new Thread(task, "answers");
            thread.setDaemon(true);
            return thread;
        };
    }

    private static void await(CountDownLatch latch) {
        try {
            if (!latch.await(1, TimeUnit.MINUTES)) {
                throw new AssertionError("nobody went on");
            }
        } catch (InterruptedException end) {
            Thread.currentThread().interrupt();
        }
    }
}
