package io.omnipaxos.internal.spring.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.lock.FencedLock;
import io.omnipaxos.lock.FencedLocks;
import io.omnipaxos.lock.LockException;
import io.omnipaxos.node.NodeObserver;
import io.omnipaxos.node.NodeStatus;
import io.omnipaxos.spring.LeaderChangedEvent;
import io.omnipaxos.spring.LeaderElectedEvent;
import io.omnipaxos.spring.LeaderRevokedEvent;
import io.omnipaxos.spring.autoconfigure.OmniPaxosAutoConfiguration;
import io.omnipaxos.spring.integration.OmniPaxosLockRegistry;
import io.omnipaxos.spring.node.StorageFactory;
import io.omnipaxos.spring.shedlock.OmniPaxosLockProvider;
import io.omnipaxos.spring.state.ReplicatedMap;
import io.omnipaxos.spring.state.ReplicatedMaps;
import io.omnipaxos.storage.memory.MemoryStorage;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.Lock;
import net.javacrumbs.shedlock.core.LockConfiguration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.support.DefaultLifecycleProcessor;
import org.springframework.core.SpringProperties;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;

/** One node in each stage of its context. No bean here has a dependency on the node that Spring knows of. */
@ExtendWith(OutputCaptureExtension.class)
class NodeLifespanTests {

    private final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
    private final List<String> uses = new CopyOnWriteArrayList<>();
    private final List<String> events = new CopyOnWriteArrayList<>();

