package io.omnipaxos.internal.http.connection;

import io.omnipaxos.internal.http.support.SessionCertificates;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Iterator;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.HeaderElement;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.HttpStatus;
import org.apache.hc.core5.http.config.Http1Config;
import org.apache.hc.core5.http.impl.io.DefaultBHttpClientConnection;
import org.apache.hc.core5.http.impl.io.DefaultHttpResponseParserFactory;
import org.apache.hc.core5.http.impl.io.HttpRequestExecutor;
import org.apache.hc.core5.http.io.ResponseOutOfOrderStrategy;
import org.apache.hc.core5.http.io.entity.EntityUtils;
import org.apache.hc.core5.http.message.MessageSupport;
import org.apache.hc.core5.http.protocol.HttpCoreContext;
import org.apache.hc.core5.http.protocol.HttpProcessor;
import org.apache.hc.core5.http.protocol.HttpProcessorBuilder;
import org.apache.hc.core5.http.protocol.RequestConnControl;
import org.apache.hc.core5.http.protocol.RequestContent;
import org.apache.hc.core5.http.protocol.RequestTargetHost;
import org.apache.hc.core5.io.CloseMode;
import org.apache.hc.core5.util.Timeout;
import org.jspecify.annotations.Nullable;

/**
 * One connection to another node, for one request after the other.
 *
 * <p>Nothing is repeated, no redirect followed, no cookie kept, nothing decompressed. Used by one thread at a time. Any
 * thread may close it at any moment: what waits for the other end then fails, also a connect.
 */
public final class OutgoingConnection extends DefaultBHttpClientConnection {

    /** The longest that one is kept idle: less than servers do, so that it is this end that closes it. */
    public static final Duration KEEP_ALIVE = Duration.ofSeconds(15);

    /** After this time a new handshake validates the certificates again. */
    private static final Duration MAX_TLS_AGE = Duration.ofMinutes(10);

    private static final HttpRequestExecutor EXECUTOR = new HttpRequestExecutor();
    private static final HttpProcessor OWN_HEADERS = HttpProcessorBuilder.create()
            .addAll(RequestTargetHost.INSTANCE, RequestContent.INSTANCE, RequestConnControl.INSTANCE)
            .build();

    private final Origin origin;
    private final HttpCoreContext context = HttpCoreContext.create();

    /** Known here from before the connect on, so that a connect can be ended as well. */
    private volatile @Nullable Socket socket;

    private volatile boolean closed;
    private boolean upgraded;
    private long lastUsed;
    private long keptFor;
    private long reusableUntil = Long.MAX_VALUE;

    /**
     * Makes a connection that is not open yet.
     *
     * @param limits of what the other end may send before a body
     * @param earlyAnswers notices answers that come while a request is still being sent; null to read them afterwards
     */
    public OutgoingConnection(Origin origin, Http1Config limits, @Nullable ResponseOutOfOrderStrategy earlyAnswers) {
        // Headers in the charset in which web servers read them, so that none is altered on its way.
        super(
                limits,
                StandardCharsets.ISO_8859_1.newDecoder(),
                StandardCharsets.ISO_8859_1.newEncoder(),
                null,
                null,
                earlyAnswers,
                null,
                // Without the limits it takes any number of headers.
                new DefaultHttpResponseParserFactory(limits));
        this.origin = origin;
    }

    /** The connection was not made in time. */
    public static final class ConnectTimeoutException extends SocketTimeoutException {

        private static final long serialVersionUID = 1L;

        ConnectTimeoutException(SocketTimeoutException cause) {
            super(cause.getMessage());
            initCause(cause);
        }
    }

    public Origin origin() {
        return origin;
    }

    /**
     * Connects to the first address of the host that answers. Each gets half of the time that is left, and the last one all of
     * it, so that one which drops everything does not hide the others.
     *
     * @param timeout for all addresses together, and for each answer of the TLS handshake
     * @param tls asked for a secure origin only
     */
    public void connect(HostLookup hosts, Duration timeout, Supplier<ClientTls> tls) throws IOException {
        Socket connected = connect(hosts.resolve(origin.host()), millis(timeout));
        if (origin.secure()) {
            connected.setSoTimeout(millis(timeout));
            SSLSocket secured = tls.get().handshake(connected, origin);
            bind(secured, connected);
            limitToCertificates(secured.getSession());
        } else {
            bind(connected);
        }
        if (closed) {
            close(CloseMode.IMMEDIATE);
            throw new SocketException("closed while connecting");
        }
        hosts.connected(origin.host(), connected.getInetAddress());
    }

    private void limitToCertificates(SSLSession session) throws SSLException {
        long now = System.currentTimeMillis();
        reusableUntil = Math.min(SessionCertificates.expiry(session), now + MAX_TLS_AGE.toMillis());
        if (now > reusableUntil) {
            session.invalidate();
            throw new SSLException("validity check failed: the certificate of the resumed session expired at "
                    + Instant.ofEpochMilli(reusableUntil));
        }
    }

