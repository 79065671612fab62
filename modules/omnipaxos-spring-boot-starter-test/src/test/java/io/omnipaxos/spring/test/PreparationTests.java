package io.omnipaxos.spring.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.internal.spring.node.ComponentProblem;
import io.omnipaxos.internal.spring.work.OverdueCallbacks;
import io.omnipaxos.internal.spring.work.Preparations;
import io.omnipaxos.leadership.NotLeaderException;
import io.omnipaxos.leadership.WorkContext;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.OnLeaderElected;
import io.omnipaxos.spring.OnLeaderRevoked;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.context.request.ServletRequestAttributes;

/** Work waits for the elected callbacks, one of which here runs what each test sets. */
@SpringBootTest(
        classes = PreparationTests.Application.class,
        properties = {"omnipaxos.callback.revoke-timeout=1m", "server.tomcat.threads.max=4"})
@AutoConfigureTestLeadership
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
    void aRequestInATransactionWaitsForASlowCallback() {
        CompletableFuture<?> elected = electAndLoad("invoices");
        CompletableFuture<Boolean> request = waitingRequest(() -> {
            TransactionSynchronizationManager.setActualTransactionActive(true);
            return invoices.issueNamed();
        });

        await().during(Duration.ofMillis(1200)).until(() -> !request.isDone());
        loaded.complete(null);

        assertThat(request.join()).as("the bean was loaded").isTrue();
        elected.join();
    }

    @Test
    void onlyThreeQuartersOfTheWebThreadsWait() {
        CompletableFuture<?> elected = electAndLoad("");
        List<CompletableFuture<Boolean>> waiting =
                Stream.generate(() -> waitingRequest(invoices::issue)).limit(3).toList();

        assertThatThrownBy(waitingRequest(invoices::issue)::join)
                .hasCauseInstanceOf(NotLeaderException.class)
                .hasMessageContaining("have not returned");

        loaded.complete(null);
        assertThat(waiting).allMatch(CompletableFuture::join);
        elected.join();
    }

    @Test
    void otherBeansWaitToo() {
        CompletableFuture<?> elected = electAndLoad("");
        CompletableFuture<Boolean> request = waitingRequest(reminders::send);
        assertThat(request).isNotDone();

        loaded.complete(null);

        assertThat(request.join()).isTrue();
        elected.join();
    }

    @Test
    void aCallbackThatThrowsRefusesTheWorkAndEndsTheLeadership(@Autowired Preparations preparations) {
        CompletableFuture<?> elected = electAndLoad("");
        CompletableFuture<Boolean> request = waitingRequest(invoices::issue);

        loaded.completeExceptionally(new IllegalStateException("no database"));

        assertThatThrownBy(request::join).hasCauseInstanceOf(NotLeaderException.class);
        assertThatThrownBy(elected::join).hasRootCauseMessage("no database");
        assertThatThrownBy(reminders::send).isInstanceOf(NotLeaderException.class);
        assertThat(preparations.problems())
                .singleElement()
                .extracting(ComponentProblem::description)
                .isEqualTo("@OnLeaderElected Invoices.reload()");
        assertThat(preparations.addFailing(Set.of())).containsExactly("");
        await().until(() -> !leadership.isLeader());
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
            calls.add(CompletableFuture.supplyAsync(
                            invoices::issue,
                            work -> pool.execute(WorkContext.current().wrap(work)))
                    .join());
            calls.add(overdueCallbacks().isEmpty());
        };

        leadership.elect();
        pool.shutdown();

        assertThat(calls).containsExactly(false, false, false, true);
    }

    @Test
    void aThreadThatTheCallbackHasOnlyStartedWaits() {
        CompletableFuture<Boolean> call = new CompletableFuture<>();
        script.reload = () -> {
            Thread consumer = new Thread(() -> call.complete(invoices.issue()));
            consumer.start();
            while (consumer.isAlive() && consumer.getState() != Thread.State.TIMED_WAITING) {
                Thread.onSpinWait();
            }
        };

        leadership.elect();

        assertThat(call.join()).as("the bean was loaded").isTrue();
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

        @OnLeaderRevoked(usedByWork = true)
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
