package io.omnipaxos.internal.http.client;

import io.omnipaxos.http.authentication.PeerTls;
import io.omnipaxos.http.settings.HttpTransportSettings;
import io.omnipaxos.internal.http.authentication.MessageSigner;
import io.omnipaxos.internal.http.connection.ClientTls;
import io.omnipaxos.internal.http.connection.HostLookup;
import io.omnipaxos.internal.http.connection.Origin;
import io.omnipaxos.internal.http.connection.OutgoingConnection;
import io.omnipaxos.internal.http.protocol.MessageCodec;
import io.omnipaxos.internal.http.protocol.PeerHeaders;
import io.omnipaxos.internal.http.protocol.PeerProblem;
import io.omnipaxos.internal.http.protocol.RequestIdentity;
import io.omnipaxos.internal.http.stream.ReversedStreams;
import java.io.IOException;
import java.io.InputStream;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import javax.net.ssl.SSLSocket;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.ContentType;
import org.apache.hc.core5.http.Header;
import org.apache.hc.core5.http.HttpEntity;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.config.Http1Config;
import org.apache.hc.core5.http.io.entity.ByteArrayEntity;
import org.apache.hc.core5.http.message.BasicClassicHttpRequest;
import org.apache.hc.core5.http.message.BasicClassicHttpResponse;
import org.apache.hc.core5.io.CloseMode;
import org.apache.hc.core5.util.Timeout;
import org.jspecify.annotations.Nullable;

/**
 * Posts signed bodies to another node, one at a time, over one connection that is kept.
 *
 * <p>The host is resolved anew at each connect, and the connection is thrown away at any failure. A request as a whole has
 * a time limit, also when the answer drips or never ends. Used by one thread; {@link #close()} by any, at once, whatever
 * the other end does.
 */
final class PeerHttp implements AutoCloseable {

    private static final Duration CHECK_AFTER = Duration.ofSeconds(1);
    private static final int MAX_PROBLEM_BYTES = 16 * 1024;

    /** Without bounds whatever somebody sends before the body is kept in memory. */
    private static final Http1Config HEADERS = Http1Config.custom()
            .setMaxLineLength(8 * 1024)
            .setMaxHeaderCount(100)
            .build();

    /** How Tomcat, nginx and Go servers respond to plain HTTP on a TLS port. */
    private static final Pattern NEEDS_TLS = Pattern.compile("requires TLS|HTTPS (port|server)");

    private final HttpTransportSettings settings;
    private final @Nullable MessageSigner signer;
    private final Duration limit;
    private final TimeLimit timeLimit;

    private final Duration connectTimeout;
    private final HostLookup hosts;
    private final @Nullable PeerTls tls;

    /** What the kept connection was made with. */
    private PeerTls.@Nullable Material material;

    private volatile @Nullable OutgoingConnection connection;
    private volatile boolean closed;
    private Supplier<String> invitation = () -> "";

    /**
     * Makes a client without a connection.
     *
     * @param limit how long a request may take altogether
     * @param watch ends requests that take longer
     */
    PeerHttp(
            HttpTransportSettings settings,
            @Nullable MessageSigner signer,
            Duration limit,
            HostLookup hosts,
            ScheduledExecutorService watch) {
        this.settings = settings;
        this.signer = signer;
        this.limit = limit;
        this.connectTimeout = settings.connectTimeout().compareTo(limit) < 0 ? settings.connectTimeout() : limit;
        this.hosts = settings.security().isOpen() ? new LoopbackOnly(hosts) : hosts;
        this.timeLimit = new TimeLimit(limit.toNanos(), watch);
        this.tls = settings.security().tls();
    }

    /**
     * What came back.
     *
     * @param signed whether it is signed as the answer to this very request
     * @param session another one than that of the request, in which it is to be sent again; otherwise empty
     * @param advertisedUrl where clients reach the node that answers, as it says; otherwise empty
     * @param toMember whether that node counts this one as a member
     */
    record Answer(
            int status,
            String contentType,
            byte[] body,
            boolean signed,
            String session,
            String advertisedUrl,
            boolean toMember) {}

    /**
     * Sends a body and waits for the answer, whatever it says.
     *
     * @throws PeerFailure if there was none
     */
    Answer post(URI address, RequestIdentity identity, byte[] body) throws PeerFailure {
        useRenewedCertificates();
        return within(address, connectionTo(Origin.of(address)), open -> {
            connect(open);
            ClassicHttpRequest request = request(address, identity, body);
            ClassicHttpResponse response = open.execute(request, limit);
            Answer answer = read(response, identity);
            open.keep(request, response);
            return answer;
        });
    }

    private void connect(OutgoingConnection open) throws IOException {
        if (!open.isOpen()) {
            open.connect(hosts, connectTimeout, this::clientTls);
            if (tls != null && open.socket() instanceof SSLSocket secured) {
                tls.validate(secured);
            }
        }
    }

