package io.omnipaxos.log;

import io.omnipaxos.cluster.Ballot;

/**
 * Appended by each new leader as its first own entry. When it is decided and applied, its index is the fencing token
 * of this leadership.
 *
 * <p>The first entry of a log also proposes the id of the cluster, so that Sequence Paxos decides it. The id takes the
 * place of the ballot number in configuration 0, which no leader uses.
 *
 * @param ballot the ballot that the leader holds, except in the first entry
 */
public record LeadershipEntry(Ballot ballot) implements LogEntry {

    /** Creates the first entry of a log. */
    public static LeadershipEntry founding(long clusterId, long pid) {
        return new LeadershipEntry(new Ballot(0, clusterId, 0, pid));
    }

    /** Returns the cluster id that this entry proposes, or 0 if it proposes none. */
    public long foundedCluster() {
        return ballot.configurationId() == 0 ? ballot.n() : 0;
    }

    @Override
    public int size() {
        return 160;
    }
}
