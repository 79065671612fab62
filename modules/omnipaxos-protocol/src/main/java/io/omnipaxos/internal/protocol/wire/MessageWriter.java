package io.omnipaxos.internal.protocol.wire;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.cluster.ClusterIdentity;
import io.omnipaxos.internal.protocol.cbor.CborWriter;
import io.omnipaxos.internal.protocol.directory.MembershipReport;
import io.omnipaxos.internal.protocol.directory.NodeProfile;
import io.omnipaxos.log.Fingerprint;
import io.omnipaxos.log.LogEntry;
import io.omnipaxos.log.ProposalId;
import io.omnipaxos.log.SnapshotInfo;
import io.omnipaxos.message.ElectionMessage;
import io.omnipaxos.message.LearningMessage;
import io.omnipaxos.message.LeaseMessage;
import io.omnipaxos.message.Message;
import io.omnipaxos.message.ReplicationMessage;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Writes each message as its kind, followed by a map of its fields.
 *
 * <p>A change must remain readable for the previous release. A node skips an unknown field, unless it has a text
 * above 1024 characters or more than 16 levels of nesting. It silently ignores an unknown kind of message, and drops a
 * whole message that contains an unknown kind of log entry. It reads a missing number or boolean as 0 or false. A
 * missing object or list, or a value of another type, makes it reject the request and all its messages with status 400.
 *
 * <p>A release may therefore add optional fields, and kinds of messages that need no response. New fields in log
 * entries, configurations or snapshots need a new feature level: an older node stores and forwards only the fields that
 * it knows, so the nodes would diverge. A new frame format needs a new protocol name in the header
 * {@code Upgrade}. Any other new format gets the next number and its own recorded files. {@code MixedVersionsIT} updates
 * and rolls back a cluster of the previous release under writes.
 */
public final class MessageWriter {

    private final CborWriter out;
    private final boolean packs;

    private MessageWriter(CborWriter out, boolean packs) {
        this.out = out;
        this.packs = packs;
    }

    /** Writes a message as every release reads it. */
    public static void write(CborWriter out, Message message) {
        write(out, message, false);
    }

    /** Writes a message with its entries {@linkplain PackedEntries packed}, as on a stream. */
    public static void writePacked(CborWriter out, Message message) {
        write(out, message, true);
    }

    private static void write(CborWriter out, Message message, boolean packs) {
        MessageWriter writer = new MessageWriter(out.map(), packs);
        switch (message) {
            case ElectionMessage election -> writer.write(election);
            case LeaseMessage lease -> writer.write(lease);
            case ReplicationMessage replication -> writer.write(replication);
            case LearningMessage learning -> writer.write(learning);
        }
        out.end();
    }

    private void write(ElectionMessage any) {
        switch (any) {
            case ElectionMessage.HeartbeatRequest message ->
                type("heartbeatRequest").number("boot", message.boot()).number("round", message.round());
            case ElectionMessage.HeartbeatReply message ->
                type("heartbeatReply")
                        .number("boot", message.boot())
                        .number("round", message.round())
                        .ballot("ballot", message.ballot())
                        .ballot("leader", message.leader())
                        .flag("happy", message.happy());
            case ElectionMessage.VoteRequest message ->
                type("voteRequest")
                        .number("term", message.term())
                        .ballot("acceptedRound", message.acceptedRound())
                        .number("acceptedIndex", message.acceptedIndex())
                        .flag("trial", message.trial());
            case ElectionMessage.Vote message ->
                type("vote")
                        .number("term", message.term())
                        .flag("granted", message.granted())
                        .flag("trial", message.trial());
            case ElectionMessage.KeepAlive message -> type("keepAlive").ballot("ballot", message.ballot());
            case ElectionMessage.KeepAliveReply message ->
                type("keepAliveReply").number("term", message.term());
        }
    }

    private void write(LeaseMessage any) {
        switch (any) {
            case LeaseMessage.LeaderHeartbeat message -> {
                type("leaderHeartbeat")
                        .ballot("ballot", message.ballot())
                        .number("round", message.round())
                        .flag("happy", message.happy())
                        .number("leaseNanos", message.leaseNanos())
                        .number("acceptedIndex", message.acceptedIndex())
                        .number("decidedIndex", message.decidedIndex())
                        .number("fencingToken", message.fencingToken());
                if (message.draining()) {
                    flag("draining", true);
                }
            }
            case LeaseMessage.HeartbeatAnswer message ->
                type("heartbeatAnswer")
                        .ballot("ballot", message.ballot())
                        .number("round", message.round())
                        .flag("granted", message.granted())
                        .number("acceptedIndex", message.acceptedIndex())
                        .flag("stands", message.stands());
            case LeaseMessage.Released message ->
                type("released").ballot("ballot", message.ballot()).flag("takeOver", message.takeOver());
        }
    }

