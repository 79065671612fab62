package io.omnipaxos.http.authentication;

import io.omnipaxos.internal.http.connection.ClientTls;
import io.omnipaxos.internal.http.support.SessionCertificates;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Key and trust of mutual TLS between nodes, as they are now. They may be renewed while nodes talk: connections that were
 * made before are then made anew. Safe for use by any thread.
 */
public final class PeerTls {

    private final ExpiryWarnings warnings = new ExpiryWarnings();
    private volatile Material present;

    /** Begins with this material. */
    public PeerTls(Material first) {
        present = first;
    }

    /**
     * What TLS is made of.
     *
     * @param context with this node's key and what it trusts
     * @param trusted decides which certificates are those of peers; the same as in the context
     * @param protocols the only ones to use, empty for those of the JVM
     * @param ciphers the only ones to use, empty for those of the JVM
     */
    public record Material(SSLContext context, X509TrustManager trusted, List<String> protocols, List<String> ciphers) {

        public Material {
            protocols = List.copyOf(protocols);
            ciphers = List.copyOf(ciphers);
        }
    }

    /** What new connections use. */
    public Material present() {
        return present;
    }

    /** From now on this is used. */
    public void renew(Material next) {
        present = next;
    }

    /** Wraps an accepted connection: the other end has to show a certificate. The handshake is still to come. */
    public static SSLSocket accepted(Material material, Socket socket) throws IOException {
        InputStream nothingWasRead = null;
        SSLSocket secured =
                (SSLSocket) material.context().getSocketFactory().createSocket(socket, nothingWasRead, true);
        SSLParameters parameters = secured.getSSLParameters();
        if (!material.protocols().isEmpty()) {
            parameters.setProtocols(material.protocols().toArray(String[]::new));
        }
        if (!material.ciphers().isEmpty()) {
            parameters.setCipherSuites(material.ciphers().toArray(String[]::new));
        }
        parameters.setNeedClientAuth(true);
        secured.setSSLParameters(parameters);
        return secured;
    }

    /**
     * Validates the other end's certificates after a handshake. The handshake itself does not when it resumes a session.
     *
     * @throws SSLException if they are no longer trusted
     */
    public void validate(SSLSocket socket) throws SSLException {
        SSLSession session = socket.getSession();
        X509Certificate[] chain = SessionCertificates.chain(session);
        try {
            if (socket.getUseClientMode()) {
                // The key exchange determines the required key usage: encryption for static RSA, otherwise signing.
                present.trusted()
                        .checkServerTrusted(chain, session.getCipherSuite().startsWith("TLS_RSA_") ? "RSA" : "UNKNOWN");
            } else {
                present.trusted()
                        .checkClientTrusted(chain, chain[0].getPublicKey().getAlgorithm());
            }
        } catch (CertificateException invalid) {
            session.invalidate();
            throw new SSLException(invalid.getMessage(), invalid);
        }
        warnings.check("this node", session.getLocalCertificates());
        warnings.check("a peer", chain);
    }

    /**
     * Makes connections to others, whose certificates must be trusted and name the host that was asked for.
     *
     * @hidden
     */
    public static ClientTls connecting(Material material) {
        return new ClientTls(material.context(), material.protocols(), material.ciphers());
    }

    /**
     * Whether a chain of certificates, which the other end of a connection has proven to own, is that of a peer.
     *
     * @param chain as the web server hands it over, the other end's own certificate first; null if none was shown
     */
    public boolean trusts(X509Certificate @Nullable [] chain) {
        if (chain == null || chain.length == 0) {
            return false;
        }
        try {
            present.trusted().checkClientTrusted(chain, chain[0].getPublicKey().getAlgorithm());
            return true;
        } catch (CertificateException | RuntimeException notTrusted) {
            return false;
        }
    }

    /** Describes a failed handshake. Only the root cause says, for example, when a certificate expired. */
    public static String handshakeFailed(IOException failure) {
        Throwable root = failure;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        String reason = root.getMessage();
        return "TLS failed (" + failure.getMessage()
                + (reason == null || reason.equals(failure.getMessage()) ? "" : "; " + reason) + ")";
    }
}
