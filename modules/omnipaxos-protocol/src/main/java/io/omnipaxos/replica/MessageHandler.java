package io.omnipaxos.replica;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.message.ElectionMessage;
import io.omnipaxos.message.LearningMessage;
import io.omnipaxos.message.LeaseMessage;
import io.omnipaxos.message.Message;
import io.omnipaxos.message.ReplicationMessage;
import java.util.function.Consumer;

/** Hands each message to the part that it belongs to. A message that names another sender's ballot is passed over. */
final class MessageHandler {

    private final Parts parts;
    private final OwnLeadership own;
    private final LeaderTracker leaders;
    private final Proposals proposals;
    private final GivenGrants grants;
    private final Consumer<Ballot> takeOver;

    MessageHandler(
            Parts parts,
            OwnLeadership own,
            LeaderTracker leaders,
            Proposals proposals,
            GivenGrants grants,
            Consumer<Ballot> takeOver) {
        this.parts = parts;
        this.own = own;
        this.leaders = leaders;
        this.proposals = proposals;
        this.grants = grants;
        this.takeOver = takeOver;
    }

    void handle(long from, Message message) {
        switch (message) {
            case ElectionMessage election -> parts.election().handle(from, election);
            case LeaseMessage lease -> lease(from, lease);
            case ReplicationMessage replication -> replicate(from, replication);
            case LearningMessage _ -> {
                // The replica handles these in any configuration.
            }
        }
    }

    private void lease(long from, LeaseMessage message) {
        switch (message) {
            case LeaseMessage.LeaderHeartbeat heartbeat -> {
                if (heartbeat.ballot().pid() == from && grants.heartbeat(heartbeat)) {
                    leaders.heard(heartbeat);
                }
            }
            case LeaseMessage.HeartbeatAnswer answer -> own.answered(from, answer);
            case LeaseMessage.Released released -> released(from, released);
        }
    }

    private void released(long from, LeaseMessage.Released released) {
        Ballot ballot = released.ballot();
        if (ballot.pid() != from) {
            return;
        }
        parts.gate().release(ballot);
        leaders.lost(ballot, "node " + from + " gave leadership up");
        // After a pause somebody else may lead already: then the election finds out who.
        if (released.takeOver() && ballot.equals(parts.paxos().promised()) && !parts.hasJustGoneOn()) {
            takeOver.accept(ballot);
        } else if (!released.takeOver() && ballot.equals(parts.paxos().promised())) {
            own.yieldToSuccessor();
        }
    }

    private void replicate(long from, ReplicationMessage message) {
        switch (message) {
            case ReplicationMessage.PrepareRequest request -> parts.paxos().prepareRequest(from, request);
            case ReplicationMessage.Prepare prepare -> {
                if (prepare.ballot().pid() == from) {
                    if (prepare.released().equals(parts.paxos().promised())) {
                        parts.gate().release(prepare.released());
                    }
                    parts.paxos().prepare(prepare);
                }
            }
            case ReplicationMessage.Promise promise -> parts.paxos().promise(from, promise);
            case ReplicationMessage.AcceptSync sync -> {
                if (sync.ballot().pid() == from) {
                    parts.paxos().acceptSync(sync);
                }
            }
            case ReplicationMessage.AcceptDecide accept -> {
                if (accept.ballot().pid() == from) {
                    parts.paxos().acceptDecide(accept);
                }
            }
            case ReplicationMessage.Decide decide -> {
                if (decide.ballot().pid() == from) {
                    parts.paxos().decide(decide);
                }
            }
            case ReplicationMessage.Accepted accepted -> parts.paxos().accepted(from, accepted);
            case ReplicationMessage.NotAccepted refused -> {
                own.heard(from);
                parts.paxos().notAccepted(from, refused);
            }
            case ReplicationMessage.ForwardedAppend forwarded -> proposals.forwarded(from, forwarded);
            case ReplicationMessage.AppendRefused refused -> proposals.refused(refused);
            case ReplicationMessage.ReadIndexRequest request -> proposals.readIndexRequest(from, request);
            case ReplicationMessage.ReadIndexAnswer answer -> proposals.readIndexAnswer(answer);
        }
    }
}
