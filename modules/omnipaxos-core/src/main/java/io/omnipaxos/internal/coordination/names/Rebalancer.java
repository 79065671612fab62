package io.omnipaxos.internal.coordination.names;

import io.omnipaxos.internal.service.session.NameTable;
import io.omnipaxos.internal.service.session.SessionCommand.Candidacy;
import io.omnipaxos.internal.service.session.SessionTable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Gives away names that another node is preferred for, or would hold with a load that is still not above this one's. Only the
 * load within a name's {@linkplain Holdings group} counts. Used under the monitor.
 */
final class Rebalancer {

    private static final int REBALANCED_SHARE = 10;

    /** Bounds the time of a step under the monitor. */
    private static final int MAX_KEYS_PER_STEP = 2000;

    private final long intervalNanos;
    private final Holdings holdings;
    private final Function<String, @Nullable NamedLeadership> declared;

    /** The groups that may be unbalanced. */
    private final Set<String> unchecked = new LinkedHashSet<>();

    private long namesAtNanos;
    private long keysAtNanos;

    Rebalancer(Duration interval, Holdings holdings, Function<String, @Nullable NamedLeadership> declared) {
        this.intervalNanos = interval.toNanos();
        this.holdings = holdings;
        this.declared = declared;
    }

    void start(long nowNanos) {
        namesAtNanos = nowNanos;
        keysAtNanos = nowNanos;
    }

    void changed(String name) {
        if (intervalNanos > 0) {
            unchecked.add(Holdings.groupOf(name));
        }
    }

    void allChanged() {
        if (intervalNanos > 0) {
            unchecked.addAll(new TreeSet<>(holdings.groups()));
        }
    }

    void tick(SessionTable table, long own, long nowNanos) {
        if (nowNanos >= namesAtNanos
                && unchecked.remove(Holdings.ORDINARY)
                && new Step(table, own, Holdings.ORDINARY).move(Integer.MAX_VALUE) > 0) {
            namesAtNanos = nowNanos + intervalNanos;
        }
        if (nowNanos >= keysAtNanos) {
            int room = MAX_KEYS_PER_STEP;
            for (String group : List.copyOf(unchecked)) {
                if (room > 0 && !group.equals(Holdings.ORDINARY)) {
                    // Also if nothing moves, because a scan of many keys is too expensive for every tick.
                    keysAtNanos = nowNanos + intervalNanos;
                    unchecked.remove(group);
                    room -= new Step(table, own, group).move(room);
                }
            }
        }
    }

    /** One look at one group. */
    private final class Step {

        private final SessionTable sessions;
        private final NameTable table;
        private final long own;
        private final String group;
        private final Map<Long, Integer> loads;
        private final List<NamedLeadership> movable = new ArrayList<>();

        Step(SessionTable sessions, long own, String group) {
            this.sessions = sessions;
            this.table = sessions.names();
            this.own = own;
            this.group = group;
            this.loads = holdings.loads(group);
            holdings.assignments(group).forEach((name, assignment) -> {
                NamedLeadership leadership = assignment.session() == own ? declared.apply(name) : null;
                if (leadership != null && leadership.isMoving()) {
                    // The table does not show this move yet.
                    long chosen = table.candidateOn(name, leadership.successor());
                    count(chosen != 0 ? chosen : table.successor(name, own, loads));
                } else if (leadership != null && !assignment.pinned()) {
                    movable.add(leadership);
                }
            });
        }

        /** Moves a tenth of this node's names. Keys have no callbacks, so their whole surplus moves at once. */
        int move(int limit) {
            int tenth = (load(own) + REBALANCED_SHARE - 1) / REBALANCED_SHARE;
            int total = holdings.assignments(group).size();
            int moved = 0;
            for (NamedLeadership leadership : movable) {
                long next = table.successor(leadership.name, own, loads);
                Map<Long, Candidacy> candidates = table.candidates(leadership.name);
                int order = candidates
                        .getOrDefault(next, Candidacy.NONE)
                        .compareTo(candidates.getOrDefault(own, Candidacy.NONE));
                if (next == 0 || order < 0 || (order == 0 && load(next) + 1 >= load(own))) {
                    continue;
                }
                unchecked.add(group);
                boolean isSurplus = order > 0 || (long) (load(own) - 1) * candidates.size() >= total;
                if (moved == limit || (moved >= tenth && (group.equals(Holdings.ORDINARY) || !isSurplus))) {
                    break;
                }
                if (leadership.rebalance(address(leadership.name, next))) {
                    count(next);
                    moved++;
                }
            }
            return moved;
        }

        /** Left to itself, the table chooses by the loads of all groups. A pid stands for the newest session of a node. */
        private long address(String name, long session) {
            long pid = Objects.requireNonNull(sessions.sessions().get(session)).pid();
            return table.candidateOn(name, pid) == session ? pid : 0;
        }

        private int load(long session) {
            return loads.getOrDefault(session, 0);
        }

        private void count(long next) {
            loads.merge(own, -1, Integer::sum);
            if (next != 0) {
                loads.merge(next, 1, Integer::sum);
            }
        }
    }
}
