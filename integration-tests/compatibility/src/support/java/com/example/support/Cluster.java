package com.example.support;

import static org.awaitility.Awaitility.await;

import io.omnipaxos.fixtures.FreePorts;
import io.omnipaxos.leadership.Leadership;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** Two nodes of an application with a new database schema, in the mode that the {@link Runner} has chosen. */
public final class Cluster implements BeforeAllCallback, AfterAllCallback {

    private static final String SERVER_URL = System.getProperty("programs.database-url");
    private static final AtomicInteger IDS = new AtomicInteger();

    private final String id = "program" + IDS.incrementAndGet();
    private final String url = SERVER_URL.startsWith("jdbc:postgresql")
            ? SERVER_URL + "&currentSchema=" + id
            : SERVER_URL.replaceFirst("/\\w+\\?", "/" + id + "?");
    private final SingleConnectionDataSource connection = new SingleConnectionDataSource(url, true);
    private final Map<Integer, Node> nodes = new ConcurrentHashMap<>();
    private final Pauses pauses = new Pauses();
    private final Class<?> application;
    private final List<String> properties;
    private String mode;

    Cluster(Class<?> application, List<String> properties) {
        this.application = application;
        this.properties = properties;
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        mode = context.getConfigurationParameter(Runner.MODE).orElseThrow();
        new JdbcTemplate(new DriverManagerDataSource(SERVER_URL)).execute("create schema " + id);
        sql().execute(Journal.SCHEMA);
        Stream.of(application.getAnnotation(Application.class).schema()).forEach(sql()::execute);
        start();
    }

    @Override
    public void afterAll(ExtensionContext context) {
        pauses.resumeAll();
        stop();
        connection.destroy();
    }

    /** Stops both nodes, and starts them with their data. */
    public void restart() {
        stop();
        start();
    }

    private void start() {
        List<Integer> peerPorts = FreePorts.find(2);
        CompletableFuture.allOf(
                        Program.inBackground(() -> start(1, peerPorts)),
                        Program.inBackground(() -> start(2, peerPorts)))
                .join();
        leader();
    }

    private void start(int number, List<Integer> peerPorts) {
        boolean web =
                List.of(application.getAnnotation(Application.class).modules()).contains("webmvc");
        // As arguments, because the test kit on the class path overrides other sources of the mode and the storage.
        String[] arguments = modeProperties(number, peerPorts)
                .map(property -> "--" + property)
                .toArray(String[]::new);
        int port = FreePorts.one();
        ConfigurableApplicationContext context = new SpringApplicationBuilder(application)
                .web(web ? WebApplicationType.SERVLET : WebApplicationType.NONE)
                .registerShutdownHook(false)
                .properties(
                        "programs.node=" + number,
                        "server.address=127.0.0.1",
                        "server.port=" + port,
                        "spring.datasource.url=" + url,
                        "spring.datasource.hikari.minimum-idle=1",
                        "spring.task.scheduling.pool.size=4",
                        "omnipaxos.advertised-url=http://127.0.0.1:" + port,
                        "omnipaxos.cluster-id=" + id,
                        "omnipaxos.fencing.initialize-schema=always",
                        "omnipaxos.handover.drain-timeout=1m",
                        "omnipaxos.callback.revoke-timeout=1m",
                        "spring.lifecycle.timeout-per-shutdown-phase=3m",
                        "omnipaxos.names.rebalance-interval=0")
                .properties(properties.toArray(String[]::new))
                .initializers((GenericApplicationContext beans) -> {
                    beans.registerBean(Pauses.class, () -> pauses);
                    beans.registerBean(Journal.class, () -> new Journal(beans.getBean(JdbcTemplate.class), number));
                })
                .run(arguments);
        nodes.put(number, new Node(number, context));
    }

    /** The leases are long, so that a busy machine does not end them. */
    private Stream<String> modeProperties(int number, List<Integer> peerPorts) {
        if (isDatabaseMode()) {
            return Stream.of(
                    "omnipaxos.mode=database",
                    "omnipaxos.database.initialize-schema=always",
                    "omnipaxos.lease.duration=10s");
        }
        return Stream.of(
                "omnipaxos.pid=" + number,
                "omnipaxos.peers.1=http://127.0.0.1:" + peerPorts.get(0),
                "omnipaxos.peers.2=http://127.0.0.1:" + peerPorts.get(1),
                "omnipaxos.transport.address=127.0.0.1",
                "omnipaxos.transport.port=" + peerPorts.get(number - 1),
                "omnipaxos.storage.type=file",
                "omnipaxos.election-tick-timeout=100");
    }

    private void stop() {
        nodes.values().stream()
                .map(node -> Program.inBackground(node.context()::close))
                .toList()
                .forEach(CompletableFuture::join);
        nodes.clear();
    }

    public boolean isDatabaseMode() {
        return mode.equals("database");
    }

    /** Returns access to the application's database, outside its transactions. */
    public JdbcTemplate sql() {
        return new JdbcTemplate(connection);
    }

    public Pauses pauses() {
        return pauses;
    }

    public Node first() {
        return nodes.get(1);
    }

    public Node second() {
        return nodes.get(2);
    }

    public Node other(Node node) {
        return node.number() == 1 ? second() : first();
    }

    public Node leader() {
        return holder(Node::leadership);
    }

    public Node follower() {
        return other(leader());
    }

    public Node holder(String name) {
        return holder(node -> node.leadership(name));
    }

    /** Waits until one node leads and the other one knows it. */
    private Node holder(Function<Node, Leadership> leadership) {
        Predicate<Node> leads = node -> leadership.apply(node).isLeader()
                && leadership
                        .apply(other(node))
                        .leader()
                        .filter(leader -> leader.pid() == node.pid())
                        .isPresent();
        return await("a leader")
                .until(() -> nodes.values().stream().filter(leads).findAny(), Optional::isPresent)
                .orElseThrow();
    }

    /** Transfers the cluster's leadership, and returns the new leader. */
    public Node handOver() {
        return handOver(Node::leadership);
    }

    public Node handOver(String name) {
        return handOver(node -> node.leadership(name));
    }

    private Node handOver(Function<Node, Leadership> leadership) {
        Node former = holder(leadership);
        Node next = other(former);
        // A node that has just started may not be a candidate yet, or in database mode not even a known member.
        await("a handover")
                .ignoreExceptionsMatching(failure -> failure.getCause() instanceof IllegalArgumentException)
                .until(() -> holder(leadership).equals(next)
                        || (leadership.apply(former).transferTo(next.pid()).join()
                                && holder(leadership).equals(next)));
        return next;
    }
}
