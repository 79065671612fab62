package io.omnipaxos.internal.protocol.wire;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.cluster.Quorums;
import io.omnipaxos.log.Command;
import io.omnipaxos.log.LeadershipEntry;
import io.omnipaxos.log.LogEntry;
import io.omnipaxos.log.ProposalId;
import io.omnipaxos.log.StopSign;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/**
 * How log entries and what they are made of stand in a storage, and in {@linkplain PackedEntries what nodes send each other}:
 * big-endian, texts and collections behind their length, a payload up to the entry's end.
 */
public final class EntryEncoding {

    public static final int BALLOT_BYTES = 28;
    public static final int UUID_BYTES = 16;

    private static final byte COMMAND = 1;
    private static final byte LEADERSHIP = 2;
    private static final byte STOP_SIGN = 3;

    /** Laid out like a command. Its own kind keeps releases without services from accepting or applying it. */
    private static final byte SERVICE_COMMAND = 4;

    private EntryEncoding() {}

    public static void putBallot(ByteBuffer target, Ballot ballot) {
        target.putLong(ballot.configurationId())
                .putLong(ballot.n())
                .putInt(ballot.priority())
                .putLong(ballot.pid());
    }

    public static Ballot getBallot(ByteBuffer source) {
        return new Ballot(source.getLong(), source.getLong(), source.getInt(), source.getLong());
    }

    public static void putUuid(ByteBuffer target, UUID value) {
        target.putLong(value.getMostSignificantBits()).putLong(value.getLeastSignificantBits());
    }

    public static UUID getUuid(ByteBuffer source) {
        return new UUID(source.getLong(), source.getLong());
    }

    public static int lengthOf(String text) {
        return Integer.BYTES + text.getBytes(StandardCharsets.UTF_8).length;
    }

    public static void putText(ByteBuffer target, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        target.putInt(bytes.length).put(bytes);
    }

    public static String getText(ByteBuffer source) {
        int length = source.getInt();
        if (length < 0 || length > source.remaining()) {
            throw new IllegalArgumentException(
                    "a text of " + length + " bytes, where " + source.remaining() + " are left");
        }
        byte[] bytes = new byte[length];
        source.get(bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }

    public static int lengthOf(ClusterConfiguration configuration) {
        int length = Long.BYTES
                + 4 * Integer.BYTES
                + configuration.nodes().size() * Long.BYTES
                + lengthOfUuids(configuration.storages());
        for (String address : configuration.addresses().values()) {
            length += Long.BYTES + lengthOf(address);
        }
        return length;
    }

    public static void putConfiguration(ByteBuffer target, ClusterConfiguration configuration) {
        target.putLong(configuration.id())
                .putInt(configuration.quorums().read())
                .putInt(configuration.quorums().write())
                .putInt(configuration.nodes().size());
        configuration.nodes().forEach(target::putLong);
        target.putInt(configuration.addresses().size());
        configuration.addresses().forEach((pid, address) -> putText(target.putLong(pid), address));
        putUuids(target, configuration.storages());
    }

    public static ClusterConfiguration getConfiguration(ByteBuffer source) {
        long id = source.getLong();
        int read = source.getInt();
        int write = source.getInt();
        int nodeCount = source.getInt();
        List<Long> nodes = new ArrayList<>();
        for (int i = 0; i < nodeCount; i++) {
            nodes.add(source.getLong());
        }
        int addressCount = source.getInt();
        SortedMap<Long, String> addresses = new TreeMap<>();
        for (int i = 0; i < addressCount; i++) {
            addresses.put(source.getLong(), getText(source));
        }
        return new ClusterConfiguration(id, nodes, new Quorums(nodeCount, read, write), addresses, getUuids(source));
    }

    public static int lengthOfUuids(SortedMap<Long, UUID> uuids) {
        return Integer.BYTES + uuids.size() * (Long.BYTES + UUID_BYTES);
    }

    public static void putUuids(ByteBuffer target, SortedMap<Long, UUID> uuids) {
        target.putInt(uuids.size());
        uuids.forEach((pid, uuid) -> putUuid(target.putLong(pid), uuid));
    }

    public static SortedMap<Long, UUID> getUuids(ByteBuffer source) {
        SortedMap<Long, UUID> uuids = new TreeMap<>();
        for (int left = source.getInt(); left > 0; left--) {
            uuids.put(source.getLong(), getUuid(source));
        }
        return uuids;
    }

    public static int lengthOf(LogEntry entry) {
        if (entry instanceof Command command) {
            return 1 + 5 * Long.BYTES + command.payload().length;
        } else if (entry instanceof StopSign stopSign) {
            return 1 + Long.BYTES + lengthOf(stopSign.next());
        } else {
            return 1 + BALLOT_BYTES;
        }
    }

    public static void putEntry(ByteBuffer target, LogEntry entry) {
        switch (entry) {
            case Command command ->
                target.put(command.addressed() ? SERVICE_COMMAND : COMMAND)
                        .putLong(command.id().pid())
                        .putLong(command.id().boot())
                        .putLong(command.id().sequence())
                        .putLong(command.oldestPending())
                        .putLong(command.fencingToken())
                        .put(command.payload());
            case LeadershipEntry leadership -> putBallot(target.put(LEADERSHIP), leadership.ballot());
            case StopSign stopSign ->
                putConfiguration(target.put(STOP_SIGN).putLong(stopSign.firstLeader()), stopSign.next());
        }
    }

    /** Whether the entry that begins at the buffer's position is of a kind of this release. */
    static boolean isKnown(ByteBuffer source) {
        byte kind = source.get(source.position());
        return kind == COMMAND || kind == LEADERSHIP || kind == STOP_SIGN || kind == SERVICE_COMMAND;
    }

    /** Reads the entry that the buffer holds from its position to its limit. */
    public static LogEntry getEntry(ByteBuffer source) {
        byte kind = source.get();
        return switch (kind) {
            case COMMAND, SERVICE_COMMAND -> {
                ProposalId id = new ProposalId(source.getLong(), source.getLong(), source.getLong());
                long oldestPending = source.getLong();
                long fencingToken = source.getLong();
                byte[] payload = new byte[source.remaining()];
                source.get(payload);
                yield new Command(id, oldestPending, fencingToken, payload);
            }
            case LEADERSHIP -> new LeadershipEntry(getBallot(source));
            case STOP_SIGN -> {
                long firstLeader = source.getLong();
                yield new StopSign(getConfiguration(source), firstLeader);
            }
            default -> throw new IllegalArgumentException("an entry of the unknown kind " + kind);
        };
    }
}
