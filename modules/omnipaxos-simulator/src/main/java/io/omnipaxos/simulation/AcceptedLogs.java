package io.omnipaxos.simulation;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.effect.DurableState;
import io.omnipaxos.effect.LogWrite;
import io.omnipaxos.effect.WriteBatch;
import io.omnipaxos.log.LogEntry;
import io.omnipaxos.storage.Storage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The logs as the nodes have accepted them, compared with one another at each write: what a node counts as decided is
 * what was decided, and the undecided ends of two logs of one round are prefixes of one another.
 */
final class AcceptedLogs {

    private final Invariants invariants;
    private final Map<Long, AcceptedLog> logs = new HashMap<>();
    /** By round, what was accepted in it; null where nobody has shown it yet. */
    private final Map<Ballot, List<@Nullable LogEntry>> rounds = new HashMap<>();

    /** The log of one node; null where a snapshot stands for the entries. */
    private static final class AcceptedLog {
        private final List<@Nullable LogEntry> entries = new ArrayList<>();
        private Ballot round = Ballot.NONE;
        private int decided;
    }

    AcceptedLogs(Invariants invariants) {
        this.invariants = invariants;
    }

    /** A node starts, or enters this cluster, with what its storage holds. */
    void opened(long pid, Storage storage, SimulatedHost host) {
        DurableState state = storage.state();
        AcceptedLog log = new AcceptedLog();
        log.round = state.acceptedRound();
        cover(log, invariants.position(state.compactedIndex()));
        if (state.acceptedIndex() > state.compactedIndex()) {
            log.entries.addAll(storage.read(state.compactedIndex() + 1, state.acceptedIndex(), Long.MAX_VALUE));
        }
        host.whenReached(() -> {
            logs.put(pid, log);
            decide(pid, log, invariants.position(state.decidedIndex()));
        });
    }

    /** A node has written a batch, and what is decided by it has been reported. */
    void wrote(long pid, WriteBatch batch) {
        AcceptedLog log = logs.get(pid);
        if (log == null) {
            return;
        }
        int changed = log.entries.size();
        Long compacted = batch.compactedIndex();
        if (compacted != null) {
            cover(log, invariants.position(compacted));
        }
        LogWrite write = batch.entries();
        if (write != null) {
            int kept = invariants.position(write.firstIndex()) - 1;
            changed = Math.min(changed, kept);
            log.entries.subList(kept, log.entries.size()).clear();
            log.entries.addAll(write.entries());
        }
        Ballot round = batch.acceptedRound();
        if (round != null && !round.equals(log.round)) {
            log.round = round;
            changed = 0;
        }
        Long decided = batch.decidedIndex();
        int known = Math.max(
                decided == null ? 0 : invariants.position(decided),
                compacted == null ? 0 : invariants.position(compacted));
        if (known > log.decided) {
            decide(pid, log, known);
        }
        compareWithRound(pid, log, Math.max(changed, log.decided));
    }

    private static void cover(AcceptedLog log, int index) {
        if (index > log.entries.size()) {
            log.entries.addAll(Collections.nCopies(index - log.entries.size(), null));
        }
        Collections.fill(log.entries.subList(0, index), null);
    }

    private void decide(long pid, AcceptedLog log, int index) {
        List<LogEntry> decided = invariants.decided();
        for (int i = log.decided; i < Math.min(index, decided.size()); i++) {
            LogEntry entry = log.entries.get(i);
            if (entry != null && !entry.equals(decided.get(i))) {
                invariants.broken("node " + pid + " takes " + entry + " at " + (i + 1) + " for decided, where "
                        + decided.get(i) + " was decided");
            }
        }
        log.decided = index;
    }

    private void compareWithRound(long pid, AcceptedLog log, int from) {
        if (from >= log.entries.size() || log.round.isNone()) {
            return;
        }
        List<@Nullable LogEntry> known = rounds.computeIfAbsent(log.round, round -> new ArrayList<>());
        for (int i = from; i < log.entries.size(); i++) {
            LogEntry entry = log.entries.get(i);
            while (known.size() <= i) {
                known.add(null);
            }
            LogEntry other = known.get(i);
            if (other == null) {
                known.set(i, entry);
            } else if (entry != null && !entry.equals(other)) {
                invariants.broken("node " + pid + " accepts " + entry + " at " + (i + 1) + " in " + log.round
                        + ", where another accepted " + other);
            }
        }
    }
}
