package io.omnipaxos.internal.spring.candidacy;

import io.omnipaxos.cluster.Ballot;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One node's part in a failback. A stable node with a higher priority than the leader writes a request, and the other followers
 * respond with their stable links. The leader selects a node that is linked in both directions to all members that it reaches itself.
 * Not thread-safe. The nodes share these records:
 *
 * <ul>
 *   <li>{@code node.PID}: the leader's configuration and ballot number, the requesting priority or {@link #NO_REQUEST}, and the peers.
 *   <li>{@code choice}: the successor of a requested handover, and the token that it ended.
 *   <li>{@code attempts.PRIORITY}: the number of recent failbacks. Unlike a pid in database mode, a priority survives a restart.
 * </ul>
 */
final class FailbackPolicy {

    static final String CHOICE = "choice";

    private static final String NODE = "node.";
    private static final String ATTEMPTS = "attempts.";
    private static final long NO_REQUEST = Integer.MIN_VALUE;
    private static final int MAX_DOUBLINGS = 6;
    private static final Duration MIN_PROBATION = Duration.ofMinutes(10);

    /** How long a selection must last, so that late reports and brief silences do not decide it. */
    private static final Duration CONFIRMATION = Duration.ofSeconds(2);

    private final long pid;
    private final int priority;
    private final long delay;
    private final long maxPause;
    private final Map<Long, Long> reachedSince = new TreeMap<>();
    private @Nullable View last;
    private long healthySince;
    private long leaderSince;
    private long selected;
    private long selectedSince;

    /**
     * What a node knows at one moment.
     *
     * @param token 0 unless this node leads
     */
    record View(
            long nanos,
            Ballot leader,
            long token,
            boolean healthy,
            Set<Long> reached,
            Map<String, List<Long>> records) {

        private List<Long> get(String key) {
            return records.getOrDefault(key, List.of());
        }

        private long number(String key, int index) {
            return index < get(key).size() ? get(key).get(index) : 0;
        }

        private boolean isCurrent(String key) {
            return get(key).size() > 2 && number(key, 0) == leader.configurationId() && number(key, 1) == leader.n();
        }

        private long request(long node) {
            return isCurrent(NODE + node) ? number(NODE + node, 2) : NO_REQUEST;
        }

        private boolean links(long from, long to) {
            return isCurrent(NODE + from) && get(NODE + from).lastIndexOf(to) > 2;
        }

        /** Returns the peers that request the leadership, the best first. */
        private List<Long> requesters() {
            return reached.stream()
                    .filter(node -> request(node) > leader.priority())
                    .sorted(Comparator.comparingLong(this::request)
                            .thenComparing(node -> node)
                            .reversed())
                    .toList();
        }

        /** Returns the write that counts a failback to a node. */
        Map<String, List<Long>> attempt(long node) {
            String key = ATTEMPTS + request(node);
            return Map.of(key, List.of(number(key, 0) + 1));
        }
    }

    /**
     * What a node does next.
     *
     * @param writes an empty list removes its record
     * @param successor the node to hand over to, or 0
     * @param reason why the leadership moves or stays; empty if there is nothing to report
     */
    record Decision(Map<String, List<Long>> writes, long successor, String reason) {}

    /** @param maxPause a longer time between two views shows that this process was paused */
    FailbackPolicy(long pid, int priority, Duration delay, Duration maxPause) {
        this.pid = pid;
        this.priority = priority;
        this.delay = delay.toNanos();
        this.maxPause = maxPause.toNanos();
    }

    Decision next(View view) {
        long now = view.nanos();
        View before = last == null ? view : last;
        boolean resumed = last == null || now - before.nanos() > maxPause;
        last = view;
        if (resumed || (view.token() == 0 && !view.leader().isNone())) {
            leaderSince = now;
        }
        if (resumed || !view.healthy() || !view.leader().equals(before.leader())) {
            healthySince = now;
        }
        reachedSince.keySet().removeIf(peer -> resumed || !view.reached().contains(peer));
        view.reached().forEach(peer -> reachedSince.putIfAbsent(peer, now));
        if (view.token() != 0) {
            return lead(view, obsoleteRecords(view, before));
        }
        selected = 0;
        return view.leader().isNone() ? new Decision(Map.of(), 0, "") : follow(view);
    }

