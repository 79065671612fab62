package io.omnipaxos.internal.jdbc.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.omnipaxos.spring.Exclusive;
import io.omnipaxos.spring.FakeLeadership;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.OmniPaxosStartupException;
import io.omnipaxos.spring.StaleTokenException;
import io.omnipaxos.spring.Unfenced;
import io.omnipaxos.spring.WhileLeader;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;

/** Which applications need the table without any attribute, and what is checked where there is no row. */
@ExtendWith(OutputCaptureExtension.class)
class DefaultFencingSetupTests {

    private final FakeLeadership leadership = new FakeLeadership().lead(5);
    private final DataSource database = newDatabase();
    private final ApplicationContextRunner alone = Applications.on(database, leadership)
            .withPropertyValues("omnipaxos.fencing.initialize-schema=never")
            .withBean(FakeLocks.class);
    private final ApplicationContextRunner replica = alone.withPropertyValues("omnipaxos.mode=database");

    @ParameterizedTest
    @ValueSource(classes = {BareWork.class, Writing.class, TaskBehindAnInterface.class})
    void replicaWithoutTheTableFailsTheStartupAndNamesBothFixes(Class<?> bean) {
        replica.withBean(bean)
                .withBean(JdbcOutbox.class)
                .run(context -> assertThat(context)
                        .getFailure()
                        .isInstanceOfSatisfying(
                                OmniPaxosStartupException.class,
                                failure -> assertThat(failure.faults().get(0).action())
                                        .contains("CREATE TABLE", "@Unfenced")));
    }

    @Test
    void transactionThatTheCodeDoesNotShowIsRefusedBeforeItWrites() {
        replica.withBean(Delegating.class).run(context -> {
            JdbcTemplate jdbc = new JdbcTemplate(database);
            jdbc.execute("create table note (id int)");

            assertThatIllegalStateException()
                    .isThrownBy(() -> context.getBean(Delegating.class)
                            .run(() -> transactions(context).execute(_ -> jdbc.update("insert into note values (1)"))))
                    .withMessageContaining("CREATE TABLE");
            assertThat(jdbc.queryForList("select id from note")).isEmpty();
        });
    }

    @Test
    void workWithoutADatabaseTakesNoConnection() {
        AtomicInteger connections = new AtomicInteger();
        DataSource counted = new DelegatingDataSource(database) {
            @Override
            public Connection getConnection() throws SQLException {
                connections.incrementAndGet();
                return super.getConnection();
            }
        };

        Applications.on(counted, leadership)
                .withPropertyValues("omnipaxos.mode=database")
                .withBean(Delegating.class)
                .withBean(FakeLocks.class)
                .run(context -> context.getBean(Delegating.class).run(() -> {}));

        assertThat(connections).hasValue(0);
    }

    @Test
    void optingOutNeedsNoTable() {
        replica.withBean(OptedOut.class)
                .run(context -> context.getBean(OptedOut.class).run(() -> leadership.lead(6)));
        replica.withBean(BareWork.class)
                .withPropertyValues("omnipaxos.fencing.all-methods=false")
                .run(context -> context.getBean(BareWork.class).leaderInTransaction(() -> leadership.lead(7)));

        assertThat(leadership.holdsLease(7)).isTrue();
    }

    @Test
    void nodeThatRunsAloneChecksItsLeaseWithoutATable(CapturedOutput output) {
        alone.withBean(BareWork.class)
                .run(context -> assertChecksTheLease(context.getBean(BareWork.class)::leaderInTransaction));

        assertThat(output.getAll()).doesNotContain("WARN");
    }

    @Test
    void managerWithoutADataSourceChecksTheLease(CapturedOutput output) {
        Applications.withoutManager(leadership)
                .withBean(FencingSetupTests.OtherResource.class)
                .withBean(BareWork.class)
                .withBean(FakeLocks.class)
                .run(context -> assertChecksTheLease(context.getBean(BareWork.class)::leaderInTransaction));

        assertThat(output.getAll()).doesNotContain("WARN");
    }

    @Test
    void tenantThatIsSelectedWithinTheTransactionGetsTheWrite() {
        AtomicReference<String> tenant = new AtomicReference<>();
        AbstractRoutingDataSource router = new AbstractRoutingDataSource() {
            @Override
            protected Object determineCurrentLookupKey() {
                return tenant.get();
            }
        };
        router.setTargetDataSources(Map.of("acme", database));
        router.afterPropertiesSet();
        LazyConnectionDataSourceProxy lazy = new LazyConnectionDataSourceProxy(router);
        lazy.setDefaultAutoCommit(true);
        lazy.setDefaultTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
        new JdbcTemplate(database).execute("create table note (id int)");

        Applications.on(lazy, leadership)
                .withPropertyValues("omnipaxos.mode=database")
                .withBean(BareWork.class)
                .withBean(FakeLocks.class)
                .run(context -> assertChecksTheLease(
                        body -> context.getBean(BareWork.class).leaderInTransaction(() -> {
                            tenant.set("acme");
                            new JdbcTemplate(lazy).update("insert into note values (1)");
                            tenant.set(null);
                            body.run();
                        })));

        assertThat(new JdbcTemplate(database).queryForList("select id from note"))
                .hasSize(1);
    }

    private void assertChecksTheLease(Consumer<Runnable> method) {
        method.accept(() -> {});

        assertThatExceptionOfType(StaleTokenException.class).isThrownBy(() -> method.accept(() -> leadership.lead(6)));
    }

    private static TransactionTemplate transactions(ApplicationContext context) {
        return new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
    }

    private static DataSource newDatabase() {
        return new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=60");
    }

    static class Writing {

        @LeaderOnly
        public void run(JdbcTemplate jdbc) {
            jdbc.update("delete from note");
        }
    }

    interface Outbox {

        void clear();
    }

    static class JdbcOutbox implements Outbox {

        @Override
        public void clear() {
            new JdbcTemplate().update("delete from outbox");
        }
    }

    record TaskBehindAnInterface(Outbox outbox) {

        @WhileLeader
        void run() {
            outbox.clear();
        }
    }

    static class Delegating {

        @LeaderOnly
        @Exclusive
        public void run(Runnable body) {
            body.run();
        }
    }

    @Unfenced
    static class OptedOut {

        @LeaderOnly
        @Transactional
        public void run(Runnable body) {
            body.run();
        }
    }
}
