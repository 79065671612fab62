package io.omnipaxos.sample.demo.playground;

import io.omnipaxos.internal.protocol.election.TermBallots;
import io.omnipaxos.node.ElectionAlgorithm;
import io.omnipaxos.sample.demo.playground.NodeFacts.Condition;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.util.StringUtils;

/** Explains why a node leads at one moment, or why none does. It sees only the state of the nodes, not the plan that led to it. */
final class Explanation {

    private final ElectionAlgorithm algorithm;
    private final List<NodeFacts> nodes;

    /** The nodes that reach a quorum. */
    private final List<NodeFacts> contenders;

    Explanation(ElectionAlgorithm algorithm, List<NodeFacts> nodes) {
        this.algorithm = algorithm;
        this.nodes = nodes;
        this.contenders = select(NodeFacts::reachesQuorum);
    }

    /** Returns the first reason that applies. Each one relies on those before it not applying. */
    String text() {
        return leaseHolder()
                .or(this::noQuorum)
                .or(this::tooFewVoters)
                .or(this::electedWithoutLease)
                .or(this::standstill)
                .or(this::runningGrants)
                .orElseGet(() -> whoReachesQuorum() + " " + whyNoneIsElected() + deposedLeaders() + cutOffLeaders());
    }

    // a node holds the lease

    private Optional<String> leaseHolder() {
        return nodes.stream()
                .filter(NodeFacts::holdsLease)
                .findFirst()
                .map(holder -> obstacleOf(holder)
                        .map(obstacle -> "Node " + holder.pid() + " " + obstacle
                                + ", but its lease still runs. A successor must wait until the lease ends.")
                        .orElseGet(() -> whyItLeads(holder) + rivalsOf(holder) + formerLeaders(holder)));
    }

    private String whyItLeads(NodeFacts leader) {
        String cause = algorithm == ElectionAlgorithm.BALLOT
                ? "reaches a quorum that has promised its " + round(leader)
                : "won " + round(leader) + " and reaches a quorum that follows it";
        return "Node " + leader.pid() + " leads because it " + cause + ": " + names(followersOf(leader)) + ".";
    }

    private String rivalsOf(NodeFacts leader) {
        if (contenders.size() == 1 && nodes.size() > 1) {
            return " No other node reaches a quorum.";
        }
        List<NodeFacts> rivals =
                select(node -> node.reachesQuorum() && !node.reaches(leader) && isBlockedByGrants(node, leader));
        return rivals.isEmpty()
                ? ""
                : " " + subject(rivals, "is", "are") + " cut off from it, but cannot win while the lease granted by "
                        + names(grantorsOf(leader)) + " runs.";
    }

    private String formerLeaders(NodeFacts leader) {
        List<NodeFacts> former =
                select(node -> node.isElected() && leader.leader().isAbove(node.leader()));
        return former.isEmpty()
                ? ""
                : " " + subject(former, "has", "have") + " not learned of " + round(leader)
                        + ", but cannot act without a lease.";
    }

    // no node holds the lease

    private Optional<String> noQuorum() {
        if (!contenders.isEmpty()) {
            return Optional.empty();
        }
        String absent = Stream.of(Condition.STARTING, Condition.DOWN, Condition.PAUSED, Condition.STOPPED)
                .map(condition -> select(node -> node.condition() == condition))
                .filter(group -> !group.isEmpty())
                .map(group -> " " + subject(group, "is", "are") + " " + conditionOf(group.get(0)) + ".")
                .collect(Collectors.joining());
        return Optional.of("No node reaches a quorum, which both an election and a lease require." + absent);
    }

    private Optional<String> tooFewVoters() {
        if (contenders.stream().anyMatch(contender -> hasQuorum(contender, NodeFacts::hasVote))) {
            return Optional.empty();
        }
        return Optional.of(
                "Too few nodes may vote. " + subject(select(node -> node.isRunning() && !node.hasVote()), "has", "have")
                        + " not been admitted to the cluster yet.");
    }

    private Optional<String> electedWithoutLease() {
        return contenders.stream()
                .filter(node ->
                        node.isElected() && hasQuorum(node, other -> other.hasVote() && !other.rejects(node.leader())))
                .max(Comparator.comparing(NodeFacts::leader))
                .map(node -> "Node " + node.pid() + " reaches a quorum and is elected in " + round(node) + ". "
                        + nextStepOf(node) + deposedLeaders());
    }

