package io.omnipaxos.internal.http.client;

import io.omnipaxos.internal.http.authentication.MessageSigner;
import io.omnipaxos.internal.http.protocol.Batch;
import io.omnipaxos.internal.http.protocol.Frame;
import io.omnipaxos.internal.http.protocol.MalformedBodyException;
import io.omnipaxos.internal.http.protocol.MessageCodec;
import io.omnipaxos.internal.http.protocol.RequestIdentity;
import io.omnipaxos.internal.http.stream.ReversedStreams;
import io.omnipaxos.message.Envelope;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and verifies the frames of one reversed stream. Its keys are derived from the request that opened it, and a signature
 * covers the frame's position, so a frame is valid in one place only. Used by one thread at a time.
 */
final class StreamCodec {

    private static final String ALGORITHM = "HmacSHA256";
    private static final int MAC_BYTES = 32;
    private static final int SWITCHING_PROTOCOLS = 101;
    private static final byte[] EMPTY = {};

    private final MessageCodec messages;
    private final Batch header;

    /** One for each secret. */
    private final List<Mac> macs = new ArrayList<>();

    /** @param header the batch without messages that identifies the stream's sender and receiver */
    StreamCodec(MessageCodec messages, @Nullable MessageSigner signer, RequestIdentity request, Batch header) {
        this.messages = messages;
        this.header = header;
        if (signer != null) {
            String keys = signer.signAnswer(request, SWITCHING_PROTOCOLS, ReversedStreams.PROTOCOL, "", EMPTY);
            for (String key : keys.split(",", -1)) {
                macs.add(newMac(key));
            }
        }
    }

    private static Mac newMac(String key) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(new SecretKeySpec(key.getBytes(StandardCharsets.US_ASCII), ALGORITHM));
            return mac;
        } catch (GeneralSecurityException missing) {
            throw new IllegalStateException("every Java runtime has " + ALGORITHM, missing);
        }
    }

    /** Encodes the first frame, after which the positions continue from {@code start}. */
    byte[] encodeFirst(long start) {
        return encode(0, start, messages.encode(header));
    }

    /** Verifies the first frame, and returns the position after which the others continue. */
    long decodeFirst(Frame frame) throws MalformedBodyException, ProtocolException {
        verify(0, frame);
        if (!messages.decode(frame.body()).equals(header)) {
            throw new ProtocolException("the stream comes from another cluster, node or process");
        }
        return frame.counter();
    }

    /** @param envelopes null for a mere acknowledgement */
    byte[] body(@Nullable List<Envelope> envelopes) {
        return envelopes == null ? EMPTY : messages.encodeMessages(envelopes);
    }

    byte[] encode(long position, long acknowledged, byte[] body) {
        ByteBuffer signatures = ByteBuffer.allocate(macs.size() * MAC_BYTES);
        for (Mac mac : macs) {
            signatures.put(sign(mac, position, acknowledged, body));
        }
        return new Frame(acknowledged, new String(signatures.array(), StandardCharsets.ISO_8859_1), body).toBytes();
    }

    Batch decode(long position, Frame frame) throws MalformedBodyException, ProtocolException {
        verify(position, frame);
        return frame.body().length == 0 ? header : messages.decodeMessages(frame.body(), header);
    }

    private void verify(long position, Frame frame) throws ProtocolException {
        byte[] given = frame.signature().getBytes(StandardCharsets.ISO_8859_1);
        for (Mac mac : macs) {
            byte[] expected = sign(mac, position, frame.counter(), frame.body());
            for (int end = MAC_BYTES; end <= Math.min(given.length, 2 * MAC_BYTES); end += MAC_BYTES) {
                if (MessageDigest.isEqual(expected, Arrays.copyOfRange(given, end - MAC_BYTES, end))) {
                    return;
                }
            }
        }
        if (!macs.isEmpty()) {
            throw new ProtocolException("a frame is not signed for its position in this stream");
        }
    }

    private static byte[] sign(Mac mac, long position, long acknowledged, byte[] body) {
        mac.update(ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(position)
                .putLong(acknowledged)
                .array());
        return mac.doFinal(body);
    }
}
