package io.omnipaxos.replica;

import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.cluster.ClusterIdentity;
import io.omnipaxos.effect.Membership;
import io.omnipaxos.internal.protocol.identity.BootstrapRules;
import io.omnipaxos.message.LearningMessage.Handshake;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Decides whether a node joins the cluster that a handshake describes, and with which membership. */
final class JoinRules {

    /** Stands for a storage that the cluster knew for this pid, where the handshake does not name it. */
    private static final UUID FORMER_STORAGE = new UUID(0, 0);

    private final ReplicaSettings settings;
    private final long pid;
    private final UUID storage;
    private final boolean mayBootstrap;
    private final boolean describesChange;

    JoinRules(ReplicaSettings settings, BootstrapRules rules, boolean fromPeers, UUID storage) {
        this.describesChange = fromPeers && settings.configuration().id() > 1;
        this.mayBootstrap = rules.allowed() && !describesChange;
        this.settings = settings;
        this.pid = settings.pid();
        this.storage = storage;
    }

    /** Returns whether both nodes know the same storage for some member, which separate bootstraps never do. */
    boolean sharesStorage(Membership own, Handshake other) {
        return storage.equals(other.storages().get(pid))
                || own.identities().entrySet().stream()
                        .anyMatch(other.storages().entrySet()::contains);
    }

    /**
     * Returns the membership of a node that has no data to lose once it has joined, or null if it must not join.
     *
     * @param hasAccepted whether the node has accepted an entry in an unfinished bootstrap
     */
    @Nullable
    Membership join(Membership own, boolean hasAccepted, Handshake other) {
        ClusterConfiguration ours = own.configuration();
        ClusterConfiguration theirs = other.configuration();
        if (theirs.id() < ours.id() || other.withdrawn()) {
            return null;
        }
        if (!theirs.contains(pid)) {
            // A node that runs alone by mistake must not attract the empty nodes of the cluster next to it.
            boolean expected = theirs.nodes().size() > 1
                    || !theirs.initial()
                    || !ours.contains(pid)
                    || other.configuredNodes().contains(pid);
            return !expected ? null : ours.contains(pid) || theirs.initial() ? Membership.in(theirs) : own;
        }
        if (!theirs.initial()) {
            return inLaterConfiguration(own, other);
        }
        // Ballots of a lower configuration id cannot be mistaken for those of the cluster.
        return describesChange || isConfiguredFor(other)
                ? inInitialConfiguration(own, hasAccepted && ours.id() == theirs.id(), other)
                : null;
    }

    /** The peers may have been edited on all nodes since the bootstrap, which does not change the members. */
    private boolean isConfiguredFor(Handshake other) {
        ClusterConfiguration configured = settings.configuration();
        return configured.nodes().equals(other.configuration().nodes())
                ? configured.hasSameVoters(other.configuration())
                : configured.nodes().equals(other.configuredNodes());
    }

    /**
     * A replacement storage skips all earlier configurations: the first one of a restored or recovered cluster names no storages,
     * so it could get a vote there. A member that starts for the first time reaches the configuration through the log.
     */
    private Membership inLaterConfiguration(Membership own, Handshake other) {
        UUID known = other.storages().getOrDefault(pid, storage);
        if (!known.equals(storage)) {
            return Membership.in(other.configuration()).knowing(pid, known);
        }
        ClusterConfiguration ours = own.configuration();
        boolean misconfigured =
                ours.contains(pid) && !other.storages().containsKey(pid) && !ours.hasSameVoters(other.configuration());
        return misconfigured ? own.knowing(pid, FORMER_STORAGE) : own;
    }

    /** What an empty storage learned from other empty storages never overrides what the cluster knows. */
    private Membership inInitialConfiguration(Membership own, boolean hasAccepted, Handshake other) {
        boolean sameConfiguration = own.configuration().matches(other.configuration());
        boolean sameBootstrap = sameConfiguration && !contradicts(own, other);
        SortedMap<Long, UUID> known = new TreeMap<>();
        if (sameBootstrap) {
            known.putAll(own.identities());
        }
        known.putAll(other.storages());
        known.remove(pid, storage);
        if (hasAccepted && !sameBootstrap && !sharesStorage(own, other)) {
            known.putIfAbsent(pid, FORMER_STORAGE);
        }
        return new Membership(
                sameConfiguration ? own.configuration() : other.configuration(),
                sameBootstrap && own.eligible() && tookPartInBootstrap(other),
                known);
    }

    /** Any other storage needs new confirmations: those of empty nodes say nothing about the storages of the cluster. */
    private boolean tookPartInBootstrap(Handshake other) {
        ClusterIdentity cluster = other.identity();
        return mayBootstrap
                && cluster != null
                && cluster.baseIndex() == 0
                && storage.equals(other.storages().get(pid));
    }

    private boolean contradicts(Membership own, Handshake other) {
        return own.knowing(pid, storage).identities().entrySet().stream()
                .anyMatch(known ->
                        !known.getValue().equals(other.storages().getOrDefault(known.getKey(), known.getValue())));
    }
}
