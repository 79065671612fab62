package io.omnipaxos.exploration;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.effect.Effects;
import io.omnipaxos.effect.Lease;

/**
 * Each leadership has one token, which is above that of every earlier leadership. Otherwise a fence would admit a deposed leader.
 *
 * <p>The reason is checked too: the token is the index of the holder's own leadership entry, which it has applied, and no leadership
 * entry or stop-sign is decided after it.
 */
final class RisingTokens implements Observer {

    private final Cluster cluster;
    private Ballot ballot = Ballot.NONE;
    private long token;

    RisingTokens(Cluster cluster) {
        this.cluster = cluster;
    }

    @Override
    public void stepped(Node node, Effects effects) {
        Lease lease = node.validLease();
        Host host = node.host();
        if (lease == null || host == null) {
            return;
        }
        if (lease.ballot().equals(ballot) ? lease.fencingToken() != token : lease.fencingToken() <= token) {
            throw new Violation("Tokens do not rise: ballot " + lease.ballot() + " has token " + lease.fencingToken()
                    + " after ballot " + ballot + " had token " + token);
        }
        ballot = lease.ballot();
        token = lease.fencingToken();
        if (host.appliedIndex() < token || !cluster.log().isLatestLeadership(token, node.pid())) {
            throw new Violation("Unfounded token: " + node + " leads with token " + token
                    + ", which is not its own applied leadership entry or not the latest one");
        }
    }
}
