package io.omnipaxos.internal.protocol.lease;

import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;

/**
 * Whether a write quorum still renews its grants to a leader. The leader knows long before its lease ends that it does not,
 * and says so, so that nobody renews a grant that only keeps others from leading.
 *
 * <p>Contact is there with the first grants of a quorum, and lost when two heartbeats in a row lack them, and the first of the
 * two has waited for twice as long as answers took lately, or for a lease. A leader that was paused has sent one at most, so
 * it waits for the answers to that first.
 */
public final class QuorumContact {

    private static final int MISSED = 2;
    /** The slowest answer is remembered, with each later one for a tenth less. */
    private static final int FADING = 10;
    /** How many heartbeats without answers are remembered. */
    private static final int MEMORY = 16;

    private final int writeQuorum;
    private final long leaseNanos;
    private final Map<Long, Long> answeredRounds = new TreeMap<>();
    /** When the heartbeats were sent that a quorum has yet to answer, by round. */
    private final TreeMap<Long, Long> unanswered = new TreeMap<>();

    private long slowestAnswerNanos;
    private boolean there;

    /**
     * @param writeQuorum how many nodes must answer, the leader included
     * @param slowestAnswerNanos what an answer may take before any has come, in nanoseconds
     * @param leaseNanos how long a grant lasts: an answer that takes longer is worth nothing
     */
    public QuorumContact(int writeQuorum, long slowestAnswerNanos, long leaseNanos) {
        this.writeQuorum = writeQuorum;
        this.leaseNanos = leaseNanos;
        this.slowestAnswerNanos = slowestAnswerNanos;
    }

    /**
     * A heartbeat is about to be sent to all followers.
     *
     * @return false if contact turns out to be lost just now
     */
    public boolean ask(long round, long nowNanos) {
        boolean before = there;
        boolean missed = unanswered.size() >= MISSED
                && nowNanos - unanswered.firstEntry().getValue() >= Math.min(leaseNanos, 2 * slowestAnswerNanos);
        there = writeQuorum == 1 || (there && !missed);
        unanswered.put(round, nowNanos);
        if (unanswered.size() > MEMORY) {
            unanswered.pollFirstEntry();
        }
        return there || !before;
    }

    /** A follower grants what a heartbeat asked for. */
    public void granted(long from, long round, long nowNanos) {
        answeredRounds.merge(from, round, Math::max);
        Map.Entry<Long, Long> newest = unanswered.floorEntry(answeredByQuorum());
        if (newest != null) {
            slowestAnswerNanos =
                    Math.max(slowestAnswerNanos - slowestAnswerNanos / FADING, nowNanos - newest.getValue());
            unanswered.headMap(newest.getKey(), true).clear();
            there = true;
        }
    }

    public boolean isThere() {
        return there;
    }

    /** The last round that a quorum has answered, it or a later one; 0 if there is none. */
    private long answeredByQuorum() {
        return answeredRounds.values().stream()
                .sorted(Comparator.reverseOrder())
                .skip(Math.max(0, writeQuorum - 2L))
                .findFirst()
                .orElse(0L);
    }
}