    private void write(ReplicationMessage any) {
        switch (any) {
            case ReplicationMessage.PrepareRequest message ->
                type("prepareRequest").ballot("promise", message.promise());
            case ReplicationMessage.Prepare message ->
                type("prepare")
                        .ballot("ballot", message.ballot())
                        .number("decidedIndex", message.decidedIndex())
                        .ballot("acceptedRound", message.acceptedRound())
                        .number("acceptedIndex", message.acceptedIndex())
                        .ballot("released", message.released());
            case ReplicationMessage.Promise message ->
                type("promise")
                        .ballot("ballot", message.ballot())
                        .nonce(message.nonce())
                        .ballot("acceptedRound", message.acceptedRound())
                        .number("acceptedIndex", message.acceptedIndex())
                        .number("decidedIndex", message.decidedIndex())
                        .number("firstIndex", message.firstIndex())
                        .entries("entries", message.entries());
            case ReplicationMessage.AcceptSync message ->
                type("acceptSync")
                        .ballot("ballot", message.ballot())
                        .nonce(message.nonce())
                        .number("firstIndex", message.firstIndex())
                        .entries("entries", message.entries())
                        .number("decidedIndex", message.decidedIndex());
            case ReplicationMessage.AcceptDecide message ->
                type("acceptDecide")
                        .ballot("ballot", message.ballot())
                        .number("firstIndex", message.firstIndex())
                        .entries("entries", message.entries())
                        .number("decidedIndex", message.decidedIndex());
            case ReplicationMessage.Decide message ->
                type("decide").ballot("ballot", message.ballot()).number("decidedIndex", message.decidedIndex());
            case ReplicationMessage.Accepted message ->
                type("accepted").ballot("ballot", message.ballot()).number("acceptedIndex", message.acceptedIndex());
            case ReplicationMessage.NotAccepted message -> type("notAccepted").ballot("promise", message.promise());
            case ReplicationMessage.ForwardedAppend message ->
                type("forwardedAppend").entries("commands", message.commands());
            case ReplicationMessage.AppendRefused message ->
                type("appendRefused").ids("ids", message.ids()).flag("overloaded", message.overloaded());
            case ReplicationMessage.ReadIndexRequest message ->
                type("readIndexRequest").number("boot", message.boot()).number("number", message.number());
            case ReplicationMessage.ReadIndexAnswer message ->
                type("readIndexAnswer")
                        .number("boot", message.boot())
                        .number("number", message.number())
                        .number("index", message.index());
        }
    }

    private void write(LearningMessage any) {
        switch (any) {
            case LearningMessage.Introduction message -> type("introduction").uuid("identity", message.identity());
            case LearningMessage.IntroductionAnswer message ->
                type("introductionAnswer").uuid("asked", message.asked()).uuid("known", message.known());
            case LearningMessage.Acquaintances message -> {
                type("acquaintances");
                EntryEncoder.storages(out, "storages", message.storages());
            }
            case LearningMessage.Handshake message -> handshake(message);
            case LearningMessage.Ahead message -> type("ahead").number("decidedIndex", message.decidedIndex());
            case LearningMessage.Fetch message ->
                type("fetch")
                        .number("nextIndex", message.nextIndex())
                        .number("snapshotIndex", message.snapshotIndex())
                        .number("snapshotOffset", message.snapshotOffset())
                        .uuid("storage", message.storage());
            case LearningMessage.Decided message ->
                type("decided")
                        .number("firstIndex", message.firstIndex())
                        .entries("entries", message.entries())
                        .number("decidedIndex", message.decidedIndex())
                        .ballot("leader", message.leader());
            case LearningMessage.SnapshotPiece message ->
                type("snapshotPiece")
                        .snapshot("snapshot", message.snapshot())
                        .number("offset", message.offset())
                        .bytes("bytes", message.bytes())
                        .ballot("leader", message.leader());
            case LearningMessage.Fingerprints message -> fingerprints(message);
            case LearningMessage.Announcement message -> announcement(message);
            case LearningMessage.SessionRenewal message -> {
                type("sessionRenewal");
                out.number("session", message.session())
                        .number("sentNanos", message.sentNanos())
                        .number("sentMillis", message.sentMillis())
                        .flag("confirmed", message.confirmed());
            }
            case LearningMessage.Stopping message -> type("stopping").flag("draining", message.draining());
            case LearningMessage.SessionAges message -> {
                type("sessionAges");
                out.number("token", message.token()).name("ageNanos").map();
                message.ageNanos().forEach((session, age) -> out.number(session).number(age));
                out.end();
            }
        }
    }

