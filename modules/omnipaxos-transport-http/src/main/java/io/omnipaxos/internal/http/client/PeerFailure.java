package io.omnipaxos.internal.http.client;

import io.omnipaxos.http.authentication.PeerTls;
import io.omnipaxos.internal.http.connection.OutgoingConnection.ConnectTimeoutException;
import io.omnipaxos.internal.support.prose.PeerErrors;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketException;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Duration;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import org.apache.hc.core5.http.NoHttpResponseException;
import org.jspecify.annotations.Nullable;

/** Why a request to another node brought no answer that counts, in words for an operator. */
public final class PeerFailure extends Exception {

    private static final long serialVersionUID = 1L;

    static final String USE_HTTPS =
            "that port requires TLS; write https:// in the peers' URLs and set omnipaxos.transport.ssl-bundle,"
                    + " or give peers a port of their own with omnipaxos.transport.port";

    /** The first bytes of the record with which Jetty responds to plain HTTP, as the parser quotes them. */
    private static final String TLS_ALERT = "<[0x15][0x03]";

    private final boolean peerAnswers;

    private PeerFailure(String words, boolean peerAnswers, @Nullable Throwable cause) {
        super(words, cause, false, false);
        this.peerAnswers = peerAnswers;
    }

    static PeerFailure unreachable(String words) {
        return new PeerFailure(words, false, null);
    }

    /** The peer is there and well, but wants nothing of this batch. */
    static PeerFailure batchRefused(String words) {
        return new PeerFailure(words, true, null);
    }

    static PeerFailure timedOut(Duration limit, URI address) {
        return unreachable(PeerErrors.TIMED_OUT + " after " + limit.toMillis() + " ms: " + address);
    }

    /** Whether the next batch may well be taken. */
    boolean peerAnswers() {
        return peerAnswers;
    }

    /** Whether nobody listens at the peer's address. */
    boolean isRefusedConnection() {
        // Its words may be in another language. What takes too long ends as another exception.
        return getCause() instanceof ConnectException;
    }

    /** Whether the connection was there and has ended, as it may at any time. */
    boolean isClosedByPeer() {
        Throwable cause = getCause();
        return cause instanceof NoHttpResponseException || (cause != null && cause.getClass() == SocketException.class);
    }

    String words() {
        return String.valueOf(getMessage());
    }

    /** Without a bundle, only the JVM's truststore vouches for a peer. */
    static PeerFailure of(IOException failure, URI address, boolean hasBundle) {
        String advice = failure instanceof SSLHandshakeException && !hasBundle
                ? ". Unless the JVM trusts its certificate, set omnipaxos.transport.ssl-bundle to a bundle that does"
                : "";
        return new PeerFailure(wordsFor(failure) + ": " + address + advice, false, failure);
    }

    private static String wordsFor(IOException failure) {
        String message = String.valueOf(failure.getMessage());
        return switch (failure) {
            case ConnectTimeoutException _ -> PeerErrors.CONNECT_TIMED_OUT;
            case InterruptedIOException _ -> PeerErrors.TIMED_OUT;
            case LoopbackOnly.ElsewhereException _ -> message;
            case UnknownHostException _ -> "unknown host";
            case NoRouteToHostException _ -> "no route to host";
            case ConnectException _ when message.contains("refused") -> "connection refused";
            case ConnectException _ -> "no connection (" + message + ")";
            case SSLException _ -> PeerTls.handshakeFailed(failure);
            case NoHttpResponseException _ -> "connection closed without a response";
            case SocketException _ -> "connection lost (" + message + ")";
            default -> message.contains(TLS_ALERT) ? USE_HTTPS : "invalid HTTP response (" + message + ")";
        };
    }
}
