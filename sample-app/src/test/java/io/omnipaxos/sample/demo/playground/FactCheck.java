package io.omnipaxos.sample.demo.playground;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.internal.protocol.election.TermBallots;
import io.omnipaxos.internal.protocol.election.VotingElection;
import io.omnipaxos.node.ElectionAlgorithm;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads an explanation sentence by sentence, and checks each statement with a {@link Witness}. An unknown sentence fails. */
final class FactCheck {

    private static final Pattern NUMBER = Pattern.compile("\\d+");
    private static final Map<String, Pattern> PATTERNS = new ConcurrentHashMap<>();

    private final Witness witness;
    private final Map<Pattern, Predicate<MatchResult>> statements = new LinkedHashMap<>();

    /** The node that "it" refers to. */
    private long subject;

    FactCheck(Witness witness) {
        this.witness = witness;
        addStatementsWithLease();
        addStatementsOnQuorums();
        addStatementsOnElections();
    }

    void check(String explanation) {
        assertThat(explanation.matches("Node \\d+ (leads because|[a-z ]+, but its lease still runs).*"))
                .as("whether it names a holder of the lease")
                .isEqualTo(!witness.leaseHolders().isEmpty());
        for (String sentence : explanation.split("(?<=\\.) ", -1)) {
            Pattern form = statements.keySet().stream()
                    .filter(each -> each.matcher(sentence).matches())
                    .findFirst()
                    .orElseThrow(() -> new AssertionError("unknown sentence: " + sentence));
            Matcher parts = form.matcher(sentence);
            assertThat(parts.matches() && statements.get(form).test(parts))
                    .as(sentence)
                    .isTrue();
        }
    }

    private void addStatementsWithLease() {
        add(
                "Node # leads because it reaches a quorum that has promised its ballot #: NODES",
                parts -> is(ElectionAlgorithm.BALLOT) && leads(parts));
        add(
                "Node # leads because it won term # and reaches a quorum that follows it: NODES",
                parts -> !is(ElectionAlgorithm.BALLOT) && leads(parts));
        add(
                "Node # ([a-z ]+), but its lease still runs",
                parts -> witness.leaseHolders().contains(subject(parts)) && isHindered(subject, parts.group(2)));
        add(
                "A successor must wait until the lease ends",
                parts -> witness.leaseHolders().equals(List.of(subject)));
        add("No other node reaches a quorum", parts -> contenders().equals(List.of(subject)));
        add(
                "NODES (?:is|are) cut off from it, but cannot win while the lease granted by NODES runs",
                parts -> areGrantors(pids(parts, 2))
                        && pids(parts, 1).stream()
                                .allMatch(pid -> !witness.reaches(pid, subject) && needsOneOf(pid, pids(parts, 2))));
        add(
                "NODES (?:has|have) not learned of (?:ballot|term) #, but cannot act without a lease",
                parts -> isElectedWith(number(parts, 2))
                        && pids(parts, 1).stream()
                                .allMatch(pid -> witness.follows(pid, pid)
                                        && ballotOf(subject).isAbove(witness.promise(pid))
                                        && !witness.leaseHolders().contains(pid)));
        add(
                "Node # ([a-z ]+), but its lease has not expired on NODES",
                parts -> isHindered(subject(parts), parts.group(2)) && areGrantors(pids(parts, 3)));
        add(
                "No other node can win until it has",
                parts -> contenders().stream()
                        .allMatch(pid ->
                                pid == subject || !witness.hasQuorum(pid, other -> !witness.grants(other, subject))));
    }

