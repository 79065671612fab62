package io.omnipaxos.internal.protocol.wire;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.internal.protocol.cbor.CborWriter;
import io.omnipaxos.log.Command;
import io.omnipaxos.log.LeadershipEntry;
import io.omnipaxos.log.LogEntry;
import io.omnipaxos.log.ProposalId;
import io.omnipaxos.log.SnapshotInfo;
import io.omnipaxos.log.StopSign;
import java.util.List;
import java.util.SortedMap;
import java.util.UUID;

/** Writes log entries and what they are made of, each under the name of its field. */
public final class EntryEncoder {

    private EntryEncoder() {}

    static CborWriter ballot(CborWriter out, String name, Ballot ballot) {
        return out.name(name)
                .map()
                .number("configurationId", ballot.configurationId())
                .number("n", ballot.n())
                .number("priority", ballot.priority())
                .number("pid", ballot.pid())
                .end();
    }

    public static CborWriter configuration(CborWriter out, String name, ClusterConfiguration configuration) {
        out.name(name).map().number("id", configuration.id());
        out.name("nodes").list(configuration.nodes().size());
        configuration.nodes().forEach(out::number);
        out.name("quorums")
                .map()
                .number("nodes", configuration.quorums().nodes())
                .number("read", configuration.quorums().read())
                .number("write", configuration.quorums().write())
                .end();
        out.name("addresses").map();
        configuration.addresses().forEach((pid, url) -> out.number(pid).text(url));
        return storages(out.end(), "storages", configuration.storages()).end();
    }

    static CborWriter storages(CborWriter out, String name, SortedMap<Long, UUID> storages) {
        out.name(name).map();
        storages.forEach((pid, storage) -> out.number(pid).uuid(storage));
        return out.end();
    }

    static CborWriter snapshot(CborWriter out, String name, SnapshotInfo snapshot) {
        out.name(name).map().number("index", snapshot.index());
        return configuration(out, "configuration", snapshot.configuration())
                .number("length", snapshot.length())
                .number("checksum", snapshot.checksum())
                .end();
    }

    static CborWriter entries(CborWriter out, String name, List<? extends LogEntry> entries) {
        out.name(name).list(entries.size());
        entries.forEach(entry -> entry(out, entry));
        return out;
    }

    static CborWriter proposalId(CborWriter out, ProposalId id) {
        return out.map()
                .number("pid", id.pid())
                .number("boot", id.boot())
                .number("sequence", id.sequence())
                .end();
    }

    private static void entry(CborWriter out, LogEntry entry) {
        out.map();
        switch (entry) {
            case Command command -> {
                out.text("type", command.addressed() ? "serviceCommand" : "command")
                        .name("id");
                proposalId(out, command.id())
                        .number("oldestPending", command.oldestPending())
                        .number("fencingToken", command.fencingToken())
                        .bytes(command.addressed() ? "servicePayload" : "payload", command.payload());
            }
            case LeadershipEntry leadership ->
                ballot(out.text("type", "leadershipEntry"), "ballot", leadership.ballot());
            case StopSign stopSign ->
                configuration(out.text("type", "stopSign"), "next", stopSign.next())
                        .number("firstLeader", stopSign.firstLeader());
        }
        out.end();
    }
}
