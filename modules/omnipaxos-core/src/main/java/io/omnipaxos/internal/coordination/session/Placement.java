package io.omnipaxos.internal.coordination.session;

import java.util.Set;

/**
 * Where a name may run. Each node applies its own settings to itself.
 *
 * @param preferredNodes pids that take the name before all others, and get it back by rebalancing
 * @param allowedNodes the only pids that take the name, or empty for all
 */
public record Placement(Set<Long> preferredNodes, Set<Long> allowedNodes) {

    /** Any node that declares the name. */
    public static final Placement ANY = new Placement(Set.of(), Set.of());

    public Placement {
        preferredNodes = Set.copyOf(preferredNodes);
        allowedNodes = Set.copyOf(allowedNodes);
        if (!allowedNodes.isEmpty() && !allowedNodes.containsAll(preferredNodes)) {
            throw new IllegalArgumentException(
                    "The preferred nodes " + preferredNodes + " must be among the allowed nodes " + allowedNodes);
        }
    }
}
