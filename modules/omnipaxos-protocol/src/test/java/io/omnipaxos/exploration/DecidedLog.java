package io.omnipaxos.exploration;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.effect.LogWrite;
import io.omnipaxos.effect.WriteBatch;
import io.omnipaxos.log.Command;
import io.omnipaxos.log.LeadershipEntry;
import io.omnipaxos.log.LogEntry;
import io.omnipaxos.log.StopSign;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The one log that all nodes apply, and its invariants:
 *
 * <ul>
 *   <li>No two nodes apply different entries at an index, and none skips an index or goes beyond the log with a snapshot.
 *   <li>From its first application on, an entry is on the disks of a write quorum of the configuration that decided it. Every read
 *       quorum then finds it, so it is never lost. A lost disk still counts, because its node does not vote in that configuration again.
 * </ul>
 */
final class DecidedLog implements Observer {

    private final Cluster cluster;
    private final List<LogEntry> entries = new ArrayList<>();

    /** Each configuration, by the index after which it is in force. */
    private final NavigableMap<Long, ClusterConfiguration> configurations = new TreeMap<>();

    /** The index of the last leadership entry or stop-sign. */
    private long lastChange;

    DecidedLog(Cluster cluster, ClusterConfiguration first) {
        this.cluster = cluster;
        configurations.put(0L, first);
    }

    long size() {
        return entries.size();
    }

    /** Returns the latest configuration. */
    ClusterConfiguration configuration() {
        return configurationAfter(size());
    }

    ClusterConfiguration configurationAfter(long index) {
        return configurations.floorEntry(index).getValue();
    }

    ClusterConfiguration configurationOf(Ballot ballot) {
        for (ClusterConfiguration configuration : configurations.values()) {
            if (configuration.id() == ballot.configurationId()) {
                return configuration;
            }
        }
        throw new Violation("Undecided configuration: ballot " + ballot + " is in use before its stop-sign is decided");
    }

    boolean isLatestLeadership(long index, long pid) {
        return index == lastChange
                && index > 0
                && entryAt(index) instanceof LeadershipEntry entry
                && entry.ballot().pid() == pid;
    }

    @Override
    public void applied(Node node, long index, LogEntry entry) {
        if (index == size() + 1) {
            append(entry);
            requireWriteQuorum(index);
        } else if (index > size()) {
            throw new Violation(
                    "Two logs: " + node + " applies index " + index + ", but only " + size() + " are decided");
        } else if (!entry.equals(entryAt(index))) {
            throw new Violation("Two logs: " + node + " applies " + entry + " at index " + index + ", where "
                    + entryAt(index) + " is decided");
        }
    }

    @Override
    public void written(Node node, WriteBatch batch) {
        Long compacted = batch.compactedIndex();
        if (compacted != null && compacted > size()) {
            throw new Violation(
                    "Two logs: " + node + " compacts up to " + compacted + ", but only " + size() + " are decided");
        }
        LogWrite write = batch.entries();
        if (write != null) {
            for (long index = write.firstIndex(); index <= size(); index++) {
                requireWriteQuorum(index);
            }
        }
    }

    private void append(LogEntry entry) {
        entries.add(entry);
        if (!(entry instanceof Command)) {
            lastChange = size();
        }
        if (entry instanceof StopSign stopSign) {
            configurations.put(size(), stopSign.next());
        }
    }

    private void requireWriteQuorum(long index) {
        LogEntry entry = entryAt(index);
        ClusterConfiguration deciding = configurationAfter(index - 1);
        int copies = cluster.count(deciding, node -> node.anyDisk(disk -> disk.holds(index, entry)));
        if (copies < deciding.quorums().write()) {
            throw new Violation("Decision without a quorum: " + entry + " at index " + index + " is on " + copies
                    + " disks, and a write quorum is " + deciding.quorums().write());
        }
    }

    private LogEntry entryAt(long index) {
        return entries.get((int) index - 1);
    }
}
