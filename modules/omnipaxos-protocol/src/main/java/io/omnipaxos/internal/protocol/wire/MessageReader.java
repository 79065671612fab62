package io.omnipaxos.internal.protocol.wire;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.cluster.ClusterIdentity;
import io.omnipaxos.internal.protocol.cbor.CborFields;
import io.omnipaxos.internal.protocol.cbor.CborReader;
import io.omnipaxos.internal.protocol.directory.MembershipReport;
import io.omnipaxos.internal.protocol.directory.NodeProfile;
import io.omnipaxos.log.Command;
import io.omnipaxos.log.Fingerprint;
import io.omnipaxos.log.LogEntry;
import io.omnipaxos.message.ElectionMessage.HeartbeatReply;
import io.omnipaxos.message.ElectionMessage.HeartbeatRequest;
import io.omnipaxos.message.ElectionMessage.KeepAlive;
import io.omnipaxos.message.ElectionMessage.KeepAliveReply;
import io.omnipaxos.message.ElectionMessage.Vote;
import io.omnipaxos.message.ElectionMessage.VoteRequest;
import io.omnipaxos.message.LearningMessage.Acquaintances;
import io.omnipaxos.message.LearningMessage.Ahead;
import io.omnipaxos.message.LearningMessage.Announcement;
import io.omnipaxos.message.LearningMessage.Decided;
import io.omnipaxos.message.LearningMessage.Fetch;
import io.omnipaxos.message.LearningMessage.Fingerprints;
import io.omnipaxos.message.LearningMessage.Handshake;
import io.omnipaxos.message.LearningMessage.Introduction;
import io.omnipaxos.message.LearningMessage.IntroductionAnswer;
import io.omnipaxos.message.LearningMessage.SessionAges;
import io.omnipaxos.message.LearningMessage.SessionRenewal;
import io.omnipaxos.message.LearningMessage.SnapshotPiece;
import io.omnipaxos.message.LearningMessage.Stopping;
import io.omnipaxos.message.LeaseMessage.HeartbeatAnswer;
import io.omnipaxos.message.LeaseMessage.LeaderHeartbeat;
import io.omnipaxos.message.LeaseMessage.Released;
import io.omnipaxos.message.Message;
import io.omnipaxos.message.ReplicationMessage.AcceptDecide;
import io.omnipaxos.message.ReplicationMessage.AcceptSync;
import io.omnipaxos.message.ReplicationMessage.Accepted;
import io.omnipaxos.message.ReplicationMessage.AppendRefused;
import io.omnipaxos.message.ReplicationMessage.Decide;
import io.omnipaxos.message.ReplicationMessage.ForwardedAppend;
import io.omnipaxos.message.ReplicationMessage.Nonce;
import io.omnipaxos.message.ReplicationMessage.NotAccepted;
import io.omnipaxos.message.ReplicationMessage.Prepare;
import io.omnipaxos.message.ReplicationMessage.PrepareRequest;
import io.omnipaxos.message.ReplicationMessage.Promise;
import io.omnipaxos.message.ReplicationMessage.ReadIndexAnswer;
import io.omnipaxos.message.ReplicationMessage.ReadIndexRequest;
import java.util.List;

/** Reads what {@link MessageWriter} writes. */
public final class MessageReader {

    /** The address of a node is the longest text. */
    private static final int MAX_TEXT_BYTES = 1024;

    private MessageReader() {}

    /**
     * Reads a message.
     *
     * @throws UnknownKindException if this release does not know its kind, or that of an entry in it
     * @throws RuntimeException if it is no message
     */
    public static Message read(byte[] bytes) {
        return CborReader.read(bytes, MAX_TEXT_BYTES, MessageReader::read);
    }

    /** As {@link #read(byte[])}, for a message among other things. */
    public static Message read(CborReader in) {
        return in.map(MessageReader::message);
    }

    /** The kind of a message or an entry; empty if there is none. */
    static String type(CborFields in) {
        String type = in.orNull("type", CborReader::text);
        return type == null ? "" : type;
    }

