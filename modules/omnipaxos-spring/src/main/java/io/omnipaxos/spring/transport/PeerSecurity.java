package io.omnipaxos.spring.transport;

import org.jspecify.annotations.Nullable;

/** The released name of {@link io.omnipaxos.http.authentication.PeerSecurity}. */
public record PeerSecurity(
        @Nullable String secret,
        @Nullable String previousSecret,
        @Nullable PeerTls tls) {

    public static final PeerSecurity NONE = new PeerSecurity(null, null, null);

    public PeerSecurity {
        // Validates the secrets.
        var unused = new io.omnipaxos.http.authentication.PeerSecurity(secret, previousSecret, null);
    }

    public static PeerSecurity sharedSecret(String secret) {
        return new PeerSecurity(secret, null, null);
    }

    public static PeerSecurity mutualTls(PeerTls tls) {
        return new PeerSecurity(null, null, tls);
    }

    public boolean isOpen() {
        return delegate().isOpen();
    }

    public boolean restsOnCertificates() {
        return delegate().restsOnCertificates();
    }

    @Override
    public String toString() {
        return delegate().toString();
    }

    io.omnipaxos.http.authentication.PeerSecurity delegate() {
        return new io.omnipaxos.http.authentication.PeerSecurity(
                secret, previousSecret, tls == null ? null : tls.delegate());
    }
}
