package io.omnipaxos.cluster;

import org.jspecify.annotations.Nullable;

/**
 * A round of leadership, owned by exactly one node: the total order over ballots decides between two candidates.
 *
 * <p>Ballots are ordered by configuration, number, priority and pid, in this order. The order over ballots within
 * one configuration is the one of Sequence Paxos; a later configuration is above every ballot of an earlier one.
 *
 * @param configurationId the configuration in which the ballot was taken, 0 only in {@link #NONE}
 * @param n the number of the round, 0 before the first takeover
 * @param priority the owner's priority when it took the ballot; a tie-break only
 * @param pid the owner, positive, or 0 only in {@link #NONE}
 */
public record Ballot(long configurationId, long n, int priority, long pid) implements Comparable<Ballot> {

    /** Below every ballot of every node: nothing was promised yet. */
    public static final Ballot NONE = new Ballot(0, 0, 0, 0);

    public Ballot {
        if (n < 0 || configurationId < 0 || pid < 0) {
            throw new IllegalArgumentException(
                    "the number, configuration and pid of a ballot must not be negative: configuration "
                            + configurationId + ", n " + n + ", pid " + pid);
        }
    }

    /** Whether this is {@link #NONE}. */
    public boolean isNone() {
        return pid == 0;
    }

    public boolean isAbove(Ballot other) {
        return compareTo(other) > 0;
    }

    public static Ballot max(Ballot a, Ballot b) {
        return a.compareTo(b) >= 0 ? a : b;
    }

    @Override
    public int compareTo(Ballot other) {
        int order = Long.compare(configurationId, other.configurationId);
        order = order != 0 ? order : Long.compare(n, other.n);
        order = order != 0 ? order : Integer.compare(priority, other.priority);
        return order != 0 ? order : Long.compare(pid, other.pid);
    }

    /** As Java makes it for a record, but quick from the first call on: ballots are compared with every message. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Ballot ballot && compareTo(ballot) == 0;
    }

    @Override
    public int hashCode() {
        return Long.hashCode(n) + 31 * Long.hashCode(pid);
    }

    @Override
    public String toString() {
        return isNone() ? "none" : configurationId + "." + n + "(" + priority + ")@" + pid;
    }
}
