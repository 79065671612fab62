package io.omnipaxos.replica;

import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.cluster.ClusterIdentity;
import io.omnipaxos.cluster.Quorums;
import io.omnipaxos.effect.Membership;
import io.omnipaxos.effect.Notice;
import io.omnipaxos.internal.protocol.effect.EffectsBuilder;
import io.omnipaxos.message.LearningMessage.Acquaintances;
import io.omnipaxos.message.LearningMessage.Introduction;
import io.omnipaxos.message.LearningMessage.IntroductionAnswer;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Makes sure that a storage that has forgotten what its node promised takes part in no decision. A configuration names the
 * storages of its members. The first one does not: there each member introduces itself to the others with the name of its
 * storage, and they keep the first that they hear. Such a storage is eligible once enough members have
 * {@linkplain #isConfirmed() confirmed} it and nobody knows another. A node that is known with another storage stays out of the configuration for good; the next one
 * may name its new storage.
 *
 * <p>Members also tell one another whom they know. So a storage that was replaced is found as long as anybody answers who
 * has heard of the one before, be it from a third. See the guarantees in the documentation for what remains.
 */
final class Introductions {

    /** In resend timeouts: how often a member that does not know all others asks whether somebody else does. */
    private static final int ASKS_EVERY = 2;

    private final ReplicaSettings settings;
    private final UUID identity;
    private final EffectsBuilder effects;
    private final IdentityGate cluster;
    private final ClusterConfiguration configuration;
    private final List<Long> peers;
    private final Set<Long> knownBy = new TreeSet<>();

    private Membership membership;
    /** Follows from the membership, and is asked with each input. */
    private boolean forgetful;

    private boolean owesAcquaintances;
    private int ticks;

    Introductions(
            ReplicaSettings settings,
            UUID identity,
            EffectsBuilder effects,
            IdentityGate cluster,
            Membership membership) {
        this.cluster = cluster;
        this.settings = settings;
        this.identity = identity;
        this.effects = effects;
        this.membership = membership;
        this.configuration = membership.configuration();
        this.peers = configuration.peersOf(settings.pid());
        this.forgetful = isKnownWithAnother();
    }

    /** Names this node's storage. */
    UUID identity() {
        return identity;
    }

    Membership membership() {
        return membership;
    }

    /** Starts again with what the cluster that this node has just joined knows about the same configuration. */
    void restart(Membership joined) {
        knownBy.clear();
        change(joined);
        begin();
    }

    /** Whether this storage may take part in decisions. */
    boolean isEligible() {
        return membership.eligible() && !isForgetful();
    }

    /** Whether this node is known with another storage, whose promises this one does not know. */
    boolean isForgetful() {
        return forgetful;
    }

    private boolean isKnownWithAnother() {
        UUID known = known(settings.pid());
        return known != null && !known.equals(identity);
    }

    /** Whether the configuration names this storage. */
    boolean isNamed() {
        return identity.equals(known(settings.pid()));
    }

    /** The storage with which a node introduced itself, null if it did not. */
    @Nullable
    UUID known(long pid) {
        return membership.identities().get(pid);
    }

    /** Introduces this node to everybody who does not know it yet. */
    void begin() {
        UUID other = known(settings.pid());
        if (other != null && !other.equals(identity)) {
            noticeForgetful("the others know", other);
        } else if (configuration.contains(settings.pid())) {
            peers.forEach(this::introduce);
            becomeEligible();
        }
    }

    void tick() {
        ticks++;
        boolean introduces = configuration.contains(settings.pid()) && known(settings.pid()) == null;
        if (introduces && ticks % settings.resendTicks() == 0) {
            peers.stream().filter(peer -> !knownBy.contains(peer)).forEach(this::introduce);
        }
        boolean asks = ticks % (ASKS_EVERY * settings.resendTicks()) == 0 && !knowsEverybody();
        if (configuration.contains(settings.pid()) && (owesAcquaintances || asks)) {
            owesAcquaintances = false;
            peers.forEach(this::tellWhomThisNodeKnows);
        }
    }

    private boolean knowsEverybody() {
        return membership.identities().keySet().containsAll(peers);
    }

    private void tellWhomThisNodeKnows(long peer) {
        effects.send(peer, new Acquaintances(membership.identities()));
    }

    /** Another member introduces itself. */
    void introduction(long from, Introduction introduction) {
        UUID known = known(from);
        if (forgetful && (known == null || known.equals(introduction.identity()))) {
            // A storage without a vote vouches for no other storage.
            return;
        }
        if (known == null) {
            known = introduction.identity();
            meet(from, known);
        }
        effects.send(from, new IntroductionAnswer(introduction.identity(), known));
    }

    /**
     * A node introduces itself in a configuration that is over. Who was a member with another storage has forgotten what it
     * promised there, and those who have not heard of that one must not let it vote.
     */
    void lateIntroduction(long from, Introduction introduction) {
        UUID known = known(from);
        if (known != null && !known.equals(introduction.identity())) {
            effects.send(from, new IntroductionAnswer(introduction.identity(), known));
        }
    }

    private void meet(long pid, UUID storage) {
        change(membership.knowing(pid, storage));
        owesAcquaintances = true;
    }

    /** Another member says whom it knows. */
    void acquaintances(long from, Acquaintances acquaintances) {
        if (!acquaintances.storages().containsKey(settings.pid())) {
            // Its confirmation may have come from a storage that it has lost since.
            knownBy.remove(from);
        }
        acquaintances.storages().forEach((pid, storage) -> {
            UUID known = known(pid);
            if (pid == settings.pid()) {
                hearsOfItself(from, storage);
            } else if (known == null && peers.contains(pid)) {
                meet(pid, storage);
            } else if (known != null && !known.equals(storage)) {
                // One of the two took the place of the other, and its node must know that it has forgotten.
                effects.send(pid, new IntroductionAnswer(storage, known));
                effects.send(pid, new IntroductionAnswer(known, storage));
            }
        });
        boolean knowsMore = membership.identities().keySet().stream()
                .anyMatch(pid -> pid != from && !acquaintances.storages().containsKey(pid));
        if (knowsMore) {
            tellWhomThisNodeKnows(from);
        }
    }

    /** Another member says with which storage it knows this node. */
    void answer(long from, IntroductionAnswer answer) {
        if (!answer.asked().equals(identity) || known(settings.pid()) != null) {
            return;
        }
        if (answer.known().equals(identity)) {
            knownBy.add(from);
            becomeEligible();
        } else {
            hearsOfItself(from, answer.known());
        }
    }

    /** A member of a newer configuration knows this node with another storage. That it knows this one says nothing here. */
    void answerOfNewer(long from, IntroductionAnswer answer) {
        if (answer.asked().equals(identity)) {
            hearsOfItself(from, answer.known());
        }
    }

    private void hearsOfItself(long from, UUID known) {
        if (!known.equals(identity) && known(settings.pid()) == null) {
            change(membership.knowing(settings.pid(), known));
            noticeForgetful("node " + from + " knows", known);
        }
    }

    private void noticeForgetful(String who, UUID other) {
        effects.notice(new Notice.Eligibility(
                false,
                who + " this node with the storage " + other + ", but it has " + identity
                        + " now: the promises in the other storage are lost, so it takes part in no decision until"
                        + " it has the log and a reconfiguration, which the leader begins by itself,"
                        + " readmits it. If its disk is not new, another process runs with the same pid"));
    }

    private void becomeEligible() {
        if (!membership.eligible() && (isNamed() || isConfirmed())) {
            change(membership.asEligible());
            effects.notice(new Notice.Eligibility(
                    true,
                    "this node takes part in configuration " + configuration.id() + " with the storage " + identity));
        }
    }

    /**
     * Returns whether enough members know this storage. Every storage needs a read quorum, itself included. In an existing
     * cluster it may replace one that has voted, so one of its confirmations must come from a member that confirmed that one:
     *
     * <ul>
     *   <li>In the initial configuration of a restored or recovered cluster, the creator confirms every voter.
     *   <li>Elsewhere, more than {@code nodes - read} other members do, which overlaps the {@code read - 1} others that know
     *       any earlier voter.
     * </ul>
     */
    private boolean isConfirmed() {
        Quorums quorums = configuration.quorums();
        if (knownBy.size() + 1 < quorums.read()) {
            return false;
        }
        ClusterIdentity existing = cluster.identity();
        if (existing == null || peers.isEmpty()) {
            return true;
        }
        if (existing.baseIndex() > 0 && configuration.initial()) {
            return existing.isCreatedBy(identity)
                    || knownBy.stream()
                            .map(this::known)
                            .anyMatch(storage -> storage != null && existing.isCreatedBy(storage));
        }
        return knownBy.size() > quorums.nodes() - quorums.read();
    }

    private void introduce(long peer) {
        effects.send(peer, new Introduction(identity));
    }

    private void change(Membership changed) {
        membership = changed;
        forgetful = isKnownWithAnother();
        cluster.persist(changed);
    }
}
