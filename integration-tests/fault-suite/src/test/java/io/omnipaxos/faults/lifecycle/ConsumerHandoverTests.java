package io.omnipaxos.faults.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** The consumer of the election guide, as a blocking task and with parallel workers. */
@Tag("long")
@Tag("scenario")
@Isolated("Beside another cluster, the default lease of embedded mode could run out without a fault")
class ConsumerHandoverTests {

    private static final int HANDOVERS = 20;

    private final List<Queue> queues = List.of(new Queue("blocking", 10), new Queue("parallel", 40));
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private HttpServer broker;

    @BeforeEach
    void startBroker() throws IOException {
        broker = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        for (Queue queue : queues) {
            broker.createContext("/" + queue.name + "/take", queue::take);
            broker.createContext("/" + queue.name + "/acknowledge/", queue::acknowledge);
        }
        broker.setExecutor(threads);
        broker.start();
    }

    @AfterEach
    void stopBroker() {
        broker.stop(0);
        threads.shutdownNow();
    }

    @ParameterizedTest
    @ValueSource(strings = {"embedded", "database"})
    void everyMessageIsBookedAndAcknowledgedOnce(String mode) throws IOException {
        String target = "work.target=http://127.0.0.1:" + broker.getAddress().getPort() + "/";
        try (Nodes nodes = new Nodes(mode, "", "spring.profiles.active=recipe", target)) {
            nodes.database.execute("create table booked (queue text, id int)");
            nodes.startAll();

            for (int handover = 1; handover <= HANDOVERS; handover++) {
                queues.forEach(Queue::fill);
                // Most handovers meet a busy consumer, and every fourth one meets it at the end of its queue.
                boolean idle = handover % 4 == 0;
                nodes.patiently("the consumers")
                        .until(() -> queues.stream()
                                .allMatch(queue ->
                                        idle ? queue.waiting.isEmpty() : queue.waiting.size() < queue.capacity));
                handOver(nodes, handover == HANDOVERS / 2);
            }

            JdbcTemplate jdbc =
                    new JdbcTemplate(new DriverManagerDataSource(nodes.database.url(nodes.database.administrator())));
            assertThat(queues).allSatisfy(queue -> {
                assertThat(jdbc.queryForList("select id from booked where queue = ?", Integer.class, queue.name))
                        .as("booked from " + queue.name)
                        .containsExactlyInAnyOrderElementsOf(queue.sent);
                assertThat(queue.acknowledged)
                        .as("acknowledged to " + queue.name)
                        .containsExactlyInAnyOrderElementsOf(queue.sent);
            });
        }
    }

    private static void handOver(Nodes nodes, boolean shutdown) {
        if (shutdown) {
            int leader = nodes.leader();
            long since = Nodes.now();
            nodes.node(leader).stop();
            nodes.awaitEvent(0, "elected", since);
        } else {
            nodes.transfer(0);
        }
    }

    /** Never delivers a message again. A broker that does so would repeat each one that is booked, but not acknowledged. */
    private static final class Queue {

        private final String name;
        private final int capacity;
        private final BlockingQueue<Integer> waiting = new LinkedBlockingQueue<>();
        private final List<Integer> sent = new CopyOnWriteArrayList<>();
        private final List<Integer> acknowledged = new CopyOnWriteArrayList<>();

        Queue(String name, int capacity) {
            this.name = name;
            this.capacity = capacity;
        }

        void fill() {
            for (int missing = capacity - waiting.size(); missing > 0; missing--) {
                int id = sent.size();
                sent.add(id);
                waiting.add(id);
            }
        }

        void take(HttpExchange exchange) throws IOException {
            try (exchange) {
                Integer id = waiting.poll(200, TimeUnit.MILLISECONDS);
                if (id == null) {
                    exchange.sendResponseHeaders(204, -1);
                } else {
                    exchange.sendResponseHeaders(200, 0);
                    exchange.getResponseBody().write(id.toString().getBytes(StandardCharsets.UTF_8));
                }
            } catch (InterruptedException stopped) {
                throw new InterruptedIOException();
            }
        }

        void acknowledge(HttpExchange exchange) throws IOException {
            try (exchange) {
                String path = exchange.getRequestURI().getPath();
                acknowledged.add(Integer.valueOf(path.substring(path.lastIndexOf('/') + 1)));
                exchange.sendResponseHeaders(204, -1);
            }
        }
    }
}