    private void handshake(LearningMessage.Handshake message) {
        type("handshake");
        ClusterIdentity identity = message.identity();
        if (identity != null) {
            out.name("identity")
                    .map()
                    .number("id", identity.id())
                    .number("baseIndex", identity.baseIndex())
                    .number("predecessor", identity.predecessor())
                    .number("predecessorIndex", identity.predecessorIndex())
                    .end();
        }
        EntryEncoder.configuration(out, "configuration", message.configuration());
        EntryEncoder.storages(out, "storages", message.storages());
        out.name("configuredNodes").list(message.configuredNodes().size());
        message.configuredNodes().forEach(out::number);
        out.number("decidedIndex", message.decidedIndex())
                .number("backup", message.backup())
                .flag("hasLeader", message.hasLeader())
                .flag("withdrawn", message.withdrawn())
                .flag("request", message.request());
    }

    private void fingerprints(LearningMessage.Fingerprints message) {
        type("fingerprints");
        out.name("fingerprints").list(message.fingerprints().size());
        for (Fingerprint fingerprint : message.fingerprints()) {
            out.map()
                    .number("index", fingerprint.index())
                    .number("entries", fingerprint.entries())
                    .number("state", fingerprint.state())
                    .end();
        }
    }

    private void announcement(LearningMessage.Announcement message) {
        type("announcement");
        out.text("version", message.version())
                .number("supportedLevel", message.supportedLevel())
                .number("allowedLevel", message.allowedLevel())
                .number("request", message.request())
                .number("response", message.response());
        NodeProfile profile = message.profile();
        if (profile != null) {
            out.name("profile")
                    .map()
                    .text("name", profile.name())
                    .text("applicationVersion", profile.applicationVersion())
                    .number("incarnation", profile.incarnation())
                    .number("uptimeMillis", profile.uptimeMillis());
            if (profile.lastChoice()) {
                out.flag("lastChoice", true);
            }
            MembershipReport report = profile.membership();
            if (report != null) {
                out.name("membership").map();
                EntryEncoder.configuration(out, "configured", report.configured());
                out.flag("enabled", report.enabled())
                        .name("unreached")
                        .list(report.unreached().size());
                report.unreached().forEach(out::number);
                EntryEncoder.configuration(out, "current", report.current());
                out.number("unchangedSince", report.unchangedSince()).end();
            }
            out.end();
        }
    }

    private MessageWriter type(String type) {
        out.text("type", type);
        return this;
    }

    private MessageWriter number(String name, long value) {
        out.number(name, value);
        return this;
    }

    private MessageWriter flag(String name, boolean value) {
        out.flag(name, value);
        return this;
    }

    private MessageWriter ballot(String name, Ballot value) {
        EntryEncoder.ballot(out, name, value);
        return this;
    }

    private MessageWriter nonce(ReplicationMessage.Nonce nonce) {
        out.name("nonce")
                .map()
                .number("boot", nonce.boot())
                .number("number", nonce.number())
                .end();
        return this;
    }

    private MessageWriter entries(String name, List<? extends LogEntry> entries) {
        if (packs) {
            PackedEntries.write(out, name, entries);
        } else {
            EntryEncoder.entries(out, name, entries);
        }
        return this;
    }

    private MessageWriter ids(String name, List<ProposalId> ids) {
        out.name(name).list(ids.size());
        ids.forEach(id -> EntryEncoder.proposalId(out, id));
        return this;
    }

    private MessageWriter snapshot(String name, SnapshotInfo snapshot) {
        EntryEncoder.snapshot(out, name, snapshot);
        return this;
    }

    private MessageWriter uuid(String name, @Nullable UUID value) {
        if (value == null) {
            out.nothing(name);
        } else {
            out.uuid(name, value);
        }
        return this;
    }

    private MessageWriter bytes(String name, byte[] value) {
        out.bytes(name, value);
        return this;
    }
}
