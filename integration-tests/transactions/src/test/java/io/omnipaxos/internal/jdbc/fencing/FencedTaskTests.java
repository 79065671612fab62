package io.omnipaxos.internal.jdbc.fencing;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.internal.spring.callback.LeadershipCallbacks;
import io.omnipaxos.leadership.Tenure;
import io.omnipaxos.spring.FakeLeadership;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.OmniPaxosStartupException;
import io.omnipaxos.spring.StaleTokenException;
import io.omnipaxos.spring.WhileLeader;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;

/** The transactions of a leader task, and the declarations that cannot work. */
class FencedTaskTests {

    private final FakeLeadership leadership = new FakeLeadership().lead(5);
    private final DataSource database =
            new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
    private final ApplicationContextRunner application = Applications.on(database, leadership);

    @Test
    @Tag("feature")
    void aTransactionIsRefusedOnceASuccessorHasRaisedTheFence() {
        application.withBean(Relay.class).run(context -> {
            Relay relay = context.getBean(Relay.class);
            context.getBean(LeadershipCallbacks.class).elected(new Tenure(new Ballot(1, 1, 0, 1), 5));
            assertThat(relay.next()).isEqualTo("committed");

            leadership.lead(6);
            assertThat(new JdbcTemplate(database).update("update omnipaxos_fence set token = 6 where token = 5"))
                    .isOne();

            assertThat(relay.next()).isEqualTo("refused");
        });
    }

    static List<Arguments> declarations() {
        return List.of(
                Arguments.of(InTransaction.class, "TransactionTemplate"),
                Arguments.of(InTransactionalClass.class, "never commit"),
                Arguments.of(SelfInvoking.class, "self-invocation"),
                Arguments.of(Asynchronous.class, "Remove @Async"),
                Arguments.of(Timed.class, "use @LeaderOnly with @Scheduled"),
                Arguments.of(Guarded.class, "Remove that annotation"),
                Arguments.of(WithResult.class, "Return void"),
                Arguments.of(WithParameter.class, "Leadership and Tenure"));
    }

    @ParameterizedTest
    @MethodSource("declarations")
    void aDeclarationThatCannotWorkFailsTheStartup(Class<?> bean, String message) {
        application
                .withBean(bean)
                .run(context -> assertThat(faults(context.getStartupFailure()))
                        .contains("@WhileLeader", bean.getName() + ".run(", message));
    }

    @Test
    void aTaskNeedsASingleton() {
        application
                .withBean("task", Exempt.class, Exempt::new, definition -> definition.setScope("prototype"))
                .run(context -> assertThat(faults(context.getStartupFailure())).contains("not a singleton"));
    }

    @Test
    void aFencedTaskNeedsATransactionManager() {
        Applications.withoutManager(leadership)
                .withBean(Fenced.class)
                .run(context ->
                        assertThat(faults(context.getStartupFailure())).contains("no JDBC or JPA transaction manager"));
    }

    @Test
    void aTaskCanOptOutOfTheTransactionOfItsClass() {
        application.withBean(Exempt.class).run(context -> assertThat(context).hasNotFailed());
    }

    private static String faults(Throwable failure) {
        return ((OmniPaxosStartupException) NestedExceptionUtils.getMostSpecificCause(failure))
                .faults()
                .toString();
    }

    static class Relay {

        private final BlockingQueue<CompletableFuture<String>> requests = new LinkedBlockingQueue<>();
        private final TransactionTemplate transactions;

        Relay(PlatformTransactionManager manager) {
            this.transactions = new TransactionTemplate(manager);
        }

        String next() {
            CompletableFuture<String> result = new CompletableFuture<>();
            requests.add(result);
            return result.orTimeout(1, TimeUnit.MINUTES).join();
        }

        @WhileLeader(fenced = true)
        void run() throws InterruptedException {
            while (true) {
                CompletableFuture<String> result = requests.take();
                try {
                    result.complete(transactions.execute(status -> "committed"));
                } catch (StaleTokenException stale) {
                    result.complete("refused");
                }
            }
        }
    }

    static class InTransaction {
        @WhileLeader
        @Transactional
        void run() {}
    }

    @Transactional
    static class InTransactionalClass {
        @WhileLeader
        void run() {}
    }

    @Transactional
    static class Exempt {
        @WhileLeader
        @Transactional(propagation = Propagation.NEVER)
        void run() {}
    }

    static class SelfInvoking {
        @WhileLeader(fenced = true)
        void run() {
            round();
        }

        void round() {
            batch();
        }

        @Transactional
        void batch() {}
    }

    static class Fenced {
        @WhileLeader(fenced = true)
        void run() {}
    }

    /** Its code shows no statement, as with a mapper that a library implements. */
    static class Asynchronous {
        @WhileLeader
        @Async
        void run() {}
    }

    static class Timed {
        @WhileLeader
        @Scheduled(cron = "@yearly")
        void run() {}
    }

    static class Guarded {
        @WhileLeader
        @LeaderOnly
        void run() {}
    }

    static class WithResult {
        @WhileLeader
        CompletableFuture<Void> run() {
            return new CompletableFuture<>();
        }
    }

    static class WithParameter {
        @WhileLeader
        void run(String topic) {}
    }
}
