package io.omnipaxos.internal.leadership.tenure;

import io.omnipaxos.leadership.LeadershipListener;
import io.omnipaxos.leadership.Tenure;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.springframework.core.task.SimpleAsyncTaskExecutor;

/** Calls listeners through a queue whose time the test controls. A callback is overdue after ten ticks. */
public final class ManualCallbacks {

    private final BlockingQueue<Runnable> ticks = new LinkedBlockingQueue<>();
    private final LeadershipLog log = new LeadershipLog("");
    private final Listeners listeners = new Listeners(log);
    private final CallbackQueue queue =
            new CallbackQueue(new SimpleAsyncTaskExecutor(), ticks::add, Duration.ofSeconds(1), log, null);

    public void add(LeadershipListener listener) {
        listeners.add(listener, null);
    }

    public void elect(Tenure tenure) {
        listeners.elected(queue, tenure);
    }

    public void suspend() {
        CompletableFuture<Void> unused = listeners.suspended(queue, "paused");
    }

    public void tick(int count) {
        for (int i = 0; i < count; i++) {
            ticks.remove().run();
        }
    }
}
