package io.omnipaxos.spring.transport;

import java.net.InetAddress;
import org.jspecify.annotations.Nullable;

/** The released name of {@link io.omnipaxos.http.server.PeerServer}. */
public final class PeerServer implements AutoCloseable {

    private final io.omnipaxos.http.server.PeerServer delegate;

    public PeerServer(PeerEndpoint endpoint, int port) {
        this(endpoint, port, null);
    }

    public PeerServer(PeerEndpoint endpoint, int port, @Nullable InetAddress address) {
        delegate = new io.omnipaxos.http.server.PeerServer(endpoint.delegate(), port, address);
    }

    public void open() {
        try {
            delegate.open();
        } catch (io.omnipaxos.http.server.PeerPortException failure) {
            throw new PeerPortException(failure);
        }
    }

    public int port() {
        return delegate.port();
    }

    @Override
    public void close() {
        delegate.close();
    }
}
