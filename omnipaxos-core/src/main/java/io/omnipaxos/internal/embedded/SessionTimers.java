package io.omnipaxos.internal.embedded;

import io.omnipaxos.apply.Session;
import io.omnipaxos.message.LearningMessage.SessionAges;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Tracks, for one leadership, when each session was last renewed. Each time is at or after the last confirmation by this
 * leadership or any earlier one. Not thread-safe.
 */
final class SessionTimers {

    private final long token;
    private final long previousToken;
    private final Map<Long, Long> renewedNanos = new TreeMap<>();
    private final Set<Long> confirmed = new TreeSet<>();
    private final Set<Long> expired = new TreeSet<>();

    private boolean ended;

    /** @param previousToken the token of the leadership entry before this one, or 0 if it is not known */
    SessionTimers(long token, long previousToken) {
        this.token = token;
        this.previousToken = previousToken;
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
        if (report.token() != previousToken) {
            return;
        }
        // A later session may have been confirmed here before it was applied, which leaves no record.
        report.ageNanos().headMap(token).forEach((session, age) -> {
            if (!confirmed.contains(session)) {
                renewedNanos.merge(session, receivedNanos - age, Math::min);
            }
        });
    }

    /** Refuses all further renewals, so that the returned report stays true. */
    SessionAges end(long nowNanos) {
        ended = true;
        SortedMap<Long, Long> ages = new TreeMap<>();
        renewedNanos.forEach((session, renewed) -> ages.put(session, nowNanos - renewed));
        return new SessionAges(token, ages);
    }
}
