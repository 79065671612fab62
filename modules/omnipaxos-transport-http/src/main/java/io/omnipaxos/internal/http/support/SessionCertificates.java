package io.omnipaxos.internal.http.support;

import java.security.cert.X509Certificate;
import java.util.stream.Stream;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/** The certificates that the other end of a TLS session presented. */
public final class SessionCertificates {

    private SessionCertificates() {}

    public static X509Certificate[] chain(SSLSession session) throws SSLPeerUnverifiedException {
        return Stream.of(session.getPeerCertificates())
                .map(X509Certificate.class::cast)
                .toArray(X509Certificate[]::new);
    }

    /**
     * When the session needs a full handshake, in epoch milliseconds. Ignores certificates that the trust manager accepted
     * although they had expired, as it does with those in the truststore.
     */
    public static long expiry(SSLSession session) throws SSLPeerUnverifiedException {
        return Stream.of(chain(session))
                .mapToLong(certificate -> certificate.getNotAfter().toInstant().toEpochMilli())
                .filter(end -> end >= session.getCreationTime())
                .min()
                .orElse(Long.MAX_VALUE);
    }
}