    private String nextStepOf(NodeFacts elected) {
        if (elected.isInStep()) {
            return "It may act once a quorum has accepted its log and granted the lease.";
        }
        List<NodeFacts> ahead = aheadOf(elected);
        return ahead.isEmpty()
                ? "It must first collect the promises of a quorum."
                : "Its log is behind that of " + names(ahead) + ", so it first fetches the newest log of a quorum.";
    }

    private Optional<String> standstill() {
        if (!new Standstill(algorithm, nodes).lasts()) {
            return Optional.empty();
        }
        return Optional.of(nodes.stream()
                        .filter(leader -> !keptAliveBy(leader).isEmpty())
                        .flatMap(leader -> obstacleOf(leader).stream()
                                .map(obstacle -> "Node " + leader.pid() + " " + obstacle
                                        + ", but its keep-alives still reset the timeout of "
                                        + names(keptAliveBy(leader)) + ". "))
                        .collect(Collectors.joining())
                + "No node can act until a link or a node changes.");
    }

    private Optional<String> runningGrants() {
        return nodes.stream()
                .filter(former -> !grantorsOf(former).isEmpty())
                .filter(former -> contenders.stream()
                        .allMatch(node -> node.pid() == former.pid() || isBlockedByGrants(node, former)))
                .flatMap(former -> obstacleOf(former).stream()
                        .map(obstacle -> "Node " + former.pid() + " " + obstacle + ", but its lease has not expired on "
                                + names(grantorsOf(former)) + ". No other node can win until it has."))
                .findFirst();
    }

    private String whoReachesQuorum() {
        return contenders.size() == 1
                ? "Only " + names(contenders) + " reaches a quorum."
                : subject(contenders, "reaches", "reach") + " a quorum.";
    }

    private String whyNoneIsElected() {
        if (!contenders.stream().allMatch(this::isOutdated)) {
            return progress();
        }
        String logs = contenders.stream().map(this::outdatedLog).collect(Collectors.joining(" "));
        return comparesLogs() ? logs : logs + " " + progress();
    }

    private String outdatedLog(NodeFacts node) {
        return "Node " + node.pid() + (comparesLogs() ? " cannot win, because" : " can win, although")
                + " its log is behind that of " + names(aheadOf(node)) + ".";
    }

    private String deposedLeaders() {
        List<NodeFacts> deposed = select(node -> node.reachesQuorum() && isDeposed(node));
        return deposed.isEmpty() ? "" : " " + subject(deposed, "has", "have") + " " + beenDeposed() + ".";
    }

    /** Explains a node that is shown as elected although it takes no part in the election. */
    private String cutOffLeaders() {
        List<NodeFacts> cutOff = select(node -> node.isRunning()
                && node.isElected()
                && !node.reachesQuorum()
                && contenders.stream().noneMatch(other -> other.leader().pid() == node.pid()));
        return cutOff.isEmpty()
                ? ""
                : " " + subject(cutOff, "was", "were") + " elected earlier, but cannot act without a quorum.";
    }

    private String progress() {
        return undetectedFailure().or(this::candidates).orElseGet(this::waiting);
    }

    private Optional<String> undetectedFailure() {
        return nodes.stream()
                .filter(former -> !former.reachesQuorum())
                .filter(former -> contenders.stream()
                        .allMatch(node -> node.leader().pid() == former.pid() && !node.rejects(node.leader())))
                .flatMap(former -> obstacleOf(former).stream()
                        .map(obstacle -> (contenders.size() == 1 ? "It still follows" : "They still follow") + " node "
                                + former.pid() + ", which " + obstacle + "."))
                .findFirst();
    }

    private Optional<String> candidates() {
        long term =
                contenders.stream().mapToLong(NodeFacts::candidateTerm).max().orElse(0);
        if (term == 0) {
            return Optional.empty();
        }
        List<NodeFacts> candidates = select(node -> node.reachesQuorum() && node.candidateTerm() == term);
        return Optional.of(
                candidates.size() == 1
                        ? candidacyOf(candidates.get(0))
                        : subject(candidates, "competes", "compete") + " for the votes of term " + term + ".");
    }

    private String candidacyOf(NodeFacts candidate) {
        String candidacy = "Node " + candidate.pid() + " is a candidate in term " + candidate.candidateTerm()
                + " and must receive " + candidate.quorum() + " votes.";
        if (comparesLogs() && isOutdated(candidate)) {
            return candidacy + " " + outdatedLog(candidate);
        }
        List<NodeFacts> voters = select(node -> TermBallots.isVote(node.promise())
                && node.promise().n() == candidate.candidateTerm()
                && node.promise().pid() == candidate.pid());
        return voters.isEmpty() ? candidacy : candidacy + " " + subject(voters, "has", "have") + " voted for it.";
    }

