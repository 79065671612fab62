package io.omnipaxos.internal.log.embedded;

import io.omnipaxos.internal.node.apply.Session;
import io.omnipaxos.message.LearningMessage.SessionAges;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Tracks, for one leadership, when each session was last renewed. Each time is at or after the last confirmation by this
 * leadership or any earlier one. A period in which this leadership had no lease, or was paused, counts against no session. Not thread-safe.
 */
final class SessionTimers {

    private final long token;
    private final long previousToken;
    private final Map<Long, Long> renewedNanos = new TreeMap<>();
    private final Set<Long> confirmed = new TreeSet<>();
    private final Set<Long> expired = new TreeSet<>();

    private final long outageNanos;
    private long observedNanos;
    private boolean inherited;
    private boolean ended;

    /**
     * @param previousToken the token of the leadership entry before this one, or 0 if it is not known
     * @param outageNanos the time between two calls of {@link #observe} that counts as an outage
     */
    SessionTimers(long token, long previousToken, long outageNanos) {
        this.token = token;
        this.previousToken = previousToken;
        this.outageNanos = outageNanos;
    }

    /** Called with each tick under the lease. After an outage it only moves times forward, which is always safe. */
    void observe(long nowNanos) {
        long elapsed = nowNanos - observedNanos;
        observedNanos = nowNanos;
        if (elapsed >= outageNanos) {
            renewedNanos.replaceAll((session, renewed) -> Math.min(nowNanos, renewed + elapsed));
        }
    }

    long token() {
        return token;
    }

    boolean isTimed(long session) {
        return renewedNanos.containsKey(session);
    }

    /** Returns whether the session must not be renewed any more under this leadership. */
    boolean refuses(long session) {
        return ended || expired.contains(session);
    }

    void renewed(long session, long nowNanos) {
        renewedNanos.put(session, nowNanos);
        confirmed.add(session);
    }

    /** Forgets all other sessions. */
    void retain(Set<Long> open) {
        renewedNanos.keySet().retainAll(open);
        confirmed.retainAll(open);
        expired.retainAll(open);
    }

    /** Returns whether the session has gone a full duration without a renewal. An unknown session starts its duration now. */
    boolean expires(Session session, long nowNanos) {
        if (nowNanos - renewedNanos.computeIfAbsent(session.id(), first -> nowNanos) >= session.durationNanos()) {
            expired.add(session.id());
        }
        return expired.contains(session.id());
    }

    /** Continues the timers of the direct predecessor. Any other report may lack the confirmations of a leader in between. */
    void inherit(SessionAges report, long receivedNanos) {
        if (inherited || report.token() != previousToken) {
            return;
        }
        inherited = true;
        long reportedNanos = Math.max(receivedNanos, observedNanos - outageNanos);
        // A later session may have been confirmed here before it was applied, which leaves no record.
        report.ageNanos().headMap(token).forEach((session, age) -> {
            if (!confirmed.contains(session)) {
                renewedNanos.merge(session, reportedNanos - age, Math::min);
            }
        });
    }

    /** Refuses all further renewals, so that the returned report stays true. */
    SessionAges end(long nowNanos) {
        ended = true;
        observe(nowNanos);
        SortedMap<Long, Long> ages = new TreeMap<>();
        renewedNanos.forEach((session, renewed) -> ages.put(session, nowNanos - renewed));
        return new SessionAges(token, ages);
    }
}
