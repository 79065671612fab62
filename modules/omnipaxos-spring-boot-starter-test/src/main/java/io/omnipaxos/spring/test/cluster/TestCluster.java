package io.omnipaxos.spring.test.cluster;

import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.Assert;

/**
 * A cluster of real application contexts and nodes in one process, with in-memory storage and an in-memory network that
 * a test can partition. No port is opened unless web servers are requested.
 *
 * <p>The cluster runs in real time, so each operation takes as long as in production with the same timeouts. The
 * election timeout and the lease are one second by default. For clusters in virtual time, without Spring, see
 * {@code io.omnipaxos.simulation} in the core module.
 *
 * <p>Nodes are identified by their pids, starting at 1. The class is thread-safe, and several clusters may run at once.
 *
 * <p>Startup takes one to three seconds, and a failover up to four. Setting {@code omnipaxos.election-tick-timeout} to
 * 25 halves the timeouts, and 150 triples them. Writes block before they fail: up to two election timeouts without a
 * leader, and up to five seconds on an isolated node.
 *
 * <p>The cluster always controls {@code omnipaxos.pid}, peers, storage and transport. JMX and the global meter registry
 * are disabled, so that nodes do not share them. With web servers, set {@code management.server.port} to 0 if the
 * application uses it.
 *
 * <p>Test annotations such as {@code @MockitoBean} do not affect these contexts; pass another configuration class to
 * {@link Builder#application} instead.
 */
public final class TestCluster implements AutoCloseable {

    private static final Duration PATIENCE = Duration.ofSeconds(60);

    /** How often to look at what no event tells, such as the end of a lease. */
    private static final long LOOK_MILLIS = 100;

    private final MemoryNetwork network = new MemoryNetwork();
    private final SortedMap<Long, ClusterNode> nodes = new TreeMap<>();
    private final Object monitor = new Object();

    private TestCluster(Builder builder) {
        List<Long> members = new ArrayList<>();
        for (long pid = 1; pid <= builder.nodes; pid++) {
            members.add(pid);
        }
        for (long pid : members) {
            nodes.put(
                    pid,
                    new ClusterNode(
                            pid,
                            new TreeSet<>(members),
                            network,
                            builder.applications(),
                            builder.arguments(pid),
                            this::url,
                            this::changed));
        }
    }

    /** Returns a builder for a cluster with the given number of nodes, at least 1. */
    public static Builder of(int nodes) {
        Assert.isTrue(nodes >= 1, "a cluster must have at least one node");
        return new Builder(nodes);
    }

    /** Returns the current leader. An isolated leader remains the leader until its lease expires. */
    public OptionalLong leader() {
        return nodes.values().stream()
                .filter(ClusterNode::isLeader)
                .mapToLong(ClusterNode::pid)
                .findFirst();
    }

    /** As {@link #awaitLeader(Duration)}, with a timeout of one minute. */
    public long awaitLeader() {
        return awaitLeader(PATIENCE);
    }

    /**
     * Waits for a stable leader: one that is connected to a quorum despite any cut links, and is known to all nodes
     * connected to it.
     *
     * @return its pid
     * @throws AssertionError if there is none within the timeout; the message describes the state of each node
     */
    public long awaitLeader(Duration patience) {
        return await(this::lastingLeader, "leader", this::words, patience);
    }

    /** Returns the node that holds a name at this moment. An isolated holder keeps it until its session expires. */
    public OptionalLong leader(String name) {
        return holders(name).mapToLong(ClusterNode::pid).findFirst();
    }

    /** As {@link #awaitLeader(String, Duration)}, with a timeout of one minute. */
    public long awaitLeader(String name) {
        return awaitLeader(name, PATIENCE);
    }

    /**
     * Waits for a holder of a name that can renew its session, and that all nodes connected to the cluster's leader know.
     * Rebalancing may move the name later, unless {@code omnipaxos.names.rebalance-interval} is zero.
     *
     * @return its pid
     * @throws AssertionError if there is none in time
     */
    public long awaitLeader(String name, Duration patience) {
        Supplier<String> views =
                () -> nodes.values().stream().map(ClusterNode::names).collect(Collectors.joining("\n"));
        return await(
                () -> lastingHolder(name), "holder of '" + name + "'", () -> views.get() + "\n" + words(), patience);
    }

