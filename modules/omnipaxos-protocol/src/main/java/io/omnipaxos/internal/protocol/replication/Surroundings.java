package io.omnipaxos.internal.protocol.replication;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.log.Command;
import io.omnipaxos.log.LeadershipEntry;
import java.util.List;

/** What Sequence Paxos needs of the replica around it. */
public interface Surroundings {

    /** Whether the durable promise may be raised to a candidate's ballot now. */
    boolean mayPromise(Ballot ballot);

    /** Returns the entry that a new leader appends first. */
    default LeadershipEntry leadershipEntry(Ballot ballot) {
        return new LeadershipEntry(ballot);
    }

    /** Returns the commands that follow the first entry of a new log. They are stored, sent and decided with it. */
    default List<Command> foundingCommands() {
        return List.of();
    }

    /** The promise was raised. What was led before is led no more. */
    void promised(Ballot ballot);

    /** A follower is in step with this leader from now on. */
    void cameInStep(long pid);

    /** The round of the leader's last heartbeat. */
    long heartbeatRound();

    /** The time of this step on the monotonic clock. Without a clock, the default, every deadline has passed. */
    default long nowNanos() {
        return Long.MAX_VALUE;
    }

    /** A node knows of decisions up to an index that this one lacks; they are to be learnt from it. */
    void behind(long pid, long decidedIndex);
}
