package io.omnipaxos.spring.transport;

import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.message.Envelope;
import io.omnipaxos.transport.MessageCounts;
import io.omnipaxos.transport.PeerConnection;
import io.omnipaxos.transport.Transport;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** The released name of {@link io.omnipaxos.http.HttpTransport}. */
public final class HttpTransport implements Transport {

    private final io.omnipaxos.http.HttpTransport delegate;

    private final PeerEndpoint endpoint;

    public HttpTransport(HttpTransportSettings settings, LongFunction<@Nullable URI> addresses) {
        this(settings, addresses, null);
    }

    public HttpTransport(
            HttpTransportSettings settings, LongFunction<@Nullable URI> addresses, @Nullable URI advertisedUrl) {
        delegate = new io.omnipaxos.http.HttpTransport(settings.delegate(), addresses, advertisedUrl);
        endpoint = new PeerEndpoint(delegate.endpoint());
    }

    public PeerEndpoint endpoint() {
        return endpoint;
    }

    @Override
    public void start(Receiver receivingNode) {
        delegate.start(receivingNode);
    }

    @Override
    public void members(ClusterConfiguration next) {
        delegate.members(next);
    }

    @Override
    public void contact(List<Long> pids) {
        delegate.contact(pids);
    }

    @Override
    public void send(List<Envelope> envelopes) {
        delegate.send(envelopes);
    }

    public void disableReversedStreams() {
        delegate.disableReversedStreams();
    }

    public void ask() {
        delegate.ask();
    }

    @Override
    public Map<Long, PeerConnection> connections() {
        return delegate.connections();
    }

    public @Nullable URI advertisedUrl(long pid) {
        return delegate.advertisedUrl(pid);
    }

    @Override
    public MessageCounts messages() {
        return delegate.messages();
    }

    @Override
    public void close() {
        delegate.close();
    }
}
