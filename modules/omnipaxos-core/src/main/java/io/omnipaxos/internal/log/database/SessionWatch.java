package io.omnipaxos.internal.log.database;

import io.omnipaxos.internal.log.database.LogTables.SessionRow;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Measures, on this process's monotonic clock, for how long each session has not been renewed. An outage of this replica may be
 * that of all, so afterwards each session has time to reconnect. That time is given once, and passes with every successful poll,
 * so repeated outages cannot keep a dead session.
 */
final class SessionWatch {

    /** In durations of the session. */
    private static final int TIME_TO_RECONNECT = 2;

    private final long pollNanos;
    private final long outageNanos;
    private final Map<Long, Observation> observations = new TreeMap<>();

    /** The open sessions that had no row in the last poll. */
    private final Set<Long> missing = new TreeSet<>();

    /** Those of them whose deletion is confirmed to be durable. */
    private final Set<Long> ended = new TreeSet<>();

    /** For each session that has not been renewed since an outage, the {@link #observedNanos} before which it does not expire. */
    private final Map<Long, Long> reconnecting = new HashMap<>();

    /** The time between polls, without outages. */
    private long observedNanos;

    private @Nullable Long polledNanos;
    private boolean failed;

    /** @param active whether this process has seen a renewal. A row that only appeared may be a copy from another database */
    record Observation(SessionRow row, long sinceNanos, boolean active) {}

    /** @param outageNanos the time without a poll that counts as an outage */
    SessionWatch(long pollNanos, long outageNanos) {
        this.pollNanos = pollNanos;
        this.outageNanos = outageNanos;
    }

    void statementFailed() {
        failed = true;
    }

    /**
     * Records the rows of a poll.
     *
     * @param nowNanos read after the poll returned, and so after every renewal in it was sent (rule 5)
     * @return whether another session has just asked writers to pause
     */
    boolean observe(Map<Long, SessionRow> rows, long own, long nowNanos) {
        boolean starving = false;
        observations.keySet().retainAll(rows.keySet());
        for (SessionRow row : rows.values()) {
            Observation known = observations.get(row.id());
            if (known == null || known.row().counter() != row.counter()) {
                boolean renewed = known != null && known.row().counter() < row.counter();
                observations.put(row.id(), new Observation(row, nowNanos, renewed));
                reconnecting.remove(row.id());
                starving |= row.id() != own && row.counter() % 2 == 1;
            }
        }
        countTime(nowNanos);
        return starving;
    }

    private void countTime(long nowNanos) {
        long elapsed = polledNanos == null ? 0 : nowNanos - polledNanos;
        boolean wasOutage = failed || elapsed >= outageNanos;
        failed = false;
        polledNanos = nowNanos;
        observedNanos += wasOutage ? Math.min(elapsed, pollNanos) : elapsed;
        reconnecting.keySet().retainAll(observations.keySet());
        if (wasOutage) {
            observations.forEach((id, seen) -> reconnecting.putIfAbsent(
                    id, observedNanos + TIME_TO_RECONNECT * seen.row().durationNanos()));
        }
    }

    /**
     * Finds the open sessions without a row in the last poll. A deletion counts only once it is durable (rule 8), because its
     * process may otherwise still renew the row on the next primary.
     *
     * @param confirmed whether that poll confirmed what the earlier ones showed
     */
    void findEnded(Set<Long> open, boolean confirmed) {
        if (confirmed) {
            ended.addAll(missing);
        }
        missing.clear();
        missing.addAll(open);
        missing.removeAll(observations.keySet());
        ended.retainAll(missing);
    }

    boolean hasEnded(long session) {
        return ended.contains(session);
    }

    boolean hasUnconfirmedDeletions() {
        return !ended.equals(missing);
    }

    /** Forgets all observations, because the database now has other rows. */
    void reset() {
        observations.clear();
        missing.clear();
        ended.clear();
    }

    /** Returns null if the session had no row in the last poll. */
    @Nullable
    Observation of(long session) {
        return observations.get(session);
    }

    /** Deletes the rows that had not changed for their duration at the last poll, and returns whether there were any. */
    boolean expire(LogTables tables) {
        boolean any = false;
        for (Observation seen : observations.values()) {
            long unchanged = Objects.requireNonNull(polledNanos) - seen.sinceNanos();
            boolean isReconnecting =
                    observedNanos < reconnecting.getOrDefault(seen.row().id(), 0L);
            if (unchanged >= seen.row().durationNanos() && !isReconnecting) {
                tables.deleteSession(seen.row().id(), seen.row().counter());
                any = true;
            }
        }
        return any;
    }
}
