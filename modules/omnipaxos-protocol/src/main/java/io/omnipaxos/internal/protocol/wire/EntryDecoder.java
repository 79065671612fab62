package io.omnipaxos.internal.protocol.wire;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.cluster.Quorums;
import io.omnipaxos.internal.protocol.cbor.CborFields;
import io.omnipaxos.internal.protocol.cbor.CborReader;
import io.omnipaxos.log.Command;
import io.omnipaxos.log.LeadershipEntry;
import io.omnipaxos.log.LogEntry;
import io.omnipaxos.log.ProposalId;
import io.omnipaxos.log.SnapshotInfo;
import io.omnipaxos.log.StopSign;
import java.util.List;
import java.util.function.Function;

/** Reads what {@link EntryEncoder} writes. */
public final class EntryDecoder {

    private EntryDecoder() {}

    static Ballot ballot(CborFields in) {
        return new Ballot(in.number("configurationId"), in.number("n"), in.integer("priority"), in.number("pid"));
    }

    /** Reads the members of a cluster. */
    public static ClusterConfiguration configuration(CborFields in) {
        return new ClusterConfiguration(
                in.number("id"),
                in.list("nodes", CborReader::number),
                in.map("quorums", EntryDecoder::quorums),
                in.numbered("addresses", CborReader::text),
                in.numbered("storages", CborReader::uuid));
    }

    private static Quorums quorums(CborFields in) {
        return new Quorums(in.integer("nodes"), in.integer("read"), in.integer("write"));
    }

    static SnapshotInfo snapshot(CborFields in) {
        return new SnapshotInfo(
                in.number("index"),
                in.map("configuration", EntryDecoder::configuration),
                in.number("length"),
                in.integer("checksum"));
    }

    /** Entries in either form. */
    static <T extends LogEntry> List<T> entries(
            CborFields in, String name, Class<T> kind, Function<CborReader, T> entry) {
        return in.required(
                name, value -> value.isBytes() ? PackedEntries.read(value.bytes(), kind) : value.list(entry));
    }

    static LogEntry entry(CborReader in) {
        return in.map(EntryDecoder::entry);
    }

    private static LogEntry entry(CborFields in) {
        String type = MessageReader.type(in);
        return switch (type) {
            case "command", "serviceCommand" -> command(in);
            case "leadershipEntry" -> new LeadershipEntry(in.map("ballot", EntryDecoder::ballot));
            case "stopSign" -> new StopSign(in.map("next", EntryDecoder::configuration), in.number("firstLeader"));
            default -> throw new UnknownKindException(type);
        };
    }

    /** The kind is known, and read only because fields are found fastest in their order. */
    static Command command(CborReader in) {
        return in.map(fields -> {
            String _ = MessageReader.type(fields);
            return command(fields);
        });
    }

    private static Command command(CborFields in) {
        ProposalId id = in.map("id", EntryDecoder::proposalId);
        long oldestPending = in.number("oldestPending");
        long token = in.number("fencingToken");
        return new Command(id, oldestPending, token, in.bytes(token < 0 ? "servicePayload" : "payload"));
    }

    static ProposalId proposalId(CborFields in) {
        return new ProposalId(in.number("pid"), in.number("boot"), in.number("sequence"));
    }
}
