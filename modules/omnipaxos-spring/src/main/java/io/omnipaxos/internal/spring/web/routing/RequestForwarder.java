package io.omnipaxos.internal.spring.web.routing;

import io.omnipaxos.internal.http.client.LeaderConnections;
import io.omnipaxos.internal.http.client.StreamingExchange;
import io.omnipaxos.internal.http.client.StreamingExchange.Request;
import io.omnipaxos.internal.http.client.StreamingExchange.Response;
import io.omnipaxos.internal.http.connection.ClientTls;
import io.omnipaxos.internal.http.connection.Origin;
import io.omnipaxos.internal.http.support.TransportTasks;
import io.omnipaxos.internal.spring.web.ProblemAnswer;
import io.omnipaxos.leadership.NotLeaderException;
import io.omnipaxos.spring.routing.LeaderAddress.Located;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor.DiscardPolicy;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.http.HttpStatus;

/**
 * Forwards a request to the leader and returns its response. Both are streamed on the request's thread.
 *
 * <p>The number of connections is limited. Timeouts apply to waiting for a free connection, to connecting, and to each
 * read and write. Thread-safe.
 *
 * <p>The response is 503 if nothing was sent, 502 if the leader was lost afterwards, and 504 if it timed out. It is 400
 * if the request is truncated or its target has characters that must be percent-encoded, and 500 if a local filter
 * changed the length of the body; the leader then receives no complete request. Except for an early error, the response
 * is read only after the request was sent.
 *
 * <p>The forwarder stores no cookies and does not decompress. A reloaded SSL bundle applies to new connections.
 */
