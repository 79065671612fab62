package io.omnipaxos.spring.autoconfigure;

import io.omnipaxos.cluster.Quorums;
import io.omnipaxos.spring.OmniPaxosStartupException;
import io.omnipaxos.spring.StartupFault;
import io.omnipaxos.spring.autoconfigure.OmniPaxosConfig.FlexibleQuorum;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Every two quorums must meet. */
final class QuorumChecks {

    private static final String READ = "read-quorum-size";
    private static final String WRITE = "write-quorum-size";

    private QuorumChecks() {}

    /**
     * What is wrong with one of the sizes.
     *
     * @param property its name below omnipaxos.flexible-quorum
     */
    record Fault(String property, String reason) {

        StartupFault atStartup() {
            return new StartupFault(
                    "omnipaxos.flexible-quorum." + property + " " + reason,
                    "Correct the sizes, or remove both for majorities.");
        }
    }

    /** @throws OmniPaxosStartupException if the sizes do not fit the number of nodes */
    static Quorums require(FlexibleQuorum sizes, int nodes) {
        fault(sizes, nodes).ifPresent(fault -> {
            throw new OmniPaxosStartupException(List.of(fault.atStartup()));
        });
        return new Quorums(
                nodes, orMajority(sizes.readQuorumSize(), nodes), orMajority(sizes.writeQuorumSize(), nodes));
    }

    private static int orMajority(@Nullable Integer size, int nodes) {
        return size == null ? Quorums.majority(nodes).read() : size;
    }

    /** The first fault, if these sizes do not fit so many nodes. */
    static Optional<Fault> fault(FlexibleQuorum sizes, int nodes) {
        if (sizes.readQuorumSize() == null && sizes.writeQuorumSize() == null) {
            return Optional.empty();
        }
        int read = orMajority(sizes.readQuorumSize(), nodes);
        int write = orMajority(sizes.writeQuorumSize(), nodes);
        int least = nodes == 1 ? 1 : 2;
        String range = "must be from " + least + " to the number of nodes, " + nodes;
        if (read > nodes || read < least) {
            return Optional.of(new Fault(READ, range));
        }
        if (write > nodes || write < least) {
            return Optional.of(new Fault(WRITE, range));
        }
        if (write > read) {
            return Optional.of(new Fault(WRITE, "must be at most the read quorum, " + read + "; exchange the two"));
        }
        if (read + write <= nodes) {
            return Optional.of(new Fault(
                    READ,
                    "and the write quorum of " + write + " may not overlap among " + nodes
                            + " nodes; read + write must be more than " + nodes + ": write at least "
                            + (nodes - write + 1) + " in omnipaxos.flexible-quorum." + READ
                            + ", or remove omnipaxos.flexible-quorum for majorities"));
        }
        return Optional.empty();
    }
}
