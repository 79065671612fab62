package io.omnipaxos.internal.http.protocol;

import static io.omnipaxos.internal.http.protocol.RecordedFramesTest.HELLO;
import static io.omnipaxos.internal.http.protocol.RecordedFramesTest.bodyOf;
import static io.omnipaxos.internal.http.protocol.RecordedFramesTest.frameOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.message.Message;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The classes of the last release understand the messages and frames of this version, so that nodes can be updated one by one. */
@Tag("component")
class ReleasedCodecsTest {

    private final MessageCodec codec = new MessageCodec(RecordedMessages.MAX_BYTES);
    private final MembersCodec members = new MembersCodec(RecordedMessages.MAX_BYTES);

    /** It may leave out what it does not know, but nothing that it needs. */
    @Test
    void theLastReleaseUnderstandsWhatIsSentNow() throws Exception {
        Map<String, byte[]> recorded = RecordedMessages.bodies("wire-1/messages.txt");
        try (ReleasedNode release = new ReleasedNode()) {
            for (Map.Entry<String, Message> message :
                    RecordedMessages.released().entrySet()) {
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
    void theLastReleaseDecodesCurrentFrames() throws Exception {
        Map<String, byte[]> recorded = RecordedMessages.bodies("frames-1/frames.txt");
        try (ReleasedNode release = new ReleasedNode()) {
            for (Map.Entry<String, Message> message :
                    RecordedMessages.released().entrySet()) {
                byte[] understood = release.passOnFrameBody(codec.encode(HELLO), bodyOf(message.getValue()));

                assertThat(frameOf(understood)).as(message.getKey()).isEqualTo(recorded.get(message.getKey()));
            }
        }
    }
}
