package io.omnipaxos.internal.http.client;

import io.omnipaxos.internal.http.support.TransportTasks;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Ends requests that take too long. The timer is set at most once within the limit, not for each request, which would wake
 * its thread each time. Safe for use by any thread.
 */
final class TimeLimit {

    private final long nanos;
    private final ScheduledExecutorService watch;
    /** The oldest first. */
    private final Deque<Running> running = new ArrayDeque<>();

    private @Nullable ScheduledFuture<?> timer;

    TimeLimit(long nanos, ScheduledExecutorService watch) {
        this.nanos = nanos;
        this.watch = watch;
    }

    /** A request under way. */
    final class Running {

        private final long started = System.nanoTime();
        private final Runnable abort;
        private boolean late;

        private Running(Runnable abort) {
            this.abort = abort;
        }

        /** Whether it was ended. */
        boolean isLate() {
            synchronized (TimeLimit.this) {
                return late;
            }
        }

        /** It is over. */
        void end() {
            synchronized (TimeLimit.this) {
                running.remove(this);
            }
        }
    }

    /**
     * A request begins.
     *
     * @param abort run if it takes too long
     */
    synchronized Running begin(Runnable abort) {
        Running next = new Running(abort);
        // An overdue timer was lost to an Error, or its thread was. Scheduling also replaces the thread.
        if (timer == null || timer.getDelay(TimeUnit.NANOSECONDS) < -nanos) {
            lookIn(running.isEmpty() ? nanos : 0);
        }
        running.addLast(next);
        return next;
    }

    private void lookIn(long wait) {
        cancelTimer();
        timer = watch.schedule(this::look, wait, TimeUnit.NANOSECONDS);
    }

    private void cancelTimer() {
        if (timer != null) {
            timer.cancel(false);
            timer = null;
        }
    }

    private void look() {
        List<Running> late = new ArrayList<>();
        synchronized (this) {
            cancelTimer();
            long now = System.nanoTime();
            while (!running.isEmpty() && now - running.getFirst().started >= nanos) {
                Running oldest = running.removeFirst();
                oldest.late = true;
                late.add(oldest);
            }
            if (!running.isEmpty()) {
                lookIn(nanos - (now - running.getFirst().started));
            }
        }
        late.forEach(request -> TransportTasks.runGuarded(request.abort));
    }
}
