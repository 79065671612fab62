package io.omnipaxos.internal.http.client;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The random values with which this node and a peer invite each other to open streams. An invitation is sent only to the peer's
 * URL, so neither a clone nor a stranger can present it. Not thread-safe.
 */
final class Invitations {

    /** Several, so that a clone's invitation does not displace the member's. */
    private static final int MAX_BOOTS = 8;

    private final String own = UUID.randomUUID().toString();
    private final Map<String, String> received = new LinkedHashMap<>();

    String own() {
        return own;
    }

    boolean isOwn(String presented) {
        return MessageDigest.isEqual(
                own.getBytes(StandardCharsets.ISO_8859_1), presented.getBytes(StandardCharsets.ISO_8859_1));
    }

    /** Ignores a value that is no invitation, because it would be returned in a header. */
    void add(String boot, String invitation) {
        if (invitation.matches("[0-9a-f-]{36}")) {
            received.remove(boot);
            received.put(boot, invitation);
            if (received.size() > MAX_BOOTS) {
                received.remove(received.keySet().iterator().next());
            }
        }
    }

    @Nullable
    String from(String boot) {
        return received.get(boot);
    }
}
