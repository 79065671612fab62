package io.omnipaxos.internal.database;

import io.omnipaxos.apply.CommandFilter;
import io.omnipaxos.apply.Services;
import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.log.Command;
import io.omnipaxos.log.LogEntry;
import io.omnipaxos.log.LogReader;
import io.omnipaxos.log.SnapshotInfo;
import io.omnipaxos.log.StopSign;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/**
 * The commands that were applied last, for subscribers to a log that is not stored locally. It reads like a log in which every
 * other entry is replaced by one that subscribers skip. Thread-safe.
 */
final class RecentCommands implements LogReader {

    private static final ClusterConfiguration PLACEHOLDER = ClusterConfiguration.majority(1, List.of(1L));

    /** Stands for an entry that no service sees. */
    static final LogEntry SKIPPED = new StopSign(PLACEHOLDER, 0);

    private static final long MAX_BYTES = 16 << 20;

    /** Accepts every command here: none is a duplicate, and no leadership entry fences it. */
    private static final byte[] EMPTY_FILTER = new CommandFilter().toBytes();

    private final NavigableMap<Long, LogEntry> commands = new TreeMap<>();
    private long bytes;
    private long compactedIndex;

    /** Leaves out the commands of jobs, names and locks, which no subscriber receives. */
    synchronized void add(long index, Command command) {
        if (command.addressed() && command.service() != Services.APPLICATION) {
            return;
        }
        commands.put(index, command);
        bytes += command.size();
        while (bytes > MAX_BYTES) {
            Map.Entry<Long, LogEntry> oldest = commands.pollFirstEntry();
            compactedIndex = oldest.getKey();
            bytes -= oldest.getValue().size();
        }
    }

    synchronized void restartAfter(long index) {
        commands.clear();
        bytes = 0;
        compactedIndex = index;
    }

    synchronized long compactedIndex() {
        return compactedIndex;
    }

    @Override
    public synchronized List<LogEntry> read(long from, long to, long maxBytes) {
        if (from <= compactedIndex) {
            throw new IndexOutOfBoundsException("Index " + from + " is no longer kept");
        }
        List<LogEntry> entries = new ArrayList<>();
        long size = 0;
        for (long index = from; index <= to; index++) {
            LogEntry entry = commands.getOrDefault(index, SKIPPED);
            size += entry.size();
            if (size > maxBytes && index > from) {
                break;
            }
            entries.add(entry);
        }
        return entries;
    }

    @Override
    public synchronized List<SnapshotInfo> snapshots() {
        CRC32C checksum = new CRC32C();
        checksum.update(EMPTY_FILTER);
        return compactedIndex == 0
                ? List.of()
                : List.of(
                        new SnapshotInfo(compactedIndex, PLACEHOLDER, EMPTY_FILTER.length, (int) checksum.getValue()));
    }

    @Override
    public byte[] readSnapshot(long index, long offset, int maxBytes) {
        return Arrays.copyOfRange(EMPTY_FILTER, (int) offset, (int) Math.min(EMPTY_FILTER.length, offset + maxBytes));
    }
}
