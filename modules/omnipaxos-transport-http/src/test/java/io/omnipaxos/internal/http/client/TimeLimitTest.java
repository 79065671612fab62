package io.omnipaxos.internal.http.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class TimeLimitTest {

    @Test
    void timeoutsStillFireAfterTheTimerWasLostToAnError() {
        AtomicBoolean failed = new AtomicBoolean();
        ScheduledThreadPoolExecutor watch = new ScheduledThreadPoolExecutor(1) {
            @Override
            public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
                Runnable failing = () -> {
                    throw new OutOfMemoryError("Java heap space");
                };
                return super.schedule(failed.getAndSet(true) ? task : failing, delay, unit);
            }
        };
        try {
            TimeLimit limit = new TimeLimit(1_000_000, watch);
            TimeLimit.Running first = limit.begin(() -> {});

            await().untilAsserted(() -> {
                limit.begin(() -> {}).end();
                assertThat(first.isLate()).isTrue();
            });
        } finally {
            watch.shutdownNow();
        }
    }
}
