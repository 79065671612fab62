package io.omnipaxos.sample.demo.playground;

import io.omnipaxos.sample.demo.playground.WatchedRun.Dot;
import io.omnipaxos.simulation.Scenario;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Checks the sentences of a preset's caption against a whole run. An unknown sentence is false. */
final class CaptionCheck {

    private static final long RUN_MILLIS = 20_000;
    private static final long FIRST_LEADER = 5;

    private final Scenario scenario;
    private final List<Frame> frames = new ArrayList<>();
    private final List<Dot> messages = new ArrayList<>();
    private final Map<Pattern, Predicate<MatchResult>> statements = new LinkedHashMap<>();

    CaptionCheck(Scenario scenario) {
        this.scenario = scenario;
        new WatchedRun(scenario, new Priorities(List.of()), (name, data) -> switch (data) {
                    case Frame frame -> frames.add(frame);
                    case Dot message -> messages.add(message);
                    default -> true;
                })
                .run(0, RUN_MILLIS);
        addStatementsOnFaults();
        addStatementsOnLeases();
        addStatementsOnElections();
    }

    boolean isTrue(String sentence) {
        return statements.entrySet().stream().anyMatch(statement -> {
            Matcher parts = statement.getKey().matcher(sentence);
            return parts.matches() && statement.getValue().test(parts);
        });
    }

    private void addStatementsOnFaults() {
        add(
                "Node # crashes at TIME",
                parts -> first(frame -> node(frame, number(parts, 1)).state().equals("down")) == millis(parts, 2));
        add(
                "At TIME node # returns as a follower",
                parts -> first(frame -> node(frame, number(parts, 2)).state().equals("down")) < millis(parts, 1)
                        && from(millis(parts, 1))
                                .map(frame -> node(frame, number(parts, 2)))
                                .allMatch(node -> node.state().equals("up") && !node.believes()));
        add(
                "From TIME, only node # reaches a quorum",
                parts -> from(millis(parts, 1))
                        .allMatch(frame -> frame.nodes().stream()
                                .allMatch(node -> (reachedBy(frame, node.pid())
                                                >= frame.quorums().read())
                                        == (node.pid() == number(parts, 2)))));
        add(
                "From TIME, node # cannot reach node #",
                parts -> from(millis(parts, 1))
                        .allMatch(frame -> frame.cuts().contains(List.of(number(parts, 2), number(parts, 3)))));
        add(
                "Node # is isolated from TIME to TIME",
                parts -> from(0).allMatch(frame -> (reachedBy(frame, number(parts, 1)) == 1)
                        == (frame.at() >= millis(parts, 2) && frame.at() < millis(parts, 3))));
        add(
                "Node # misses some entries",
                parts -> from(firstFault())
                        .anyMatch(frame -> node(frame, number(parts, 1)).accepted()
                                < node(frame, FIRST_LEADER).decided()));
        add(
                "The messages of node # take TIME",
                parts -> messages.stream()
                        .anyMatch(message -> message.from() == number(parts, 1)
                                && message.until() - message.at() >= millis(parts, 2)));
    }

    private void addStatementsOnLeases() {
        add(
                "The nodes elect node # and grant it a lease",
                parts -> node(frames.getLast(), number(parts, 1)).leads());
        add("Node # takes over at TIME", parts -> leadsForGoodAt(number(parts, 1)) == millis(parts, 2));
        add("Node # keeps the lease", parts -> leadsForGoodAt(number(parts, 1)) < firstFault());
        add(
                "At most one node holds the lease",
                parts -> from(0).allMatch(frame ->
                        frame.nodes().stream().filter(Frame.Node::leads).count() <= 1));
        add("Its successor waits for the lease to expire", parts -> {
            Witness witness = new Witness(scenario);
            witness.advanceTo(firstFault());
            boolean wasGranted =
                    witness.nodes(pid -> witness.grants(pid, FIRST_LEADER)).size() > 2;
            witness.advanceTo(successorElectedAt());
            return wasGranted
                    && witness.nodes(pid -> witness.grants(pid, FIRST_LEADER)).size() < 2;
        });
        add(
                "Its log is rejected, so no node takes over",
                parts -> successorElectedAt() > RUN_MILLIS
                        && frames.getLast().reason().contains("cannot win, because its log is behind"));
    }

