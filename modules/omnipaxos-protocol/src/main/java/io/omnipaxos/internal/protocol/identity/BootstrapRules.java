package io.omnipaxos.internal.protocol.identity;

/**
 * Controls when a replica with an empty storage takes part in creating a cluster.
 *
 * @param allowed whether it may create an empty cluster
 * @param discoveryTicks how long it waits after its start for configured nodes that do not respond
 * @param backup identifies the backup to create the cluster from, 0 if there is none
 * @param needsAllMembers whether it waits for those nodes without a limit before it creates a cluster
 */
public record BootstrapRules(boolean allowed, long discoveryTicks, long backup, boolean needsAllMembers) {

    /** Bootstraps as soon as a quorum is present. */
    public static final BootstrapRules IMMEDIATE = new BootstrapRules(true, 0, 0, false);
}
