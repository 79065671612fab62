package io.omnipaxos.internal.spring.web.servlet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.argThat;
import static org.mockito.BDDMockito.then;
import static org.mockito.BDDMockito.willReturn;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.spy;

import io.omnipaxos.http.Certificates;
import io.omnipaxos.http.HttpTransport;
import io.omnipaxos.http.Nodes;
import io.omnipaxos.http.Nodes.Inbox;
import io.omnipaxos.http.authentication.PeerSecurity;
import io.omnipaxos.http.authentication.PeerTls;
import io.omnipaxos.internal.http.protocol.Batch;
import io.omnipaxos.internal.http.protocol.MessageCodec;
import io.omnipaxos.internal.http.protocol.PeerHeaders;
import io.omnipaxos.internal.http.server.PeerAnswer;
import io.omnipaxos.internal.http.server.PeerEndpoint;
import io.omnipaxos.internal.http.server.StreamUpgrade;
import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpServletResponseWrapper;
import jakarta.servlet.http.HttpUpgradeHandler;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongFunction;
import org.apache.catalina.core.StandardContext;
import org.apache.catalina.startup.Tomcat;
import org.apache.catalina.valves.RemoteIpValve;
import org.apache.tomcat.util.descriptor.web.FilterDef;
import org.apache.tomcat.util.descriptor.web.FilterMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.mock.web.MockFilterChain;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;
import org.springframework.web.filter.ForwardedHeaderFilter;

/** Nodes 1 and 2 on one Tomcat, each under a context path, as if each were an application. */
@Timeout(60)
@Tag("component")
class PeerFilterTest {

    @TempDir
    private Path directory;

    private final Map<Long, URI> addresses = new ConcurrentHashMap<>();
    private final HttpTransport one = Nodes.transport(Nodes.patient(Nodes.settings(1, null)), addresses::get);
    private final HttpTransport two = Nodes.transport(Nodes.patient(Nodes.settings(2, null)), addresses::get);
    private final Inbox inboxOfOne = new Inbox();
    private final Inbox inboxOfTwo = new Inbox();
    private final Tomcat tomcat = new Tomcat();
    private final Proxy proxy = new Proxy();
    private final HttpClient client = HttpClient.newHttpClient();
    private final MessageCodec codec = new MessageCodec(Nodes.MAX_BYTES);

    @BeforeEach
    void start() throws Exception {
        tomcat.setBaseDir(directory.toString());
        tomcat.setPort(0);
        tomcat.setSilent(true);
        application("/one", one);
        application("/two", two);
        tomcat.start();
        addresses.put(1L, URI.create(base() + "/one/"));
        addresses.put(2L, URI.create(base() + "/two"));
        one.start(inboxOfOne);
        two.start(inboxOfTwo);
    }

    @AfterEach
    void stop() throws Exception {
        one.close();
        two.close();
        tomcat.stop();
        tomcat.destroy();
    }

    @Test
    void nodesTalkThroughTheApplicationsPort() throws Exception {
        one.send(List.of(Nodes.heartbeat(1, 2, 5), Nodes.entries(1, 2, 1, 1_000)));
        two.send(List.of(Nodes.heartbeat(2, 1, 6)));

        assertThat(List.of(inboxOfTwo.next(), inboxOfTwo.next()))
                .containsExactlyInAnyOrder(Nodes.heartbeat(1, 2, 5), Nodes.entries(1, 2, 1, 1_000));
        assertThat(inboxOfOne.next()).isEqualTo(Nodes.heartbeat(2, 1, 6));
    }

    @Test
    void membersSendOnStreamsInsteadOfRequests() throws Exception {
        awaitStreams(one, two);
        proxy.requests.set(0);

        for (int round = 1; round <= 100; round++) {
            one.send(List.of(Nodes.heartbeat(1, 2, round), Nodes.entries(1, 2, round, round * 500)));
            assertThat(List.of(inboxOfTwo.next(), inboxOfTwo.next()))
                    .containsExactlyInAnyOrder(Nodes.heartbeat(1, 2, round), Nodes.entries(1, 2, round, round * 500));
        }

        await().until(() -> one.messages().sent() == two.messages().received());
        assertThat(inboxOfOne.reconnected).containsExactly(2L);
        assertThat(one.messages().dropped()).isZero();
        // Only the requests that keep the connections ready.
        assertThat(proxy.requests.get()).isLessThan(20);
    }

