package io.omnipaxos.sample.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.hamcrest.Matchers.containsString;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;
import static org.springframework.test.web.servlet.request.MockMvcRequestBuilders.get;
import static org.springframework.test.web.servlet.request.MockMvcRequestBuilders.post;
import static org.springframework.test.web.servlet.result.MockMvcResultMatchers.content;
import static org.springframework.test.web.servlet.result.MockMvcResultMatchers.status;

import com.sun.net.httpserver.HttpServer;
import io.omnipaxos.sample.demo.NodeProcess.State;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.http.MediaType;
import org.springframework.test.web.servlet.MockMvc;
import org.springframework.test.web.servlet.setup.MockMvcBuilders;

class LoadBalancerTests {

    private static final String READ = "/omnipaxos-dashboard/data/job?job=a%23b";

    private final Queue<String> served = new ConcurrentLinkedQueue<>();
    private final HttpServer server;

    LoadBalancerTests() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/dying", exchange -> exchange.close());
        server.createContext("/", exchange -> {
            served.add(exchange.getRequestURI().toString());
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    @Test
    void theRunningNodesTakeTurns() throws Exception {
        MockMvc mvc = balancing(node("a", State.RUNNING), node("b", State.PAUSED), node("c", State.RUNNING));

        mvc.perform(get(URI.create(READ)));
        mvc.perform(get(URI.create(READ)));

        assertThat(served).containsExactly("/a" + READ, "/c" + READ);
    }

    @Test
    void aReadIsRepeatedOnAnotherNode() throws Exception {
        MockMvc mvc = balancing(node("dying", State.RUNNING), node("b", State.RUNNING));

        mvc.perform(get(URI.create(READ))).andExpect(status().isOk());
    }

    @Test
    void anActionThatHasReachedANodeIsNotRepeated() throws Exception {
        MockMvc mvc = balancing(node("dying", State.RUNNING), node("b", State.RUNNING));

        mvc.perform(post("/actuator/omnipaxos")).andExpect(status().isBadGateway());

        assertThat(served).isEmpty();
    }

    @Test
    void withoutANodeABrowserGetsAPageAndAScriptDoesNot() throws Exception {
        MockMvc mvc = balancing(node("a", State.ENDED));

        mvc.perform(get("/omnipaxos-dashboard/").accept(MediaType.TEXT_HTML, MediaType.ALL))
                .andExpect(status().isBadGateway())
                .andExpect(content().contentTypeCompatibleWith(MediaType.TEXT_HTML))
                .andExpect(content().string(containsString("No node is responding")));
        mvc.perform(get(URI.create(READ)).accept(MediaType.ALL))
                .andExpect(status().isBadGateway())
                .andExpect(status().reason("no node responds"));
    }

    private NodeProcess node(String path, State state) {
        NodeProcess node = mock();
        when(node.state()).thenReturn(state);
        when(node.url())
                .thenReturn(URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/" + path));
        return node;
    }

    private static MockMvc balancing(NodeProcess... nodes) {
        return MockMvcBuilders.standaloneSetup(new LoadBalancer(List.of(nodes))).build();
    }
}
