package io.omnipaxos.internal.http.server;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The answer to a {@link PeerRequest}.
 *
 * @param status the HTTP status
 * @param headers besides Content-Length, with Content-Type
 * @param body may be empty
 * @param bodyWasRead whether the request was read to its end, so that the connection can serve another one
 * @param upgrade what serves the connection from now on, null if it goes on with HTTP
 */
public record PeerAnswer(
        int status,
        Map<String, String> headers,
        byte[] body,
        boolean bodyWasRead,
        @Nullable StreamUpgrade upgrade) {

    public PeerAnswer(int status, Map<String, String> headers, byte[] body, boolean bodyWasRead) {
        this(status, headers, body, bodyWasRead, null);
    }
}
