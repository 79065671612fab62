package io.omnipaxos.internal.http.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.internal.http.authentication.MessageSigner;
import io.omnipaxos.message.Message;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Signed frames as the last release sends them on an upgraded connection. The recordings must never change. {@link #main} records
 * the frames of a new release.
 */
@Tag("component")
class RecordedFramesTest {

    private static final MessageCodec CODEC = new MessageCodec(RecordedMessages.MAX_BYTES);
    private static final MessageSigner SIGNER = new MessageSigner("the secret of the recorded frames");
    private static final RequestIdentity REQUEST = new RequestIdentity(1, 2, "boot", 1L << 40, "session", Lane.LOG, "");
    static final Batch HELLO = new Batch("recorded", 1, 2, "boot", List.of());

    private final Map<String, byte[]> recorded = RecordedMessages.bodies("frames-1/frames.txt");

    @Test
    void framesOfTheReleaseAreAuthenticatedAndDecoded() throws Exception {
        for (Map.Entry<String, Message> message : RecordedMessages.released().entrySet()) {
            Frame frame = read(recorded.get(message.getKey()));

            assertThat(SIGNER.isRequestSigned(REQUEST.withCounter(frame.counter()), frame.body(), frame.signature()))
                    .as(message.getKey())
                    .isTrue();
            assertThat(CODEC.decodeMessages(frame.body(), HELLO))
                    .isEqualTo(RecordedMessages.batchOf(message.getValue()));
        }
    }

    private static Frame read(byte[] bytes) throws Exception {
        FrameReader reader = new FrameReader(RecordedMessages.MAX_BYTES);
        reader.readFrom(new ByteArrayInputStream(bytes));
        return reader.next();
    }

    static byte[] bodyOf(Message message) {
        return CODEC.encodeMessages(RecordedMessages.batchOf(message).envelopes());
    }

    static byte[] frameOf(byte[] body) {
        return new Frame(REQUEST.counter(), SIGNER.signRequest(REQUEST, body), body).toBytes();
    }

    /** Records the frames of the current version in the file that the argument names. */
    public static void main(String[] arguments) throws IOException {
        List<String> lines = new ArrayList<>(List.of("# Signed frames, each with one message, in hexadecimal digits."));
        RecordedMessages.current()
                .forEach((name, message) ->
                        lines.add(name + ": " + HexFormat.of().formatHex(frameOf(bodyOf(message)))));
        Files.write(Path.of(arguments[0]), lines);
    }
}
