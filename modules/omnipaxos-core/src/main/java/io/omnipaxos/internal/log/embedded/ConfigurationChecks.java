package io.omnipaxos.internal.log.embedded;

import io.omnipaxos.cluster.Quorums;
import io.omnipaxos.effect.DurableState;
import io.omnipaxos.effect.Membership;
import io.omnipaxos.internal.protocol.wire.MessageLimits;
import io.omnipaxos.log.Command;
import io.omnipaxos.log.LogEntry;
import io.omnipaxos.node.NodeSettings;
import io.omnipaxos.storage.EntriesTooLargeException;
import io.omnipaxos.storage.Storage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports settings that are valid by themselves, but would keep a cluster from recovering from the failure of a node. */
final class ConfigurationChecks {

    private static final Logger LOG = LoggerFactory.getLogger(ConfigurationChecks.class);

    private static final int READ_BYTES = 1 << 20;

    private ConfigurationChecks() {}

    /** Warns if an election needs every member. */
    static void checkQuorums(Quorums quorums) {
        if (quorums.nodes() > 1 && quorums.read() == quorums.nodes()) {
            LOG.warn(
                    "The read quorum is all {} nodes: no leader can be elected while any node is down, and one lost disk"
                            + " can stop the cluster until an operator recovers it. {}",
                    quorums.nodes(),
                    quorums.nodes() == 2 ? "Add a third node" : "Reconfigure the cluster with a smaller read quorum");
        }
    }

    /**
     * Checks that the stored log can be sent to peers. A node without peers only warns.
     *
     * @throws EntriesTooLargeException if it cannot
     */
    static void checkMessageSize(NodeSettings settings, Storage storage) {
        long required = MessageLimits.messageBytesFor(largestIndivisibleBytes(storage));
        if (required <= settings.maxMessageBytes()) {
            return;
        }
        String problem = "The stored log needs messages of " + required + " bytes, but the maximum message size is "
                + settings.maxMessageBytes() + " bytes, so other nodes could not catch up";
        Membership stored = storage.state().membership();
        if ((stored == null ? settings.configuration() : stored.configuration())
                .peersOf(settings.pid())
                .isEmpty()) {
            LOG.warn("{}. Restore the former size before you add nodes", problem);
        } else {
            throw new EntriesTooLargeException(problem + ". Restore the former size on all nodes");
        }
    }

    /** A decided command can be sent alone. The uncommitted suffix is always sent as a whole. */
    private static long largestIndivisibleBytes(Storage storage) {
        DurableState state = storage.state();
        long largest = 0;
        long uncommitted = 0;
        long index = state.compactedIndex() + 1;
        while (index <= state.acceptedIndex()) {
            for (LogEntry entry : storage.read(index, state.acceptedIndex(), READ_BYTES)) {
                if (entry instanceof Command) {
                    largest = Math.max(largest, entry.size());
                    uncommitted += index > state.decidedIndex() ? entry.size() : 0;
                }
                index++;
            }
        }
        return Math.max(largest, uncommitted);
    }
}
