package io.omnipaxos.spring.test.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.MeterRegistry;
import io.omnipaxos.internal.operations.actuate.OmniPaxosHealthIndicator;
import io.omnipaxos.internal.operations.overview.Overview;
import io.omnipaxos.spring.LeaderElectedEvent;
import io.omnipaxos.spring.LeaderLifecycle;
import io.omnipaxos.spring.OnLeaderElected;
import io.omnipaxos.spring.OnLeaderRevoked;
import io.omnipaxos.spring.WhileLeader;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.TestComponent;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;

/** Work that lasts as long as a leadership, on real nodes. */
@Tag("long")
class ContinuousWorkTests {

    @Test
    void namedTasksAreSpreadWhenANodeReturns() {
        try (TestCluster cluster = cluster(3, Partitions.class)
                .property("omnipaxos.names.rebalance-interval", "200ms")
                .start()) {
            cluster.awaitLeader("a");
            cluster.stop(3);
            await().until(() ->
                    running(cluster).stream().mapToInt(count -> count).sum() == 3);

            cluster.restart(3);

            await().untilAsserted(() -> assertThat(running(cluster)).containsExactly(1, 1, 1));
        }
    }

    @Test
    void aLoopInACallbackEndsWithItsLeadershipAndIsReported() {
        try (TestCluster cluster = cluster(3, Loop.class)
                .property("omnipaxos.callback.revoke-timeout", "1s")
                .start()) {
            long first = cluster.awaitLeader();
            Work work = cluster.bean(first, Work.class);
            await().until(() -> work.running.get() == 1);

            cluster.isolate(first);

            await().until(() -> work.running.get() == 0);
            assertThat(details(cluster, first))
                    .containsEntry("overdueCallbacks", List.of("@OnLeaderElected Loop.consume()"));
            assertThat(overview(cluster, first)).contains("CALLBACK_OVERDUE", "@WhileLeader");
        }
    }

    @Test
    void tasksAndLifecycleBeansStartAfterASlowListenerAndStopWithTheLeadership() {
        try (TestCluster cluster = cluster(3, Relay.class, Poller.class, SlowListener.class)
                .property("omnipaxos.callback.revoke-timeout", "10m")
                .property("spring.lifecycle.timeout-per-shutdown-phase", "20m")
                .start()) {
            try {
                long first = cluster.awaitLeader();
                Work work = cluster.bean(first, Work.class);
                await().until(() -> work.running.get() == 1);
                work.warmedUp.complete(null);
                await().until(() -> work.running.get() == 2);

                cluster.isolate(first);

                await().until(() -> work.running.get() == 0);
            } finally {
                cluster.contexts()
                        .values()
                        .forEach(context -> context.getBean(Work.class).warmedUp.complete(null));
            }
        }
    }

    @Test
    void aFailingTaskShowsInHealthMetersAndTheEndpoint() {
        try (TestCluster cluster = cluster(1, Failing.class).start()) {
            await().untilAsserted(() ->
                    assertThat(details(cluster, 1)).containsEntry("failingTasks", List.of("failing.run")));

            assertThat(overview(cluster, 1)).contains("TASK_FAILING", "id=failing.run", "IllegalStateException");
            assertThat(cluster.bean(1, MeterRegistry.class)
                            .get("omnipaxos.task.failures")
                            .tag("task", "failing.run")
                            .functionCounter()
                            .count())
                    .isGreaterThanOrEqualTo(3);
        }
    }

    private static TestCluster.Builder cluster(int nodes, Class<?>... beans) {
        return TestCluster.of(nodes)
                .application(Application.class)
                .application(beans)
                .property("management.endpoints.web.exposure.include", "omnipaxos");
    }

    private static List<Integer> running(TestCluster cluster) {
        return cluster.contexts().values().stream()
                .map(context -> context.getBean(Work.class).running.get())
                .toList();
    }

    private static Map<String, Object> details(TestCluster cluster, long pid) {
        return cluster.bean(pid, OmniPaxosHealthIndicator.class).health().getDetails();
    }

    private static String overview(TestCluster cluster, long pid) {
        return cluster.bean(pid, Overview.class)
                .read("overview", Map.of())
                .body()
                .toString();
    }

    @EnableAutoConfiguration
    @Import(Work.class)
    static class Application {}

    static class Work {

        final AtomicInteger running = new AtomicInteger();
        final CompletableFuture<Void> warmedUp = new CompletableFuture<>();
        final CompletableFuture<Void> release = new CompletableFuture<>();

        void block() throws Exception {
            during(release::get);
        }

        void during(Callable<?> wait) throws Exception {
            running.incrementAndGet();
            try {
                wait.call();
            } finally {
                running.decrementAndGet();
            }
        }
    }

    record Partitions(Work work) {

        @WhileLeader(name = "a")
        void first() throws Exception {
            work.block();
        }

        @WhileLeader(name = "b")
        void second() throws Exception {
            work.block();
        }

        @WhileLeader(name = "c")
        void third() throws Exception {
            work.block();
        }
    }

    record Relay(Work work) {

        @WhileLeader
        void run() throws Exception {
            work.block();
        }
    }

    record SlowListener(Work work) {

        @EventListener(LeaderElectedEvent.class)
        void warmUp() throws Exception {
            work.during(work.warmedUp::get);
        }
    }

    /** Ignores interrupts. */
    record Loop(Work work) {

        @OnLeaderElected
        void consume() throws Exception {
            work.during(work.release::join);
        }

        @OnLeaderRevoked(stopsWork = true)
        void halt() {
            work.release.complete(null);
        }
    }

    @TestComponent("failing")
    static class Failing {

        @WhileLeader
        void run() {
            throw new IllegalStateException("the broker is away");
        }
    }

    @LeaderLifecycle
    static class Poller implements SmartLifecycle {

        private final Work work;
        private volatile boolean running;

        Poller(Work work) {
            this.work = work;
        }

        @Override
        public void start() {
            running = true;
            work.running.incrementAndGet();
        }

        @Override
        public void stop() {
            running = false;
            work.running.decrementAndGet();
        }

        @Override
        public boolean isRunning() {
            return running;
        }
    }
}
