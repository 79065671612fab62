package io.omnipaxos.node;

import io.omnipaxos.election.Election;

/**
 * How leaders are found. Safety does not rest on it: an election that proposes anybody at any time costs availability
 * and nothing else.
 */
public interface Elections {

    /**
     * Ballot Leader Election. Delegates to {@link ElectionAlgorithm#BALLOT}, which may still be null while this interface is
     * initialized.
     */
    Elections BALLOT = new Elections() {
        @Override
        public Election.Factory of(NodeSettings settings, long boot) {
            return ElectionAlgorithm.BALLOT.of(settings, boot);
        }

        @Override
        public String title() {
            return ElectionAlgorithm.BALLOT.title();
        }
    };

    /**
     * The election of one node, made anew for each configuration.
     *
     * @param settings of the node
     * @param boot names this start of the node
     */
    Election.Factory of(NodeSettings settings, long boot);

    /** The name that the status of a node shows. */
    default String title() {
        return "custom";
    }
}
