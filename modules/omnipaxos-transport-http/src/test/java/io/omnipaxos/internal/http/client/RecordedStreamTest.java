package io.omnipaxos.internal.http.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.internal.http.authentication.MessageSigner;
import io.omnipaxos.internal.http.protocol.Batch;
import io.omnipaxos.internal.http.protocol.Frame;
import io.omnipaxos.internal.http.protocol.FrameReader;
import io.omnipaxos.internal.http.protocol.Lane;
import io.omnipaxos.internal.http.protocol.MessageCodec;
import io.omnipaxos.internal.http.protocol.RecordedMessages;
import io.omnipaxos.internal.http.protocol.RequestIdentity;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The signed frames that the last release sends on a reversed stream. The recording must never change. {@link #main} records a
 * new release.
 */
@Tag("component")
class RecordedStreamTest {

    private static final String FIRST = "first frame";
    private static final String ACKNOWLEDGEMENT = "acknowledgement";
    private static final long START = 1L << 40;
    private static final long ACKNOWLEDGED = 70_000;
    private static final Batch HEADER = new Batch("recorded", 1, 2, "boot", List.of());
    private static final StreamCodec CODEC = new StreamCodec(
            new MessageCodec(RecordedMessages.MAX_BYTES),
            new MessageSigner("the secret of the recorded stream"),
            new RequestIdentity(2, 1, "boot of the receiver", 7, "session", Lane.LOG, ""),
            HEADER);

    private final Map<String, byte[]> recorded = RecordedMessages.bodies("streams-1/stream.txt");

    @Test
    void theStreamOfTheReleaseIsAuthenticatedAndDecoded() throws Exception {
        long position = CODEC.decodeFirst(read(recorded.remove(FIRST)));
        Map<String, Batch> decoded = new LinkedHashMap<>();
        for (Map.Entry<String, byte[]> line : recorded.entrySet()) {
            Frame frame = read(line.getValue());

            assertThat(frame.counter()).as(line.getKey()).isEqualTo(ACKNOWLEDGED);
            decoded.put(line.getKey(), CODEC.decode(++position, frame));
        }

        assertThat(decoded).containsKeys(ACKNOWLEDGEMENT, "acceptDecide");
        assertThat(batches()).containsAllEntriesOf(decoded);
    }

    /** Uses the recorded bodies, because a message may gain fields. */
    @Test
    void framesAreLaidOutAndSignedAsInTheRelease() throws Exception {
        assertThat(CODEC.encodeFirst(START)).isEqualTo(recorded.remove(FIRST));
        assertThat(CODEC.body(null))
                .isEqualTo(read(recorded.get(ACKNOWLEDGEMENT)).body());
        long position = START;
        for (Map.Entry<String, byte[]> line : recorded.entrySet()) {
            assertThat(CODEC.encode(
                            ++position, ACKNOWLEDGED, read(line.getValue()).body()))
                    .as(line.getKey())
                    .isEqualTo(line.getValue());
        }
    }

    private static Map<String, Batch> batches() {
        Map<String, Batch> batches = new LinkedHashMap<>();
        batches.put(ACKNOWLEDGEMENT, HEADER);
        batches.put("empty list", HEADER);
        RecordedMessages.current().forEach((name, message) -> batches.put(name, RecordedMessages.batchOf(message)));
        return batches;
    }

    private static Frame read(byte[] bytes) throws Exception {
        FrameReader reader = new FrameReader(RecordedMessages.MAX_BYTES);
        reader.readFrom(new ByteArrayInputStream(bytes));
        return reader.next();
    }

    /** Records a stream of the current version in the file that the argument names. */
    public static void main(String[] arguments) throws IOException {
        List<String> lines =
                new ArrayList<>(List.of("# The signed frames of one stream, in order, in hexadecimal digits."));
        lines.add(FIRST + ": " + HexFormat.of().formatHex(CODEC.encodeFirst(START)));
        long position = START;
        for (Map.Entry<String, Batch> batch : batches().entrySet()) {
            String name = batch.getKey();
            byte[] body = CODEC.body(
                    name.equals(ACKNOWLEDGEMENT) ? null : batch.getValue().envelopes());
            lines.add(name + ": " + HexFormat.of().formatHex(CODEC.encode(++position, ACKNOWLEDGED, body)));
        }
        Files.write(Path.of(arguments[0]), lines);
    }
}
