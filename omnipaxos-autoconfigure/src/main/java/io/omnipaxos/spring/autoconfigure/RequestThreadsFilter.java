package io.omnipaxos.spring.autoconfigure;

import io.omnipaxos.cluster.Quorums;
import io.omnipaxos.internal.concurrent.RequestThreads;
import io.omnipaxos.leadership.Leader;
import io.omnipaxos.node.NodeStatus;
import io.omnipaxos.spring.node.RestartableNode;
import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationContext;
import org.springframework.util.function.SingletonSupplier;

/** Registers the application's requests with {@link RequestThreads}. It refuses none itself. */
final class RequestThreadsFilter implements Filter {

    /** By name, because the servers are optional, and Spring Boot 3 and 4 have their adapters in different packages. */
    private static final List<String> POOL_SIZE_GETTERS = List.of(
            "getWebServer.getTomcat.getConnector.getProtocolHandler.getExecutor.getMaximumPoolSize",
            "getWebServer.getTomcat.getConnector.getProtocolHandler.getExecutor.getMaxThreads",
            "getWebServer.getServer.getThreadPool.getMaxAvailableThreads");

    private static final int USUAL_MAX_THREADS = 200;

    private final SingletonSupplier<RequestThreads> threads;

    RequestThreadsFilter(ApplicationContext context, Supplier<RestartableNode> node, Supplier<Duration> lease) {
        this.threads = SingletonSupplier.of(() -> new RequestThreads(
                maxThreads(context),
                () -> node.get()
                        .status()
                        .filter(status -> isCutOff(status, lease.get()))
                        .isPresent(),
                System::nanoTime));
    }

    @Override
    @SuppressWarnings("try")
    public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        boolean isVirtual = Thread.currentThread().getClass().getName().equals("java.lang.VirtualThread");
        boolean counts = !isVirtual && RequestThreads.current() == null;
        try (RequestThreads.Request entered = counts ? threads.obtain().enter() : null) {
            chain.doFilter(request, response);
        }
    }

    /**
     * A node that reaches all its peers needs no threads: it receives their messages with their responses. An extended lease keeps
     * the leader known while its heartbeats are starved, so silence for an ordinary lease counts too.
     */
    static boolean isCutOff(NodeStatus status, Duration lease) {
        Leader leader = status.leader();
        List<Long> silent = status.peers().stream()
                .filter(peer -> peer.lastContact() == null || peer.lastContact().compareTo(lease) > 0)
                .map(NodeStatus.PeerStatus::pid)
                .toList();
        Quorums quorums = status.configuration().quorums();
        boolean lacksQuorum = quorums.nodes() - silent.size() < quorums.write();
        if (leader != null) {
            return leader.pid() == status.pid() ? lacksQuorum : silent.contains(leader.pid());
        }
        // A handover is brief, and may coincide with a member that is down.
        Duration leaderless = status.leaderless();
        return (lacksQuorum || (leaderless != null && leaderless.compareTo(lease) > 0))
                && status.peers().stream().anyMatch(peer -> !peer.reachable());
    }

    /** The pool itself also reflects customizers, and the threads that Jetty takes for its connectors. */
    static int maxThreads(ApplicationContext context) {
        Binder binder = Binder.get(context.getEnvironment());
        return POOL_SIZE_GETTERS.stream()
                .map(getters -> read(context, getters))
                .filter(size -> size > 0)
                .findFirst()
                .orElseGet(() -> binder.bind("server.tomcat.threads.max", Integer.class)
                        .orElseGet(() -> binder.bind("server.jetty.threads.max", Integer.class)
                                .orElse(USUAL_MAX_THREADS)));
    }

    private static int read(Object root, String getters) {
        try {
            Object value = root;
            for (String getter : getters.split("\\.", -1)) {
                value = value == null
                        ? null
                        : value.getClass().getMethod(getter).invoke(value);
            }
            return value instanceof Integer size ? size : 0;
        } catch (ReflectiveOperationException | LinkageError otherServer) {
            return 0;
        }
    }
}