    /** Adds an invitation to each request, unless it is empty. */
    void inviteWith(Supplier<String> value) {
        invitation = value;
    }

    /** Opens a connection on which the peer sends, and returns its bytes. */
    InputStream openStream(URI address, RequestIdentity identity, String peerInvitation) throws PeerFailure {
        useRenewedCertificates();
        return within(address, connectionTo(Origin.of(address)), open -> {
            connect(open);
            ClassicHttpRequest request = request(address, identity, new byte[0]);
            request.setHeader("Connection", "Upgrade");
            request.setHeader("Upgrade", ReversedStreams.PROTOCOL);
            request.setHeader(ReversedStreams.INVITATION, peerInvitation);
            if (!open.upgrade(request, limit)) {
                throw new IOException("the peer has refused the stream");
            }
            return remainder(open);
        });
    }

    /** Reads the rest like a body without a length, because its first bytes may have been buffered with the headers. */
    private static InputStream remainder(OutgoingConnection open) throws IOException {
        ClassicHttpResponse unbounded = new BasicClassicHttpResponse(200);
        try {
            open.receiveResponseEntity(unbounded);
        } catch (HttpException improper) {
            throw new IOException(improper);
        }
        open.keepOn();
        return unbounded.getEntity().getContent();
    }

    void setReadTimeout(Duration time) {
        Objects.requireNonNull(connection).setSocketTimeout(Timeout.ofMilliseconds(time.toMillis()));
    }

    /**
     * Returns whether this node's certificates have changed since the last call.
     *
     * @throws IOException if the stream has been silent for too long, needs a new TLS handshake, or its peer is no longer trusted
     */
    boolean checkStream(boolean frameArrived) throws IOException {
        OutgoingConnection open = Objects.requireNonNull(connection);
        if (frameArrived) {
            open.keepOn();
        }
        if (open.isExpired()) {
            throw new IOException("it is silent, or needs a new TLS handshake");
        }
        if (tls == null || tls.present().equals(material)) {
            return false;
        }
        material = tls.present();
        if (open.socket() instanceof SSLSocket secured) {
            tls.validate(secured);
        }
        return true;
    }

    private <T> T within(URI address, OutgoingConnection open, Use<T> use) throws PeerFailure {
        TimeLimit.Running running = timeLimit.begin(() -> open.close(CloseMode.IMMEDIATE));
        try {
            return use.of(open);
        } catch (IOException failure) {
            open.close(CloseMode.IMMEDIATE);
            throw running.isLate() || failure instanceof SocketTimeoutException
                    ? PeerFailure.timedOut(limit, address)
                    : PeerFailure.of(failure, address, tls != null);
        } finally {
            running.end();
        }
    }

    /** What is done with a connection within the time limit. */
    private interface Use<T> {
        T of(OutgoingConnection open) throws IOException;
    }

    /** The kept one, or one that is still to be opened. */
    private OutgoingConnection connectionTo(Origin origin) {
        OutgoingConnection kept = reusable(origin);
        if (kept != null && !kept.isUpgraded()) {
            return kept;
        }
        closeConnection();
        OutgoingConnection next = new OutgoingConnection(origin, HEADERS, null);
        connection = next;
        if (closed) {
            next.close(CloseMode.IMMEDIATE);
        }
        return next;
    }

    private @Nullable OutgoingConnection reusable(Origin origin) {
        OutgoingConnection kept = connection;
        return kept != null && kept.origin().equals(origin) && kept.isReusable(CHECK_AFTER) ? kept : null;
    }

    /**
     * Whether the answer came from a node that has what was asked for.
     *
     * @throws PeerFailure if not, in words
     */
    void checkGood(Answer answer, URI address) throws PeerFailure {
        if (answer.status != 200) {
            throw refusal(answer, address);
        }
        if (!answer.contentType.startsWith(MessageCodec.CONTENT_TYPE)) {
            throw PeerFailure.unreachable("the response did not come from a cluster node, because it is not a "
                    + MessageCodec.CONTENT_TYPE + ": " + address);
        }
        if (signer != null && !answer.signed) {
            throw notSigned(address);
        }
    }

    private static PeerFailure notSigned(URI address) {
        return PeerFailure.unreachable(
                "the signature of the response does not match; do both nodes have the same shared-secret? " + address);
    }

    /** Throws the kept connection away. */
    void closeConnection() {
        OutgoingConnection kept = connection;
        if (kept != null) {
            kept.close(CloseMode.GRACEFUL);
        }
    }

    @Override
    public void close() {
        closed = true;
        abort();
    }

    /** Ends the connection at once, whatever is under way on it. */
    void abort() {
        OutgoingConnection present = connection;
        if (present != null) {
            present.close(CloseMode.IMMEDIATE);
        }
    }