    private Decision follow(View view) {
        boolean chosen = view.number(CHOICE, 0) == view.leader().pid();
        boolean preferred = view.healthy() && priority > view.leader().priority();
        long attempts = view.number(ATTEMPTS + priority, 0);
        long required = delay << Math.min(attempts, MAX_DOUBLINGS);
        // The failback in progress is already counted, but does not delay its own request.
        boolean requests =
                preferred && view.nanos() - healthySince >= (view.request(pid) == priority ? delay : required);
        List<Long> report = new ArrayList<>();
        if (!chosen && (requests || !view.requesters().isEmpty())) {
            report.addAll(
                    List.of(view.leader().configurationId(), view.leader().n(), requests ? priority : NO_REQUEST));
            reachedSince.keySet().stream().filter(peer -> isStable(peer, view)).forEach(report::add);
        }
        String reason = "";
        if (preferred && chosen) {
            reason =
                    "node " + view.leader().pid() + " keeps the leadership, because a transfer or resignation chose it";
        } else if (requests) {
            reason = "this node requests the leadership from node "
                    + view.leader().pid() + ", which needs omnipaxos.handover.failback-delay too";
        } else if (preferred) {
            reason = "this node will request the leadership once it has been stable for "
                    + Duration.ofNanos(required).toSeconds() + " s"
                    + (attempts == 0 ? "" : ", because " + attempts + " earlier failback(s) did not last");
        }
        return new Decision(report.equals(view.get(NODE + pid)) ? Map.of() : Map.of(NODE + pid, report), 0, reason);
    }

    private Decision lead(View view, Map<String, List<Long>> writes) {
        List<Long> requesters = view.number(CHOICE, 0) == pid ? List.of() : view.requesters();
        long best = requesters.stream()
                .filter(node -> obstacle(node, view) == null)
                .findFirst()
                .orElse(0L);
        // A negative selection is a blocked one, which is reported only if it lasts.
        long selection = best != 0 || requesters.isEmpty() ? best : -requesters.getFirst();
        if (selection != selected) {
            selected = selection;
            selectedSince = view.nanos();
        }
        if (selection == 0 || view.nanos() - selectedSince < CONFIRMATION.toNanos()) {
            return new Decision(writes, 0, "");
        }
        return new Decision(
                writes,
                best,
                best == 0
                        ? "the leadership does not move to node " + -selection + ", because "
                                + obstacle(-selection, view)
                        : "node " + best + " is stable and has the higher priority " + view.request(best)
                                + ", so it receives the leadership when no run is in progress");
    }

    private @Nullable String obstacle(long node, View view) {
        if (!isStable(node, view) || !view.links(node, pid)) {
            return "its connection to this node is not stable";
        }
        for (long member : reachedSince.keySet()) {
            if (member != node && !(view.links(node, member) && view.links(member, node))) {
                return "its connection to node " + member + " is not stable in both directions"
                        + (view.isCurrent(NODE + member)
                                ? ""
                                : ", or that node lacks omnipaxos.handover.failback-delay");
            }
        }
        return null;
    }

    private boolean isStable(long peer, View view) {
        return view.nanos() - reachedSince.getOrDefault(peer, view.nanos()) >= delay;
    }

    private Map<String, List<Long>> obsoleteRecords(View view, View before) {
        List<String> keys = new ArrayList<>(view.records().keySet());
        keys.removeIf(key -> !key.startsWith(NODE) || view.isCurrent(key));
        // A peer may return with other settings, or not at all.
        before.reached().stream().filter(peer -> !view.reached().contains(peer)).forEach(peer -> keys.add(NODE + peer));
        if (view.number(CHOICE, 0) != pid && view.number(CHOICE, 1) < view.token()) {
            keys.add(CHOICE);
        }
        if (view.nanos() - leaderSince >= Math.max(10 * delay, MIN_PROBATION.toNanos())) {
            keys.add(ATTEMPTS + priority);
        }
        Map<String, List<Long>> removals = new TreeMap<>();
        keys.stream().filter(view.records()::containsKey).forEach(key -> removals.put(key, List.of()));
        return removals;
    }
}
