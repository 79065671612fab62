package io.omnipaxos.internal.spring.candidacy;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.internal.node.runtime.ClusterLeadership;
import io.omnipaxos.internal.service.map.MapStore;
import io.omnipaxos.internal.spring.candidacy.FailbackPolicy.Decision;
import io.omnipaxos.internal.spring.candidacy.FailbackPolicy.View;
import io.omnipaxos.internal.support.concurrent.Daemons;
import io.omnipaxos.internal.support.timing.Timings;
import io.omnipaxos.node.NodeSettings;
import io.omnipaxos.node.NodeStatus;
import io.omnipaxos.node.OmniPaxosNode;
import io.omnipaxos.spring.state.ReplicatedMap;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.SmartLifecycle;
import org.springframework.util.StringUtils;

/** Runs the {@link FailbackPolicy} of a node, and keeps its records in a reserved map. */
public final class Failback implements SmartLifecycle {

    public static final String MAP = "omnipaxos.failback";

    private static final Logger LOG = LoggerFactory.getLogger(Failback.class);
    private static final long INTERVAL_MILLIS = 100;
    private static final Duration RETRY = Duration.ofSeconds(10);

    private final Supplier<@Nullable OmniPaxosNode> nodes;
    private final ReplicatedMap<String> map;
    private final MapStore replica;
    private final Duration delay;
    private volatile @Nullable ScheduledExecutorService thread;
    private volatile @Nullable Monitor monitor;
    private volatile long retryAtNanos = System.nanoTime();

    public Failback(
            Supplier<@Nullable OmniPaxosNode> nodes, ReplicatedMap<String> map, MapStore replica, Duration delay) {
        this.nodes = nodes;
        this.map = map;
        this.replica = replica;
        this.delay = delay;
    }

    @Override
    public void start() {
        monitor = null;
        tick();
        ScheduledExecutorService started = Executors.newScheduledThreadPool(1, Daemons.numbered("failback"));
        thread = started;
        var _ = started.scheduleWithFixedDelay(this::tick, 0, INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
    }

    @Override
    public void stop() {
        ScheduledExecutorService started = thread;
        thread = null;
        if (started != null) {
            started.shutdown();
        }
    }

    @Override
    public boolean isRunning() {
        return thread != null;
    }

    /** Starts before the candidacy, so that the first transfer is recorded. */
    @Override
    public int getPhase() {
        return DEFAULT_PHASE - 1;
    }

    private void tick() {
        try {
            OmniPaxosNode node = nodes.get();
            Monitor current = monitor;
            if (current != null) {
                current.tick();
            } else if (node != null) {
                monitor = new Monitor(node);
            }
        } catch (RuntimeException | Error failure) {
            if (System.nanoTime() - retryAtNanos >= 0) {
                failed("check the cluster", failure);
            }
        }
    }

    private void failed(String action, @Nullable Throwable failure) {
        if (failure != null && isRunning()) {
            retryAtNanos = System.nanoTime() + RETRY.toNanos();
            LOG.warn("Failback could not {}: {}", action, failure.toString());
        }
    }

    /** Removes a record only if it is unchanged. */
    private CompletableFuture<?> write(Map<String, List<Long>> writes, Map<String, List<Long>> seen) {
        return CompletableFuture.allOf(writes.entrySet().stream()
                        .map(write -> write.getValue().isEmpty()
                                ? map.removeAsync(write.getKey(), encode(seen.get(write.getKey())))
                                : map.putAsync(write.getKey(), encode(write.getValue())))
                        .toArray(CompletableFuture<?>[]::new))
                .whenComplete((done, failure) -> failed("record " + writes.keySet(), failure));
    }

    private static String encode(@Nullable List<Long> numbers) {
        return StringUtils.collectionToDelimitedString(numbers, " ");
    }

    private Map<String, List<Long>> read() {
        Map<String, List<Long>> records = new HashMap<>();
        replica.read(MAP).entries().forEach((key, value) -> {
            try {
                records.put(
                        key,
                        Stream.of(new String(value, StandardCharsets.UTF_8).split(" "))
                                .map(Long::valueOf)
                                .toList());
            } catch (NumberFormatException unreadable) {
                // A record of a later release counts as absent.
            }
        });
        return records;
    }

    private final class Monitor {

        private final OmniPaxosNode node;
        private final ClusterLeadership leadership;
        private final FailbackPolicy policy;
        private final Duration maxSilence;
        private CompletableFuture<?> pending = CompletableFuture.completedFuture(null);
        private String reason = "";

        Monitor(OmniPaxosNode node) {
            NodeSettings settings = node.settings();
            this.node = node;
            this.leadership = ClusterLeadership.of(node.leadership());
            this.maxSilence =
                    settings.electionTimeout().multipliedBy(Timings.SILENCE).plus(settings.leaseDuration());
            Duration maxPause = settings.leaseDuration().plusMillis(INTERVAL_MILLIS);
            this.policy = new FailbackPolicy(settings.pid(), settings.priority(), delay, maxPause);
            leadership.setChoiceRecorder((ending, successor) ->
                    write(Map.of(FailbackPolicy.CHOICE, List.of(successor, ending.fencingToken())), Map.of()));
        }

        void tick() {
            // Before the view, which must include the last write.
            boolean mayAct = pending.isDone() && System.nanoTime() - retryAtNanos >= 0;
            View view = view();
            Decision decision = policy.next(view);
            if (!decision.reason().isEmpty() && !decision.reason().equals(reason)) {
                LOG.info("Failback: {}", decision.reason());
            }
            reason = decision.reason();

            if (mayAct && !decision.writes().isEmpty()) {
                pending = write(decision.writes(), view.records());
            } else if (mayAct && decision.successor() != 0 && leadership.isIdleFor(decision.successor())) {
                pending = leadership
                        .failBack(decision.successor(), () -> write(view.attempt(decision.successor()), Map.of()))
                        .thenAccept(given -> retryAtNanos = System.nanoTime() + (given ? 0 : RETRY.toNanos()));
            }
        }

        private View view() {
            NodeStatus status = node.status();
            Set<Long> reached = status.peers().stream()
                    .filter(peer -> peer.reachable()
                            && peer.lastContact() != null
                            && peer.lastContact().compareTo(maxSilence) < 0)
                    .map(NodeStatus.PeerStatus::pid)
                    .collect(Collectors.toSet());
            return status.leader() == null || !node.isInSync()
                    ? new View(System.nanoTime(), Ballot.NONE, 0, false, reached, Map.of())
                    : new View(
                            System.nanoTime(),
                            status.leader().ballot(),
                            Objects.requireNonNullElse(status.fencingToken(), 0L),
                            leadership
                                    .eligibility()
                                    .mayTakeOverFrom(status.leader().pid()),
                            reached,
                            read());
        }
    }
}
