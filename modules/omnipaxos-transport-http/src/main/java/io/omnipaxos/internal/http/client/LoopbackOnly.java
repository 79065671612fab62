package io.omnipaxos.internal.http.client;

import io.omnipaxos.internal.http.connection.HostLookup;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;

/**
 * Finds no host but this one. Where nothing protects what nodes say, it must not leave the machine, whatever an address
 * resolves to by now and wherever it came from.
 */
final class LoopbackOnly implements HostLookup {

    private final HostLookup delegate;

    LoopbackOnly(HostLookup delegate) {
        this.delegate = delegate;
    }

    @Override
    public InetAddress[] resolve(String host) throws UnknownHostException {
        InetAddress[] found = delegate.resolve(host);
        if (!Arrays.stream(found).allMatch(InetAddress::isLoopbackAddress)) {
            throw new ElsewhereException(host);
        }
        return found;
    }

    @Override
    public void connected(String host, InetAddress address) {
        delegate.connected(host, address);
    }

    /** A host that is known, but is another one. */
    static final class ElsewhereException extends UnknownHostException {

        private static final long serialVersionUID = 1L;

        ElsewhereException(String host) {
            super(host + " is not this host, and nothing is sent there without a shared-secret or an ssl-bundle; set"
                    + " one on all nodes");
        }
    }
}
