package io.omnipaxos.sample.demo.playground;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.simulation.SimulationSettings;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.regex.MatchResult;
import java.util.stream.Stream;

/** Holds explanations against what a {@link Witness} sees afterwards. The plan must have no further actions. */
final class Forecasts {

    /** In simulated time. */
    static final Duration LONGEST_WAIT = SimulationSettings.ELECTION_TIMEOUT.multipliedBy(10);

    private static final Duration LONGEST_LEASE = SimulationSettings.ELECTION_TIMEOUT.multipliedBy(2);

    private record Forecast(Duration madeAt, BooleanSupplier condition) {}

    private record Follower(long pid, Ballot leader) {}

    private final Witness witness;

    /** Conditions that must come true, by statement. */
    private final Map<String, Forecast> waits = new HashMap<>();

    /** Conditions that must stay true, by statement. */
    private final Map<String, Forecast> lasting = new HashMap<>();

    /** When a node was first said to follow, since it last answered its leader. */
    private final Map<Follower, Duration> followers = new HashMap<>();

    private long confirmed;

    Forecasts(Witness witness) {
        this.witness = witness;
    }

    /** Checks the earlier explanations against the present, and notes what this one predicts. */
    void check(String explanation) {
        witness.takeAnswers().forEach(this::checkFollower);
        confirmed += waits.size() + lasting.size();
        waits.values().removeIf(wait -> wait.condition().getAsBoolean());
        confirmed -= waits.size();
        waits.forEach((statement, wait) -> assertThat(witness.now().minus(wait.madeAt()))
                .as("the wait of \"%s\"", statement)
                .isLessThan(LONGEST_WAIT));
        lasting.forEach((statement, forecast) -> assertThat(forecast.condition().getAsBoolean())
                .as("\"%s\", said at %s", statement, forecast.madeAt())
                .isTrue());
        noteFollowers(explanation);
        noteWaits(explanation);
        noteLastingStates(explanation);
    }

    /** Returns how often a forecast has proved true. */
    long confirmed() {
        return confirmed;
    }

    private void checkFollower(Witness.Answer answer) {
        Follower follower = new Follower(answer.follower(), answer.leader());
        Duration saidAt = followers.get(follower);
        if (saidAt != null && answer.askedAt().compareTo(saidAt) > 0) {
            followers.remove(follower);
            // A timeout or another node's message may have come first.
            if (answer.unchangedSince().compareTo(saidAt) <= 0) {
                assertThat(answer.granted())
                        .as("whether %s, said at %s, accepts the next heartbeat", follower, saidAt)
                        .isTrue();
                confirmed++;
            }
        }
    }

    private void noteFollowers(String explanation) {
        find("Node # leads because [^:]+: NODES", explanation).forEach(parts -> {
            Ballot leader = witness.election(subject(parts)).leader();
            FactCheck.pids(parts, 2).forEach(pid -> followers.putIfAbsent(new Follower(pid, leader), witness.now()));
        });
    }

    private void noteWaits(String explanation) {
        find("Node # [a-z ]+, but its lease still runs", explanation)
                .forEach(parts -> note(waits, parts, () -> !acts(subject(parts)) || isFollowed(subject(parts))));
        find("Node # [a-z ]+, but its lease has not expired on NODES", explanation)
                .forEach(parts -> note(
                        waits,
                        parts,
                        () -> acts(subject(parts))
                                || !FactCheck.pids(parts, 2).stream()
                                        .allMatch(pid -> witness.grants(pid, subject(parts)))));
        find("still follows? node #", explanation)
                .forEach(parts -> note(
                        waits,
                        parts,
                        () -> acts(subject(parts))
                                || !contenders().stream().allMatch(pid -> witness.follows(pid, subject(parts)))));
        find("Node # reaches a quorum and is elected in (?:ballot|term) #", explanation)
                .forEach(parts -> {
                    // Only a node that leaves this ballot later explains why the elected node never acts.
                    Ballot ballot = witness.election(subject(parts)).leader();
                    List<Long> backers =
                            witness.nodes(pid -> witness.reaches(subject(parts), pid) && !witness.rejects(pid, ballot));
                    note(
                            waits,
                            parts,
                            () -> acts(subject(parts))
                                    || backers.stream().anyMatch(pid -> witness.rejects(pid, ballot)));
                });
        find("A node takes over once", explanation).forEach(parts -> note(waits, parts, this::anyActs));
        find("A node becomes a candidate once", explanation).forEach(parts -> {
            List<Long> contenders = contenders();
            List<Ballot> before = promisesOf(contenders);
            note(waits, parts, () -> anyActs() || !promisesOf(contenders).equals(before));
        });
    }

    private void noteLastingStates(String explanation) {
        find("No node (?:reaches a quorum|can act until)", explanation)
                .forEach(parts -> note(lasting, parts, () -> !anyActs()));
        find("NODES (?:has|have) been deposed", explanation).forEach(parts -> {
            List<Ballot> deposed = promisesOf(FactCheck.pids(parts, 1));
            Duration leaseEnd = witness.now().plus(LONGEST_LEASE);
            note(
                    lasting,
                    parts,
                    () -> witness.now().compareTo(leaseEnd) < 0
                            || promisesOf(witness.leaseHolders()).stream().noneMatch(deposed::contains));
        });
    }

    private void note(Map<String, Forecast> forecasts, MatchResult statement, BooleanSupplier condition) {
        forecasts.putIfAbsent(statement.group(), new Forecast(witness.now(), condition));
    }

    private boolean acts(long pid) {
        return witness.leaseHolders().contains(pid);
    }

    private boolean anyActs() {
        return !witness.leaseHolders().isEmpty();
    }

    private boolean isFollowed(long leader) {
        return witness.hasQuorum(leader, pid -> witness.isInStep(pid, leader));
    }

    private List<Long> contenders() {
        return witness.nodes(witness::reachesQuorum);
    }

    private List<Ballot> promisesOf(List<Long> pids) {
        return pids.stream().map(witness::promise).toList();
    }

    private static Stream<MatchResult> find(String form, String explanation) {
        return FactCheck.pattern(form).matcher(explanation).results();
    }

    private static long subject(MatchResult parts) {
        return Long.parseLong(parts.group(1));
    }
}