public final class RequestForwarder implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(RequestForwarder.class);

    private final Settings settings;
    private final ScheduledThreadPoolExecutor watch;
    private final LeaderConnections connections;

    /**
     * The limits of forwarded requests.
     *
     * @param ownPid the pid of this node
     * @param connectTimeout how long to wait for a free connection, and then how long to wait for it to connect
     * @param responseTimeout how long to wait for the leader to accept the next part of a request, or to send the next
     *     part of its response
     * @param maxConnections the maximum number of concurrent requests
     */
    public record Settings(long ownPid, Duration connectTimeout, Duration responseTimeout, int maxConnections) {}

    /**
     * Creates a forwarder without opening a connection.
     *
     * @param tls the TLS settings for a leader at an https URL; called for each new connection
     */
    public RequestForwarder(Settings settings, Supplier<ClientTls> tls) {
        this.settings = settings;
        this.watch = TransportTasks.timer(settings.ownPid, "forward-watch");
        // What comes after the end is not watched any more.
        this.watch.setRejectedExecutionHandler(new DiscardPolicy());
        this.connections = new LeaderConnections(settings.maxConnections, settings.connectTimeout, tls, watch);
    }

    /**
     * Forwards a request and writes the response, or a problem detail if the leader does not respond.
     *
     * @param target path and query below the base URL
     * @throws NotLeaderException if nothing was sent
     * @throws TruncatedAnswerException if the response was cut off after part of it was written
     */
    public void forward(HttpServletRequest request, HttpServletResponse response, Located leader, String target)
            throws IOException {
        new Exchange(request, response, leader).run(target);
    }

    @Override
    public void close() {
        watch.shutdownNow();
        connections.close();
    }

    /**
     * One request and its answer. Apart, as Spring looks at the methods of the forwarder at each start, and with that
     * would load the HTTP client, which few applications need.
     */
    private final class Exchange {

        private final HttpServletRequest request;
        private final HttpServletResponse response;
        private final Located leader;

        private Exchange(HttpServletRequest request, HttpServletResponse response, Located leader) {
            this.request = request;
            this.response = response;
            this.leader = leader;
        }

        private void run(String target) throws IOException {
            URI url = leader.resolve("/");

            Forwarding forwarding = new Forwarding(watch, settings.responseTimeout);
            ForwardedBody body = ForwardedBody.of(request, forwarding);
            Request outgoing = new Request(
                    request.getMethod(), url, pathOf(target), ForwardedHeaders.of(request, settings.ownPid), body);
            StreamingExchange connection;
            try {
                connection = connections.take(Origin.of(url));
            } catch (IOException | IllegalStateException failure) {
                // The latter where TLS cannot be set up.
                throw notSent(failure);
            }
            try {
                exchange(outgoing, body, forwarding, connection);
            } finally {
                forwarding.finish();
                connections.giveBack(connection);
            }
        }

        private void exchange(
                Request outgoing, @Nullable ForwardedBody body, Forwarding forwarding, StreamingExchange connection)
                throws IOException {
            Response answer;
            try {
                forwarding.begin(connection);
                answer = connection.execute(outgoing, settings.responseTimeout);
            } catch (ForwardedBody.FromClientException broken) {
                ProblemAnswer.write(
                        request,
                        response,
                        HttpStatus.BAD_REQUEST,
                        "the body of the request was truncated; whether the leader acted on a part of it is not known");
                return;
            } catch (ForwardedBody.OtherLengthException changed) {
                LOG.error(
                        "{} {} could not be forwarded to the leader: {}. Filters before a handler with FORWARD"
                                + " must leave the body as it is, or update its length",
                        request.getMethod(),
                        request.getRequestURI(),
                        changed.getMessage());
                ProblemAnswer.write(
                        request,
                        response,
                        HttpStatus.INTERNAL_SERVER_ERROR,
                        changed.getMessage()
                                + "; the leader did not get a whole request, and whether it acted on a part of"
                                + " it is not known");
                return;
            } catch (IOException failure) {
                noAnswer(forwarding, failure);
                return;
            } finally {
                forwarding.stopWaiting();
            }
            boolean whole = false;
            try {
                whole = pass(answer) && (body == null || body.isWhole());
            } finally {
                if (whole) {
                    connection.complete();
                } else {
                    // Nobody waits for the rest, of the answer or of the request.
                    connection.abort();
                }
            }
        }

        /** Exactly as the client sent it, behind the context path of the leader. */
        private String pathOf(String target) {
            String path = URI.create(leader.base()).getRawPath() + target;
            return path.startsWith("/") ? path : "/" + path;
        }

        private NotLeaderException notSent(Exception failure) {
            long pid = leader.leader().pid();
            LOG.debug("A request could not be forwarded to the leader, node {} at {}", pid, leader.base(), failure);
            NotLeaderException refusal = new NotLeaderException(
                    "node " + pid + " leads, but " + reasonOf(failure) + "; nothing was sent", leader.leader());
            refusal.initCause(failure);
            return refusal;
        }

        private void noAnswer(Forwarding forwarding, IOException failure) throws IOException {
            long pid = leader.leader().pid();
            LOG.warn("The leader, node {} at {}, did not respond to a forwarded request", pid, leader.base(), failure);
            boolean late = forwarding.isLate() || failure instanceof SocketTimeoutException;
            String event = late
                    ? "did not respond within " + settings.responseTimeout.toMillis() + "ms"
                    : "closed the connection or sent an invalid HTTP response";
            ProblemAnswer.write(
                    request,
                    response,
                    late || forwarding.isAbandoned() ? HttpStatus.GATEWAY_TIMEOUT : HttpStatus.BAD_GATEWAY,
                    "the request was sent to the leader, node " + pid + ", which "
                            + (forwarding.isAbandoned() ? "was lost while this node had no threads to spare" : event)
                            + "; whether it was carried out is not known");
        }

        private String reasonOf(Exception failure) {
            if (failure instanceof LeaderConnections.AllBusyException) {
                return settings.maxConnections
                        + " requests to it are already in progress, the limit of omnipaxos.routing.max-connections";
            }
            return failure instanceof UnknownHostException
                    ? "its host name cannot be resolved"
                    : "no connection to it could be made";
        }

        /** Whether all of the answer was passed on; otherwise the client has left. */
        private boolean pass(Response answer) throws IOException {
            response.setStatus(answer.status());
            ForwardedHeaders.copy(answer.headers(), response, new OwnUrls(request, leader));
            InputStream body = answer.body();
            long length = answer.length();
            if (length >= 0) {
                response.setContentLengthLong(length);
            }
            // At once, as the first part of a stream of events may be long in coming.
            return flush() && (body == null || passBody(body));
        }

        private boolean passBody(InputStream body) throws IOException {
            byte[] buffer = new byte[ForwardedBody.BUFFER];
            for (int read = read(body, buffer); read >= 0; read = read(body, buffer)) {
                if (!write(buffer, read)) {
                    return false;
                }
            }
            return true;
        }

        private int read(InputStream body, byte[] buffer) {
            try {
                return body.read(buffer);
            } catch (IOException broken) {
                throw new TruncatedAnswerException(request, leader.base(), broken);
            }
        }

        private boolean write(byte[] buffer, int length) {
            try {
                OutputStream client = response.getOutputStream();
                client.write(buffer, 0, length);
                client.flush();
                return true;
            } catch (IOException gone) {
                return clientIsGone(gone);
            }
        }

        private boolean flush() {
            try {
                response.flushBuffer();
                return true;
            } catch (IOException gone) {
                return clientIsGone(gone);
            }
        }

        private static boolean clientIsGone(IOException gone) {
            LOG.debug("The client disconnected before the leader's response was relayed", gone);
            return false;
        }
    }
}
