package io.omnipaxos.internal.protocol.replication;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.message.ReplicationMessage.Prepare;
import io.omnipaxos.message.ReplicationMessage.PrepareRequest;
import io.omnipaxos.message.ReplicationMessage.Promise;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Collects promises of a read quorum for its own ballot, and then leads with the best log among them.
 *
 * <p>Promises answer the log that the candidate had when it asked. If that log changes, because the candidate learns what
 * is decided, none of them counts any more, however late it comes: the candidate is {@linkplain #isOutdated outdated} and
 * needs a new ballot.
 */
final class Preparing implements Phase {

    private final SequencePaxos paxos;
    private final Ballot released;
    private final long acceptedIndex;
    private final long replacements;
    private final Map<Long, Promise> promises = new TreeMap<>();
    private boolean contradicted;
    private final Set<Long> promisedBy = new TreeSet<>();
    private Ballot refusal = Ballot.NONE;
    private int ticks;

    Preparing(SequencePaxos paxos, Ballot released) {
        this.paxos = paxos;
        this.released = released;
        this.acceptedIndex = paxos.log().acceptedIndex();
        this.replacements = paxos.log().replacements();
        paxos.peers().forEach(this::send);
    }

    /** Whether the log is another one than that with which this node stood. */
    boolean isOutdated() {
        return contradicted
                || paxos.log().acceptedIndex() != acceptedIndex
                || paxos.log().replacements() != replacements;
    }

    /**
     * Above which ballot this node may stand again once it is outdated; null if another node has promised a higher one, and
     * so many others may have that somebody leads there.
     */
    @Nullable
    Ballot standsAgainAbove() {
        boolean supported =
                promisedBy.size() + 1 >= paxos.configuration().quorums().read();
        return refusal.isNone() || supported ? Ballot.max(paxos.promise(), refusal) : null;
    }

    @Override
    public void tick() {
        ticks++;
        if (ticks % paxos.resendTicks() == 0) {
            paxos.peers().forEach(this::send);
        }
    }

    @Override
    public void reconnected(long pid) {
        send(pid);
    }

    @Override
    public void prepareRequest(long from, PrepareRequest request) {
        send(from);
    }

    /** A promise counts once it is whole. Otherwise what its sender knows to be decided is learnt first. */
    @Override
    public void promise(long from, Promise promise) {
        promisedBy.add(from);
        if (isOutdated()) {
            return;
        }
        if (!isWhole(promise)) {
            paxos.surroundings().behind(from, promise.decidedIndex());
            return;
        }
        Promise known = promises.get(from);
        if (known == null || promise.nonce().compareTo(known.nonce()) > 0) {
            promises.put(from, promise);
        }
        leadWithQuorum();
    }

    /** Whether it shows everything that this node may lack, and all that only its sender knows to be decided. */
    private boolean isWhole(Promise promise) {
        long decided = paxos.log().decidedIndex();
        return promise.isComplete() && (promise.decidedIndex() <= decided || promise.firstIndex() <= decided + 1);
    }

    @Override
    public void refused(long from, Ballot promise) {
        refusal = Ballot.max(refusal, promise);
    }

    @Override
    public void learned() {
        paxos.peers().forEach(this::send);
    }

    /** Leads as soon as a read quorum, this node included, has promised. */
    void leadWithQuorum() {
        if (promises.size() + 1 >= paxos.configuration().quorums().read()) {
            Adoption adoption = Adoption.of(paxos.log(), promises.values());
            if (adoption != null) {
                paxos.lead(adoption, promises, released);
            } else {
                contradicted = true;
                promises.forEach((pid, promise) -> paxos.surroundings().behind(pid, promise.decidedIndex()));
            }
        }
    }

    private void send(long pid) {
        if (!promises.containsKey(pid) && !isOutdated()) {
            ReplicaLog log = paxos.log();
            Prepare prepare = new Prepare(
                    paxos.promise(), log.decidedIndex(), log.acceptedRound(), log.acceptedIndex(), released);
            paxos.effects().send(pid, prepare);
        }
    }
}
