package io.omnipaxos.http.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.omnipaxos.cluster.Ballot;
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
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes of each release and of this version understand each other's messages, so that one can be updated after the other. */
@ParameterizedClass
@ValueSource(strings = {"0.1.0", "0.2.0", "0.3.0", "0.4.0", "0.5.0", "0.6.0", "0.7.0", "0.8.0"})
@Tag("component")
class RecordedMessagesTest {

    private final MessageCodec codec = new MessageCodec(RecordedMessages.MAX_BYTES);
    private final MembersCodec members = new MembersCodec(RecordedMessages.MAX_BYTES);
    private final Map<String, byte[]> recorded;
    private final String version;

    RecordedMessagesTest(String version) {
        this.version = version;
        this.recorded = RecordedMessages.bodies(version, "wire-1/messages.txt");
    }

    @Test
    void whatTheReleaseSendsIsUnderstood() throws Exception {
        for (Map.Entry<String, Message> message : RecordedMessages.of(version).entrySet()) {
            assertThat(codec.decode(recorded.get(message.getKey())))
                    .as(message.getKey())
                    .isEqualTo(RecordedMessages.batchOf(message.getValue()));
        }
        assertThat(members.decodeQuestion(recorded.get("question for the members")))
                .isEqualTo(RecordedMessages.question());
        assertThat(members.decodeAnswer(recorded.get("answer with the members")))
                .isEqualTo(RecordedMessages.answer());
    }

    /** It may leave out what it does not know, but nothing that it needs. */
    @Test
    void theReleaseUnderstandsWhatIsSentNow() throws Exception {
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

    @Test
    void theReleaseIgnoresNewerKindsOfMessages() throws Exception {
        assumeThat(version).isIn("0.1.0", "0.2.0", "0.3.0");
        try (ReleasedNode release = new ReleasedNode(version)) {
            for (Message newer : List.of(new Stopping(true), new SessionAges(3, new TreeMap<>(Map.of(2L, 1L))))) {
                byte[] understood = release.passOnMessages(codec.encode(RecordedMessages.batchOf(newer)));

                assertThat(codec.decode(understood).envelopes()).isEmpty();
            }
        }
    }

    @Test
    void theReleaseSkipsTheMembershipOfAnAnnouncement() throws Exception {
        assumeThat(version).isIn("0.4.0", "0.5.0");
        Batch batch = RecordedMessages.batchOf(RecordedMessages.current().get("announcement, with a membership"));

        assertThat(codec.decode(codec.encode(batch))).isEqualTo(batch);
        try (ReleasedNode release = new ReleasedNode(version)) {
            assertThat(release.passOnMessages(codec.encode(batch)))
                    .isEqualTo(recorded.get("announcement, with a profile"));
        }
    }

    /** It would store the command as a plain one, and leave the service out of its snapshots. */
    @Test
    void aReleaseWithoutServicesNeverAcceptsAnAddressedCommand() throws Exception {
        assumeThat(version).isIn("0.1.0", "0.2.0");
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
}