    private static Message message(CborFields in) {
        String type = type(in);
        return switch (type) {
            case "heartbeatRequest" -> new HeartbeatRequest(in.number("boot"), in.number("round"));
            case "heartbeatReply" ->
                new HeartbeatReply(
                        in.number("boot"),
                        in.number("round"),
                        ballot(in, "ballot"),
                        ballot(in, "leader"),
                        in.flag("happy"));
            case "voteRequest" ->
                new VoteRequest(
                        in.number("term"), ballot(in, "acceptedRound"), in.number("acceptedIndex"), in.flag("trial"));
            case "vote" -> new Vote(in.number("term"), in.flag("granted"), in.flag("trial"));
            case "keepAlive" -> new KeepAlive(ballot(in, "ballot"));
            case "keepAliveReply" -> new KeepAliveReply(in.number("term"));
            case "leaderHeartbeat" ->
                new LeaderHeartbeat(
                        ballot(in, "ballot"),
                        in.number("round"),
                        in.flag("happy"),
                        in.number("leaseNanos"),
                        in.number("acceptedIndex"),
                        in.number("decidedIndex"),
                        in.number("fencingToken"),
                        in.flag("draining"));
            case "heartbeatAnswer" ->
                new HeartbeatAnswer(
                        ballot(in, "ballot"),
                        in.number("round"),
                        in.flag("granted"),
                        in.number("acceptedIndex"),
                        in.flag("stands"));
            case "released" -> new Released(ballot(in, "ballot"), in.flag("takeOver"));
            case "prepareRequest" -> new PrepareRequest(ballot(in, "promise"));
            case "prepare" ->
                new Prepare(
                        ballot(in, "ballot"),
                        in.number("decidedIndex"),
                        ballot(in, "acceptedRound"),
                        in.number("acceptedIndex"),
                        ballot(in, "released"));
            case "promise" ->
                new Promise(
                        ballot(in, "ballot"),
                        nonce(in),
                        ballot(in, "acceptedRound"),
                        in.number("acceptedIndex"),
                        in.number("decidedIndex"),
                        in.number("firstIndex"),
                        entries(in));
            case "acceptSync" ->
                new AcceptSync(
                        ballot(in, "ballot"),
                        nonce(in),
                        in.number("firstIndex"),
                        entries(in),
                        in.number("decidedIndex"));
            case "acceptDecide" ->
                new AcceptDecide(ballot(in, "ballot"), in.number("firstIndex"), entries(in), in.number("decidedIndex"));
            case "decide" -> new Decide(ballot(in, "ballot"), in.number("decidedIndex"));
            case "accepted" -> new Accepted(ballot(in, "ballot"), in.number("acceptedIndex"));
            case "notAccepted" -> new NotAccepted(ballot(in, "promise"));
            case "forwardedAppend" ->
                new ForwardedAppend(EntryDecoder.entries(in, "commands", Command.class, EntryDecoder::command));
            case "appendRefused" ->
                new AppendRefused(in.list("ids", id -> id.map(EntryDecoder::proposalId)), in.flag("overloaded"));
            case "readIndexRequest" -> new ReadIndexRequest(in.number("boot"), in.number("number"));
            case "readIndexAnswer" -> new ReadIndexAnswer(in.number("boot"), in.number("number"), in.number("index"));
            case "introduction" -> new Introduction(in.uuid("identity"));
            case "introductionAnswer" -> new IntroductionAnswer(in.uuid("asked"), in.uuid("known"));
            case "acquaintances" -> new Acquaintances(in.numbered("storages", CborReader::uuid));
            case "handshake" ->
                new Handshake(
                        in.orNull("identity", identity -> identity.map(MessageReader::identity)),
                        in.map("configuration", EntryDecoder::configuration),
                        in.numbered("storages", CborReader::uuid),
                        in.list("configuredNodes", CborReader::number),
                        in.number("decidedIndex"),
                        in.number("backup"),
                        in.flag("hasLeader"),
                        in.flag("withdrawn"),
                        in.flag("request"));
            case "ahead" -> new Ahead(in.number("decidedIndex"));
            case "fetch" ->
                new Fetch(
                        in.number("nextIndex"),
                        in.number("snapshotIndex"),
                        in.number("snapshotOffset"),
                        in.orNull("storage", CborReader::uuid));
            case "decided" ->
                new Decided(in.number("firstIndex"), entries(in), in.number("decidedIndex"), ballot(in, "leader"));
            case "snapshotPiece" ->
                new SnapshotPiece(
                        in.map("snapshot", EntryDecoder::snapshot),
                        in.number("offset"),
                        in.bytes("bytes"),
                        ballot(in, "leader"));
            case "fingerprints" ->
                new Fingerprints(in.list("fingerprints", fingerprint -> fingerprint.map(MessageReader::fingerprint)));
            case "announcement" ->
                new Announcement(
                        in.text("version"),
                        in.integer("supportedLevel"),
                        in.integer("allowedLevel"),
                        in.number("request"),
                        in.number("response"),
                        in.orNull("profile", value -> value.map(MessageReader::profile)));
            case "sessionRenewal" ->
                new SessionRenewal(
                        in.number("session"), in.number("sentNanos"), in.number("sentMillis"), in.flag("confirmed"));
            case "stopping" -> new Stopping(in.flag("draining"));
            case "sessionAges" -> new SessionAges(in.number("token"), in.numbered("ageNanos", CborReader::number));
            default -> throw new UnknownKindException(type);
        };
    }

    private static List<LogEntry> entries(CborFields in) {
        return EntryDecoder.entries(in, "entries", LogEntry.class, EntryDecoder::entry);
    }

    private static ClusterIdentity identity(CborFields in) {
        return new ClusterIdentity(
                in.number("id"), in.number("baseIndex"), in.number("predecessor"), in.number("predecessorIndex"));
    }

    private static Fingerprint fingerprint(CborFields in) {
        return new Fingerprint(in.number("index"), in.number("entries"), in.number("state"));
    }

    private static Ballot ballot(CborFields in, String name) {
        return in.map(name, EntryDecoder::ballot);
    }

    private static Nonce nonce(CborFields in) {
        return in.map("nonce", nonce -> new Nonce(nonce.number("boot"), nonce.number("number")));
    }

    private static NodeProfile profile(CborFields in) {
        return new NodeProfile(
                in.text("name"),
                in.text("applicationVersion"),
                in.number("incarnation"),
                in.number("uptimeMillis"),
                in.flag("lastChoice"),
                in.orNull("membership", value -> value.map(MessageReader::membership)));
    }

    private static MembershipReport membership(CborFields in) {
        return new MembershipReport(
                in.map("configured", EntryDecoder::configuration),
                in.flag("enabled"),
                in.list("unreached", CborReader::number),
                in.map("current", EntryDecoder::configuration),
                in.number("unchangedSince"));
    }
}
