package io.omnipaxos.replica;

import io.omnipaxos.election.Election;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** What a leader knows about the nodes that could take over from it. */
final class Successors {

    private final Parts parts;

    /** Who said last that it would take over. */
    private final Set<Long> standing = new TreeSet<>();

    /** When each node answered a heartbeat last, be it with a refusal. */
    private final Map<Long, Long> heardAtNanos = new TreeMap<>();

    Successors(Parts parts) {
        this.parts = parts;
    }

    /** A node has answered a heartbeat, or refused it. */
    void heard(long from) {
        heardAtNanos.put(from, parts.nowNanos());
    }

    /** A follower has said whether it would take over. */
    void reported(long from, boolean stands) {
        if (stands) {
            standing.add(from);
        } else {
            standing.remove(from);
        }
    }

    /** Whether a follower accepts what this node appends, and grants it the lease now. */
    boolean isInStep(LeadershipState current, long pid) {
        return pid != parts.pid()
                && parts.paxos().acceptedIndexOf(pid).isPresent()
                && current.held().isGrantedBy(pid, parts.nowNanos());
    }

    /** Whether a follower that is in step would take over as well. */
    boolean isReady(LeadershipState current, long pid) {
        return isInStep(current, pid) && standing.contains(pid);
    }

    /**
     * Whether this node hears as many as elect a leader. With flexible quorums it needs fewer to go on, so it would give up what
     * nobody could get.
     */
    boolean isReplaceable() {
        long leaseNanos = parts.settings().lease().durationNanos();
        long others = parts.peers().stream()
                .map(heardAtNanos::get)
                .filter(heardAt -> heardAt != null && parts.nowNanos() - heardAt < leaseNanos)
                .count();
        return others + 1 >= parts.configuration().quorums().read();
    }

    /** Ready to lead and not the last choice, then with the longest log, the highest priority and the highest pid; 0 if there is none. */
    long best(LeadershipState current) {
        long best = 0;
        for (long pid : parts.peers()) {
            if (isReady(current, pid) && (best == 0 || isBetterSuccessor(pid, best))) {
                best = pid;
            }
        }
        return best;
    }

    private boolean isBetterSuccessor(long pid, long best) {
        if (parts.isLastChoice(pid) != parts.isLastChoice(best)) {
            return parts.isLastChoice(best);
        }
        int ahead = parts.paxos().compareFollowers(pid, best);
        return ahead > 0 || (ahead == 0 && priorityOf(pid) >= priorityOf(best));
    }

    private int priorityOf(long pid) {
        Election.PeerView view = parts.election().peers().get(pid);
        return view == null ? Integer.MIN_VALUE : view.ballot().priority();
    }
}
