package io.omnipaxos.spring.transport;

import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.X509TrustManager;

/** The released name of {@link io.omnipaxos.http.authentication.PeerTls}. */
public final class PeerTls {

    private final io.omnipaxos.http.authentication.PeerTls delegate;

    private volatile Material present;

    public PeerTls(Material first) {
        delegate = new io.omnipaxos.http.authentication.PeerTls(first.delegate());
        present = first;
    }

    /** The released name of {@link io.omnipaxos.http.authentication.PeerTls.Material}. */
    public record Material(SSLContext context, X509TrustManager trusted, List<String> protocols, List<String> ciphers) {

        public Material {
            protocols = List.copyOf(protocols);
            ciphers = List.copyOf(ciphers);
        }

        private io.omnipaxos.http.authentication.PeerTls.Material delegate() {
            return new io.omnipaxos.http.authentication.PeerTls.Material(context, trusted, protocols, ciphers);
        }
    }

    public Material present() {
        return present;
    }

    public synchronized void renew(Material next) {
        delegate.renew(next.delegate());
        present = next;
    }

    io.omnipaxos.http.authentication.PeerTls delegate() {
        return delegate;
    }
}
