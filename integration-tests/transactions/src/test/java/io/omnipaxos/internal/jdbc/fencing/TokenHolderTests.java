package io.omnipaxos.internal.jdbc.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.Leaderships;
import io.omnipaxos.leadership.WorkContext;
import io.omnipaxos.spring.Exclusive;
import io.omnipaxos.spring.FakeLeadership;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.OmniPaxosStartupException;
import io.omnipaxos.spring.StaleTokenException;
import io.omnipaxos.spring.Unfenced;
import io.omnipaxos.spring.autoconfigure.OmniPaxosAutoConfiguration;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.reactive.AbstractReactiveTransactionManager;
import org.springframework.transaction.reactive.GenericReactiveTransaction;
import org.springframework.transaction.reactive.TransactionSynchronizationManager;
import org.springframework.transaction.reactive.TransactionalOperator;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Whoever has a token is fenced, on a real node. A higher token in the table stands for a successor. */
class TokenHolderTests {

    private final DataSource database =
            new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=60");
    private final JdbcTemplate observer = new JdbcTemplate(database);

    @TempDir
    Path directory;

    TokenHolderTests() {
        observer.execute("create table note (id int)");
    }

    static Stream<Named<BiConsumer<ApplicationContext, Runnable>>> fenced() {
        return Stream.of(
                Named.of("run", (beans, work) -> beans.getBean(Leadership.class).run(_ -> work.run())),
                Named.of("run of a name", (beans, work) -> {
                    Leadership named = beans.getBean(Leaderships.class).get("reports");
                    await().until(named::isLeader);
                    named.run(_ -> work.run());
                }),
                Named.of(
                        "leader's Mono",
                        (beans, work) -> beans.getBean(Ways.class)
                                .leader(onOtherThread(work))
                                .block()),
                Named.of(
                        "lock's Mono",
                        (beans, work) -> beans.getBean(Ways.class)
                                .locked(onOtherThread(work))
                                .block()),
                Named.of(
                        "virtual thread",
                        (beans, work) -> inCall(beans, Executors::newVirtualThreadPerTaskExecutor, work)));
    }

    static Stream<Named<BiConsumer<ApplicationContext, Runnable>>> unfenced() {
        return Stream.of(
                Named.of("opted out", (beans, work) -> beans.getBean(Ways.class).unfenced(work)),
                Named.of(
                        "platform thread",
                        (beans, work) -> inCall(beans, () -> Executors.newThreadPerTaskExecutor(Thread::new), work)),
                Named.of(
                        "pooled virtual thread",
                        (beans, work) -> inCall(
                                beans,
                                () -> Executors.newSingleThreadExecutor(
                                        Thread.ofVirtual().factory()),
                                work)),
                Named.of(
                        "detached",
                        (beans, work) -> inCall(
                                beans,
                                Executors::newVirtualThreadPerTaskExecutor,
                                WorkContext.empty().wrap(work))),
                Named.of("after the call", (beans, work) -> {
                    CompletableFuture<Boolean> returned = new CompletableFuture<>();
                    List<CompletableFuture<?>> started = new ArrayList<>();
                    Runnable later = () -> {
                        returned.join();
                        work.run();
                    };
                    beans.getBean(BareWork.class)
                            .leader(() -> started.add(CompletableFuture.runAsync(later, Thread::startVirtualThread)));
                    returned.complete(true);
                    started.getFirst().join();
                }));
    }

    @ParameterizedTest
    @MethodSource("fenced")
    void writeAfterASuccessorsIsRefused(BiConsumer<ApplicationContext, Runnable> way) {
        assertThat(writeAroundASuccessor(way)).containsExactly(1);
    }

