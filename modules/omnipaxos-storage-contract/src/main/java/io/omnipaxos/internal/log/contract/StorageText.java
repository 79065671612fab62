package io.omnipaxos.internal.log.contract;

import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.effect.DurableState;
import io.omnipaxos.effect.Membership;
import io.omnipaxos.log.Command;
import io.omnipaxos.log.LeadershipEntry;
import io.omnipaxos.log.LogEntry;
import io.omnipaxos.log.SnapshotInfo;
import io.omnipaxos.log.StopSign;
import io.omnipaxos.storage.Storage;
import java.util.ArrayList;
import java.util.List;

/**
 * Everything that a storage holds, line by line, to compare it with what an earlier release read there. Names every value
 * itself, so that the text stays the same where a record gets another component.
 */
public final class StorageText {

    private final List<String> lines = new ArrayList<>();

    private StorageText() {}

    /** Reads the whole storage. */
    public static String of(Storage storage) {
        StorageText text = new StorageText();
        text.add(storage);
        return String.join("\n", text.lines) + "\n";
    }

    private void add(Storage storage) {
        DurableState state = storage.state();
        lines.add("identity " + storage.identity());
        lines.add("promise " + state.promise());
        lines.add("accepted in " + state.acceptedRound() + " up to " + state.acceptedIndex());
        lines.add("decided up to " + state.decidedIndex());
        lines.add("compacted up to " + state.compactedIndex());
        lines.add("started " + state.bootCounter() + " times");
        lines.add("largest grant " + state.largestGrantNanos() + " ns");
        Membership membership = state.membership();
        if (membership != null) {
            lines.add("member of " + configuration(membership.configuration()));
            lines.add((membership.eligible() ? "with" : "without") + " a vote, members have the storages "
                    + membership.identities());
        }
        for (SnapshotInfo snapshot : storage.snapshots()) {
            add(storage, snapshot);
        }
        long next = state.compactedIndex() + 1;
        while (next <= state.acceptedIndex()) {
            for (LogEntry entry : storage.read(next, state.acceptedIndex(), 1 << 20)) {
                lines.add(next + " " + entry(entry));
                next++;
            }
        }
    }

    private void add(Storage storage, SnapshotInfo snapshot) {
        lines.add("snapshot of " + snapshot.index() + ", " + snapshot.length() + " bytes with the checksum "
                + snapshot.checksum() + ", in " + configuration(snapshot.configuration()));
        long offset = 0;
        while (offset < snapshot.length()) {
            byte[] piece = storage.readSnapshot(snapshot.index(), offset, 64);
            lines.add("  " + bytes(piece));
            offset += piece.length;
        }
    }

    private static String entry(LogEntry entry) {
        return switch (entry) {
            case Command command ->
                "command " + command.id().pid() + "/" + command.id().boot() + "/"
                        + command.id().sequence() + ", oldest pending " + command.oldestPending() + ", token "
                        + command.fencingToken() + ": " + bytes(command.payload());
            case StopSign stopSign ->
                "stop-sign, first leader " + stopSign.firstLeader() + ", next " + configuration(stopSign.next());
            case LeadershipEntry leadership -> "leadership " + leadership.ballot();
        };
    }

    private static String configuration(ClusterConfiguration configuration) {
        return "configuration " + configuration.id() + " of " + configuration.nodes() + ", quorums "
                + configuration.quorums().read() + " and "
                + configuration.quorums().write() + ", addresses "
                + configuration.addresses() + ", storages " + configuration.storages();
    }

    /** Readable ASCII as it is, everything else as two digits. */
    private static String bytes(byte[] bytes) {
        StringBuilder text = new StringBuilder();
        for (byte value : bytes) {
            if (value >= ' ' && value < 127 && value != '\\') {
                text.append((char) value);
            } else {
                text.append(String.format("\\%02x", value));
            }
        }
        return text.toString();
    }
}