    private Socket connect(InetAddress[] addresses, int millis) throws IOException {
        IOException failure = new SocketException("the host has no address");
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        for (int number = 1; number <= addresses.length; number++) {
            InetAddress address = addresses[number - 1];
            long left = TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime());
            int share = (int) Math.max(1, number < addresses.length ? left / 2 : left);
            Socket attempt = new Socket();
            socket = attempt;
            try {
                if (closed) {
                    throw new SocketException("closed while connecting");
                }
                attempt.setTcpNoDelay(true);
                attempt.connect(new InetSocketAddress(address, origin.port()), share);
                return attempt;
            } catch (IOException failed) {
                abort(attempt);
                failure = failed instanceof SocketTimeoutException late ? new ConnectTimeoutException(late) : failed;
            }
        }
        throw failure;
    }

    /**
     * Sends a request and returns the beginning of the answer, whose body is still to be read.
     *
     * @param timeout for each part of the answer
     * @throws IOException if there is no proper answer; the connection is closed then
     */
    public ClassicHttpResponse execute(ClassicHttpRequest request, Duration timeout) throws IOException {
        setSocketTimeout(Timeout.ofMilliseconds(millis(timeout)));
        try {
            EXECUTOR.preProcess(request, OWN_HEADERS, context);
            return EXECUTOR.execute(request, this, context);
        } catch (HttpException improper) {
            close(CloseMode.IMMEDIATE);
            throw new IOException(improper.getMessage(), improper);
        }
    }

    /**
     * Asks the other end to go on with another protocol.
     *
     * @param request with the headers Connection and Upgrade
     * @param timeout for each part of the answer
     * @return whether it does: from now on the {@link #socket()} is all that is left of the connection
     * @throws IOException if there is no proper answer; the connection is closed then
     */
    public boolean upgrade(ClassicHttpRequest request, Duration timeout) throws IOException {
        setSocketTimeout(Timeout.ofMilliseconds(millis(timeout)));
        try {
            EXECUTOR.preProcess(request, OWN_HEADERS, context);
            sendRequestHeader(request);
            sendRequestEntity(request);
            flush();
            ClassicHttpResponse answer = receiveResponseHeader();
            upgraded = answer.getCode() == HttpStatus.SC_SWITCHING_PROTOCOLS;
            if (!upgraded) {
                receiveResponseEntity(answer);
                EntityUtils.consume(answer.getEntity());
                keep(request, answer);
            }
            return upgraded;
        } catch (HttpException improper) {
            close(CloseMode.IMMEDIATE);
            throw new IOException(improper.getMessage(), improper);
        }
    }

    /** Whether it has left HTTP. */
    public boolean isUpgraded() {
        return upgraded;
    }

    /** What the connection is made of, with TLS if there is any. */
    public Socket socket() throws IOException {
        return ensureOpen().getSocket();
    }

    /** Keeps an upgraded connection for another exchange. */
    public void keepOn() {
        lastUsed = System.nanoTime();
        keptFor = KEEP_ALIVE.toNanos();
    }

    /** Keeps the connection for another request, if both ends agree; the body of the answer was read to its end. */
    public void keep(ClassicHttpRequest request, ClassicHttpResponse answer) throws IOException {
        if (EXECUTOR.keepAlive(request, answer, this, context)) {
            lastUsed = System.nanoTime();
            keptFor = keepAliveOf(answer).toNanos();
        } else {
            close(CloseMode.GRACEFUL);
        }
    }

    private static Duration keepAliveOf(ClassicHttpResponse answer) {
        long seconds = KEEP_ALIVE.toSeconds();
        for (Iterator<HeaderElement> elements = MessageSupport.iterate(answer, "Keep-Alive"); elements.hasNext(); ) {
            HeaderElement element = elements.next();
            if (element.getName().equalsIgnoreCase("timeout")) {
                try {
                    seconds = Math.min(seconds, Long.parseLong(element.getValue()));
                } catch (NumberFormatException malformed) {
                    // As if it had not been said.
                }
            }
        }
        return Duration.ofSeconds(seconds);
    }

    /** Whether a connection that was kept has been idle for too long, or needs a new TLS handshake. */
    public boolean isExpired() {
        return System.nanoTime() - lastUsed >= keptFor || System.currentTimeMillis() > reusableUntil;
    }

    /**
     * Whether a connection that was kept will probably take another request.
     *
     * @param checkAfter how long it may have been idle without a look whether the other end has closed it, which costs a
     *     millisecond
     */
    public boolean isReusable(Duration checkAfter) {
        try {
            return isOpen() && !isExpired() && (System.nanoTime() - lastUsed < checkAfter.toNanos() || !isStale());
        } catch (IOException broken) {
            return false;
        }
    }

    /** Immediately also ends a connect or a handshake, and never waits for the other end. */
    @Override
    public void close(CloseMode mode) {
        closed = true;
        Socket present = socket;
        if (present != null && (mode == CloseMode.IMMEDIATE || !isOpen())) {
            abort(present);
        }
        super.close(mode);
    }

    private static void abort(Socket socket) {
        try (socket) {
            socket.setSoLinger(true, 0);
        } catch (IOException alreadyGone) {
            // Nothing is lost that anybody waits for.
        }
    }

    private static int millis(Duration timeout) {
        return Math.clamp(timeout.toMillis(), 1, Integer.MAX_VALUE);
    }
}
