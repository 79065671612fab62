package io.omnipaxos.spring.transport;

/** The released name of {@link io.omnipaxos.http.server.PeerPortException}. */
public final class PeerPortException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final int port;

    PeerPortException(io.omnipaxos.http.server.PeerPortException failure) {
        super(failure.getMessage(), failure.getCause());
        port = failure.port();
    }

    public int port() {
        return port;
    }
}
