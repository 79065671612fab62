package io.omnipaxos.internal.spring.web.servlet;

import io.omnipaxos.internal.http.protocol.PeerProblem;
import io.omnipaxos.internal.http.protocol.PeerService;
import io.omnipaxos.internal.http.server.PeerAnswer;
import io.omnipaxos.internal.http.server.PeerEndpoint;
import io.omnipaxos.internal.http.server.PeerRequest;
import io.omnipaxos.internal.http.server.StreamUpgrade;
import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves peers on the application's own port.
 *
 * <p>To be registered before all other filters for {@code {path}/*}, so that heartbeats pass neither security nor the
 * metrics of the application's requests. Other paths below {@code path} are left to the application.
 */
public final class PeerFilter implements Filter {

    /**
     * Set by Tomcat's valve for forwarding headers whenever it trusts the other end of the socket. By then it may have
     * believed the headers and removed them, so that nothing else tells a forwarded request from a local one.
     */
    private static final String TOMCAT_FORWARDED = "org.apache.tomcat.request.forwarded";

    private static final String CERTIFICATES = "jakarta.servlet.request.X509Certificate";

    private static final Logger logger = LoggerFactory.getLogger(PeerFilter.class);

    private final AtomicBoolean warnedOfUpgrades = new AtomicBoolean();

    private final String path;
    private final Supplier<@Nullable PeerEndpoint> endpoint;

    /**
     * Makes the filter.
     *
     * @param path that of the settings
     * @param endpoint asked at each request, as a node may be stopped and started again; null while none runs
     */
    public PeerFilter(String path, Supplier<@Nullable PeerEndpoint> endpoint) {
        this.path = path;
        this.endpoint = endpoint;
    }

    @Override
    public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        PeerService service = request instanceof HttpServletRequest http ? serviceFor(http) : null;
        if (service != null
                && request instanceof HttpServletRequest httpRequest
                && response instanceof HttpServletResponse httpResponse) {
            PeerAnswer answer = answer(service, httpRequest);
            if (answer.upgrade() == null) {
                write(answer, httpResponse);
            } else {
                upgrade(httpRequest, httpResponse, answer, answer.upgrade());
            }
        } else {
            chain.doFilter(request, response);
        }
    }

    private @Nullable PeerService serviceFor(HttpServletRequest request) {
        String context = request.getContextPath();
        String requested = request.getRequestURI();
        return requested.startsWith(context) ? PeerService.at(path, requested.substring(context.length())) : null;
    }

    private PeerAnswer answer(PeerService service, HttpServletRequest request) throws IOException {
        PeerEndpoint present = endpoint.get();
        if (present == null) {
            return answerOf(PeerProblem.of(503, "Service Unavailable", "the node is not running"));
        }
        HttpServletRequest original = OriginalRequest.of(request);
        return present.handle(new PeerRequest(
                service,
                request.getMethod(),
                request::getHeader,
                request.getContentLengthLong(),
                PeerRequest.addressOf(original.getRemoteAddr()),
                isForwarded(original),
                showsCertificateOfPeer(present, original),
                original.getProtocol().equals("HTTP/1.1") && !hasForwardingHeaders(original),
                request.getInputStream()));
    }

    /**
     * Whether the web server saw a certificate, and it is one of a peer: the application may let in other clients with
     * certificates of theirs. Where a proxy ended TLS, nobody has seen it.
     */
    private static boolean showsCertificateOfPeer(PeerEndpoint endpoint, HttpServletRequest request) {
        var security = endpoint.settings().security();
        var tls = security.restsOnCertificates() ? security.tls() : null;
        return tls != null
                && request.isSecure()
                && !isForwarded(request)
                && request.getAttribute(CERTIFICATES) instanceof X509Certificate[] chain
                && tls.trusts(chain);
    }

    private static boolean isForwarded(HttpServletRequest request) {
        return request.getAttribute(TOMCAT_FORWARDED) != null || hasForwardingHeaders(request);
    }

    /**
     * Decides about upgrades, since on Kubernetes Tomcat's valve marks direct connections too. If the valve has hidden a
     * proxy, the worst outcome is a failed upgrade, after which the peer continues with HTTP.
     */
    private static boolean hasForwardingHeaders(HttpServletRequest request) {
        return Collections.list(request.getHeaderNames()).stream().anyMatch(PeerRequest::isForwardingHeader);
    }

    /** The web server goes on with the connection when this request is over, if it is one that can. */
    private void upgrade(
            HttpServletRequest request, HttpServletResponse response, PeerAnswer answer, StreamUpgrade peer)
            throws IOException {
        response.setStatus(answer.status());
        answer.headers().forEach(response::setHeader);
        try {
            request.upgrade(StreamHandler.class).serve(peer, request);
        } catch (ServletException | RuntimeException impossible) {
            if (!warnedOfUpgrades.getAndSet(true)) {
                logger.warn(
                        "This web server cannot upgrade connections ({}), so each message of a peer needs a free request thread."
                                + " Set omnipaxos.transport.port to a port for peers, and name it in omnipaxos.peers",
                        impossible.toString());
            }
            response.reset();
            write(
                    answerOf(PeerProblem.of(
                            501, "Not Implemented", "this web server does not support connection upgrades")),
                    response);
        }
    }

    private static PeerAnswer answerOf(PeerProblem problem) {
        return new PeerAnswer(
                problem.status(), Map.of("Content-Type", PeerProblem.CONTENT_TYPE), problem.toJson(), false);
    }

    private static void write(PeerAnswer answer, HttpServletResponse response) throws IOException {
        response.setStatus(answer.status());
        answer.headers().forEach(response::setHeader);
        response.setContentLength(answer.body().length);
        response.getOutputStream().write(answer.body());
        response.flushBuffer();
    }
}
