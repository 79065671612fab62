package io.omnipaxos.internal.spring.candidacy;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.internal.spring.candidacy.FailbackPolicy.Decision;
import io.omnipaxos.internal.spring.candidacy.FailbackPolicy.View;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongConsumer;

/** Policies with a delay of ten seconds that share their records. Time advances in seconds, and node 1 leads first. */
final class PolicyCluster {

    final Map<String, List<Long>> records = new TreeMap<>();
    final Map<Long, String> reasons = new TreeMap<>();
    final Set<Long> unhealthy = new HashSet<>();
    final Set<Long> up = new TreeSet<>();
    final Set<List<Long>> cut = new HashSet<>();

    /** Reachable nodes whose policy does not run. */
    final Set<Long> inactive = new HashSet<>();

    LongConsumer beforeMove = successor -> {};
    Ballot leader = Ballot.NONE;
    boolean busy;
    long now;
    int writes;
    int moves;

    private final Map<Long, FailbackPolicy> policies = new TreeMap<>();
    private final int[] priorities;

    PolicyCluster(int... priorities) {
        this.priorities = priorities;
        for (long pid = 1; pid <= priorities.length; pid++) {
            restart(pid);
        }
        elect(1);
    }

    void restart(long pid) {
        up.add(pid);
        policies.put(
                pid, new FailbackPolicy(pid, priorities[(int) pid - 1], Duration.ofSeconds(10), Duration.ofSeconds(1)));
    }

    void elect(long pid) {
        leader = new Ballot(1, leader.n() + 1, priorities[(int) pid - 1], pid);
    }

    void transfer(long pid) {
        records.put(FailbackPolicy.CHOICE, List.of(pid, leader.n()));
        elect(pid);
    }

    /** Returns the leader afterwards. */
    long run(int seconds) {
        for (int second = 0; second < seconds; second++) {
            now++;
            up.stream().filter(pid -> !inactive.contains(pid)).forEach(this::step);
        }
        return leader.pid();
    }

    long secondsUntilMove() {
        long began = now;
        int before = moves;
        while (moves == before && now - began < 10_000) {
            run(1);
        }
        return now - began;
    }

    boolean reaches(long from, long to) {
        return up.contains(to) && !cut.contains(List.of(from, to));
    }

    private void step(long pid) {
        Set<Long> reached = new TreeSet<>(up);
        reached.removeIf(peer -> peer == pid || !reaches(pid, peer));
        View view = new View(
                Duration.ofSeconds(now).toNanos(),
                leader,
                leader.pid() == pid ? leader.n() : 0,
                !unhealthy.contains(pid),
                reached,
                Map.copyOf(records));
        Decision decision = policies.get(pid).next(view);
        reasons.put(pid, decision.reason());
        writes += decision.writes().size();
        records.putAll(decision.writes());
        records.values().removeIf(List::isEmpty);
        if (decision.successor() != 0 && !busy) {
            beforeMove.accept(decision.successor());
            records.putAll(view.attempt(decision.successor()));
            elect(decision.successor());
            moves++;
        }
    }
}
