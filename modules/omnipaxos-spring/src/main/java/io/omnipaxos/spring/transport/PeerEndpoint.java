package io.omnipaxos.spring.transport;

/** The released name of {@link io.omnipaxos.http.server.PeerEndpoint}. */
public final class PeerEndpoint {

    private final io.omnipaxos.http.server.PeerEndpoint delegate;

    PeerEndpoint(io.omnipaxos.http.server.PeerEndpoint delegate) {
        this.delegate = delegate;
    }

    io.omnipaxos.http.server.PeerEndpoint delegate() {
        return delegate;
    }
}
