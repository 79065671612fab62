package io.omnipaxos.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.faults.cluster.Cluster;
import io.omnipaxos.faults.cluster.Node;
import io.omnipaxos.faults.history.Event;
import io.omnipaxos.faults.history.Event.Kind;
import io.omnipaxos.faults.history.History;
import io.omnipaxos.faults.workload.NumberedCommand;
import io.omnipaxos.faults.workload.Workload;
import io.omnipaxos.log.Command;
import io.omnipaxos.log.LeadershipEntry;
import io.omnipaxos.log.LogEntry;
import io.omnipaxos.storage.file.FileStorage;
import io.omnipaxos.storage.file.FileStorageSettings;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Reads the logs of nodes that have ended from their disks, and compares them with each other and with the history. */
final class StoredLogs implements AutoCloseable {

    private static final long PIECE_BYTES = 64 << 10;

    private final List<Log> logs = new ArrayList<>();
    private final Set<NumberedCommand> commands = new HashSet<>();
    private final Map<Long, String> leadersByToken = new TreeMap<>();
    private Ballot newest = Ballot.NONE;

    /** @param decided the last index that is known to be decided, at least what the storage says */
    private record Log(long pid, FileStorage storage, long decided) {}

    /**
     * Opens the storages. None may have been compacted.
     *
     * @param decided an index that all nodes have applied; a storage may learn of the last decisions later than the node
     */
    StoredLogs(Cluster cluster, long decided) {
        for (Node node : cluster.nodes()) {
            long pid = cluster.pid(node);
            FileStorage storage = FileStorage.open(FileStorageSettings.of(node.storage(), "omnipaxos", pid));
            logs.add(new Log(pid, storage, Math.max(decided, storage.state().decidedIndex())));
        }
    }

    /**
     * Each decided entry is the same on all nodes that know it, and each leader has a higher ballot than the one before. The log has
     * each acknowledged command, and gives each token to the node that has used it.
     */
    void check(History history) {
        readAndCompare();
        assertThat(history.of(Kind.ACKNOWLEDGED)
                        .map(response -> new NumberedCommand(response.source(), (int) response.value()))
                        .filter(command -> !commands.contains(command)))
                .as("acknowledged commands that are not in the log")
                .isEmpty();
        // The entry of a later leader can follow the index that is known to be decided.
        long lastAppend =
                history.of(Kind.ACKNOWLEDGED).mapToLong(Event::start).max().orElseThrow();
        assertThat(history.of(Kind.HOLD)
                        .filter(hold -> Workload.LEADERSHIP.subjects().contains(hold.subject()))
                        .filter(hold -> hold.end() < lastAppend))
                .as("the leaders, whose tokens in the log are %s", leadersByToken)
                .isNotEmpty()
                .allMatch(hold -> hold.node().equals(leadersByToken.get(hold.value())));
    }

    private void readAndCompare() {
        Log longest = logs.stream().max(Comparator.comparingLong(Log::decided)).orElseThrow();
        long next = 1;
        while (next <= longest.decided()) {
            List<LogEntry> entries = longest.storage().read(next, longest.decided(), PIECE_BYTES);
            for (Log log : logs) {
                if (log != longest) {
                    compare(next, entries, log);
                }
            }
            for (LogEntry entry : entries) {
                take(next++, entry);
            }
        }
    }

    private static void compare(long first, List<LogEntry> entries, Log log) {
        long last = Math.min(log.decided(), first + entries.size() - 1);
        if (last >= first) {
            assertThat(log.storage().read(first, last, Integer.MAX_VALUE))
                    .as("entries %d to %d of node %d", first, last, log.pid())
                    .isEqualTo(entries.subList(0, Math.toIntExact(last - first + 1)));
        }
    }

    private void take(long index, LogEntry entry) {
        // The commands of the library's own services are addressed.
        if (entry instanceof Command command && !command.addressed()) {
            commands.add(NumberedCommand.decode(command.payload()));
        } else if (entry instanceof LeadershipEntry leadership) {
            assertThat(leadership.ballot()).as("ballot at %d", index).isGreaterThan(newest);
            newest = leadership.ballot();
            leadersByToken.put(index, "node" + newest.pid());
        }
    }

    @Override
    public void close() {
        logs.forEach(log -> log.storage().close());
    }
}