    private void addStatementsOnQuorums() {
        add(
                "No node reaches a quorum, which both an election and a lease require",
                parts -> contenders().isEmpty());
        add(
                "NODES (?:is|are) (starting|down|paused|stopped)",
                parts -> pids(parts, 1)
                        .equals(witness.nodes(pid -> witness.condition(pid).equals(parts.group(2)))));
        add(
                "Too few nodes may vote",
                parts -> contenders().stream().noneMatch(pid -> witness.hasQuorum(pid, this::mayVote)));
        add(
                "NODES (?:has|have) not been admitted to the cluster yet",
                parts -> pids(parts, 1).equals(witness.nodes(pid -> witness.isRunning(pid) && !mayVote(pid))));
        add(
                "NODES (?:was|were) elected earlier, but cannot act without a quorum",
                parts -> pids(parts, 1).stream()
                        .allMatch(pid -> witness.follows(pid, pid) && isHindered(pid, "reaches no quorum")));
        add("Only node # reaches a quorum", parts -> contenders().equals(List.of(subject(parts))));
        add("NODES reach a quorum", parts -> contenders().equals(pids(parts, 1)));
        add("Node # cannot win, because its log is behind that of NODES", parts -> comparesLogs() && isOutdated(parts));
        add("Node # can win, although its log is behind that of NODES", parts -> !comparesLogs() && isOutdated(parts));
        add(
                "(?:It still follows|They still follow) node #, which ([a-z ]+)",
                parts -> isHindered(subject(parts), parts.group(2))
                        && contenders().stream().allMatch(pid -> witness.follows(pid, subject)));
    }

    private void addStatementsOnElections() {
        add(
                "Node # reaches a quorum and is elected in (?:ballot|term) #",
                parts -> hasBackers(subject(parts)) && isElectedWith(number(parts, 2)));
        add("It must first collect the promises of a quorum", parts -> !witness.isPrepared(subject));
        add(
                "Its log is behind that of NODES, so it first fetches the newest log of a quorum",
                parts -> !witness.isPrepared(subject) && pids(parts, 1).equals(aheadOfSubject()));
        add(
                "It may act once a quorum has accepted its log and granted the lease",
                parts -> witness.isPrepared(subject));
        add(
                "NODES (?:has|have) (been deposed by a higher (?:ballot|term))",
                parts -> pids(parts, 1).stream().allMatch(pid -> isHindered(pid, "has " + parts.group(2))));
        add(
                "Node # ([a-z ]+), but its keep-alives still reset the timeout of NODES",
                parts -> isHindered(subject(parts), parts.group(2))
                        && pids(parts, 3).stream()
                                .allMatch(pid -> witness.arrives(subject, pid)
                                        && witness.follows(pid, subject)
                                        && !witness.rejects(pid, ballotOf(subject))));
        add(
                "No node can act until a link or a node changes",
                parts -> is(ElectionAlgorithm.RAFT) || is(ElectionAlgorithm.EPOCH));
        add(
                "NODES compete for the votes of term #",
                parts -> pids(parts, 1).stream().allMatch(pid -> candidateTerm(pid) == number(parts, 2)));
        add(
                "Node # is a candidate in term # and must receive # votes",
                parts -> candidateTerm(subject(parts)) == number(parts, 2)
                        && witness.status(subject).configuration().quorums().read() == number(parts, 3));
        add(
                "NODES (?:has|have) voted for it",
                parts -> pids(parts, 1).equals(witness.nodes(pid -> {
                    Ballot promise = witness.promise(pid);
                    return promise.equals(TermBallots.vote(promise.configurationId(), candidateTerm(subject), subject));
                })));
        add(
                "A node takes over once a quorum answers its heartbeats and reports no working leader",
                parts -> is(ElectionAlgorithm.BALLOT) && noneHasStood());
        add(
                "A node becomes a candidate once its random timeout ends",
                parts -> (is(ElectionAlgorithm.RAFT) || is(ElectionAlgorithm.EPOCH)) && noneHasStood());
        add(
                "A node becomes a candidate once its random timeout ends and it wins a pre-vote",
                parts -> is(ElectionAlgorithm.RAFT_CHECKED) && noneHasStood());
    }

    private void add(String form, Predicate<MatchResult> isTrue) {
        statements.put(pattern(form + "\\."), isTrue);
    }

    /** In a form, # stands for a number, and NODES for a list of nodes. */
    static Pattern pattern(String form) {
        return PATTERNS.computeIfAbsent(
                form,
                _ -> Pattern.compile(form.replace("#", "(\\d+)")
                        .replace("NODES", "([Nn]ode \\d+|[Nn]odes \\d+(?:, \\d+)* and \\d+)")));
    }

