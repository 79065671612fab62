package io.omnipaxos.internal.database;

import io.omnipaxos.internal.database.LogTables.SessionRow;
import io.omnipaxos.internal.slots.Slot;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Decides when a replica reads the whole lock table, which has no index on the taken slots. Between scans, it reviews only the slots
 * that it knows to be taken. It announces a claim that it has met otherwise with its renewal, and then every replica scans. Exclusion
 * does not depend on scans; listings and the removal of leftovers do. Used by the replica's thread.
 */
final class SlotScans {

    /** Slightly more often than the idle polls, so that each of them is a review. */
    private static final int REVIEWS_PER_LEASE = 11;

    /** The least time between two reviews, as a multiple of their duration. An old snapshot on PostgreSQL makes them slow. */
    private static final int BACK_OFF = 20;

    /** How many replicas scan in the time of one review. In a larger cluster, each skips some scans. */
    private static final int SCANS_PER_REVIEW = 4;

    /** A take that has failed may still take effect. */
    private static final int LEASES_AFTER_A_FAILURE = 12;

    private static final int LEASES_BETWEEN_IDLE_SCANS = 180;

    private final long leaseNanos;

    /** The claim of each taken slot. */
    private final Map<Integer, Long> taken = new HashMap<>();

    /** The claims that other replicas may not know, and when they were first read. */
    private final Map<Long, Long> unannounced = new HashMap<>();

    private volatile Map<Long, SessionRow> sessions = Map.of();
    private boolean announces;
    private long reviewAtNanos = Long.MIN_VALUE;
    private long lastReviewNanos;
    private long scanAtNanos = Long.MIN_VALUE;
    private long scanNotBeforeNanos = Long.MIN_VALUE;
    private long scanUntilNanos = Long.MIN_VALUE;

    SlotScans(long leaseNanos) {
        this.leaseNanos = leaseNanos;
    }

    boolean isReviewDue(long nowNanos) {
        return nowNanos >= reviewAtNanos || isScanDue(nowNanos);
    }

    /** Returns whether a review must read the whole table. */
    boolean isScanDue(long nowNanos) {
        return nowNanos >= scanNotBeforeNanos && (nowNanos >= scanAtNanos || nowNanos < scanUntilNanos);
    }

    Set<Integer> taken() {
        return taken.keySet();
    }

    /** One slow review is taken for a pause. */
    void scheduleReview(boolean scanned, long startedNanos, long nowNanos) {
        long duration = nowNanos - startedNanos;
        long backOff = Math.min(BACK_OFF * Math.min(duration, lastReviewNanos), 4 * leaseNanos);
        reviewAtNanos = startedNanos + Math.max(leaseNanos / REVIEWS_PER_LEASE, backOff);
        long skipped = sessions.size() / SCANS_PER_REVIEW * (leaseNanos / REVIEWS_PER_LEASE);
        scanNotBeforeNanos = scanned ? reviewAtNanos + skipped : scanNotBeforeNanos;
        lastReviewNanos = duration;
    }

    void statementFailed(long nowNanos) {
        scanUntilNanos = nowNanos + LEASES_AFTER_A_FAILURE * leaseNanos;
    }

    /** Records the taken slots among those with these numbers, or among all. */
    void read(Map<Integer, Slot> found, Set<Integer> numbers, boolean all, long nowNanos) {
        boolean anyNew = false;
        for (Integer number : all ? Set.copyOf(taken.keySet()) : numbers) {
            Slot slot = found.get(number);
            if (slot == null || !Long.valueOf(slot.claim()).equals(taken.get(number))) {
                unannounced.remove(taken.remove(number));
            }
        }
        for (Slot slot : found.values()) {
            boolean isNew = taken.put(slot.number(), slot.claim()) == null;
            anyNew |= isNew;
            if (isNew && numbers.contains(slot.number())) {
                unannounced.put(slot.claim(), nowNanos);
            }
        }
        if (all) {
            scanAtNanos = anyNew ? nowNanos : nowNanos + LEASES_BETWEEN_IDLE_SCANS * leaseNanos;
        }
    }

    /** Called after a review. Returns whether a claim has lasted so long that its announcement is due at once. */
    boolean reviewed(long nowNanos) {
        announces = !unannounced.isEmpty();
        return unannounced.values().stream().anyMatch(since -> nowNanos - since >= leaseNanos / REVIEWS_PER_LEASE / 2);
    }

    /** Returns whether the renewal that is about to be sent asks all replicas to scan. */
    boolean takeAnnouncement() {
        boolean due = announces;
        if (due) {
            announces = false;
            unannounced.clear();
        }
        return due;
    }

    /** A session that has ended may have left slots. */
    void observe(Map<Long, SessionRow> rows) {
        boolean scans = rows.size() != sessions.size();

        for (SessionRow row : rows.values()) {
            long announcements = row.counter() / OwnSession.ANNOUNCEMENT;

            scans |= announcements != counterOf(row.id()) / OwnSession.ANNOUNCEMENT;
        }
        sessions = rows;
        scanAtNanos = scans ? Long.MIN_VALUE : scanAtNanos;
    }

    /** Thread-safe. */
    long counterOf(long session) {
        SessionRow row = sessions.get(session);
        return row == null ? 0 : row.counter();
    }
}