    private void addStatementsOnElections() {
        add(
                "Other nodes raise the term first",
                parts -> candidates(firstFault()).findFirst().orElseThrow() != lastLeader());
        add("No other node raises the term", parts -> candidates(firstFault()).allMatch(pid -> pid == lastLeader()));
        add("Node # deposes node # (?:with a higher term|in turn)", parts -> {
            long deposed = number(parts, 2);
            long ledAt = first(frame -> node(frame, deposed).leads());
            return candidates(ledAt).findFirst().orElseThrow() == number(parts, 1)
                    && !node(frames.getLast(), deposed).leads();
        });
        add(
                "Node # never learns of it",
                parts -> from(firstFault())
                        .allMatch(frame -> node(frame, number(parts, 1)).believes()));
        add(
                "Node # steps down first",
                parts -> from(successorElectedAt())
                        .noneMatch(frame -> node(frame, number(parts, 1)).believes()));
        add(
                "Nodes # and # are both elected until TIME",
                parts -> successorElectedAt() < millis(parts, 3)
                        && from(successorElectedAt())
                                .allMatch(frame -> (node(frame, number(parts, 1))
                                                        .believes()
                                                && node(frame, number(parts, 2)).believes())
                                        == (frame.at() < millis(parts, 3))));
        add("Node # wins before the (vote|promise) of node # arrives", parts -> {
            List<Dot> late = messages.stream()
                    .filter(message -> message.at() > firstFault()
                            && message.kind().equals(parts.group(2))
                            && message.from() == number(parts, 3)
                            && message.to() == number(parts, 1))
                    .toList();
            return !late.isEmpty()
                    && late.stream().allMatch(message -> message.until() > leadsForGoodAt(number(parts, 1)));
        });
    }

    /** In a form, # stands for a number, and TIME for seconds. */
    private void add(String form, Predicate<MatchResult> isTrue) {
        statements.put(FactCheck.pattern(form.replace("TIME", "([\\d.]+) s") + "\\."), isTrue);
    }

    /** Returns from when on a node holds the lease without interruption, which is after the run if it does not. */
    private long leadsForGoodAt(long pid) {
        return from(0).filter(frame -> !node(frame, pid).leads())
                        .toList()
                        .getLast()
                        .at()
                + WatchedRun.FRAME_MILLIS;
    }

    private long successorElectedAt() {
        return first(frame -> frame.at() >= firstFault()
                && frame.nodes().stream().anyMatch(node -> node.believes() && node.pid() != FIRST_LEADER));
    }

    /** Returns the nodes that vote for themselves after a time, in the order in which they do. */
    private Stream<Long> candidates(long after) {
        return from(after)
                .flatMap(frame -> frame.nodes().stream()
                        .filter(node -> node.vote() && node.owner() == node.pid())
                        .map(Frame.Node::pid));
    }

    private long lastLeader() {
        return frames.getLast().nodes().stream()
                .filter(Frame.Node::leads)
                .findFirst()
                .orElseThrow()
                .pid();
    }

    private long firstFault() {
        return scenario.plan().getFirst().atMillis();
    }

    private long first(Predicate<Frame> condition) {
        return from(0).filter(condition).mapToLong(Frame::at).findFirst().orElse(Long.MAX_VALUE);
    }

    private Stream<Frame> from(long millis) {
        return frames.stream().filter(frame -> frame.at() >= millis);
    }

    private static long reachedBy(Frame frame, long pid) {
        return frame.nodes().stream()
                .filter(other -> !frame.cuts().contains(List.of(pid, other.pid())))
                .count();
    }

    private static Frame.Node node(Frame frame, long pid) {
        return frame.nodes().get((int) pid - 1);
    }

    private static long number(MatchResult parts, int group) {
        return Long.parseLong(parts.group(group));
    }

    private static long millis(MatchResult parts, int group) {
        return Math.round(1000 * Double.parseDouble(parts.group(group)));
    }
}
