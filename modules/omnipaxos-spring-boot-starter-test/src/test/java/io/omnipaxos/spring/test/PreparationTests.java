package io.omnipaxos.spring.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.internal.lifecycle.OverdueCallbacks;
import io.omnipaxos.leadership.NotLeaderException;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.OnLeaderElected;
import io.omnipaxos.spring.OnLeaderRevoked;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.context.request.ServletRequestAttributes;

/** The work of a bean waits for that bean's elected callback, which here runs what each test sets. */
@SpringBootTest(
        classes = PreparationTests.Application.class,
        properties = {"omnipaxos.callback.revoke-timeout=1m", "server.tomcat.threads.max=4"})
@AutoConfigureTestLeadership
@ExtendWith(OutputCaptureExtension.class)
class PreparationTests {

    private final CompletableFuture<Void> loading = new CompletableFuture<>();
    private final CompletableFuture<Void> loaded = new CompletableFuture<>();

    @Autowired
    private TestLeadership leadership;

    @Autowired
    private Invoices invoices;

    @Autowired
    private Reminders reminders;

    @Autowired
    private Script script;

    @Autowired
    private OverdueCallbacks overdue;

    @AfterEach
    void release() {
        loaded.complete(null);
        script.reload = () -> {};
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "invoices"})
    void aRequestWaitsUntilTheCallbackHasReturned(String name) {
        CompletableFuture<?> elected = electAndLoad(name);

        CompletableFuture<Boolean> request =
                waitingRequest(() -> name.isEmpty() ? invoices.issue() : invoices.issueNamed());
        loaded.complete(null);

        assertThat(request.join()).as("the bean was loaded").isTrue();
        elected.join();
    }

    @Test
    void aRequestInATransactionRunsBesideASlowCallbackWithAWarning(CapturedOutput output) {
        CompletableFuture<?> elected = electAndLoad("invoices");

        CompletableFuture<Boolean> request = waitingRequest(() -> {
            TransactionSynchronizationManager.setActualTransactionActive(true);
            invoices.issueNamed();
            return invoices.issueNamed();
        });

        assertThat(request.join()).as("the bean was loaded").isFalse();
        assertThat(overdueCallbacks()).isEmpty();
        assertThat(output)
                .containsOnlyOnce(
                        "Invoices.issueNamed() runs before the end of @OnLeaderElected Invoices.reloadNamed()")
                .contains("declare @OnLeaderElected(usedByWork = true)");
        loaded.complete(null);
        elected.join();
    }

    @Test
    void onlyThreeQuartersOfTheWebThreadsWait() {
        CompletableFuture<?> elected = electAndLoad("");
        List<CompletableFuture<Boolean>> waiting =
                Stream.generate(() -> waitingRequest(invoices::issue)).limit(3).toList();

        assertThatThrownBy(waitingRequest(invoices::issue)::join)
                .hasCauseInstanceOf(NotLeaderException.class)
                .hasMessageContaining("too many requests");

        loaded.complete(null);
        assertThat(waiting).allMatch(CompletableFuture::join);
        elected.join();
    }

    @Test
    void otherBeansDoNotWait() {
        CompletableFuture<?> elected = electAndLoad("");

        assertThat(reminders.send()).isTrue();
        assertThat(overdueCallbacks()).isEmpty();

        loaded.complete(null);
        elected.join();
    }

    @Test
    void aCallbackThatThrowsEndsTheWait() {
        CompletableFuture<?> elected = electAndLoad("");
        CompletableFuture<Boolean> request = waitingRequest(invoices::issue);

        loaded.completeExceptionally(new IllegalStateException("no database"));

        assertThat(request.join()).isFalse();
        assertThatThrownBy(elected::join).hasRootCauseMessage("no database");
    }

    @Test
    void aRequestThatAHandoverFindsWaitingRunsBetweenTheCallbacks() {
        CompletableFuture<?> elected = electAndLoad("");
        CompletableFuture<Boolean> request = waitingRequest(invoices::issue);

        CompletableFuture<Boolean> resigned = leadership.resign();

        await().until(() -> !leadership.isLeader());
        loaded.complete(null);

        assertThat(request.join()).as("the bean was loaded").isTrue();
        CompletableFuture.allOf(elected, resigned).join();
    }

    @Test
    void theCallbackAndItsThreadsCallTheirBean() {
        List<Boolean> calls = new CopyOnWriteArrayList<>();
        ExecutorService pool = Executors.newSingleThreadExecutor();
        pool.execute(() -> {});
        script.reload = () -> {
            calls.add(invoices.issue());
            calls.add(CompletableFuture.supplyAsync(invoices::issue, work -> new Thread(work).start())
                    .join());
            calls.add(CompletableFuture.supplyAsync(invoices::issue, pool).join());
            calls.add(overdueCallbacks().isEmpty());
        };

        leadership.elect();
        pool.shutdown();

        assertThat(calls).containsExactly(false, false, false, true);
    }

    private List<?> overdueCallbacks() {
        return overdue.problems().toList();
    }

    private CompletableFuture<?> electAndLoad(String name) {
        script.reload = () -> {
            loading.complete(null);
            loaded.join();
        };
        CompletableFuture<?> elected = CompletableFuture.supplyAsync(
                () -> name.isEmpty() ? leadership.elect() : leadership.elect(name), work -> new Thread(work).start());
        loading.join();
        return elected;
    }

    private static CompletableFuture<Boolean> waitingRequest(Supplier<Boolean> call) {
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        Thread thread = new Thread(() -> {
            RequestContextHolder.setRequestAttributes(new ServletRequestAttributes(new MockHttpServletRequest()));
            CompletableFuture<Boolean> unused = result.completeAsync(call, Runnable::run);
        });
        thread.start();
        await().pollInterval(Duration.ofMillis(5))
                .until(() -> result.isDone() || thread.getState() == Thread.State.TIMED_WAITING);
        return result;
    }

    static class Script {

        volatile Runnable reload = () -> {};
    }

    static class Invoices {

        private final Script script;
        private volatile boolean loaded;

        Invoices(Script script) {
            this.script = script;
        }

        @OnLeaderElected
        void reload() {
            loaded = false;
            script.reload.run();
            loaded = true;
        }

        @OnLeaderRevoked
        void discard() {
            loaded = false;
        }

        @OnLeaderElected(name = "invoices")
        void reloadNamed() {
            reload();
        }

        @LeaderOnly
        boolean issue() {
            return loaded;
        }

        @LeaderOnly(name = "invoices")
        boolean issueNamed() {
            return loaded;
        }
    }

    static class Reminders {

        @LeaderOnly
        boolean send() {
            return true;
        }
    }

    @Configuration(proxyBeanMethods = false)
    @Import({Script.class, Invoices.class, Reminders.class})
    static class Application {}
}
