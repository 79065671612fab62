package io.omnipaxos.simulation;

import io.omnipaxos.effect.Membership;
import io.omnipaxos.storage.Storage;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/**
 * Checks that an intact storage keeps its vote. It may lose it only to a storage that a membership change has
 * admitted, and only if its node has used another storage in the meantime.
 */
final class Votes {

    private final Invariants invariants;
    private final Set<UUID> voting = new HashSet<>();

    private final Map<Long, UUID> mounted = new HashMap<>();
    private final Set<UUID> admitted = new HashSet<>();
    private final Set<UUID> replaced = new HashSet<>();

    Votes(Invariants invariants) {
        this.invariants = invariants;
    }

    void forget(UUID storage) {
        voting.remove(storage);
    }

    void observe(long pid, Storage storage) {
        UUID id = storage.identity();
        UUID before = mounted.put(pid, id);
        if (before != null && !before.equals(id)) {
            replaced.add(before);
        }
        Membership membership = storage.state().membership();
        if (membership == null) {
            return;
        }
        long configuration = membership.configuration().id();
        admitted.addAll(membership.configuration().storages().values());
        UUID known = membership.identities().getOrDefault(pid, id);
        if (!known.equals(id)) {
            if (voting.remove(id) && (!admitted.contains(known) || !replaced.contains(id))) {
                invariants.broken(
                        "the intact storage of node " + pid + " loses its vote in configuration " + configuration);
            }
        } else if (membership.eligible() && storage.state().acceptedRound().configurationId() == configuration) {
            voting.add(id);
        }
    }
}
