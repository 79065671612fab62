package io.omnipaxos.internal.http.authentication;

import io.omnipaxos.http.authentication.PeerSecurity;
import io.omnipaxos.internal.http.protocol.RequestIdentity;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.StringJoiner;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Signs requests and answers with HMAC-SHA256 under the secret that all nodes share. A request's signature covers the
 * sender, the receiver, the sender's boot id, a counter, the sender's advertised URL and the body.
 *
 * <p>While one secret takes the place of another there are two, and everything is signed under both: two nodes understand
 * each other if they have one secret in common. So a cluster can be given a new one node by node.
 *
 * <p>No clock is involved: that a request is new is known from its counter within a session, see {@link SenderSessions};
 * an answer is bound to its request, so that no other answer can stand in for it. Safe for use by any thread.
 *
 * @see <a href="https://www.rfc-editor.org/rfc/rfc2104">RFC 2104</a>
 */
public final class MessageSigner {

    private static final String ALGORITHM = "HmacSHA256";

    /** Between the signatures under the present and the previous secret. */
    private static final String SEPARATOR = ",";

    private static final String REQUEST = "omnipaxos request";
    private static final String ANSWER = "omnipaxos answer";
    private static final int MAX_SIGNATURES = 2;
    private static final int SIGNATURE_LENGTH = 64;

    private final List<Key> keys;

    public MessageSigner(String secret) {
        this(secret, null);
    }

    public MessageSigner(String secret, @Nullable String previousSecret) {
        keys = Stream.of(secret, previousSecret)
                .filter(Objects::nonNull)
                .map(Key::new)
                .toList();
    }

    /** What signs under the secrets of these settings, null if they have none. */
    public static @Nullable MessageSigner of(PeerSecurity security) {
        return security.secret() == null ? null : new MessageSigner(security.secret(), security.previousSecret());
    }

    public String signRequest(RequestIdentity identity, byte[] body) {
        return sign(head(REQUEST, identity, 0, "", "", body), body);
    }

    public boolean isRequestSigned(RequestIdentity identity, byte[] body, @Nullable String signature) {
        return matches(head(REQUEST, identity, 0, "", "", body), body, signature);
    }

    /**
     * Signs an answer.
     *
     * @param identity of the request that is answered
     * @param status the status of the answer
     * @param session the session named in the answer, or empty
     * @param advertisedUrl where clients reach the node that answers, or empty
     * @param body of the answer
     */
    public String signAnswer(RequestIdentity identity, int status, String session, String advertisedUrl, byte[] body) {
        return sign(head(ANSWER, identity, status, session, advertisedUrl, body), body);
    }

    public boolean isAnswerSigned(
            RequestIdentity identity,
            int status,
            String session,
            String advertisedUrl,
            byte[] body,
            @Nullable String signature) {
        return matches(head(ANSWER, identity, status, session, advertisedUrl, body), body, signature);
    }

    private String sign(byte[] head, byte[] body) {
        StringJoiner signatures = new StringJoiner(SEPARATOR);
        for (Key key : keys) {
            signatures.add(HexFormat.of().formatHex(key.mac(head, body)));
        }
        return signatures.toString();
    }

    private boolean matches(byte[] head, byte[] body, @Nullable String signature) {
        List<byte[]> given = parse(signature);
        if (given.isEmpty()) {
            return false;
        }
        for (Key key : keys) {
            byte[] expected = key.mac(head, body);
            for (byte[] one : given) {
                if (MessageDigest.isEqual(expected, one)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Nothing if there is anything wrong with it, so that no MAC is made for nothing. */
    private static List<byte[]> parse(@Nullable String signature) {
        if (signature == null || signature.length() > MAX_SIGNATURES * (SIGNATURE_LENGTH + 1)) {
            return List.of();
        }
        try {
            List<byte[]> parsed = new ArrayList<>(MAX_SIGNATURES);
            for (String one : signature.split(SEPARATOR, -1)) {
                parsed.add(HexFormat.of().parseHex(one.strip()));
            }
            return List.copyOf(parsed);
        } catch (IllegalArgumentException notHexadecimal) {
            return List.of();
        }
    }

    /** Every field carries its length, so that no two different requests are the same bytes to the MAC. */
    private static byte[] head(
            String what, RequestIdentity identity, int status, String session, String advertisedUrl, byte[] body) {
        ByteArrayOutputStream head = new ByteArrayOutputStream(256);
        try (DataOutputStream fields = new DataOutputStream(head)) {
            fields.writeUTF(what);
            fields.writeLong(identity.sender());
            fields.writeLong(identity.receiver());
            fields.writeUTF(identity.boot());
            fields.writeLong(identity.counter());
            fields.writeUTF(identity.session());
            fields.writeUTF(identity.lane().wireName());
            fields.writeInt(status);
            fields.writeUTF(session);
            writeText(fields, identity.advertisedUrl());
            writeText(fields, advertisedUrl);
            fields.writeInt(body.length);
        } catch (IOException cannotHappenInMemory) {
            throw new UncheckedIOException(cannotHappenInMemory);
        }
        return head.toByteArray();
    }

    /** As it was received, however long that is: only what is signed is looked at. */
    private static void writeText(DataOutputStream fields, String text) throws IOException {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        fields.writeInt(bytes.length);
        fields.write(bytes);
    }

    /** One secret. Its {@link Mac} instances are pooled, because creating one costs more than signing a short message. */
    private static final class Key {

        private final SecretKeySpec secret;
        private final Queue<Mac> idle = new ConcurrentLinkedQueue<>();

        Key(String secret) {
            this.secret = new SecretKeySpec(secret.getBytes(StandardCharsets.UTF_8), ALGORITHM);
        }

        byte[] mac(byte[] head, byte[] body) {
            Mac pooled = idle.poll();
            Mac mac = pooled == null ? newMac() : pooled;
            mac.update(head);
            byte[] result = mac.doFinal(body);
            // Not in a finally block: after a failure, the instance may still hold a part of the message.
            idle.add(mac);
            return result;
        }

        private Mac newMac() {
            try {
                Mac mac = Mac.getInstance(ALGORITHM);
                mac.init(secret);
                return mac;
            } catch (GeneralSecurityException missing) {
                throw new IllegalStateException("every Java runtime has " + ALGORITHM, missing);
            }
        }
    }
}
