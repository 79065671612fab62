package io.omnipaxos.internal.http.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.omnipaxos.http.Nodes;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FrameReaderTest {

    private static final int MAX_BODY = 50_000;

    @Test
    void framesArriveWholeHoweverTheyAreCut() throws Exception {
        Random random = new Random(7);
        ByteArrayOutputStream wire = new ByteArrayOutputStream();
        for (int counter = 1; counter <= 200; counter++) {
            byte[] body = new byte[random.nextInt(10) == 0 ? random.nextInt(MAX_BODY) : random.nextInt(300)];
            random.nextBytes(body);
            wire.write(new Frame(counter, "s".repeat(random.nextInt(130)), body).toBytes());
        }

        ByteArrayOutputStream received = new ByteArrayOutputStream();
        long last = 0;
        FrameReader reader = new FrameReader(MAX_BODY);
        InputStream pieces = new ByteArrayInputStream(wire.toByteArray()) {
            @Override
            public synchronized int read(byte[] bytes, int offset, int length) {
                return super.read(bytes, offset, Math.min(length, 1 + random.nextInt(5_000)));
            }
        };
        while (reader.readFrom(pieces)) {
            for (Frame frame = reader.next(); frame != null; frame = reader.next()) {
                received.write(frame.toBytes());
                last = frame.counter();
            }
        }

        assertThat(last).isEqualTo(200);
        assertThat(received.toByteArray()).isEqualTo(wire.toByteArray());
    }

    @Test
    void theLargestLimitAdmitsSmallFrames() throws Exception {
        FrameReader reader = new FrameReader(Integer.MAX_VALUE);
        byte[] frame = new Frame(1, "", new byte[3]).toBytes();

        reader.readFrom(new ByteArrayInputStream(frame));

        assertThat(reader.next()).isNotNull();
    }

    /** Never change it: other nodes read and write it. */
    @Test
    void framesAreAsTheProtocolOfThisNameHasThem() {
        byte[] body = new MessageCodec(MAX_BODY).encodeMessages(List.of(Nodes.heartbeat(2, 1, 7)));

        assertThat(HexFormat.of().formatHex(new Frame(5, "ab,cd", body).toBytes()))
                .isEqualTo(String.join(
                        "",
                        "00000042" + "0000000000000005" + "0005" + "61622c6364",
                        "bf" + "616d" + "81" + "bf" + "6163" + "01" + "6162" + "5825",
                        "bf" + "6474797065" + "7068656172746265617452657175657374",
                        "64626f6f74" + "01" + "65726f756e64" + "07" + "ff" + "ffff"));
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 0, 9, MAX_BODY + 1_000, Integer.MAX_VALUE})
    void aLengthThatNoFrameHasIsRefusedAtOnce(int length) throws Exception {
        FrameReader reader = new FrameReader(MAX_BODY);
        reader.readFrom(
                new ByteArrayInputStream(ByteBuffer.allocate(4).putInt(length).array()));

        assertThatExceptionOfType(MalformedBodyException.class).isThrownBy(reader::next);
    }

    @Test
    void aSignatureThatIsLongerThanItsFrameIsRefused() throws Exception {
        byte[] bytes = new Frame(1, "signature", new byte[3]).toBytes();
        bytes[12] = 1;
        FrameReader reader = new FrameReader(MAX_BODY);
        reader.readFrom(new ByteArrayInputStream(bytes));

        assertThatExceptionOfType(MalformedBodyException.class).isThrownBy(reader::next);
    }
}
