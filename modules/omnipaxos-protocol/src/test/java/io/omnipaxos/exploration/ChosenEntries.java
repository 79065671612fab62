package io.omnipaxos.exploration;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.effect.DurableState;
import io.omnipaxos.effect.WriteBatch;
import io.omnipaxos.log.LogEntry;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An entry that a write quorum has stored in one ballot is chosen, and no other entry is ever chosen or applied at its index. That must
 * hold although no node may know of it yet, because a leader may be about to apply it.
 */
final class ChosenEntries implements Observer {

    private final Cluster cluster;

    /** By index: the chosen entries that no node has applied. The {@link DecidedLog} guards the others. */
    private final Map<Long, LogEntry> chosen = new TreeMap<>();

    ChosenEntries(Cluster cluster) {
        this.cluster = cluster;
    }

    @Override
    public void written(Node node, WriteBatch batch) {
        DurableState state = node.disk().state();
        Ballot round = state.acceptedRound();
        if (batch.entries() == null || round.isNone()) {
            return;
        }
        long first = Math.max(cluster.log().size(), state.compactedIndex()) + 1;
        for (long index = first; index <= state.acceptedIndex(); index++) {
            LogEntry entry = node.disk().entryAt(index);
            if (isOnWriteQuorum(round, index, entry)) {
                requireSame(chosen.put(index, entry), index, entry);
            }
        }
    }

    @Override
    public void applied(Node node, long index, LogEntry entry) {
        requireSame(chosen.remove(index), index, entry);
    }

    private boolean isOnWriteQuorum(Ballot round, long index, LogEntry entry) {
        ClusterConfiguration configuration = cluster.log().configurationOf(round);
        int copies = cluster.count(
                configuration,
                node -> node.disk().state().acceptedRound().equals(round)
                        && node.disk().holds(index, entry));
        return copies >= configuration.quorums().write();
    }

    private static void requireSame(@Nullable LogEntry earlier, long index, LogEntry entry) {
        if (earlier != null && !earlier.equals(entry)) {
            throw new Violation(
                    "Lost entry: " + earlier + " was chosen at index " + index + ", and " + entry + " replaces it");
        }
    }
}
