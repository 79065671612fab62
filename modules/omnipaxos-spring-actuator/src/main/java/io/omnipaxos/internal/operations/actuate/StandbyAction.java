package io.omnipaxos.internal.operations.actuate;

import io.omnipaxos.internal.protocol.directory.NodeDirectory;
import io.omnipaxos.internal.protocol.directory.NodeInfo;
import io.omnipaxos.spring.actuate.ActionDescription;
import io.omnipaxos.spring.node.Standby;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** An operator's request to put a node on standby or to resume it, which any node accepts. */
final class StandbyAction {

    private static final String STANDBY = "standby";
    private static final String RESUME = "resume-node";

    private StandbyAction() {}

    /** A node in another action is a mistake too: the operator expects that only this node is affected. */
    static boolean concerns(@Nullable String action, @Nullable String node) {
        return STANDBY.equals(action) || RESUME.equals(action) || node != null;
    }

    /** @param hasOtherTarget whether another field may have been meant to name the node */
    static CompletableFuture<ActionDescription> begin(
            @Nullable Standby standby,
            NodeDirectory nodes,
            @Nullable String action,
            @Nullable String node,
            boolean hasOtherTarget)
            throws ActionRefusedException {
        if (standby == null || hasOtherTarget || !concerns(action, null)) {
            throw new ActionRefusedException(
                    400,
                    "write standby or resume-node, and only the pid or name of the node, as in {\"action\":\"standby\",\"node\":2}");
        }
        long pid = node == null ? standby.ownPid() : find(nodes, node.strip());
        String label = "node " + nodes.label(pid);
        if (RESUME.equals(action)) {
            return JobActions.explained(standby.resume(pid))
                    .thenApply(resumed -> ActionDescription.done(RESUME, label + " is not on standby any more"));
        }
        return JobActions.explained(standby.begin(pid))
                .thenApply(left -> left
                        ? ActionDescription.done(STANDBY, label + " is on standby, and its work has left")
                        : ActionDescription.continues(
                                STANDBY,
                                label
                                        + " is on standby, but still has work that is running, or that no other node can take;"
                                        + " repeat the action to wait"));
    }

    private static long find(NodeDirectory nodes, String node) throws ActionRefusedException {
        List<NodeInfo> members = nodes.members();
        List<NodeInfo> found = members.stream()
                .filter(member -> Long.toString(member.pid()).equals(node)
                        || member.name().equalsIgnoreCase(node))
                .toList();
        if (found.size() != 1) {
            throw new ActionRefusedException(
                    found.isEmpty() ? 404 : 409,
                    (found.isEmpty() ? "no member" : "more than one member") + " has the pid or name '"
                            + ActionParameters.shortened(node) + "'; the members are "
                            + members.stream()
                                    .map(member -> nodes.label(member.pid()))
                                    .toList());
        }
        return found.getFirst().pid();
    }
}
