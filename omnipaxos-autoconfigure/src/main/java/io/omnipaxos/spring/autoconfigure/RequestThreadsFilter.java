package io.omnipaxos.spring.autoconfigure;

import io.omnipaxos.cluster.Quorums;
import io.omnipaxos.internal.spring.node.RestartableNode;
import io.omnipaxos.internal.spring.work.WebThreads;
import io.omnipaxos.internal.support.concurrent.RequestThreads;
import io.omnipaxos.leadership.Leader;
import io.omnipaxos.node.NodeStatus;
import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.springframework.context.ApplicationContext;
import org.springframework.util.function.SingletonSupplier;

/** Registers the application's requests with {@link RequestThreads}. It refuses none itself. */
final class RequestThreadsFilter implements Filter {

    private final SingletonSupplier<RequestThreads> threads;

    RequestThreadsFilter(ApplicationContext context, Supplier<RestartableNode> node, Supplier<Duration> lease) {
        this.threads = SingletonSupplier.of(() -> new RequestThreads(
                WebThreads.max(context),
                () -> node.get()
                        .status()
                        .filter(status -> isCutOff(status, lease.get()))
                        .isPresent(),
                System::nanoTime));
    }

    @Override
    public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        boolean counts = !Thread.currentThread().isVirtual() && RequestThreads.current() == null;
        try (RequestThreads.Request _ = counts ? threads.obtain().enter() : null) {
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
}
