package io.omnipaxos.exploration;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.effect.DurableState;
import io.omnipaxos.message.Envelope;
import io.omnipaxos.message.LeaseMessage;
import io.omnipaxos.message.Message;
import io.omnipaxos.message.ReplicationMessage;

/**
 * A node sends a promise, an acknowledgement or a grant only if it would still be bound by it after a crash. The vote is therefore on
 * its disk before the message leaves, and a replaced disk votes only in a configuration that names it.
 */
final class DurableVotes implements Observer {

    private final Cluster cluster;

    DurableVotes(Cluster cluster) {
        this.cluster = cluster;
    }

    @Override
    public void sent(Node node, Envelope envelope) {
        Message message = envelope.message();
        if (message instanceof ReplicationMessage.Prepare prepare) {
            requirePromise(node, message, prepare.ballot());
        } else if (message instanceof ReplicationMessage.Promise promise) {
            requirePromise(node, message, promise.ballot());
        } else if (message instanceof ReplicationMessage.Accepted accepted) {
            requireEntries(node, message, accepted.ballot(), accepted.acceptedIndex());
        } else if (message instanceof LeaseMessage.HeartbeatAnswer answer) {
            if (answer.granted()) {
                requirePromise(node, message, answer.ballot());
            }
            if (answer.acceptedIndex() > 0) {
                requireEntries(node, message, answer.ballot(), answer.acceptedIndex());
            }
        }
    }

    private void requirePromise(Node node, Message message, Ballot ballot) {
        Disk disk = node.disk();
        if (ballot.isAbove(disk.state().promise())) {
            throw new Violation("Volatile vote: " + node + " sends " + message + " while its disk has the promise "
                    + disk.state().promise());
        }
        if (node.hasLostDisk()
                && !disk.identity()
                        .equals(cluster.log().configurationOf(ballot).storages().get(node.pid()))) {
            throw new Violation("Forgotten votes: " + node + " sends " + message + " before its new disk is admitted");
        }
    }

    private void requireEntries(Node node, Message message, Ballot ballot, long index) {
        requirePromise(node, message, ballot);
        DurableState state = node.disk().state();
        int order = state.acceptedRound().compareTo(ballot);
        if (order < 0 || (order == 0 && state.acceptedIndex() < index)) {
            throw new Violation("Volatile vote: " + node + " sends " + message + " while its disk has "
                    + state.acceptedIndex() + " entries of round " + state.acceptedRound());
        }
    }
}