    private String waiting() {
        return switch (algorithm) {
            case BALLOT -> "A node takes over once a quorum answers its heartbeats and reports no working leader.";
            case RAFT, EPOCH -> "A node becomes a candidate once its random timeout ends.";
            case RAFT_CHECKED -> "A node becomes a candidate once its random timeout ends and it wins a pre-vote.";
        };
    }

    // facts about several nodes

    /** Returns why a node cannot renew a lease, as the predicate of a sentence, or nothing if it can. */
    private Optional<String> obstacleOf(NodeFacts node) {
        if (!node.isRunning()) {
            return Optional.of("is " + conditionOf(node));
        }
        if (!node.reachesQuorum()) {
            return Optional.of("reaches no quorum");
        }
        if (isDeposed(node)) {
            return Optional.of("has " + beenDeposed());
        }
        if (!node.isElected()) {
            return Optional.of("is no longer elected");
        }
        return followersOf(node).size() < node.quorum() ? Optional.of("reaches too few followers") : Optional.empty();
    }

    private List<NodeFacts> followersOf(NodeFacts leader) {
        return select(node -> leader.reaches(node) && leader.keepsAlive(node) && node.isInStep());
    }

    private List<NodeFacts> keptAliveBy(NodeFacts leader) {
        return select(node -> node.pid() != leader.pid() && leader.keepsAlive(node));
    }

    /** Whether a higher ballot or term has ended the leadership of a node that reaches a quorum, whether it knows that or not. */
    private boolean isDeposed(NodeFacts node) {
        if (node.isElected()) {
            return !hasQuorum(node, other -> !other.rejects(node.leader()));
        }
        // In the other elections, it may have stepped down by itself before it learned of the higher one.
        return (algorithm == ElectionAlgorithm.RAFT || algorithm == ElectionAlgorithm.EPOCH)
                && node.hasWon()
                && node.rejects(node.promise());
    }

    private List<NodeFacts> aheadOf(NodeFacts contender) {
        return select(node -> contender.reaches(node) && contender.isBehind(node));
    }

    private List<NodeFacts> grantorsOf(NodeFacts leader) {
        return select(node -> node.isRunning() && node.grantee() == leader.pid());
    }

    /** Whether every quorum that a contender reaches includes a newer log than its own. */
    private boolean isOutdated(NodeFacts contender) {
        return !hasQuorum(contender, node -> !contender.isBehind(node));
    }

    private boolean comparesLogs() {
        return algorithm == ElectionAlgorithm.RAFT || algorithm == ElectionAlgorithm.RAFT_CHECKED;
    }

    private boolean isBlockedByGrants(NodeFacts contender, NodeFacts leader) {
        return !hasQuorum(contender, node -> node.grantee() != leader.pid());
    }

    /** Whether a quorum of the nodes that a contender reaches meets a condition. */
    private boolean hasQuorum(NodeFacts contender, Predicate<NodeFacts> condition) {
        return select(condition.and(contender::reaches)).size() >= contender.quorum();
    }

    private List<NodeFacts> select(Predicate<NodeFacts> condition) {
        return nodes.stream().filter(condition).toList();
    }

    // wording

    private String round(NodeFacts elected) {
        return roundName() + " " + elected.leader().n();
    }

    private String beenDeposed() {
        return "been deposed by a higher " + roundName();
    }

    private String roundName() {
        return algorithm == ElectionAlgorithm.BALLOT ? "ballot" : "term";
    }

    private static String conditionOf(NodeFacts node) {
        return node.condition().name().toLowerCase(Locale.ROOT);
    }

    /** Returns the beginning of a sentence, such as "Nodes 1 and 2 have". */
    private static String subject(List<NodeFacts> group, String singularVerb, String pluralVerb) {
        return StringUtils.capitalize(names(group)) + " " + (group.size() == 1 ? singularVerb : pluralVerb);
    }

    /** Returns "node 1" or "nodes 1, 2 and 3" for a group that is not empty. */
    private static String names(List<NodeFacts> group) {
        List<String> pids =
                group.stream().map(node -> String.valueOf(node.pid())).toList();
        int last = pids.size() - 1;
        return last == 0
                ? "node " + pids.get(0)
                : "nodes " + String.join(", ", pids.subList(0, last)) + " and " + pids.get(last);
    }
}
