package io.omnipaxos.internal.spring.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.Leaderships;
import io.omnipaxos.spring.OnLeaderElected;
import io.omnipaxos.spring.OnLeaderRevoked;
import io.omnipaxos.spring.WhileLeader;
import io.omnipaxos.spring.autoconfigure.OmniPaxosAutoConfiguration;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.context.LifecycleAutoConfiguration;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;

/** An application that ends itself from leader-only work or a callback. Any timeout of its shutdown would outlast the test. */
class SelfShutdownTests {

    private static final int EXIT_CODE = 7;

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"work", "callback", "named work", "named callback"})
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void closesTheContextWithoutWaitingForItself(String caller) {
        CompletableFuture<Boolean> interrupted = new CompletableFuture<>();

        start(caller, context -> {
            context.close();
            interrupted.complete(Thread.currentThread().isInterrupted());
        });

        assertThat(interrupted.join()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"work", "callback", "revoked callback", "interrupted task"})
    @Tag("long")
    void exitsWithoutWaitingForItself(String caller) throws Exception {
        Path output = directory.resolve("output");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        SelfShutdownTests.class.getName(),
                        caller)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor(90, TimeUnit.SECONDS))
                    .as(Files.readString(output))
                    .isTrue();
            assertThat(process.exitValue()).as(Files.readString(output)).isEqualTo(EXIT_CODE);
        } finally {
            process.destroyForcibly();
        }
    }

    public static void main(String[] arguments) throws InterruptedException {
        start(arguments[0], context -> {
            context.registerShutdownHook();
            System.exit(EXIT_CODE);
        });
        Thread.currentThread().join();
    }

    private static void start(String caller, Consumer<ConfigurableApplicationContext> end) {
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        TestPropertyValues.of(
                        "omnipaxos.storage.type=memory",
                        "omnipaxos.handover.drain-timeout=5m",
                        "omnipaxos.callback.revoke-timeout=5m",
                        "spring.lifecycle.timeout-per-shutdown-phase=20m")
                .applyTo(context);
        CompletableFuture<Void> refreshed = new CompletableFuture<>();
        CompletableFuture<Void> taskBegan = new CompletableFuture<>();
        boolean duringHandover = caller.equals("revoked callback") || caller.equals("interrupted task");
        if (duringHandover) {
            context.registerBean(Operator.class, () -> new Operator(caller.endsWith("task"), taskBegan));
        }
        Runnable elected = () -> {
            refreshed.join();
            Leadership leadership = caller.startsWith("named")
                    ? context.getBean(Leaderships.class).get("invoices")
                    : context.getBean(Leadership.class);
            if (caller.endsWith("work")) {
                new Thread(() -> leadership.run(token -> end.accept(context))).start();
            } else if (duringHandover) {
                new Thread(() -> {
                            taskBegan.join();
                            end.accept(context);
                        })
                        .start();
            } else {
                end.accept(context);
            }
        };
        context.registerBean(Callbacks.class, () -> new Callbacks(caller.startsWith("named"), elected));
        context.register(LifecycleAutoConfiguration.class, OmniPaxosAutoConfiguration.class);
        context.refresh();
        refreshed.complete(null);
    }

    /** Exits once more when the handover of a shutdown has already begun. */
    record Operator(boolean exitsInTask, CompletableFuture<Void> began) {

        @WhileLeader
        void reconcile() {
            began.complete(null);
            try {
                new CountDownLatch(1).await();
            } catch (InterruptedException stopped) {
                if (exitsInTask) {
                    System.exit(EXIT_CODE);
                }
            }
        }

        @OnLeaderRevoked(stopsWork = true)
        void revoked() {
            if (!exitsInTask) {
                System.exit(EXIT_CODE);
            }
        }
    }

    record Callbacks(boolean named, Runnable elected) {

        @OnLeaderElected
        void clusterElected() {
            if (!named) {
                elected.run();
            }
        }

        @OnLeaderElected(name = "invoices")
        void nameElected() {
            if (named) {
                elected.run();
            }
        }
    }
}
