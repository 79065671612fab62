package io.omnipaxos.internal.operations.overview;

import io.omnipaxos.internal.operations.overview.Nodes.Member;
import io.omnipaxos.internal.operations.overview.Problem.Kind;
import io.omnipaxos.internal.operations.overview.Problem.Severity;
import io.omnipaxos.internal.spring.node.ComponentProblem;
import io.omnipaxos.node.NodeStatus;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The problems of the cluster, and those of the node that responds. */
final class NodeProblems {

    private NodeProblems() {}

    /** @param session why this node cannot hold names or locks, or null */
    static List<Problem> ofCluster(
            NodeStatus status, boolean embedded, List<Member> members, @Nullable String session, Node self) {
        List<Problem> problems = new ArrayList<>();
        if (status.state() != NodeStatus.State.RUNNING) {
            String failure = status.failure();
            return List.of(cluster(Severity.ERROR, failure == null ? "this node is not running" : failure, self));
        }
        if (status.leader() == null) {
            String advice =
                    embedded ? withoutRecovery(status.cluster().advice()) : "Check the connection to the database";
            problems.add(cluster(
                    Severity.ERROR,
                    "no leader is known, so no leader-only work starts" + (advice == null ? "" : ". " + advice),
                    null));
        } else if (embedded && status.cluster().advice() != null) {
            problems.add(cluster(Severity.WARNING, status.cluster().advice(), self));
        }
        Stream.of(status.cluster().conflict(), session)
                .flatMap(Stream::ofNullable)
                .forEach(message -> problems.add(cluster(Severity.ERROR, message, self)));
        String features = status.features().message();
        if (features != null) {
            problems.add(cluster(Severity.WARNING, features, null));
        }
        if (embedded) {
            String withoutVote = status.withoutVote();
            if (withoutVote != null) {
                problems.add(cluster(Severity.WARNING, "it has no vote: " + withoutVote, self));
            }
            String message = "it does not respond" + quorum(status, members);
            members.stream()
                    .filter(member -> !member.reachable())
                    .forEach(member ->
                            problems.add(cluster(Severity.WARNING, message, new Node(member.pid(), member.name()))));
        }
        return List.copyOf(problems);
    }

    /** A recovery loses data, so a page that is open during each outage must not suggest it. */
    private static @Nullable String withoutRecovery(@Nullable String advice) {
        return advice == null
                ? null
                : advice.replaceFirst(
                        "If (the quorum is lost|no node has data|all data is lost).*",
                        "Only if nodes are lost for good, read cluster.advice at the endpoint");
    }

    private static String quorum(NodeStatus status, List<Member> members) {
        long available = members.stream()
                .filter(member -> member.pid() == status.pid() ? status.withoutVote() == null : member.reachable())
                .count();
        int needed = Math.max(
                status.configuration().quorums().read(),
                status.configuration().quorums().write());
        String count = ". Only " + available + " of " + members.size() + " nodes are available";
        if (available == needed) {
            return count + ": one more failure loses the quorum";
        }
        return available < needed ? count + ", and a quorum needs " + needed : "";
    }

    static Problem cluster(Severity severity, String message, @Nullable Node node) {
        return Problem.of(Kind.CLUSTER, severity, message, null).onNode(node);
    }

    static Optional<Problem> ofStandby(Member member) {
        return Optional.ofNullable(member.standby())
                .map(standby -> Problem.of(
                                Kind.NODE_STANDBY,
                                Severity.WARNING,
                                standby.workLeft()
                                        ? "it is on standby until it is resumed or restarted"
                                        : "it is on standby, but has work that is running, or that no other node can take",
                                Instant.parse(standby.since()))
                        .onNode(new Node(member.pid(), member.name())));
    }

    static Problem ofComponent(ComponentProblem component, Node self) {
        String message = component.message();
        Problem problem = switch (component.kind()) {
            case FAILED_COMPONENT -> Problem.of(Kind.LISTENER_FAILED, Severity.ERROR, message, null);
            case STOPPED_COMPONENT -> Problem.of(Kind.LISTENER_STOPPED, Severity.WARNING, message, null);
            case FAILING_TASK -> Problem.of(Kind.TASK_FAILING, Severity.ERROR, message, null);
            case STUCK_TASK -> Problem.of(Kind.TASK_STUCK, Severity.ERROR, message, null);
            case BLOCKING_CALLBACK -> Problem.of(Kind.CALLBACK_OVERDUE, Severity.ERROR, message, null);
            case INTERRUPTED_CALLBACK -> Problem.of(Kind.CALLBACK_OVERDUE, Severity.WARNING, message, null);
        };
        return problem.onNode(self);
    }
}
