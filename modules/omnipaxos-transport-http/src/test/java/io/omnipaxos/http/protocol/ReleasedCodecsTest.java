package io.omnipaxos.http.protocol;

import static io.omnipaxos.http.protocol.RecordedFramesTest.HELLO;
import static io.omnipaxos.http.protocol.RecordedFramesTest.bodyOf;
import static io.omnipaxos.http.protocol.RecordedFramesTest.frameOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.fixtures.Releases;
import io.omnipaxos.log.Command;
import io.omnipaxos.log.ProposalId;
import io.omnipaxos.message.LearningMessage.SessionAges;
import io.omnipaxos.message.LearningMessage.Stopping;
import io.omnipaxos.message.Message;
import io.omnipaxos.message.ReplicationMessage;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The classes of each release understand the messages and frames of this version, so that nodes can be updated one by one. */
@Tag("component")
class ReleasedCodecsTest {

    private static final String MESSAGES = "wire-1/messages.txt";

    private final MessageCodec codec = new MessageCodec(RecordedMessages.MAX_BYTES);
    private final MembersCodec members = new MembersCodec(RecordedMessages.MAX_BYTES);

    static List<String> earlierReleases() {
        return Releases.earlierFrom("0.1.0");
    }

    static List<String> earlierReleasesWithFrames() {
        return Releases.earlierFrom("0.2.0");
    }

    @Test
    void theLastReleaseUnderstandsWhatIsSentNow() throws Exception {
        assertUnderstandsWhatIsSentNow(Releases.last());
    }

    @ParameterizedTest
    @MethodSource("earlierReleases")
    @Tag("long")
    @Tag("releases")
    void anEarlierReleaseUnderstandsWhatIsSentNow(String version) throws Exception {
        assertUnderstandsWhatIsSentNow(version);
    }

    @Test
    void theLastReleaseDecodesCurrentFrames() throws Exception {
        assertDecodesCurrentFrames(Releases.last());
    }

    @ParameterizedTest
    @MethodSource("earlierReleasesWithFrames")
    @Tag("long")
    @Tag("releases")
    void anEarlierReleaseDecodesCurrentFrames(String version) throws Exception {
        assertDecodesCurrentFrames(version);
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.1.0", "0.2.0", "0.3.0"})
    @Tag("long")
    @Tag("releases")
    void theReleaseIgnoresNewerKindsOfMessages(String version) throws Exception {
        try (ReleasedNode release = new ReleasedNode(version)) {
            for (Message newer : List.of(new Stopping(true), new SessionAges(3, new TreeMap<>(Map.of(2L, 1L))))) {
                byte[] understood = release.passOnMessages(codec.encode(RecordedMessages.batchOf(newer)));

                assertThat(codec.decode(understood).envelopes()).isEmpty();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.4.0", "0.5.0"})
    @Tag("long")
    @Tag("releases")
    void theReleaseSkipsTheMembershipOfAnAnnouncement(String version) throws Exception {
        Batch batch = RecordedMessages.batchOf(RecordedMessages.current().get("announcement, with a membership"));

        assertThat(codec.decode(codec.encode(batch))).isEqualTo(batch);
        try (ReleasedNode release = new ReleasedNode(version)) {
            assertThat(release.passOnMessages(codec.encode(batch)))
                    .isEqualTo(RecordedMessages.bodies(version, MESSAGES).get("announcement, with a profile"));
        }
    }

    /** It would store the command as a plain one, and leave the service out of its snapshots. */
    @ParameterizedTest
    @ValueSource(strings = {"0.1.0", "0.2.0"})
    @Tag("long")
    @Tag("releases")
    void aReleaseWithoutServicesNeverAcceptsAnAddressedCommand(String version) throws Exception {
        Command command = new Command(new ProposalId(1, 1, 1), 1, Command.address(2, 42), new byte[] {7});
        Batch accept = RecordedMessages.batchOf(
                new ReplicationMessage.AcceptDecide(new Ballot(1, 1, 0, 1), 1, List.of(command), 0));
        Batch forward = RecordedMessages.batchOf(new ReplicationMessage.ForwardedAppend(List.of(command)));

        assertThat(codec.decode(codec.encode(accept))).isEqualTo(accept);
        assertThat(codec.decode(codec.encode(forward))).isEqualTo(forward);
        try (ReleasedNode release = new ReleasedNode(version)) {
            assertThat(codec.decode(release.passOnMessages(codec.encode(accept)))
                            .envelopes())
                    .isEmpty();
            try {
                assertThat(codec.decode(release.passOnMessages(codec.encode(forward)))
                                .envelopes())
                        .isEmpty();
            } catch (AssertionError rejected) {
                assertThat(rejected).hasMessageStartingWith("the release refuses it");
            }
        }
    }

    /** It may leave out what it does not know, but nothing that it needs. */
    private void assertUnderstandsWhatIsSentNow(String version) throws Exception {
        Map<String, byte[]> recorded = RecordedMessages.bodies(version, MESSAGES);
        try (ReleasedNode release = new ReleasedNode(version)) {
            for (Map.Entry<String, Message> message :
                    RecordedMessages.of(version).entrySet()) {
                byte[] sent = codec.encode(RecordedMessages.batchOf(message.getValue()));

                assertThat(release.passOnMessages(sent)).as(message.getKey()).isEqualTo(recorded.get(message.getKey()));
            }
            assertThat(release.passOnQuestion(members.encode(RecordedMessages.question())))
                    .isEqualTo(recorded.get("question for the members"));
            assertThat(release.passOnMembers(members.encode(RecordedMessages.answer())))
                    .isEqualTo(recorded.get("answer with the members"));
        }
    }

    private void assertDecodesCurrentFrames(String version) throws Exception {
        Map<String, byte[]> recorded = RecordedMessages.bodies(version, "frames-1/frames.txt");
        try (ReleasedNode release = new ReleasedNode(version)) {
            for (Map.Entry<String, Message> message :
                    RecordedMessages.of(version).entrySet()) {
                byte[] understood = release.passOnFrameBody(codec.encode(HELLO), bodyOf(message.getValue()));

                assertThat(frameOf(understood)).as(message.getKey()).isEqualTo(recorded.get(message.getKey()));
            }
        }
    }
}
