package io.omnipaxos.message;

import io.omnipaxos.cluster.Ballot;

/** What the elections say to each other. */
public sealed interface ElectionMessage extends Message {

    /**
     * Ballot Leader Election: asks for a sign of life in a heartbeat round.
     *
     * @param boot the boot counter of the asking node, so that an answer to an earlier start of it is not counted
     * @param round the number of the round, rises within one boot
     */
    record HeartbeatRequest(long boot, long round) implements ElectionMessage {}

    /**
     * Ballot Leader Election: the answer to a {@link HeartbeatRequest}.
     *
     * @param boot as in the request
     * @param round as in the request
     * @param ballot the answering node's own ballot
     * @param leader the ballot that the answering node follows
     * @param happy whether the answering node finds that this leader can lead
     */
    record HeartbeatReply(long boot, long round, Ballot ballot, Ballot leader, boolean happy)
            implements ElectionMessage {}

    /**
     * Elections with votes: a candidate asks for a vote.
     *
     * @param term that it wants to lead, the epoch in epoch voting
     * @param acceptedRound the ballot in which its log was last accepted
     * @param acceptedIndex the last index of its log
     * @param trial whether it only asks whether it would get the vote
     */
    record VoteRequest(long term, Ballot acceptedRound, long acceptedIndex, boolean trial) implements ElectionMessage {}

    /**
     * Elections with votes: the answer to a {@link VoteRequest}.
     *
     * @param term of the vote, or the present term of a node that refuses
     * @param granted whether the candidate has the vote
     * @param trial as in the request
     */
    record Vote(long term, boolean granted, boolean trial) implements ElectionMessage {}

    /**
     * Elections with votes: the leader is there.
     *
     * @param ballot of the leader; its number is the term
     */
    record KeepAlive(Ballot ballot) implements ElectionMessage {}

    /**
     * Raft's election: the answer to a {@link KeepAlive}.
     *
     * @param term of the answering node, higher than that of a leader that was deposed
     */
    record KeepAliveReply(long term) implements ElectionMessage {}
}
