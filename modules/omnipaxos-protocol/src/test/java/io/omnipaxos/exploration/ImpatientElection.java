package io.omnipaxos.exploration;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.election.Election;
import io.omnipaxos.message.ElectionMessage;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The real election, except that it proposes a ballot on demand. Safety must not depend on the election, and a correct one
 * challenges the promise gate only after several coinciding faults.
 */
final class ImpatientElection implements Election {

    private final Election election;
    private final Ballot first;
    private final BooleanSupplier campaigns;

    /** @param first the node's ballot with the number 0 */
    ImpatientElection(Election election, Ballot first, BooleanSupplier campaigns) {
        this.election = election;
        this.first = first;
        this.campaigns = campaigns;
    }

    @Override
    public @Nullable Ballot retry(Standing standing) {
        return campaigns.getAsBoolean()
                ? new Ballot(first.configurationId(), leader().n() + 1, first.priority(), first.pid())
                : election.retry(standing);
    }

    @Override
    public @Nullable Ballot tick(Standing standing) {
        return election.tick(standing);
    }

    @Override
    public long wakeAtNanos() {
        return election.wakeAtNanos();
    }

    @Override
    public @Nullable Ballot takeOver(Ballot above, Standing standing) {
        return election.takeOver(above, standing);
    }

    @Override
    public @Nullable Ballot vote(Standing standing, Voter voter) {
        return election.vote(standing, voter);
    }

    @Override
    public void handle(long from, ElectionMessage message) {
        election.handle(from, message);
    }

    @Override
    public void follow(Ballot promise) {
        election.follow(promise);
    }

    @Override
    public void giveUp() {
        election.giveUp();
    }

    @Override
    public Ballot leader() {
        return election.leader();
    }

    @Override
    public boolean happy() {
        return election.happy();
    }

    @Override
    public Map<Long, PeerView> peers() {
        return election.peers();
    }

    @Override
    public List<Outgoing> drainOutgoing() {
        return election.drainOutgoing();
    }
}
