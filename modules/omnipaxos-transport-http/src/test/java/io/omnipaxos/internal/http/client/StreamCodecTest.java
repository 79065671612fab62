package io.omnipaxos.internal.http.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.omnipaxos.http.Nodes;
import io.omnipaxos.internal.http.authentication.MessageSigner;
import io.omnipaxos.internal.http.protocol.Batch;
import io.omnipaxos.internal.http.protocol.Frame;
import io.omnipaxos.internal.http.protocol.FrameReader;
import io.omnipaxos.internal.http.protocol.Lane;
import io.omnipaxos.internal.http.protocol.MalformedBodyException;
import io.omnipaxos.internal.http.protocol.MessageCodec;
import io.omnipaxos.internal.http.protocol.RequestIdentity;
import io.omnipaxos.message.Envelope;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.ProtocolException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StreamCodecTest {

    private static final RequestIdentity REQUEST = new RequestIdentity(2, 1, "boot", 7, "session", Lane.LOG, "");
    private static final Batch HEADER = new Batch("omnipaxos", 1, 2, "sender", List.of());
    private static final MessageSigner SIGNER = new MessageSigner("secret");

    private static StreamCodec codec(MessageSigner signer, RequestIdentity request, Batch header) {
        return new StreamCodec(new MessageCodec(Nodes.MAX_BYTES), signer, request, header);
    }

    private static Frame frame(byte[] bytes) throws Exception {
        FrameReader reader = new FrameReader(Nodes.MAX_BYTES);
        reader.readFrom(new ByteArrayInputStream(bytes));
        return reader.next();
    }

    /** Never change it: other nodes read and write it. */
    @Test
    void anAcknowledgementHasTheSpecifiedBytes() {
        StreamCodec codec = codec(SIGNER, REQUEST, HEADER);

        assertThat(HexFormat.of().formatHex(codec.encode(5, 9, codec.body(null))))
                .isEqualTo("0000002a" + "0000000000000009" + "0020"
                        + "3c3535ef697a782b684d20c7e127f3afc03cf2b264a271044196a4a8b1b67abc");
    }

    @Test
    void aFrameIsValidInItsOwnStreamOnly() throws Exception {
        Frame first = frame(codec(SIGNER, REQUEST, HEADER).encodeFirst(41));

        assertThat(codec(SIGNER, REQUEST, HEADER).decodeFirst(first)).isEqualTo(41);
        for (StreamCodec other : List.of(
                codec(SIGNER, REQUEST.withCounter(8), HEADER),
                codec(new MessageSigner("another"), REQUEST, HEADER),
                codec(SIGNER, REQUEST, new Batch("another", 1, 2, "sender", List.of())),
                codec(SIGNER, REQUEST, new Batch("omnipaxos", 3, 2, "sender", List.of())),
                codec(SIGNER, REQUEST, new Batch("omnipaxos", 1, 2, "restarted", List.of())))) {
            assertThatExceptionOfType(ProtocolException.class).isThrownBy(() -> other.decodeFirst(first));
        }
        Frame unsigned = frame(codec(null, REQUEST, HEADER).encodeFirst(41));
        assertThatExceptionOfType(ProtocolException.class)
                .isThrownBy(() -> codec(SIGNER, REQUEST, HEADER).decodeFirst(unsigned));
    }

    /** {@code -Dfrom} selects other seeds. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aDamagedStreamIsRefusedWithACheckedExceptionAndForgesNothing(boolean signed) throws Exception {
        StreamCodec codec = codec(signed ? SIGNER : null, REQUEST, HEADER);
        List<Envelope> sent = List.of(Nodes.heartbeat(1, 2, 1), Nodes.entries(1, 2, 1, 40), Nodes.piece(1, 2, 0, 20));
        ByteArrayOutputStream stream = new ByteArrayOutputStream();
        stream.write(codec.encodeFirst(100));
        for (int i = 0; i < sent.size(); i++) {
            stream.write(codec.encode(101 + i, i, codec.body(List.of(sent.get(i)))));
        }
        assertThat(read(codec, stream.toByteArray())).isEqualTo(sent);

        long from = Long.getLong("from", 1);
        int shortened = 0;
        for (long seed = from; seed < from + 5_000; seed++) {
            List<Envelope> received = read(codec, damage(stream.toByteArray(), new Random(seed)));
            if (signed) {
                assertThat(received).as("seed %d", seed).isEqualTo(sent.subList(0, received.size()));
            }
            shortened += received.size() < sent.size() ? 1 : 0;
        }
        assertThat(shortened).isGreaterThan(2_500);
    }

    private static byte[] damage(byte[] bytes, Random random) {
        for (int changes = 1 + random.nextInt(3); changes > 0; changes--) {
            int at = random.nextInt(bytes.length);
            int to = random.nextInt(bytes.length);
            switch (random.nextInt(3)) {
                case 0 -> bytes[at] = (byte) random.nextInt();
                case 1 -> bytes[at] ^= (byte) (1 << random.nextInt(8));
                default -> System.arraycopy(bytes, at, bytes, to, random.nextInt(bytes.length - Math.max(at, to)));
            }
        }
        return random.nextInt(10) == 0 ? Arrays.copyOf(bytes, random.nextInt(bytes.length)) : bytes;
    }

    private static List<Envelope> read(StreamCodec codec, byte[] bytes) throws IOException {
        List<Envelope> received = new ArrayList<>();
        FrameReader reader = new FrameReader(Nodes.MAX_BYTES);
        reader.readFrom(new ByteArrayInputStream(bytes));
        try {
            Frame frame = reader.next();
            long position = frame == null ? 0 : codec.decodeFirst(frame);
            for (frame = reader.next(); frame != null; frame = reader.next()) {
                received.addAll(codec.decode(++position, frame).envelopes());
            }
        } catch (MalformedBodyException | ProtocolException refused) {
            // The receiver closes the stream.
        }
        return received;
    }
}