    private boolean leads(MatchResult parts) {
        List<Long> followers = pids(parts, 3);
        return witness.leaseHolders().contains(subject(parts))
                && isElectedWith(number(parts, 2))
                && followers.equals(
                        witness.nodes(pid -> witness.reaches(subject, pid) && witness.isInStep(pid, subject)))
                && followers.size()
                        >= witness.status(subject).configuration().quorums().write();
    }

    private boolean isHindered(long pid, String obstacle) {
        return switch (obstacle) {
            case "reaches no quorum" -> witness.isRunning(pid) && !witness.reachesQuorum(pid);
            case "is no longer elected" -> witness.isRunning(pid) && !witness.follows(pid, pid);
            case "reaches too few followers" -> !witness.hasQuorum(pid, other -> witness.isInStep(other, pid));
            case "has been deposed by a higher ballot" -> is(ElectionAlgorithm.BALLOT) && isDeposed(pid);
            case "has been deposed by a higher term" -> !is(ElectionAlgorithm.BALLOT) && isDeposed(pid);
            default -> obstacle.equals("is " + witness.condition(pid));
        };
    }

    private boolean isDeposed(long pid) {
        if (!witness.follows(pid, pid)) {
            return witness.promise(pid).pid() == pid && witness.rejects(pid, witness.promise(pid));
        }
        return witness.reachesQuorum(pid) && !hasBackers(pid);
    }

    private boolean hasBackers(long elected) {
        return witness.hasQuorum(elected, other -> !witness.rejects(other, ballotOf(elected)));
    }

    private boolean isOutdated(MatchResult parts) {
        return needsOneOf(subject(parts), pids(parts, 2)) && pids(parts, 2).equals(aheadOfSubject());
    }

    private boolean needsOneOf(long pid, List<Long> others) {
        return witness.reachesQuorum(pid) && !witness.hasQuorum(pid, other -> !others.contains(other));
    }

    private List<Long> aheadOfSubject() {
        return witness.nodes(pid -> witness.reaches(subject, pid) && witness.isBehind(subject, pid));
    }

    private boolean areGrantors(List<Long> pids) {
        return pids.stream().allMatch(pid -> witness.grants(pid, subject));
    }

    private boolean isElectedWith(long number) {
        return witness.follows(subject, subject) && ballotOf(subject).n() == number;
    }

    private boolean mayVote(long pid) {
        return witness.status(pid).withoutVote() == null;
    }

    private boolean noneHasStood() {
        return contenders().stream()
                .noneMatch(pid -> (witness.follows(pid, pid) && canAct(pid)) || candidateTerm(pid) > 0);
    }

    private boolean canAct(long elected) {
        return witness.hasQuorum(elected, other -> mayVote(other) && !witness.rejects(other, ballotOf(elected)));
    }

    private long candidateTerm(long pid) {
        return witness.election(pid) instanceof VotingElection voting && voting.isCandidate() ? voting.term() : 0;
    }

    private Ballot ballotOf(long pid) {
        return witness.election(pid).leader();
    }

    private List<Long> contenders() {
        return witness.nodes(witness::reachesQuorum);
    }

    private boolean comparesLogs() {
        return is(ElectionAlgorithm.RAFT) || is(ElectionAlgorithm.RAFT_CHECKED);
    }

    private boolean is(ElectionAlgorithm algorithm) {
        return witness.algorithm() == algorithm;
    }

    /** Makes the first node of a sentence the subject, and returns it. */
    private long subject(MatchResult parts) {
        subject = number(parts, 1);
        return subject;
    }

    private static long number(MatchResult parts, int group) {
        return Long.parseLong(parts.group(group));
    }

    static List<Long> pids(MatchResult parts, int group) {
        return NUMBER.matcher(parts.group(group))
                .results()
                .map(pid -> Long.valueOf(pid.group()))
                .toList();
    }
}