    /** Spring Boot installs the valve on Kubernetes, where it marks every request from an internal address. */
    @Test
    void connectionsAreUpgradedBehindTomcatsRemoteIpValve() throws Exception {
        tomcat.getEngine().getPipeline().addValve(new RemoteIpValve());
        LongFunction<URI> urls = pid -> URI.create(base() + "/signed" + pid);
        try (HttpTransport receiver = Nodes.transport(Nodes.patient(Nodes.settings(2, "secret")), urls::apply);
                HttpTransport sender = Nodes.transport(Nodes.patient(Nodes.settings(1, "secret")), urls::apply)) {
            Map.of("/signed1", sender, "/signed2", receiver).forEach((path, transport) -> {
                application(path, transport);
                ((StandardContext) tomcat.getHost().findChild(path)).filterStart();
            });
            receiver.start(inboxOfTwo);
            sender.start(inboxOfOne);

            awaitStreams(sender, receiver);
            sender.send(List.of(Nodes.heartbeat(1, 2, 1)));

            assertThat(inboxOfTwo.next()).isEqualTo(Nodes.heartbeat(1, 2, 1));
        }
    }

    /** Requests carry the invitations, and idle nodes send few. */
    private void awaitStreams(HttpTransport first, HttpTransport second) {
        await().atMost(Duration.ofSeconds(30)).until(() -> {
            first.send(List.of(Nodes.heartbeat(1, 2, 0)));
            inboxOfTwo.next();
            second.send(List.of(Nodes.heartbeat(2, 1, 0)));
            inboxOfOne.next();
            return first.connections().get(2L).streaming()
                    && second.connections().get(1L).streaming();
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void onlyADirectConnectionCanBeUpgraded(boolean proxied) throws Exception {
        PeerEndpoint endpoint = spy(one.endpoint());
        MockHttpServletRequest request = mockRequest("127.0.0.1");
        if (proxied) {
            request.addHeader("X-Forwarded-Proto", "http");
        }

        new PeerFilter("/omnipaxos", () -> endpoint)
                .doFilter(request, new MockHttpServletResponse(), new MockFilterChain());

        then(endpoint).should().handle(argThat(seen -> seen.upgradable() != proxied));
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void aWebServerThatCannotUpgradeIsReportedOnce(CapturedOutput output) throws Exception {
        PeerEndpoint endpoint = spy(one.endpoint());
        willReturn(new PeerAnswer(101, Map.of(), new byte[0], true, mock(StreamUpgrade.class)))
                .given(endpoint)
                .handle(any());
        PeerFilter filter = new PeerFilter("/omnipaxos", () -> endpoint);

        for (int attempt = 0; attempt < 2; attempt++) {
            // Like Jetty 12.0, this request does not implement the upgrade.
            MockHttpServletRequest request = mockRequest("127.0.0.1");
            request.setRequestURI("/omnipaxos/frames");

            MockHttpServletResponse response = new MockHttpServletResponse();
            filter.doFilter(request, response, new MockFilterChain());
            assertThat(response.getStatus()).isEqualTo(501);
        }

        assertThat(output).containsOnlyOnce("Set omnipaxos.transport.port to a port for peers");
    }

    @Test
    void anUpgradedConnectionThatIsClosedIsNoFailure() throws Exception {
        for (int round = 1; round <= 100; round++) {
            // Only members are answered on upgraded connections, so this ends the present one.
            two.members(round % 10 == 9 ? Nodes.members(2L, 3L) : Nodes.members(1L, 2L, 3L));
            one.send(List.of(Nodes.heartbeat(1, 2, round)));
            assertThat(inboxOfTwo.next()).isEqualTo(Nodes.heartbeat(1, 2, round));
        }

        await().until(() -> one.messages().sent() == 100);
        assertThat(inboxOfOne.reconnected).containsExactly(2L);
    }

    @Test
    void whereTheServerUpgradesNothingHttpGoesOn() throws Exception {
        proxy.refusesUpgrades = true;
        for (int round = 1; round <= 20; round++) {
            one.send(List.of(Nodes.heartbeat(1, 2, round)));
            assertThat(inboxOfTwo.next()).isEqualTo(Nodes.heartbeat(1, 2, round));
        }

        await().until(() -> one.messages().sent() == 20);
        assertThat(inboxOfOne.reconnected).containsExactly(2L);
        assertThat(one.messages().dropped()).isZero();
        // It is not tried again and again.
        assertThat(proxy.requests.get()).isBetween(21, 30);
    }

    @Test
    @Tag("long")
    void keptConnectionsThatTomcatClosesAreNoFailures() throws Exception {
        proxy.hidesUpgrades = true;
        for (int round = 1; round <= 250; round++) {
            one.send(List.of(Nodes.heartbeat(1, 2, round)));
            assertThat(inboxOfTwo.next()).isEqualTo(Nodes.heartbeat(1, 2, round));
        }

        await().until(() -> one.messages().sent() == 250);
        assertThat(inboxOfOne.reconnected).containsExactly(2L);
        assertThat(one.messages().dropped()).isZero();
    }

    @Test
    void otherPathsAreLeftToTheApplication() throws Exception {
        HttpResponse<String> answer = client.send(
                HttpRequest.newBuilder(URI.create(base() + "/one/omnipaxos/other"))
                        .GET()
                        .build(),
                BodyHandlers.ofString());

        assertThat(answer.body()).isEqualTo("application");
    }

    @Test
    void refusalsAreProblems() throws Exception {
        HttpResponse<String> type = client.send(
                HttpRequest.newBuilder(address())
                        .POST(BodyPublishers.ofString("hello"))
                        .build(),
                BodyHandlers.ofString());
        HttpResponse<String> size = client.send(request(new byte[900_000]).build(), BodyHandlers.ofString());

        assertProblem(type, 415);
        assertProblem(size, 413);
    }

    @Test
    void unsignedRequestsFromThisHostAreHeard() throws Exception {
        HttpResponse<byte[]> answer = client.send(request(goodBody()).build(), BodyHandlers.ofByteArray());

        assertThat(answer.statusCode()).isEqualTo(200);
        assertThat(inboxOfOne.next()).isEqualTo(Nodes.heartbeat(2, 1, 5));
    }

    /** Tomcat's valve removes some of these headers after it has believed them. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aForwardedRequestIsRefusedAlsoWhereTheServerHidTheHeaders(boolean valve) throws Exception {
        if (valve) {
            tomcat.getEngine().getPipeline().addValve(new RemoteIpValve());
        }
        for (String header : List.of("X-Forwarded-For", "X-Forwarded-Proto", "Forwarded", "X-Real-IP")) {
            HttpResponse<String> answer =
                    client.send(request(goodBody()).header(header, "127.0.0.1").build(), BodyHandlers.ofString());

            assertProblem(answer, 401);
        }
        assertThat(inboxOfOne.received).isEmpty();
    }

    @Test
    void aForwardedRequestIsRefusedAlsoWhereAFilterHidTheHeaders() throws Exception {
        MockHttpServletRequest request = mockRequest("127.0.0.1");
        request.addHeader("X-Forwarded-For", "127.0.0.1");
        MockHttpServletResponse response = new MockHttpServletResponse();
        PeerFilter filter = new PeerFilter("/omnipaxos", () -> one.endpoint());

        new ForwardedHeaderFilter(false)
                .doFilter(request, response, (inner, answer) -> filter.doFilter(inner, answer, new MockFilterChain()));

        assertThat(response.getStatus()).isEqualTo(401);
    }

    @Test
    void aRequestFromElsewhereIsRefused() throws Exception {
        PeerFilter filter = new PeerFilter("/omnipaxos", () -> one.endpoint());
        for (String remote : List.of("10.1.2.3", "2001:db8::1", "localhost", "", "fe80::1%eth0")) {
            MockHttpServletResponse response = new MockHttpServletResponse();
            filter.doFilter(mockRequest(remote), response, new MockFilterChain());
            assertThat(response.getStatus()).as(remote).isEqualTo(401);
        }
        for (String loopback : List.of("127.0.0.1", "127.9.9.9", "0:0:0:0:0:0:0:1", "::1")) {
            MockHttpServletResponse response = new MockHttpServletResponse();
            filter.doFilter(mockRequest(loopback), response, new MockFilterChain());
            assertThat(response.getStatus()).as(loopback).isEqualTo(200);
        }
    }

    @Test
    void aCertificateCountsIfThePeersTrustItAndTheWebServerItselfHasSeenIt() throws Exception {
        Certificates certificates = new Certificates(directory);
        PeerTls tls = new PeerTls(certificates.material("one", "one", "two"));
        HttpTransport strict = Nodes.transport(Nodes.secured(1, PeerSecurity.mutualTls(tls)), addresses::get);
        strict.start(new Inbox());
        try (strict) {
            assertThat(status(strict, withCertificate(certificates, "two"))).isEqualTo(200);
            assertThat(status(strict, withCertificate(certificates, "stranger")))
                    .isEqualTo(401);
            assertThat(status(strict, mockRequest("127.0.0.1"))).isEqualTo(401);
            MockHttpServletRequest plain = withCertificate(certificates, "two");
            plain.setSecure(false);
            assertThat(status(strict, plain)).isEqualTo(401);
            for (String header : List.of("X-Forwarded-For", "ssl_client_cert", "ssl_client_escaped_cert")) {
                MockHttpServletRequest fromProxy = withCertificate(certificates, "two");
                fromProxy.addHeader(header, "anything");
                assertThat(status(strict, fromProxy)).as(header).isEqualTo(401);
            }

            tls.renew(certificates.material("one", "one"));
            assertThat(status(strict, withCertificate(certificates, "two"))).isEqualTo(401);
        }
    }

    private MockHttpServletRequest withCertificate(Certificates certificates, String name) {
        MockHttpServletRequest request = mockRequest("10.1.2.3");
        request.setSecure(true);
        request.setAttribute(
                "jakarta.servlet.request.X509Certificate", new X509Certificate[] {certificates.certificate(name)});
        return request;
    }

    private static int status(HttpTransport transport, MockHttpServletRequest request) throws Exception {
        MockHttpServletResponse response = new MockHttpServletResponse();
        new PeerFilter("/omnipaxos", () -> transport.endpoint()).doFilter(request, response, new MockFilterChain());
        return response.getStatus();
    }

    @Test
    void withoutANodeItSaysSo() throws Exception {
        MockHttpServletResponse response = new MockHttpServletResponse();

        new PeerFilter("/omnipaxos", () -> null).doFilter(mockRequest("127.0.0.1"), response, new MockFilterChain());

        assertThat(response.getStatus()).isEqualTo(503);
        assertThat(response.getContentType()).isEqualTo("application/problem+json");
    }

    private void application(String contextPath, HttpTransport transport) {
        StandardContext context = (StandardContext) tomcat.addContext(contextPath, directory.toString());
        context.setClearReferencesThreadLocals(false);
        context.setClearReferencesRmiTargets(false);
        filter(context, "proxy", proxy);
        filter(context, "peers", new PeerFilter("/omnipaxos", () -> transport.endpoint()));
        Tomcat.addServlet(context, "application", new Application());
        context.addServletMapping("/*", "application");
    }

    private static void filter(StandardContext context, String name, Filter filter) {
        FilterDef definition = new FilterDef();
        definition.setFilterName(name);
        definition.setFilter(filter);
        context.addFilterDef(definition);
        FilterMap map = new FilterMap();
        map.setFilterName(name);
        map.addURLPattern("/omnipaxos/*");
        context.addFilterMap(map);
    }

    private static void assertProblem(HttpResponse<String> answer, int status) {
        assertThat(answer.statusCode()).isEqualTo(status);
        assertThat(answer.headers().firstValue("Content-Type").orElse("")).startsWith("application/problem+json");
        assertThat(answer.body()).contains("\"status\":" + status).doesNotContain("Exception");
    }

    private String base() {
        return "http://127.0.0.1:" + tomcat.getConnector().getLocalPort();
    }

    private URI address() {
        return URI.create(Objects.requireNonNull(addresses.get(1L)) + "omnipaxos/messages");
    }

    private HttpRequest.Builder request(byte[] body) {
        HttpRequest.Builder request = HttpRequest.newBuilder(address()).POST(BodyPublishers.ofByteArray(body));
        headers().forEach(request::header);
        return request;
    }

    private MockHttpServletRequest mockRequest(String remote) {
        MockHttpServletRequest request = new MockHttpServletRequest("POST", "/omnipaxos/messages");
        headers().forEach(request::addHeader);
        request.setRemoteAddr(remote);
        request.setContent(goodBody());
        return request;
    }

    private static Map<String, String> headers() {
        return Map.of(
                "Content-Type",
                "application/cbor",
                PeerHeaders.SENDER,
                "2",
                PeerHeaders.RECEIVER,
                "1",
                PeerHeaders.BOOT,
                "boot",
                PeerHeaders.COUNTER,
                "1",
                PeerHeaders.LANE,
                "heartbeat");
    }

    private byte[] goodBody() {
        return codec.encode(new Batch("omnipaxos", 2, 1, "boot", List.of(Nodes.heartbeat(2, 1, 5))));
    }

    /** What a proxy does with headers that are meant for one connection only. */
    private static final class Proxy implements Filter {

        private final AtomicInteger requests = new AtomicInteger();
        private volatile boolean hidesUpgrades;
        private volatile boolean refusesUpgrades;

        @Override
        public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
                throws IOException, ServletException {
            requests.incrementAndGet();
            boolean hides = hidesUpgrades;
            HttpServletRequest passed = new HttpServletRequestWrapper((HttpServletRequest) request) {
                @Override
                public <T extends HttpUpgradeHandler> T upgrade(Class<T> handler) throws IOException, ServletException {
                    if (refusesUpgrades) {
                        throw new ServletException("no upgrades here");
                    }
                    return super.upgrade(handler);
                }
            };
            chain.doFilter(passed, new HttpServletResponseWrapper((HttpServletResponse) response) {
                @Override
                public void setHeader(String name, String value) {
                    if (!hides || !(name.equals("Upgrade") || name.equals("Connection"))) {
                        super.setHeader(name, value);
                    }
                }
            });
        }
    }

    private static final class Application extends HttpServlet {
        private static final long serialVersionUID = 1L;

        @Override
        protected void doGet(HttpServletRequest request, HttpServletResponse response) throws IOException {
            response.getWriter().print("application");
        }
    }
}
