package io.omnipaxos.internal.http.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.message.Message;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** This version understands the messages of the last release. {@link ReleasedCodecsTest} checks the other direction. */
@Tag("component")
class RecordedMessagesTest {

    private final MessageCodec codec = new MessageCodec(RecordedMessages.MAX_BYTES);
    private final MembersCodec members = new MembersCodec(RecordedMessages.MAX_BYTES);
    private final Map<String, byte[]> recorded = RecordedMessages.bodies("wire-1/messages.txt");

    @Test
    void whatTheReleaseSendsIsUnderstood() throws Exception {
        for (Map.Entry<String, Message> message : RecordedMessages.released().entrySet()) {
            assertThat(codec.decode(recorded.get(message.getKey())))
                    .as(message.getKey())
                    .isEqualTo(RecordedMessages.batchOf(message.getValue()));
        }
        assertThat(members.decodeQuestion(recorded.get("question for the members")))
                .isEqualTo(RecordedMessages.question());
        assertThat(members.decodeAnswer(recorded.get("answer with the members")))
                .isEqualTo(RecordedMessages.answer());
    }
}
