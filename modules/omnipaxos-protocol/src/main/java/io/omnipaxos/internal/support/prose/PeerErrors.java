package io.omnipaxos.internal.support.prose;

import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Classifies the error texts of the HTTP transport, which a peer's status has as plain strings. */
public final class PeerErrors {

    /** Begins the error of a request that got no response in time. */
    public static final String TIMED_OUT = "timed out";

    /** Begins the error of a connection that was not accepted in time. */
    public static final String CONNECT_TIMED_OUT = "no connection in time";

    private static final Pattern NO_RESPONSE = Pattern.compile(TIMED_OUT + "|(no )?connection|no route");

    /** A proxy reports a missing peer with a status from 500. */
    private static final Pattern REFUSAL = Pattern.compile("4\\d\\d: |TLS failed|the signature|the response");

    private PeerErrors() {}

    /** Returns whether the peer did not respond to a request in time. */
    public static boolean isTimeout(@Nullable String error) {
        return error != null && error.startsWith(TIMED_OUT);
    }

    /** Returns whether the peer may be running, but too busy to accept a connection or to respond. */
    public static boolean mayBeBusy(@Nullable String error) {
        return isTimeout(error) || (error != null && error.startsWith(CONNECT_TIMED_OUT));
    }

    /** Returns whether the error is one of those that a stopped peer causes in turn. */
    public static boolean isNoResponse(String error) {
        return NO_RESPONSE.matcher(error).lookingAt();
    }

    /** Returns whether the peer is running, and rejects this node. */
    public static boolean isRefusal(@Nullable String error) {
        return error != null && REFUSAL.matcher(error).lookingAt();
    }
}
