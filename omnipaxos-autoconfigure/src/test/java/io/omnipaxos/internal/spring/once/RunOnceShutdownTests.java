package io.omnipaxos.internal.spring.once;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.lock.FencedLock;
import io.omnipaxos.lock.FencedLocks;
import io.omnipaxos.spring.RunOnce;
import io.omnipaxos.spring.RunOnceTasks;
import io.omnipaxos.spring.autoconfigure.OmniPaxosAutoConfiguration;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;

/** A context closes while its work is running. */
class RunOnceShutdownTests {

    private static final Duration LONG = Duration.ofMinutes(1);

    private final List<String> events = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Void> begun = new CompletableFuture<>();
    private final CompletableFuture<Void> mayEnd = new CompletableFuture<>();

    @TempDir
    private Path directory;

    @Test
    void workThatSucceedsWhileTheNodeWaitsForItsLockIsRecorded() throws InterruptedException {
        try (AnnotationConfigApplicationContext context = node()) {
            Work work = context.getBean(Work.class);
            new Thread(() -> work.seed(this::block)).start();

            closeDuringWork(context);
        }

        assertRecorded();
    }

    @Test
    void aTakeoverEndsBeforeItsBeansAreDestroyed() throws InterruptedException {
        try (AnnotationConfigApplicationContext context = node()) {
            try (FencedLock elsewhere = context.getBean(FencedLocks.class)
                    .tryLock(RunOnceRunner.lockKey("seed"), LONG)
                    .orElseThrow()) {
                context.getBean(Work.class).seed(this::block);
                assertThat(elsewhere.isHeld()).isTrue();
            }

            closeDuringWork(context);
        }

        assertThat(events).containsExactly("ended", "destroyed");
        assertRecorded();
    }

    private void block() {
        begun.complete(null);
        mayEnd.join();
        events.add("ended");
    }

    private void closeDuringWork(AnnotationConfigApplicationContext context) throws InterruptedException {
        await().atMost(LONG).until(begun::isDone);
        Thread closer = new Thread(context::close);
        closer.start();
        try {
            await().atMost(LONG).until(() -> waitsForWork(closer));
        } finally {
            mayEnd.complete(null);
            closer.join();
        }
    }

    private static boolean waitsForWork(Thread closer) {
        return Arrays.stream(closer.getStackTrace())
                .map(StackTraceElement::getMethodName)
                .anyMatch(List.of("awaitUnlocked", "awaitEnd")::contains);
    }

    private void assertRecorded() {
        try (AnnotationConfigApplicationContext context = node()) {
            assertThat(context.getBean(RunOnceTasks.class).run("seed", LONG, () -> {}))
                    .as("runs again")
                    .isFalse();
        }
    }

    private AnnotationConfigApplicationContext node() {
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        TestPropertyValues.of("omnipaxos.storage.directory=" + directory).applyTo(context);
        context.register(Application.class, Work.class);
        context.registerBean(DisposableBean.class, () -> () -> events.add("destroyed"));
        context.refresh();
        context.getBean(RunOnceTasks.class).run("ready", LONG, () -> {});
        return context;
    }

    @ImportAutoConfiguration(OmniPaxosAutoConfiguration.class)
    static class Application {}

    static class Work {

        @RunOnce("seed")
        void seed(Runnable body) {
            body.run();
        }
    }
}
