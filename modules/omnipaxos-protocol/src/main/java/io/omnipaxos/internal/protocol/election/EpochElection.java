package io.omnipaxos.internal.protocol.election;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.message.ElectionMessage.VoteRequest;
import java.util.function.IntUnaryOperator;

/**
 * Epoch voting. Every message carries the epoch: a node adopts a newer one, and drops messages of an older one without an
 * answer. A vote does not depend on the candidate's log.
 *
 * <p>Its limits are part of it. A leader that receives no message of the next epoch goes on believing that it leads, so that
 * two nodes may believe it at the same time. The lease keeps that harmless: only one of them may act.
 */
public final class EpochElection extends VotingElection {

    /**
     * @param pid this node, a member
     * @param random gives a random number from 0 to below its argument, for the waits
     * @param configuration the members and their quorums
     * @param priority of the ballots that this node leads in
     * @param timeoutTicks the shortest wait for a leader, positive; the longest is twice as long
     * @param promise the highest ballot that this node promised before it was restarted, or {@link Ballot#NONE}
     */
    public EpochElection(
            long pid,
            IntUnaryOperator random,
            ClusterConfiguration configuration,
            int priority,
            int timeoutTicks,
            Ballot promise) {
        super(pid, random, configuration, priority, timeoutTicks, promise);
    }

    @Override
    protected boolean isUpToDate(VoteRequest request, Voter own) {
        return true;
    }
}
