package io.omnipaxos.spring.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.fixtures.FreePorts;
import io.omnipaxos.internal.spring.node.RestartableNode;
import io.omnipaxos.lock.FencedLock;
import io.omnipaxos.lock.FencedLocks;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.state.ReplicatedMaps;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;

/** Locks and maps while beans are initialized and destroyed, on three nodes. */
@Tag("long")
class LifespanClusterTests {

    private static final Consumer<ConfigurableListableBeanFactory> NOTHING = beans -> {};

    private final List<Integer> ports = FreePorts.find(3);
    private final Queue<ConfigurableApplicationContext> contexts = new ConcurrentLinkedQueue<>();

    private final AtomicInteger runs = new AtomicInteger();

    /** Applications cannot initialize the logging system of one JVM at the same time. */
    private final Semaphore logging = new Semaphore(1);

    @TempDir
    Path directory;

    @AfterEach
    void close() {
        contexts.forEach(ConfigurableApplicationContext::close);
    }

    @Test
    void logLeaderThatDoesNotBecomeReadyHandsOverToAReadyNode() {
        startWhileTheLogLeaderIsNotReady(
                ready -> await().atMost(ThreeNodes.PATIENCE.plusSeconds(30)).until(() -> ThreeNodes.leads(ready)));
    }

    @Test
    void leaderOnlyRunnerRunsOnceIfTheLogLeaderIsReadyLast() {
        startWhileTheLogLeaderIsNotReady(
                ready -> await().during(Duration.ofSeconds(2)).until(() -> !ThreeNodes.leads(ready)));

        assertThat(runs).hasValue(1);
    }

    /** Starts three nodes that lock during their initialization, and lets a follower become ready first. */
    private void startWhileTheLogLeaderIsNotReady(Consumer<ConfigurableApplicationContext> whenReady) {
        CountDownLatch locked = new CountDownLatch(3);
        List<CompletableFuture<Void>> proceed =
                List.of(new CompletableFuture<>(), new CompletableFuture<>(), new CompletableFuture<>());
        CompletableFuture<Long> logLeader = new CompletableFuture<>();
        List<CompletableFuture<ConfigurableApplicationContext>> starting = IntStream.rangeClosed(1, 3)
                .mapToObj(pid -> CompletableFuture.supplyAsync(
                        () -> start(
                                pid,
                                false,
                                beans -> {
                                    lock(beans, "migration").close();
                                    logLeader.complete(beans.getBean(RestartableNode.class)
                                            .status()
                                            .orElseThrow()
                                            .leader()
                                            .pid());
                                    locked.countDown();
                                    proceed.get(pid - 1).join();
                                },
                                NOTHING),
                        task -> new Thread(task).start()))
                .toList();
        try {
            await().atMost(ThreeNodes.PATIENCE).until(() -> locked.getCount() == 0);
            int follower = (int) (logLeader.join() % 3);
            proceed.get(follower).complete(null);

            whenReady.accept(starting.get(follower).join());
        } finally {
            proceed.forEach(each -> each.complete(null));
            starting.forEach(CompletableFuture::join);
        }
    }

    @Test
    void coldStartOnTheApplicationPortNamesTheProperty() {
        assertThatExceptionOfType(BeanCreationException.class)
                .isThrownBy(() -> start(1, true, beans -> lock(beans, "key"), NOTHING))
                .withMessageContaining("Set omnipaxos.transport.port");
    }

    @Test
    void nodeUsesItsPeersWhileItsWebServerIsDown() {
        FencedLocks other = start(1, true, NOTHING, NOTHING).getBean(FencedLocks.class);
        start(2, true, NOTHING, NOTHING);
        ConfigurableApplicationContext first = start(3, true, NOTHING, NOTHING);
        lock(first.getBeanFactory(), "warm-up").close();
        first.close();

        CompletableFuture<FencedLock> lock = new CompletableFuture<>();
        CompletableFuture<Boolean> released = new CompletableFuture<>();
        Runnable staysExclusive = () -> await().during(Duration.ofMillis(3200))
                .until(() -> lock.join().isHeld() && other.tryLock("key").isEmpty());
        start(
                        3,
                        true,
                        beans -> {
                            lock.complete(beans.getBean(FencedLocks.class)
                                    .tryLock("key")
                                    .orElseThrow());
                            staysExclusive.run();
                        },
                        beans -> {
                            staysExclusive.run();
                            beans.getBean(ReplicatedMaps.class).get("map").put("last", "words");
                            released.complete(lock.join().release().join());
                        })
                .close();

        assertThat(released).isCompletedWithValue(true);
        assertThat(other.tryLock("key")).hasValueSatisfying(FencedLock::close);
    }

    private static FencedLock lock(ConfigurableListableBeanFactory beans, String key) {
        return beans.getBean(FencedLocks.class)
                .acquire(key, ThreeNodes.PATIENCE)
                .exceptionally(failure -> {
                    throw new IllegalStateException(failure.getMessage(), failure);
                })
                .join()
                .orElseThrow();
    }

    private ConfigurableApplicationContext start(
            int pid,
            boolean sharedPort,
            Consumer<ConfigurableListableBeanFactory> init,
            Consumer<ConfigurableListableBeanFactory> destroy) {
        List<String> arguments = new ArrayList<>(List.of(
                "--omnipaxos.pid=" + pid,
                (sharedPort ? "--server.port=" : "--omnipaxos.transport.port=") + ports.get(pid - 1),
                "--omnipaxos.storage.directory=" + directory.resolve("node" + pid),
                "--omnipaxos.session.duration=3s",
                "--management.metrics.use-global-registry=false",
                "--spring.main.banner-mode=off"));
        for (int peer = 1; peer <= 3; peer++) {
            arguments.add("--omnipaxos.peers." + peer + "=http://127.0.0.1:" + ports.get(peer - 1));
        }
        logging.acquireUninterruptibly();
        ConfigurableApplicationContext started = new SpringApplicationBuilder(ThreeNodes.Node.class)
                .web(sharedPort ? WebApplicationType.SERVLET : WebApplicationType.NONE)
                .initializers(context -> logging.release())
                .initializers((GenericApplicationContext context) ->
                        context.registerBean(User.class, () -> new User(context.getBeanFactory(), init, destroy)))
                .initializers((GenericApplicationContext context) ->
                        context.registerBean(Runner.class, () -> new Runner(runs)))
                .run(arguments.toArray(String[]::new));
        contexts.add(started);
        return started;
    }

    static class Runner implements ApplicationRunner {

        private final AtomicInteger runs;

        Runner(AtomicInteger runs) {
            this.runs = runs;
        }

        @Override
        @LeaderOnly(otherwise = LeaderOnly.Otherwise.SKIP)
        public void run(ApplicationArguments arguments) {
            runs.incrementAndGet();
        }
    }

    private record User(
            ConfigurableListableBeanFactory beans,
            Consumer<ConfigurableListableBeanFactory> init,
            Consumer<ConfigurableListableBeanFactory> end)
            implements InitializingBean, DisposableBean {

        @Override
        public void afterPropertiesSet() {
            init.accept(beans);
        }

        @Override
        public void destroy() {
            end.accept(beans);
        }
    }
}
