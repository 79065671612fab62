package io.omnipaxos.internal.http.client;

import io.omnipaxos.http.settings.HttpTransportSettings;
import io.omnipaxos.internal.http.authentication.MessageSigner;
import io.omnipaxos.internal.http.client.PeerHttp.Answer;
import io.omnipaxos.internal.http.connection.HostLookup;
import io.omnipaxos.internal.http.protocol.Batch;
import io.omnipaxos.internal.http.protocol.Lane;
import io.omnipaxos.internal.http.protocol.MalformedBodyException;
import io.omnipaxos.internal.http.protocol.MessageCodec;
import io.omnipaxos.internal.http.protocol.PeerService;
import io.omnipaxos.internal.http.protocol.RequestIdentity;
import io.omnipaxos.message.Envelope;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Posts batches to one peer on one lane over one connection that is kept. Used by one thread;
 * {@link #close()} and the methods that the streams call by any.
 */
public final class PeerClient implements AutoCloseable {

    private static final Duration ADDRESS_AGE = Duration.ofSeconds(1);

    private final HttpTransportSettings settings;
    private final MessageCodec codec;
    private final PeerState state;
    private final Lane lane;
    private final LongFunction<@Nullable URI> addresses;
    private final Duration limit;
    private final @Nullable MessageSigner signer;
    private final Supplier<PeerHttp> newHttp;
    private final PeerHttp http;

    /** Whether the last request was answered, so that the next one may meet a connection closed since. */
    private boolean kept;

    private boolean member = true;
    private @Nullable URI address;
    private long addressAskedAt;

    public PeerClient(
            HttpTransportSettings settings,
            MessageCodec codec,
            @Nullable MessageSigner signer,
            PeerState state,
            Lane lane,
            LongFunction<@Nullable URI> addresses,
            HostLookup hosts,
            ScheduledExecutorService watch) {
        this.settings = settings;
        this.codec = codec;
        this.state = state;
        this.lane = lane;
        this.addresses = addresses;
        this.limit = lane == Lane.HEARTBEAT ? settings.electionTimeout().dividedBy(2) : settings.requestTimeout();
        this.signer = signer;
        // No message waits for a new stream, so that can wait in the queue of a busy web server.
        this.newHttp = () -> new PeerHttp(settings, signer, settings.requestTimeout(), hosts, watch);
        this.http = new PeerHttp(settings, signer, limit, hosts, watch);
    }

    /** Creates a second connection to the peer, for a stream. */
    PeerHttp newHttp() {
        return newHttp.get();
    }

    /** How long the peer may take to respond on this lane. */
    Duration limit() {
        return limit;
    }

    void inviteWith(Supplier<String> invitation) {
        http.inviteWith(invitation);
    }

    StreamCodec incomingCodec(RequestIdentity request, String boot) {
        Batch header = new Batch(settings.clusterId(), state.peer(), settings.pid(), boot, List.of());
        return new StreamCodec(codec, signer, request, header);
    }

    StreamCodec outgoingCodec(RequestIdentity request) {
        Batch header = new Batch(settings.clusterId(), settings.pid(), state.peer(), state.boot(), List.of());
        return new StreamCodec(codec, signer, request, header);
    }

    /** Names of one peer that its two lanes share. */
    public record PeerState(
            long peer, String boot, String ownUrl, HeardUrl url, AtomicLong counter, AtomicSession session) {

        /**
         * Begins without a session.
         *
         * @param ownUrl where clients reach this node, empty if that is not to be told
         * @param url told what the peer says of itself
         * @param counter of the requests of this boot to that peer, which hears none twice
         */
        public PeerState(long peer, String boot, String ownUrl, HeardUrl url, AtomicLong counter) {
            this(peer, boot, ownUrl, url, counter, new AtomicSession());
        }
    }

    /** The session that the peer opened for this boot, empty until it did. */
    static final class AtomicSession {
        private volatile String name = "";
    }

    /**
     * Sends a batch, and returns what the peer has for this node.
     *
     * @param envelopes may be empty, to see whether the peer responds
     * @throws PeerFailure if there is no valid response; the connection is then closed
     */
    Batch exchange(List<Envelope> envelopes) throws PeerFailure {
        URI to = address();
        try {
            return post(to, envelopes);
        } catch (PeerFailure failure) {
            closeConnection();
            throw failure;
        }
    }

    private Batch post(URI address, List<Envelope> envelopes) throws PeerFailure {
        byte[] body = encode(envelopes);
        Answer answer = postAgainIfStale(address, body);
        if (!answer.session().isEmpty()) {
            state.session().name = answer.session();
            answer = post(address, body);
        }
        Batch batch = batchOf(answer, address);
        state.url().hear(answer.advertisedUrl());
        member = answer.toMember();
        kept = true;
        return batch;
    }

    /** Whether the peer counted this node as a member when it answered last. */
    boolean isMember() {
        return member;
    }

    /** Throws the kept connection away, unless a request is under way on it. */
    void closeConnection() {
        kept = false;
        http.closeConnection();
    }

    /** Discards the connection without waiting for the peer. */
    void abortConnection() {
        kept = false;
        http.abort();
    }

    @Override
    public void close() {
        http.close();
    }

    /** Not asked for each of many requests on a connection that is kept: somebody may have to look it up. */
    private URI address() throws PeerFailure {
        URI known = address;
        long now = System.nanoTime();
        if (known == null || !kept || now - addressAskedAt >= ADDRESS_AGE.toNanos()) {
            known = address(PeerService.MESSAGES);
            address = known;
            addressAskedAt = now;
        }
        return known;
    }

    URI address(PeerService service) throws PeerFailure {
        try {
            URI base = addresses.apply(state.peer());
            if (base == null) {
                throw PeerFailure.unreachable("no address of node " + state.peer() + " is known: set omnipaxos.peers."
                        + state.peer() + " on this node, or name its URL when the cluster is reconfigured");
            }
            return settings.address(base, service);
        } catch (RuntimeException unusable) {
            throw PeerFailure.unreachable("the address of node " + state.peer() + " cannot be used: "
                    + unusable.getMessage() + "; set omnipaxos.peers." + state.peer() + " on this node");
        }
    }

    private byte[] encode(List<Envelope> envelopes) throws PeerFailure {
        return checkSize(
                codec.encode(new Batch(settings.clusterId(), settings.pid(), state.peer(), state.boot(), envelopes)),
                settings.maxMessageBytes());
    }

    static byte[] checkSize(byte[] body, int maxBytes) throws PeerFailure {
        if (body.length > maxBytes) {
            throw PeerFailure.batchRefused(
                    "a message takes " + body.length + " bytes, transport.max-message-size is " + maxBytes);
        }
        return body;
    }

    /**
     * A server may close a kept connection just when the next request is on its way. That is no failure of the peer, so
     * it is tried again once, on a new connection.
     */
    private Answer postAgainIfStale(URI address, byte[] body) throws PeerFailure {
        boolean mayBeStale = kept;
        try {
            return post(address, body);
        } catch (PeerFailure failure) {
            if (!mayBeStale || !failure.isClosedByPeer()) {
                throw failure;
            }
            closeConnection();
            return post(address, body);
        }
    }

    private Answer post(URI address, byte[] body) throws PeerFailure {
        return http.post(address, next(), body);
    }

    RequestIdentity next() {
        return new RequestIdentity(
                settings.pid(),
                state.peer(),
                state.boot(),
                state.counter().incrementAndGet(),
                state.session().name,
                lane,
                state.ownUrl());
    }

    private Batch batchOf(Answer answer, URI address) throws PeerFailure {
        http.checkGood(answer, address);
        try {
            Batch batch = codec.decode(answer.body());
            if (!batch.clusterId().equals(settings.clusterId())
                    || batch.from() != state.peer()
                    || batch.to() != settings.pid()) {
                throw PeerFailure.unreachable("the response came from node " + batch.from()
                        + " of another name or cluster; compare pid, peers and cluster-id: " + address);
            }
            return batch;
        } catch (MalformedBodyException malformed) {
            throw unreadable(malformed, address);
        }
    }

    private static PeerFailure unreadable(MalformedBodyException malformed, URI address) {
        return PeerFailure.unreachable("the response cannot be read (" + malformed.getMessage() + "): " + address);
    }
}
