package io.omnipaxos.internal.http.connection;

import java.io.IOException;
import java.net.Socket;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/**
 * How connections to other nodes are protected. The other end must show a certificate that is trusted and names the host
 * that was asked for.
 *
 * @param context with what is trusted, and with this node's key if it has one
 * @param protocols the only ones to use, empty for those of the JVM
 * @param ciphers the only ones to use, empty for those of the JVM
 */
public record ClientTls(SSLContext context, List<String> protocols, List<String> ciphers) {

    public ClientTls {
        protocols = List.copyOf(protocols);
        ciphers = List.copyOf(ciphers);
    }

    /** What the JVM trusts. Takes a while to load, so it should be asked for at a connect only. */
    public static ClientTls ofTheJvm() {
        try {
            return new ClientTls(SSLContext.getDefault(), List.of(), List.of());
        } catch (NoSuchAlgorithmException misconfigured) {
            throw new IllegalStateException("the JVM has no TLS of its own", misconfigured);
        }
    }

    /** Protects a connection that was just made. Reads as long as the socket's timeout allows. */
    SSLSocket handshake(Socket connected, Origin origin) throws IOException {
        SSLSocket secured =
                (SSLSocket) context.getSocketFactory().createSocket(connected, origin.host(), origin.port(), true);
        SSLParameters parameters = secured.getSSLParameters();
        if (!protocols.isEmpty()) {
            parameters.setProtocols(protocols.toArray(String[]::new));
        }
        if (!ciphers.isEmpty()) {
            parameters.setCipherSuites(ciphers.toArray(String[]::new));
        }
        // Without it any certificate that is trusted would do, whatever host it names.
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        secured.setSSLParameters(parameters);
        secured.startHandshake();
        return secured;
    }
}
