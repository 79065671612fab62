package io.omnipaxos.faults.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** The system property {@code handovers} sets the number of planned handovers. */
@Tag("long")
@Tag("scenario")
@Isolated("Beside another cluster, the default lease of embedded mode could run out without a fault")
class RelayHandoverTests {

    private static final int HANDOVERS = Integer.getInteger("handovers", 5);

    private final List<Row> received = new CopyOnWriteArrayList<>();

    private record Row(String id, long micros) {}

    @ParameterizedTest
    @CsvSource({
        "embedded, relay",
        "database, relay",
        "embedded, consumer",
        "database, consumer",
        "embedded, parallel-relay",
        "database, parallel-relay"
    })
    void noRowIsRepeated(String mode, String task) throws IOException {
        HttpServer target = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        target.createContext("/", this::receive);
        target.createContext("/next", this::offerOldestMessage);
        target.start();
        String url = "work.target=http://127.0.0.1:" + target.getAddress().getPort() + "/";
        try (Nodes nodes =
                new Nodes(mode, "", "spring.profiles.active=" + task, url, "omnipaxos.handover.failback-delay=1s")) {
            nodes.database.execute(
                    "create table outbox (id bigint primary key)",
                    "create table booked (id bigint)",
                    "insert into outbox select generate_series(1, 100000)");
            nodes.startAll();
            nodes.patiently("the preferred node").until(() -> nodes.leader() == 1);
            awaitRows(nodes);
            long began = Nodes.now();
            int first = received.size();

            for (int handover = 0; handover < HANDOVERS; handover++) {
                handOver(nodes, handover);
                awaitRows(nodes);
            }

            List<Row> rows = List.copyOf(received);
            long longestPause = IntStream.range(first, rows.size())
                    .mapToLong(index ->
                            rows.get(index).micros() - rows.get(index - 1).micros())
                    .max()
                    .orElseThrow();
            List<String> done = task.equals("consumer")
                    ? new JdbcTemplate(new DriverManagerDataSource(nodes.database.url(nodes.database.administrator())))
                            .queryForList("select id from booked", String.class)
                    : rows.stream().map(Row::id).toList();
            System.out.printf(
                    "%s, %s: %d elections, %d rows, %d repeated, longest pause %d ms%n",
                    mode,
                    task,
                    nodes.events(began).stream()
                            .filter(event -> event.text().equals("elected"))
                            .count(),
                    rows.size(),
                    done.size() - done.stream().distinct().count(),
                    longestPause / 1000);
            assertThat(done).isNotEmpty().doesNotHaveDuplicates();
        } finally {
            target.stop(0);
        }
    }

    /** Of ten handovers, three are restarts, two are failbacks, and five are transfers. */
    private static void handOver(Nodes nodes, int number) {
        long since = Nodes.now();
        switch (number % 10) {
            case 0, 5 -> nodes.node(1).stop();
            case 1, 6 -> nodes.start(1);
            case 2, 7 -> nodes.transfer(2);
            case 3, 8 -> nodes.transfer(3);
            case 4 -> nodes.transfer(1);
            default -> {
                nodes.node(3).stop();
                nodes.start(3);
            }
        }
        nodes.awaitEvent(0, "elected", since);
    }

    /** The next handover meets another part of a batch. */
    private void awaitRows(Nodes nodes) {
        int expected = received.size() + 37;
        nodes.patiently("further rows").until(() -> received.size() >= expected);
    }

    /** For the consumer, the other system is a broker, and each row that it receives is an acknowledgement. */
    private void offerOldestMessage(HttpExchange exchange) throws IOException {
        byte[] id = String.valueOf(received.stream().map(Row::id).distinct().count())
                .getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(200, id.length);
        exchange.getResponseBody().write(id);
        exchange.close();
    }

    /** The other system takes 10 ms for a row. */
    private void receive(HttpExchange exchange) throws IOException {
        received.add(new Row(exchange.getRequestURI().getPath(), Nodes.now()));
        LockSupport.parkNanos(10_000_000);
        exchange.sendResponseHeaders(204, -1);
        exchange.close();
    }
}