    @ParameterizedTest
    @MethodSource("unfenced")
    void workWithoutAGrantIsNotAffected(BiConsumer<ApplicationContext, Runnable> way) {
        assertThat(writeAroundASuccessor(way)).containsExactly(1, 2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void reactiveTransactionNeedsTheLeaseAtItsCommit(boolean isOfCaller) {
        FakeLeadership leadership = new FakeLeadership().lead(1);
        Applications.withoutManager(leadership)
                .withBean(Reactive.class)
                .withBean(Ways.class)
                .withBean(FakeLocks.class)
                .run(context -> {
                    Reactive manager = context.getBean(Reactive.class);
                    TransactionalOperator transaction = TransactionalOperator.create(manager);
                    Ways ways = context.getBean(Ways.class);
                    for (Mono<Void> work : List.of(Mono.<Void>empty(), onOtherThread(() -> leadership.lead(2)))) {
                        Mono<Void> call = isOfCaller
                                ? transaction.transactional(ways.leader(work))
                                : ways.leader(transaction.transactional(work));
                        if (manager.ends.isEmpty()) {
                            call.block();
                        } else {
                            assertThatExceptionOfType(StaleTokenException.class).isThrownBy(call::block);
                        }
                    }

                    assertThat(manager.ends).containsExactly("commit", "rollback");
                });
    }

    @Test
    void secondApplicationWithTheDefaultClusterIdIsRefusedUntilItHasItsOwn() {
        node("orders").run(context -> assertThat(context).hasNotFailed());

        node("billing")
                .run(context -> assertThat(context)
                        .getFailure()
                        .isInstanceOf(OmniPaxosStartupException.class)
                        .hasMessageContaining("belongs to application 'orders', but this is 'billing'"));
        node("reports")
                .withPropertyValues("omnipaxos.cluster-id=reports")
                .run(context -> assertThat(context).hasNotFailed());
        node("orders").run(context -> assertThat(context).hasNotFailed());
    }

    private List<Integer> writeAroundASuccessor(BiConsumer<ApplicationContext, Runnable> way) {
        node("orders").run(context -> {
            await().until(context.getBean(Leadership.class)::isLeader);
            JdbcTemplate jdbc = new JdbcTemplate(context.getBean(DataSource.class));
            way.accept(context, () -> {
                jdbc.update("insert into note values (1)");
                observer.update("update omnipaxos_fence set token = token + 1000000");
                assertThat(catchThrowable(() -> jdbc.update("insert into note values (2)")))
                        .matches(failure -> failure == null || failure instanceof StaleTokenException);
            });
        });
        return observer.queryForList("select id from note order by id", Integer.class);
    }

    private ApplicationContextRunner node(String application) {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(OmniPaxosAutoConfiguration.class))
                .withUserConfiguration(Applications.Transactions.class)
                .withPropertyValues(
                        "spring.application.name=" + application,
                        "omnipaxos.single-node=true",
                        "omnipaxos.storage.directory=" + directory.resolve(application))
                .withBean(DataSource.class, () -> database)
                .withBean(JdbcTransactionManager.class, () -> new JdbcTransactionManager(database))
                .withBean(BareWork.class)
                .withBean(Ways.class);
    }

    private static void inCall(ApplicationContext beans, Supplier<ExecutorService> threads, Runnable work) {
        beans.getBean(BareWork.class).leader(() -> {
            try (ExecutorService executor = threads.get()) {
                CompletableFuture.runAsync(work, executor).join();
            }
        });
    }

    private static Mono<Void> onOtherThread(Runnable work) {
        return Mono.<Void>fromRunnable(work).subscribeOn(Schedulers.boundedElastic());
    }

    static class Ways {

        @LeaderOnly
        public Mono<Void> leader(Mono<Void> work) {
            return work;
        }

        @Exclusive(waitFor = "30s")
        public Mono<Void> locked(Mono<Void> work) {
            return work;
        }

        @Unfenced
        @LeaderOnly
        public void unfenced(Runnable work) {
            work.run();
        }
    }

    @SuppressWarnings("serial")
    static class Reactive extends AbstractReactiveTransactionManager {

        final List<String> ends = new ArrayList<>();

        @Override
        protected Object doGetTransaction(TransactionSynchronizationManager manager) {
            return new Object();
        }

        @Override
        protected Mono<Void> doBegin(
                TransactionSynchronizationManager manager, Object transaction, TransactionDefinition definition) {
            return Mono.empty();
        }

        @Override
        protected Mono<Void> doCommit(TransactionSynchronizationManager manager, GenericReactiveTransaction status) {
            return Mono.fromRunnable(() -> ends.add("commit"));
        }

        @Override
        protected Mono<Void> doRollback(TransactionSynchronizationManager manager, GenericReactiveTransaction status) {
            return Mono.fromRunnable(() -> ends.add("rollback"));
        }
    }
}
