package io.omnipaxos.http.server;

import java.net.InetAddress;
import org.jspecify.annotations.Nullable;

/** The own port for peers cannot be opened. Its message names the port and what to do. */
public final class PeerPortException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final int port;

    PeerPortException(int port, @Nullable InetAddress address, Throwable cause) {
        super(
                "the port " + port + " for peers cannot be opened"
                        + (address == null ? "" : " on " + address.getHostAddress()) + " (" + cause.getMessage()
                        + "); set omnipaxos.transport.port to a free port"
                        + (address == null ? "" : " and omnipaxos.transport.address to an address of this host")
                        + ", or stop the process that listens there",
                cause);
        this.port = port;
    }

    public int port() {
        return port;
    }
}
