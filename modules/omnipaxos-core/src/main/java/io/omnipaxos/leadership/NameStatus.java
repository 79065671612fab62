package io.omnipaxos.leadership;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A named leadership as one node sees it.
 *
 * @param holder the pid of the node to which the name is assigned, or null if it is vacant
 * @param fencingToken the token of that assignment, or 0
 * @param candidates the pids of the nodes that would take the name, sorted
 * @param declared whether this node has declared the name
 * @param leader whether this node may start work under the name now
 * @param runningWork describes the work that is running under the name on this node
 */
public record NameStatus(
        String name,
        @Nullable Long holder,
        long fencingToken,
        List<Long> candidates,
        boolean declared,
        boolean leader,
        List<String> runningWork) {}
