package io.omnipaxos.internal.servlet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.http.HttpTransport;
import io.omnipaxos.http.Nodes;
import io.omnipaxos.http.Nodes.Inbox;
import jakarta.servlet.DispatcherType;
import jakarta.servlet.Filter;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.eclipse.jetty.ee11.servlet.FilterHolder;
import org.eclipse.jetty.ee11.servlet.ServletContextHandler;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.handler.StatisticsHandler;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Node 1 on Jetty, which takes an upgraded connection for a request that is not answered yet. */
@Timeout(60)
@Tag("long")
class JettyTest {

    private final Map<Long, URI> addresses = new ConcurrentHashMap<>();
    private final HttpTransport one =
            Nodes.transport(Nodes.patient(Nodes.settings(1, "a secret of both")), addresses::get);
    private final HttpTransport two =
            Nodes.transport(Nodes.patient(Nodes.settings(2, "a secret of both")), addresses::get);
    private final Inbox inboxOfOne = new Inbox();
    private final StatisticsHandler statistics = new StatisticsHandler();
    private final AtomicInteger requests = new AtomicInteger();
    private final Server jetty = new Server(new InetSocketAddress("127.0.0.1", 0));

    @BeforeEach
    void start() throws Exception {
        ServletContextHandler context = new ServletContextHandler("/");
        filter(context, (request, response, chain) -> {
            requests.incrementAndGet();
            chain.doFilter(request, response);
        });
        filter(context, new PeerFilter("/omnipaxos", () -> one.endpoint()));
        context.addServlet(new PeerServlet(), "/omnipaxos/*");
        statistics.setHandler(context);
        jetty.setHandler(statistics);
        jetty.start();
        addresses.put(1L, URI.create("http://127.0.0.1:" + jetty.getURI().getPort()));
        one.start(inboxOfOne);
        two.start(new Inbox());
    }

    private static void filter(ServletContextHandler context, Filter filter) {
        FilterHolder holder = new FilterHolder(filter);
        holder.setAsyncSupported(true);
        context.addFilter(holder, "/omnipaxos/*", EnumSet.of(DispatcherType.REQUEST));
    }

    @AfterEach
    void stop() throws Exception {
        two.close();
        one.close();
        jetty.stop();
    }

    @Test
    void membersLeaveHttpAndAServerThatEndsDoesNotWaitForThem() throws Exception {
        for (int round = 1; round <= 100; round++) {
            two.send(List.of(Nodes.heartbeat(2, 1, round)));
            assertThat(inboxOfOne.next()).isEqualTo(Nodes.heartbeat(2, 1, round));
        }
        await().until(() -> two.messages().sent() == 100);
        assertThat(two.messages().dropped()).isZero();
        assertThat(requests.get()).isBetween(2, 20);

        // Spring Boot ends the server once there are none.
        assertThat(statistics.getRequestsActive()).isPositive();
        one.ask();
        // Jetty itself closes them when they are silent for half a minute.
        await().atMost(Duration.ofSeconds(15)).until(() -> statistics.getRequestsActive() == 0);
    }
}
