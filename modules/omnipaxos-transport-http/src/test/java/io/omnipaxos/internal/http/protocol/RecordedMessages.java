package io.omnipaxos.internal.http.protocol;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.cluster.ClusterIdentity;
import io.omnipaxos.cluster.Quorums;
import io.omnipaxos.fixtures.Releases;
import io.omnipaxos.internal.protocol.directory.MembershipReport;
import io.omnipaxos.internal.protocol.directory.NodeProfile;
import io.omnipaxos.log.Command;
import io.omnipaxos.log.Fingerprint;
import io.omnipaxos.log.LeadershipEntry;
import io.omnipaxos.log.LogEntry;
import io.omnipaxos.log.ProposalId;
import io.omnipaxos.log.SnapshotInfo;
import io.omnipaxos.log.StopSign;
import io.omnipaxos.message.ElectionMessage.HeartbeatReply;
import io.omnipaxos.message.ElectionMessage.HeartbeatRequest;
import io.omnipaxos.message.ElectionMessage.KeepAlive;
import io.omnipaxos.message.ElectionMessage.KeepAliveReply;
import io.omnipaxos.message.ElectionMessage.Vote;
import io.omnipaxos.message.ElectionMessage.VoteRequest;
import io.omnipaxos.message.Envelope;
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
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * One or several messages of each kind, and the bodies in which the last release sends them. Never change a recorded body: that
 * release sends it as long as somebody runs it. {@link #main} records the bodies of the present version.
 */
public final class RecordedMessages {

    public static final int MAX_BYTES = 1_000_000;

    private static final Ballot BALLOT = new Ballot(2, 5, -3, 1);
    private static final Ballot LARGEST = new Ballot(Long.MAX_VALUE, Long.MAX_VALUE, Integer.MAX_VALUE, Long.MAX_VALUE);
    private static final Nonce NONCE = new Nonce(7, 300);
    private static final UUID ONE = UUID.fromString("00000000-0000-0001-8000-000000000002");
    private static final UUID TWO = UUID.fromString("fedcba98-7654-4210-bedc-ba9876543210");

    private static final ClusterConfiguration BARE = ClusterConfiguration.majority(1, List.of(1L));
    static final ClusterConfiguration FULL = new ClusterConfiguration(
            70_000,
            List.of(1L, 2L, 3L, 40L),
            new Quorums(4, 3, 2),
            new TreeMap<>(Map.of(2L, "http://node-2.example:8080/größe", 40L, "")),
            new TreeMap<>(Map.of(1L, ONE, 3L, TWO)));

    private static final Command EMPTY_COMMAND = new Command(new ProposalId(1, 1, 1), 0, 0, new byte[0]);
    private static final Command COMMAND =
            new Command(new ProposalId(3, 1L << 40, 70_000), 69_999, 42, "größe".getBytes(StandardCharsets.UTF_8));
    private static final List<LogEntry> ENTRIES =
            List.of(EMPTY_COMMAND, COMMAND, new LeadershipEntry(BALLOT), new StopSign(BARE, 0), new StopSign(FULL, 40));

    private RecordedMessages() {}

    /** Returns the messages that the last release knows, by name. */
    static Map<String, Message> released() {
        Map<String, Message> all = current();
        all.keySet().retainAll(bodies("wire-1/messages.txt").keySet());
        return all;
    }

    /** Returns the messages to record for a new release. */
    public static Map<String, Message> current() {
        Map<String, Message> all = new LinkedHashMap<>();
        all.put("heartbeatRequest", new HeartbeatRequest(1, 23));
        all.put("heartbeatRequest, largest numbers", new HeartbeatRequest(Long.MAX_VALUE, Long.MAX_VALUE));
        all.put("heartbeatReply, content", new HeartbeatReply(1, 24, BALLOT, LARGEST, true));
        all.put("heartbeatReply, without a leader", new HeartbeatReply(1, 255, BALLOT, Ballot.NONE, false));
        all.put("leaderHeartbeat", new LeaderHeartbeat(BALLOT, 9, true, 500_000_000, 12, 11, 10));
        all.put("leaderHeartbeat, nothing granted", new LeaderHeartbeat(BALLOT, 65_536, false, 500_000_000, 0, 0, 0));
        all.put("heartbeatAnswer", new HeartbeatAnswer(BALLOT, 9, true, 12, true));
        all.put("heartbeatAnswer, no", new HeartbeatAnswer(BALLOT, 9, false, 0, false));
        all.put("released, take over", new Released(BALLOT, true));
        all.put("released", new Released(BALLOT, false));
        all.put("prepareRequest", new PrepareRequest(BALLOT));
        all.put("prepareRequest, without a promise", new PrepareRequest(Ballot.NONE));
        all.put("prepare", new Prepare(BALLOT, 11, new Ballot(1, 4, 0, 2), 12, new Ballot(2, 4, 0, 2)));
        all.put("prepare, nothing released", new Prepare(BALLOT, 0, Ballot.NONE, 0, Ballot.NONE));
        all.put("promise", new Promise(BALLOT, NONCE, new Ballot(1, 4, 0, 2), 17, 11, 13, ENTRIES));
        all.put("promise, without entries", new Promise(BALLOT, NONCE, Ballot.NONE, 0, 0, 1, List.of()));
        all.put("acceptSync", new AcceptSync(BALLOT, NONCE, 13, ENTRIES, 12));
        all.put("acceptSync, without entries", new AcceptSync(BALLOT, NONCE, 13, List.of(), 12));
        all.put("acceptDecide", new AcceptDecide(BALLOT, 13, ENTRIES, 12));
        all.put("acceptDecide, one entry", new AcceptDecide(LARGEST, Long.MAX_VALUE, List.of(COMMAND), Long.MAX_VALUE));
        all.put("decide", new Decide(BALLOT, 12));
        all.put("accepted", new Accepted(BALLOT, 12));
        all.put("notAccepted", new NotAccepted(BALLOT));
        all.put("forwardedAppend", new ForwardedAppend(List.of(EMPTY_COMMAND, COMMAND)));
        all.put("appendRefused", new AppendRefused(List.of(EMPTY_COMMAND.id(), COMMAND.id()), true));
        all.put("appendRefused, does not lead", new AppendRefused(List.of(COMMAND.id()), false));
        all.put("readIndexRequest", new ReadIndexRequest(1L << 40, 3));
        all.put("readIndexAnswer", new ReadIndexAnswer(1L << 40, 3, 12));
        all.put("readIndexAnswer, does not lead", new ReadIndexAnswer(1L << 40, 3, -1));
        all.put("introduction", new Introduction(ONE));
        all.put("introductionAnswer", new IntroductionAnswer(ONE, TWO));
        all.put("ahead", new Ahead(12));
        all.put("fetch, to become a member", new Fetch(13, 12, 4096, TWO));
        all.put("fetch, only lags behind", new Fetch(1, 0, 0, null));
        all.put("decided", new Decided(13, ENTRIES, 17, BALLOT));
        all.put("decided, nothing", new Decided(13, List.of(), 12, Ballot.NONE));
        all.put(
                "snapshotPiece",
                new SnapshotPiece(new SnapshotInfo(12, FULL, 5_000_000_000L, -1), 4096, new byte[] {0, -1}, BALLOT));
        all.put(
                "snapshotPiece, first configuration",
                new SnapshotPiece(new SnapshotInfo(1, BARE, 1, 1), 0, new byte[1], Ballot.NONE));
        all.put("voteRequest", new VoteRequest(6, BALLOT, 12, false));
        all.put("voteRequest, pre-vote", new VoteRequest(6, Ballot.NONE, 0, true));
        all.put("vote", new Vote(6, true, false));
        all.put("vote, pre-vote denied", new Vote(6, false, true));
        all.put("keepAlive", new KeepAlive(BALLOT));
        all.put("keepAliveReply", new KeepAliveReply(6));
        all.put("acquaintances", new Acquaintances(new TreeMap<>(Map.of(1L, ONE, 3L, TWO))));
        all.put("fingerprints", new Fingerprints(List.of(new Fingerprint(12, -1, 0), new Fingerprint(24, 0, 7))));
        Command addressed = new Command(new ProposalId(1, 1, 2), 1, Command.address(2, 42), new byte[] {7});
        ClusterIdentity identity = new ClusterIdentity(Long.MAX_VALUE, 70_000, 5, 12);
        all.put("leaderHeartbeat, draining", new LeaderHeartbeat(BALLOT, 9, true, 500_000_000, 12, 11, 10, true));
        all.put(
                "acceptDecide, founding entry and addressed command",
                new AcceptDecide(BALLOT, 1, List.of(LeadershipEntry.founding(1L << 40, 1), addressed), 0));
        all.put("forwardedAppend, addressed command", new ForwardedAppend(List.of(addressed)));
        all.put(
                "handshake",
                new Handshake(identity, FULL, FULL.storages(), List.of(1L, 2L, 3L), 12, 0, true, false, true));
        all.put(
                "handshake, waits for a backup",
                new Handshake(null, BARE, new TreeMap<>(), List.of(1L), 0, 1L << 40, false, true, false));
        all.put("announcement, request", new Announcement("0.3.0", 2, 1, 7, 0, null));
        all.put("announcement, response", new Announcement("0.3.0", 2, 2, 0, 7, null));
        all.put("sessionRenewal", new SessionRenewal(12, -5, 1L << 40, false));
        all.put("sessionRenewal, confirmed", new SessionRenewal(12, Long.MAX_VALUE, 0, true));
        NodeProfile profile = new NodeProfile("größe-1", "2.7.1", -5, 1L << 40);
        all.put("announcement, with a profile", new Announcement("0.4.0", 3, 3, 7, 0, profile));
        all.put("sessionAges", new SessionAges(12, new TreeMap<>(Map.of(2L, 0L, 70_000L, 1L << 40))));
        all.put("stopping", new Stopping(false));
        all.put("stopping, draining", new Stopping(true));
        NodeProfile member = new NodeProfile(
                "größe-1",
                "2.7.1",
                -5,
                1L << 40,
                false,
                new MembershipReport(BARE, true, List.of(2L, 40L), FULL, 69_998));
        all.put("announcement, with a membership", new Announcement("0.4.0", 3, 3, 7, 0, member));
        NodeProfile lastChoice = new NodeProfile("größe-1", "2.7.1", -5, 1L << 40, true, null);
        all.put("announcement, of a last choice", new Announcement("0.4.0", 3, 3, 7, 0, lastChoice));
        return all;
    }

    public static Batch batchOf(Message message) {
        // Only the handshake has an origin. The other messages must stay as they were recorded.
        long origin = message instanceof Handshake ? 1L << 40 : 0;
        return new Batch("recorded", 1, 2, "boot", List.of(new Envelope("recorded", 70_000, 1, 2, message, origin)));
    }

    static MembersCodec.Question question() {
        return new MembersCodec.Question("recorded", 4);
    }

    static MembersCodec.Answer answer() {
        return new MembersCodec.Answer("recorded", 1, FULL);
    }

    /** The recorded bodies, by what they are. */
    public static Map<String, byte[]> bodies(String name) {
        Path file = Path.of("src", "test", "resources", "recorded", Releases.last(), name);
        try {
            Map<String, byte[]> bodies = new LinkedHashMap<>();
            for (String line : Files.readAllLines(file)) {
                if (!line.startsWith("#")) {
                    String[] parts = line.split(": ", 2);
                    bodies.put(parts[0], HexFormat.of().parseHex(parts[1]));
                }
            }
            return bodies;
        } catch (IOException unreadable) {
            throw new AssertionError(file + " cannot be read", unreadable);
        }
    }

    /** Records the bodies of the present version in a new file, the argument. */
    public static void main(String[] arguments) throws IOException {
        Set<Class<?>> kinds = current().values().stream().map(Object::getClass).collect(Collectors.toSet());
        if (!kinds.containsAll(RandomMessages.kindsOf(Message.class))) {
            throw new IllegalStateException("there is no message of each kind");
        }
        List<String> lines =
                new ArrayList<>(List.of("# Bodies between nodes, each with one message, in hexadecimal digits."));
        MessageCodec codec = new MessageCodec(MAX_BYTES);
        current().forEach((name, message) -> lines.add(name + ": " + hex(codec.encode(batchOf(message)))));
        MembersCodec members = new MembersCodec(MAX_BYTES);
        lines.add("question for the members: " + hex(members.encode(question())));
        lines.add("answer with the members: " + hex(members.encode(answer())));
        Files.write(Path.of(arguments[0]), lines);
    }

    private static String hex(byte[] bytes) {
        return HexFormat.of().formatHex(bytes);
    }
}