    @AfterEach
    void close() {
        context.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"embedded", "database"})
    void isAvailableFromInitializationToDestruction(String mode) {
        context.registerBean("bean", User.class, () -> new User(() -> use("init"), () -> use("destroy")));
        context.registerBean("first", Phase.class, () -> new Phase("first", Integer.MIN_VALUE));
        context.registerBean("last", Phase.class, () -> new Phase("last", Integer.MAX_VALUE));

        refresh(mode);
        await().until(() -> events.contains("elected"));
        RestartableNode node = node();
        context.close();

        assertThat(uses).containsExactly("init", "start first", "start last", "stop last", "stop first", "destroy");
        assertThat(events).containsSubsequence("start last", "elected", "revoked");
        assertThat(events).filteredOn("elected"::equals).hasSize(1);
        assertThat(events.subList(0, 3)).containsExactly("init", "start first", "start last");
        assertThat(node.status()).get().extracting(NodeStatus::state).isEqualTo(NodeStatus.State.STOPPED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"embedded", "database"})
    void admitsNoWorkBeforeTheApplicationIsReady(String mode) {
        context.registerBean(
                User.class,
                () -> new User(
                        () -> {
                            use("init");
                            // A database is written without a leader.
                            await().until(() -> mode.equals("database")
                                    || lifeCycle()
                                            .node()
                                            .leadership()
                                            .leaseRemaining()
                                            .isPresent());
                            assertThat(node().leadership().isLeader()).isFalse();
                            assertThat(node().leadership().leader()).isEmpty();
                            NodeStatus status = node().status().orElseThrow();
                            assertThat(status.isLeader()).isFalse();
                            assertThat(status.fencingToken()).isNull();
                        },
                        () -> {}));

        refresh(mode);

        await().until(() -> events.contains("changed"));
        assertThat(events).containsExactly("init", "elected", "changed");
        assertThat(context.getBean(Leadership.class).isLeader()).isTrue();
        assertThat(node().status().orElseThrow().isLeader()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"embedded", "database"})
    void endsWithAStopAndReturnsWithAStartOrTheClose(String mode) {
        context.registerBean("bean", User.class, () -> new User(() -> {}, () -> use("destroy")));
        context.registerBean("first", Phase.class, () -> new Phase("first", Integer.MIN_VALUE));
        refresh(mode);

        context.stop();
        assertRefused();
        context.start();
        await().until(context.getBean(Leadership.class)::isLeader);
        context.pause();
        assertRefused();
        context.restart();
        await().until(context.getBean(Leadership.class)::isLeader);
        context.stop();
        context.close();

        assertThat(String.join(",", uses)).isEqualTo("start first,stop first,".repeat(3) + "destroy");
    }

    private void assertRefused() {
        assertThatExceptionOfType(LockException.class).isThrownBy(() -> locks().tryLock("key"));
        assertThat(isRunning(node())).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"embedded", "database"})
    void outlivesAnExecutorThatAwaitsTermination(String mode) {
        CompletableFuture<Void> destroying = new CompletableFuture<>();
        context.registerBean(ThreadPoolTaskExecutor.class, () -> {
            ThreadPoolTaskExecutor executor = new ThreadPoolTaskExecutor() {
                @Override
                public void destroy() {
                    destroying.complete(null);
                    super.destroy();
                }
            };
            executor.setWaitForTasksToCompleteOnShutdown(true);
            executor.setAwaitTerminationSeconds(60);
            return executor;
        });
        refresh(mode);
        context.getBean(ThreadPoolTaskExecutor.class).execute(() -> {
            destroying.join();
            use("task");
        });

        context.close();

        assertThat(uses).containsExactly("task");
    }

    @ParameterizedTest
    @ValueSource(strings = {"embedded", "database"})
    @Tag("long")
    void renewsItsSessionWhileItWaitsForALock(String mode, CapturedOutput output) throws InterruptedException {
        refresh(mode);
        RestartableNode node = node();
        FencedLocks locks = locks();
        FencedLock lock = locks.tryLock("held", Duration.ofSeconds(30)).orElseThrow();

        CompletableFuture<Void> closed = CompletableFuture.runAsync(context::close);

        await().until(() -> output.getAll().contains("Waiting for 1 locks"));
        // Longer than a session.
        await().during(Duration.ofMillis(3200)).until(lock::isHeld);
        assertThatExceptionOfType(LockException.class).isThrownBy(() -> locks.tryLock("new"));
        lock.close();
        closed.join();
        assertThat(isRunning(node)).isFalse();
    }

    @Test
    void leadsForAReleaseThatBeginsAfterItsHandover() throws InterruptedException {
        CompletableFuture<FencedLock> lock = new CompletableFuture<>();
        CompletableFuture<Boolean> released = new CompletableFuture<>();
        context.registerBean(NodeObserver.class, () -> new NodeObserver() {
            @Override
            public void handover(long successor, String reason, CompletionStage<Boolean> over) {
                over.thenCompose(inTime -> lock.join().release()).thenAccept(released::complete);
            }
        });
        context.registerBean(User.class, () -> new User(() -> {}, released::join));
        refresh("embedded");
        lock.complete(locks().tryLock("held", Duration.ofSeconds(30)).orElseThrow());

        context.close();

        assertThat(released).isCompletedWithValue(true);
    }

    @Test
    @Tag("long")
    void leavesALockTakenThatOutlastsTheShutdown(CapturedOutput output) throws InterruptedException {
        refresh("database", "spring.lifecycle.timeout-per-shutdown-phase=300ms");
        FencedLock lock = locks().tryLock("held", Duration.ofSeconds(30)).orElseThrow();
        JdbcTemplate jdbc = new JdbcTemplate(context.getBean(HikariDataSource.class));
        String sessions = "SELECT session_id FROM omnipaxos_session";

        context.stop();

        assertThat(output).contains("1 locks are still held");
        assertThat(lock.isHeld()).isFalse();
        assertThat(jdbc.queryForList("SELECT 1 FROM omnipaxos_ticket WHERE session_id <> 0"))
                .hasSize(1);
        long former = jdbc.queryForObject(sessions, Long.class);

        context.start();

        try (FencedLock next = locks().tryLock("held", Duration.ofSeconds(30)).orElseThrow()) {
            assertThat(jdbc.queryForList(sessions, Long.class)).doesNotContain(former);
            assertThat(next.fencingToken()).isGreaterThan(lock.fencingToken());
        }
    }

    @Test
    void countsItsWaitForLocksFromTheStartOfTheClose(CapturedOutput output) {
        DefaultLifecycleProcessor processor = new DefaultLifecycleProcessor();
        processor.setTimeoutPerShutdownPhase(200);
        context.registerBean("lifecycleProcessor", DefaultLifecycleProcessor.class, () -> processor);
        context.registerBean(OmniPaxosLockProvider.class, () -> new OmniPaxosLockProvider(locks()));
        context.registerBean(Phase.class, () -> new Phase("scheduler", 0) {
            @Override
            public void stop(Runnable callback) {
                // Never finishes, like a scheduler with a running job.
            }
        });
        refresh("database", "spring.lifecycle.timeout-per-shutdown-phase=3100ms");
        var lock = context.getBean(OmniPaxosLockProvider.class)
                .lock(new LockConfiguration(Instant.now(), "long", Duration.ofHours(1), Duration.ZERO))
                .orElseThrow();

        CompletableFuture<Void> closed = CompletableFuture.runAsync(context::close);
        await().atMost(Duration.ofMinutes(1)).until(() -> output.getAll().contains("Waiting for 1 locks"));
        lock.unlock();
        closed.join();

        assertThat(output).contains("for at most 3s").doesNotContain("[omniPaxosLockProvider]");
    }

    @Test
    void startsForAnotherThreadWhileABeanIsBeingCreated() {
        Runnable elsewhere = () -> CompletableFuture.runAsync(() -> use("init")).join();
        context.registerBean(User.class, () -> new User(elsewhere, () -> {}));

        refresh("embedded");

        assertThat(uses).containsExactly("init");
    }

    @Test
    @Timeout(30)
    void doesNotWaitForALeaderInAnEarlyPhase() {
        context.registerBean(Phase.class, () -> new Phase("early", 0) {
            @Override
            void run(String step) {
                CompletableFuture.runAsync(() -> use(step)).join();
                // As a leader-only event listener does. The candidacy would wait for this thread.
                lifeCycle().firstLeader().await(Duration.ofHours(1));
            }
        });

        refresh("embedded");

        assertThat(uses).containsExactly("start early");
    }

    @Test
    void waitsForAPartThatAnotherThreadIsCreating() {
        CompletableFuture<Void> used = new CompletableFuture<>();
        Thread other = new Thread(() -> used.completeAsync(
                () -> {
                    use("thread");
                    return null;
                },
                Runnable::run));
        context.registerBean("observer", NodeObserver.class, () -> {
            node();
            locks();
            other.start();
            await().until(() -> other.getState() != Thread.State.RUNNABLE);
            return new NodeObserver() {};
        });

        refresh("embedded");
        used.join();

        assertThat(uses).containsExactly("thread");
    }

    @Test
    @Tag("long")
    void namesAPartThatUsesTheNodeWhileItIsCreated() {
        class Observer extends User implements NodeObserver {
            Observer() {
                super(() -> use("init"), () -> {});
            }
        }
        context.registerBean("observer", Observer.class, () -> new Observer());

        assertThatExceptionOfType(BeanCreationException.class)
                .isThrownBy(() -> refresh("embedded"))
                .withMessageContaining("needs the bean 'observer', which is still being created");
    }

    @Test
    void endsBeforeALifecycleBeanOnWhichItsStorageDepends() {
        context.registerBean("connections", Phase.class, () -> new Phase("connections", 0) {
            @Override
            void run(String step) {
                uses.add(step + (NodeLifespanTests.isRunning(node()) ? " with node" : " without node"));
            }
        });
        context.registerBean(
                StorageFactory.class, () -> MemoryStorage::new, definition -> definition.setDependsOn("connections"));
        refresh("embedded");

        context.close();

        assertThat(uses).containsExactly("start connections without node", "stop connections without node");
    }

    @Test
    void doesNotStartWhileAnImageIsPrepared() {
        context.registerBean(User.class, () -> new User(() -> use("init"), () -> {}));
        SpringProperties.setFlag("spring.aot.processing");
        try {
            assertThatExceptionOfType(BeanCreationException.class)
                    .isThrownBy(() -> refresh("embedded"))
                    .withMessageContaining("does not start during AOT processing");
        } finally {
            SpringProperties.setProperty("spring.aot.processing", null);
        }
    }

    @Test
    void endsWhenTheStartupFails() {
        CompletableFuture<RestartableNode> started = new CompletableFuture<>();
        context.registerBean("first", User.class, () -> new User(() -> use("init"), () -> use("destroy")));
        context.registerBean("second", User.class, () -> {
            started.complete(node());
            throw new IllegalStateException("broken");
        });

        assertThatExceptionOfType(BeanCreationException.class).isThrownBy(() -> refresh("embedded"));

        assertThat(uses).containsExactly("init", "destroy");
        assertThat(isRunning(started.join())).isFalse();
    }

    private void refresh(String mode, String... properties) {
        if (mode.equals("database")) {
            context.registerBean(HikariDataSource.class, () -> {
                HikariDataSource pool = new HikariDataSource();
                pool.setJdbcUrl("jdbc:h2:mem:" + UUID.randomUUID());
                return pool;
            });
            TestPropertyValues.of("omnipaxos.lease.duration=3s").applyTo(context);
        } else {
            TestPropertyValues.of("omnipaxos.storage.type=memory", "omnipaxos.session.duration=3s")
                    .applyTo(context);
        }
        TestPropertyValues.of(properties).and("omnipaxos.mode=" + mode).applyTo(context);
        context.addApplicationListener(event -> {
            Object payload = event instanceof PayloadApplicationEvent<?> wrapper ? wrapper.getPayload() : event;
            if (payload instanceof LeaderElectedEvent) {
                events.add("elected");
            } else if (payload instanceof LeaderRevokedEvent) {
                events.add("revoked");
            } else if (payload instanceof LeaderChangedEvent) {
                events.add("changed");
            }
        });
        context.register(OmniPaxosAutoConfiguration.class);
        context.refresh();
    }

    private static boolean isRunning(RestartableNode node) {
        return node.status()
                .filter(status -> status.state() == NodeStatus.State.RUNNING)
                .isPresent();
    }

    private NodeLifeCycle lifeCycle() {
        return context.getBeanFactory().getBean(NodeLifeCycle.class);
    }

    private RestartableNode node() {
        return context.getBeanFactory().getBean(RestartableNode.class);
    }

    private FencedLocks locks() {
        return context.getBeanFactory().getBean(FencedLocks.class);
    }

    /** Uses a lock, both adapters and a map. */
    private void use(String step) {
        locks().tryLock("key").orElseThrow().close();
        Lock lock = new OmniPaxosLockRegistry(locks()).obtain("key");
        lock.lock();
        lock.unlock();
        new OmniPaxosLockProvider(locks())
                .lock(new LockConfiguration(Instant.now(), "job", Duration.ofMinutes(1), Duration.ZERO))
                .orElseThrow()
                .unlock();
        ReplicatedMap<String> map =
                context.getBeanFactory().getBean(ReplicatedMaps.class).get("map");
        map.put("step", step);
        uses.add(map.get("step").orElseThrow());
        events.add(step);
    }

    private static class User implements InitializingBean, DisposableBean {

        private final Runnable init;
        private final Runnable destroy;

        User(Runnable init, Runnable destroy) {
            this.init = init;
            this.destroy = destroy;
        }

        @Override
        public void afterPropertiesSet() {
            init.run();
        }

        @Override
        public void destroy() {
            destroy.run();
        }
    }

    private class Phase implements SmartLifecycle {

        private final String name;
        private final int phase;
        private volatile boolean running;

        Phase(String name, int phase) {
            this.name = name;
            this.phase = phase;
        }

        void run(String step) {
            use(step);
        }

        @Override
        public void start() {
            run("start " + name);
            running = true;
        }

        @Override
        public void stop() {
            running = false;
            run("stop " + name);
        }

        @Override
        public boolean isRunning() {
            return running;
        }

        @Override
        public int getPhase() {
            return phase;
        }
    }
}
