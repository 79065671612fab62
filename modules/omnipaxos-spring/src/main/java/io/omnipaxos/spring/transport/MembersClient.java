package io.omnipaxos.spring.transport;

import io.omnipaxos.cluster.ClusterConfiguration;
import java.net.URI;

/** The released name of {@link io.omnipaxos.http.client.MembersClient}. */
public final class MembersClient implements AutoCloseable {

    private final io.omnipaxos.http.client.MembersClient delegate;

    public MembersClient(HttpTransportSettings settings) {
        delegate = new io.omnipaxos.http.client.MembersClient(settings.delegate());
    }

    public ClusterConfiguration ask(URI node) throws PeerFailure {
        try {
            return delegate.ask(node);
        } catch (io.omnipaxos.http.client.PeerFailure failure) {
            throw new PeerFailure(failure);
        }
    }

    @Override
    public void close() {
        delegate.close();
    }
}