    private long await(Supplier<OptionalLong> search, String what, Supplier<String> state, Duration patience) {
        long deadline = System.nanoTime() + patience.toNanos();
        synchronized (monitor) {
            while (true) {
                OptionalLong found = search.get();
                if (found.isPresent()) {
                    return found.getAsLong();
                }
                long left = TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime());
                if (left <= 0) {
                    throw new AssertionError(
                            "there is no " + what + " within " + patience.toMillis() + " ms:\n" + state.get());
                }
                try {
                    monitor.wait(Math.min(left, LOOK_MILLIS));
                } catch (InterruptedException interrupted) {
                    Thread.currentThread().interrupt();
                    throw new AssertionError(
                            "interrupted while waiting for a " + what + ":\n" + state.get(), interrupted);
                }
            }
        }
    }

    /**
     * Returns a bean of a running node.
     *
     * @throws IllegalStateException if the node is not running
     */
    public <T> T bean(long pid, Class<T> type) {
        return context(pid).getBean(type);
    }

    /** Returns the context of a running node. */
    public ConfigurableApplicationContext context(long pid) {
        ConfigurableApplicationContext context = node(pid).context();
        if (context == null) {
            throw new IllegalStateException("node " + pid + " does not run; restart it first");
        }
        return context;
    }

    /** Returns the contexts of all running nodes, by pid. */
    public SortedMap<Long, ApplicationContext> contexts() {
        SortedMap<Long, ApplicationContext> running = new TreeMap<>();
        nodes.forEach((pid, node) -> {
            ApplicationContext context = node.context();
            if (context != null) {
                running.put(pid, context);
            }
        });
        return Collections.unmodifiableSortedMap(running);
    }

    /** Cuts a node off from all others, both ways. */
    public void isolate(long pid) {
        node(pid);
        nodes.keySet().stream().filter(other -> other != pid).forEach(other -> cut(pid, other));
    }

    /** Cuts the link of two nodes, both ways. */
    public void cut(long one, long other) {
        cutOneWay(one, other);
        cutOneWay(other, one);
    }

    /** Drops all messages from one node to another. Messages in the opposite direction still arrive. */
    public void cutOneWay(long from, long to) {
        network.cut(node(from).pid(), node(to).pid());
    }

    /** Undoes all cuts. */
    public void heal() {
        network.heal();
    }

    /** Shuts a node down gracefully, with a handover if it leads. Returns once its context is closed. */
    public void stop(long pid) {
        node(pid).stop();
    }

    /**
     * Stops a node immediately without notifying its peers, which see it as a crashed process. Its context is closed
     * afterwards, so its revocation callbacks still run, unlike those of a killed process.
     */
    public void kill(long pid) {
        ClusterNode node = node(pid);
        node.halt();
        node.stop();
    }

    /** Restarts a node with its existing storage, stopping it first if it is running. Returns once it has started. */
    public void restart(long pid) {
        ClusterNode node = node(pid);
        node.stop();
        node.begin(PATIENCE);
        node.awaitReady(PATIENCE);
    }

    /** Describes the state of the nodes, one line for each. */
    public String words() {
        return nodes.values().stream().map(ClusterNode::words).collect(Collectors.joining("\n"));
    }

    /** Stops all nodes, without handing the leadership over to a node that is also about to stop. */
    @Override
    public void close() {
        nodes.values().forEach(ClusterNode::halt);
        nodes.values().forEach(ClusterNode::stop);
        network.close();
    }

    private void start() {
        try {
            nodes.values().forEach(node -> node.begin(PATIENCE));
            nodes.values().forEach(node -> node.awaitReady(PATIENCE));
        } catch (RuntimeException failure) {
            close();
            throw failure;
        }
    }

    private @Nullable URI url(long pid) {
        ClusterNode node = nodes.get(pid);
        return node == null ? null : node.url();
    }

    private void changed() {
        synchronized (monitor) {
            monitor.notifyAll();
        }
    }

    private OptionalLong lastingLeader() {
        return nodes.values().stream()
                .filter(ClusterNode::isLeader)
                .filter(this::isConnectedWithQuorum)
                .filter(leader -> connectedWith(leader).stream().allMatch(node -> node.follows(leader.pid())))
                .mapToLong(ClusterNode::pid)
                .findFirst();
    }

    private Stream<ClusterNode> holders(String name) {
        return nodes.values().stream().filter(node -> node.holderOf(name).equals(Optional.of(node.pid())));
    }

    private OptionalLong lastingHolder(String name) {
        OptionalLong leader = lastingLeader();
        if (leader.isEmpty()) {
            return leader;
        }
        List<ClusterNode> connected = new ArrayList<>(connectedWith(node(leader.getAsLong())));
        connected.add(node(leader.getAsLong()));
        return holders(name)
                .filter(connected::contains)
                .filter(holder ->
                        connected.stream().allMatch(node -> node.holderOf(name).equals(Optional.of(holder.pid()))))
                .mapToLong(ClusterNode::pid)
                .findFirst();
    }

    private boolean isConnectedWithQuorum(ClusterNode leader) {
        int connected = 1 + connectedWith(leader).size();
        return leader.quorums()
                .map(quorums -> connected >= Math.max(quorums.read(), quorums.write()))
                .orElse(false);
    }

    private Collection<ClusterNode> connectedWith(ClusterNode leader) {
        return nodes.values().stream()
                .filter(node -> node != leader && network.connects(leader.pid(), node.pid()))
                .toList();
    }

    private ClusterNode node(long pid) {
        ClusterNode node = nodes.get(pid);
        if (node == null) {
            throw new IllegalArgumentException("there is no node " + pid + "; the nodes are " + nodes.keySet());
        }
        return node;
    }

    /** Configures and starts a cluster. */
    public static final class Builder {

        private final int nodes;
        private final List<Class<?>> sources = new ArrayList<>();
        private final Map<String, Object> properties = new LinkedHashMap<>();
        private final Map<Long, Map<String, Object>> propertiesOfNodes = new TreeMap<>();

        private Builder(int nodes) {
            this.nodes = nodes;
            property("omnipaxos.tick-interval", "20ms");
            property("omnipaxos.election-tick-timeout", 50);
            // Proves nothing to nodes in one process, and tests may lack the variable of production.
            property("omnipaxos.transport.shared-secret", "a secret that only test clusters use");
            property("omnipaxos.transport.shared-secret-previous", "");
            // What production says of storage and transport is of no use here, and may need its files and variables.
            property("omnipaxos.transport.ssl-bundle", "");
            property("omnipaxos.transport.port", "");
            property("omnipaxos.transport.address", "");
            property("omnipaxos.advertised-url", "");
            property("omnipaxos.storage.directory", "");
            property("omnipaxos.join", "");
            property("spring.main.web-application-type", "none");
            property("spring.main.banner-mode", "off");
            property("spring.main.register-shutdown-hook", false);
            property("spring.jmx.enabled", false);
            property("management.metrics.use-global-registry", false);
        }

        /** Sets the {@code @SpringBootApplication} class, or other configuration sources of the application. */
        public Builder application(Class<?>... sources) {
            this.sources.addAll(List.of(sources));
            return this;
        }

        /** Sets a property on all nodes. It takes precedence over configuration files and the cluster's defaults. */
        public Builder property(String name, Object value) {
            properties.put(name, value);
            return this;
        }

        /** Sets a property on one node, such as {@code omnipaxos.leader-priority}. */
        public Builder property(long pid, String name, Object value) {
            Assert.isTrue(pid >= 1 && pid <= nodes, () -> "there is no node " + pid + "; there are " + nodes);
            propertiesOfNodes
                    .computeIfAbsent(pid, added -> new LinkedHashMap<>())
                    .put(name, value);
            return this;
        }

        /**
         * Starts a web server for each node on a free port, which its {@code local.server.port} property reports. Other
         * nodes route clients to that port.
         */
        public Builder webServer() {
            properties.remove("spring.main.web-application-type");
            return property("server.port", 0);
        }

        /**
         * Starts all nodes and returns once they are running. A leader may not have been elected yet.
         *
         * @throws IllegalStateException if a node fails to start; all nodes are then stopped
         */
        public TestCluster start() {
            Assert.state(
                    !sources.isEmpty(), "name the application: TestCluster.of(3).application(MyApplication.class)");
            TestCluster cluster = new TestCluster(this);
            cluster.start();
            return cluster;
        }

        private Supplier<SpringApplicationBuilder> applications() {
            Class<?>[] all = sources.toArray(Class<?>[]::new);
            return () -> new SpringApplicationBuilder(all);
        }

        private List<String> arguments(long pid) {
            Map<String, Object> all = new LinkedHashMap<>(properties);
            all.putAll(propertiesOfNodes.getOrDefault(pid, Map.of()));
            all.put("omnipaxos.enabled", true);
            all.put("omnipaxos.mode", "embedded");
            all.put("omnipaxos.pid", pid);
            all.put("omnipaxos.pid-from-hostname", false);
            all.put("omnipaxos.cluster-size", "");
            all.put("omnipaxos.peer-url-pattern", "");
            return all.entrySet().stream()
                    .map(property -> "--" + property.getKey() + "=" + property.getValue())
                    .toList();
        }
    }
}