    private void useRenewedCertificates() {
        PeerTls.Material present = tls == null ? null : tls.present();
        if (!Objects.equals(present, material)) {
            material = present;
            closeConnection();
        }
    }

    private ClassicHttpRequest request(URI address, RequestIdentity identity, byte[] body) {
        ClassicHttpRequest request = new BasicClassicHttpRequest("POST", address);
        request.setHeader("User-Agent", "omnipaxos");
        request.setHeader(PeerHeaders.SENDER, Long.toString(identity.sender()));
        if (identity.receiver() != RequestIdentity.ANYBODY) {
            request.setHeader(PeerHeaders.RECEIVER, Long.toString(identity.receiver()));
        }
        request.setHeader(PeerHeaders.BOOT, identity.boot());
        request.setHeader(PeerHeaders.COUNTER, Long.toString(identity.counter()));
        request.setHeader(PeerHeaders.LANE, identity.lane().wireName());
        if (!identity.advertisedUrl().isEmpty()) {
            request.setHeader(PeerHeaders.ADVERTISED_URL, identity.advertisedUrl());
        }
        String invites = invitation.get();
        if (!invites.isEmpty()) {
            request.setHeader(ReversedStreams.INVITATION, invites);
        }
        if (signer != null) {
            if (!identity.session().isEmpty()) {
                request.setHeader(PeerHeaders.SESSION, identity.session());
            }
            request.setHeader(PeerHeaders.SIGNATURE, signer.signRequest(identity, body));
        }
        request.setEntity(new ByteArrayEntity(body, ContentType.create(MessageCodec.CONTENT_TYPE)));
        return request;
    }

    private Answer read(ClassicHttpResponse response, RequestIdentity identity) throws IOException {
        int status = response.getCode();
        byte[] body = readBody(response, status == 200 ? settings.maxMessageBytes() : MAX_PROBLEM_BYTES);
        String session = header(response, PeerHeaders.SESSION);
        String advertisedUrl = header(response, PeerHeaders.ADVERTISED_URL);
        boolean signed = signer != null
                && signer.isAnswerSigned(
                        identity, status, session, advertisedUrl, body, header(response, PeerHeaders.SIGNATURE));
        boolean reopened = signed && status == 401 && !session.equals(identity.session());
        return new Answer(
                status,
                header(response, "Content-Type"),
                body,
                signed,
                reopened ? session : "",
                advertisedUrl,
                !header(response, PeerHeaders.MEMBER).equals("false"));
    }

    private static String header(ClassicHttpResponse response, String name) {
        Header header = response.getFirstHeader(name);
        return header == null || header.getValue() == null ? "" : header.getValue();
    }

    /** Reads no further than the limit; the connection is of no use then. */
    private static byte[] readBody(ClassicHttpResponse response, int maxBytes) throws IOException {
        HttpEntity entity = response.getEntity();
        InputStream content = entity == null ? null : entity.getContent();
        if (entity == null || content == null) {
            return new byte[0];
        }
        byte[] body = entity.getContentLength() > maxBytes ? new byte[0] : content.readNBytes(maxBytes);
        if (entity.getContentLength() > maxBytes || content.read() >= 0) {
            throw new IOException("a response must not exceed " + maxBytes + " bytes");
        }
        return body;
    }

    private static PeerFailure refusal(Answer answer, URI address) {
        String detail =
                answer.contentType.startsWith(PeerProblem.CONTENT_TYPE) ? PeerProblem.detailOf(answer.body) : null;
        if (detail == null) {
            return PeerFailure.unreachable(answer.status + ": " + likelyCause(answer) + ": " + address);
        }
        String words = answer.status + ": " + detail;
        return answer.status == 400 || answer.status == 413
                ? PeerFailure.batchRefused(words)
                : PeerFailure.unreachable(words);
    }

    /** Explains an error response that does not come from a node, which would have sent problem details. */
    private static String likelyCause(Answer answer) {
        if (answer.status == 400
                && NEEDS_TLS
                        .matcher(new String(answer.body, StandardCharsets.ISO_8859_1))
                        .find()) {
            return PeerFailure.USE_HTTPS;
        }
        return switch (answer.status) {
            case 502, 503, 504 -> "a proxy cannot reach the node, or its web server is unavailable; check that it runs";
            case 413 -> "a proxy or web server limits the request size; allow transport.max-message-size there";
            case 429 -> "a proxy or web server limits the request rate; exempt transport.path there";
            case 401, 403, 407 -> "a proxy or filter denied the request; check its rules and the URL's context path";
            default -> "no node of a cluster listens there; peers are base URLs with the context path";
        };
    }

    /** Asked at a connect only, as the JVM's own context takes a while to load. */
    private ClientTls clientTls() {
        return material == null ? ClientTls.ofTheJvm() : PeerTls.connecting(material);
    }
}
