package io.omnipaxos.internal.coordination.locks;

import io.omnipaxos.internal.coordination.session.SessionLease;
import io.omnipaxos.internal.service.session.LockTable;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes a log that learns of other processes' commands by polling do so more often while this process waits for a lock. The
 * interval grows with the time since the key last changed hands, and with the place in its queue. Used under the monitor.
 */
final class GrantPolling {

    private static final long MIN_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    /** The next in the queue polls after this fraction of the time for which the key has not changed hands. */
    private static final int BACK_OFF_DIVISOR = 10;

    /** Places further back are not counted; the idle polls are more frequent anyway. */
    private static final int MAX_PLACE = 200;

    /** Limits the expected time of a holder, so that a slow one does not delay the quick ones after it. */
    private static final long MAX_TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(25);

    private final Supplier<LockTable> table;
    private final Map<String, Wait> waits = new HashMap<>();

    /** The wait that ended last. A caller that queues for the same key again starts at its pace. */
    private @Nullable Wait latest;

    GrantPolling(Supplier<LockTable> table) {
        this.table = table;
    }

    /** Polls for a key until the session no longer waits for it. */
    void queued(SessionLease session, String key) {
        if (session.attachment.log.isPolled() && !waits.containsKey(key)) {
            Wait wait = new Wait(session, key);
            wait.turnNanos = latest != null && latest.key.equals(key) ? latest.turnNanos : 0;
            waits.put(key, wait);
            wait.schedule();
        }
    }

    /** Starts over at the shortest interval, because the key has changed hands. */
    void changed(String key) {
        Wait wait = waits.get(key);
        if (wait != null) {
            wait.timer.cancel(false);
            wait.sinceNanos = wait.session.attachment.host.nanos();
            wait.schedule();
        }
    }

    void sessionEnded() {
        waits.clear();
    }

    private final class Wait {

        private final SessionLease session;
        private final String key;
        private long sinceNanos;

        /** The furthest place that the session has had in the queue since it last moved back, and when. */
        private int firstPlace;

        private long firstPlaceNanos;
        private int place = -1;

        /** The time in which the queue has moved by one place, or 0. */
        private long turnNanos;

        private Future<?> timer = CompletableFuture.completedFuture(null);

        Wait(SessionLease session, String key) {
            this.session = session;
            this.key = key;
            this.sinceNanos = session.attachment.host.nanos();
        }

        /** Returns false if the session has left the queue, or holds the key and so needs no poll to see its release. */
        boolean schedule() {
            int ahead = table.get().waitersAhead(key, session.id(), MAX_PLACE);
            if (ahead < 0) {
                waits.remove(key);
                latest = this;
                return false;
            }
            if (table.get().isHeldBy(key, session.id())) {
                return false;
            }
            long unchanged = session.attachment.host.nanos() - sinceNanos;
            long interval = Math.max(MIN_INTERVAL_NANOS * (1 + 2L * ahead), unchanged / BACK_OFF_DIVISOR * (1 + ahead));
            long delay = Math.max(interval, expectedWait(ahead) * 7 / 8);
            timer.cancel(false);
            timer = session.attachment.later(delay, () -> poll(delay));
            return true;
        }

        /** Returns the time until the session is next, at the pace at which it has moved up. */
        private long expectedWait(int ahead) {
            long now = session.attachment.host.nanos();
            if (ahead > place) {
                firstPlace = ahead;
                firstPlaceNanos = now;
            } else if (ahead < place) {
                turnNanos = Math.min(MAX_TURN_NANOS, (now - firstPlaceNanos) / (firstPlace - ahead));
            }
            place = ahead;
            return ahead * turnNanos;
        }

        /** A recent poll for another reason serves as well, so the number of keys does not multiply the polls. */
        private void poll(long intervalNanos) {
            if (equals(waits.get(key)) && schedule()) {
                session.attachment.log.poll(intervalNanos / 2);
            }
        }
    }
}
