package io.omnipaxos.internal.protocol.directory;

import io.omnipaxos.cluster.ClusterConfiguration;
import java.util.List;

/**
 * What an embedded node announces about the membership.
 *
 * @param configured the membership in its properties
 * @param enabled whether its properties may change the membership
 * @param unreached the configured nodes that have not responded at their configured URLs since it started
 * @param current the membership in force there, with all addresses that it knows
 * @param unchangedSince the lowest id from which only readmissions are known to have led to the current membership
 */
public record MembershipReport(
        ClusterConfiguration configured,
        boolean enabled,
        List<Long> unreached,
        ClusterConfiguration current,
        long unchangedSince) {

    public boolean asksFor(ClusterConfiguration next) {
        return enabled && configured.matches(next);
    }
}
