package io.omnipaxos.internal.jdbc.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.mockito.AdditionalAnswers.delegatesTo;
import static org.mockito.Mockito.doReturn;
import static org.mockito.Mockito.mock;

import io.omnipaxos.internal.jdbc.fencing.protocol.FencingSettings;
import io.omnipaxos.internal.jdbc.fencing.protocol.SqlDialect;
import io.omnipaxos.spring.Exclusive;
import io.omnipaxos.spring.FakeLeadership;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.OmniPaxosStartupException;
import io.omnipaxos.spring.StaleTokenException;
import io.omnipaxos.spring.StartupFault;
import io.omnipaxos.spring.autoconfigure.OmniPaxosAutoConfiguration;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionTemplate;
import reactor.core.publisher.Mono;

/** Managers, data sources, the table, and what cannot be fenced. */
@ExtendWith(OutputCaptureExtension.class)
class FencingSetupTests {

    private final FakeLeadership leadership = new FakeLeadership().lead(5);
    private final DataSource database = newDatabase();
    private final JdbcTemplate jdbc = new JdbcTemplate(database);
    private final ApplicationContextRunner application = Applications.on(database, leadership);

    @Test
    void applicationWithoutFencedMethodsNeedsNoTable() {
        application
                .withBean(Plain.class)
                .withPropertyValues("omnipaxos.fencing.all-methods=false")
                .run(context -> context.getBean(Plain.class).transactional(() -> {}));

        assertThat(tables(database)).isEmpty();
    }

    @Test
    void missingTableFailsTheStartupWithAStatementThatFixesIt() {
        ApplicationContextRunner strict = application
                .withBean(Work.class)
                .withPropertyValues(
                        "omnipaxos.database.initialize-schema=never", "omnipaxos.fencing.table-name=jobs.fences");
        jdbc.execute("create schema jobs");

        strict.run(context -> {
            StartupFault fault = fault(context);
            assertThat(fault.description()).contains("jobs.fences");
            assertThat(fault.action()).contains("initialize-schema=always", "io/omnipaxos/spring/jdbc/schema-h2.sql");
            jdbc.execute(fault.action().substring(fault.action().indexOf("CREATE")));
        });
        strict.run(context -> context.getBean(Work.class).fenced(() -> {}));

        assertThat(jdbc.queryForList("select token from jobs.fences", Long.class))
                .containsExactly(5L);
        jdbc.execute("alter table jobs.fences drop primary key");
        strict.run(context -> assertThat(fault(context).description()).contains("primary key"));
    }

    @Test
    void disabledNodeNeedsNoTable() {
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(OmniPaxosAutoConfiguration.class))
                .withPropertyValues("omnipaxos.enabled=false")
                .withBean(Work.class)
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void formatOfTheRowsIsFrozen() {
        application
                .withPropertyValues("spring.application.name=shop")
                .withBean(Work.class)
                .withBean(FakeLocks.class)
                .run(context -> {
                    Work work = context.getBean(Work.class);
                    work.fenced(
                            () -> work.exclusive(
                                    "Order-é",
                                    () -> assertThat(jdbc.query(
                                                    "select concat_ws('|', resource_id, scheduled_time, cluster_id, resource_kind, resource_name, token)"
                                                            + " from omnipaxos_fence",
                                                    (row, number) -> row.getString(1)))
                                            .containsExactlyInAnyOrder(
                                                    "ea20dc073d2bf110abec381334c470d435acb1affea4900e4eea8f6045d2eca6|0|omnipaxos|owner|shop|0",
                                                    "3be66f472df2ef5fc32388dbf228458e36c5e14a2e4c81156760f08ccaf2bdcb|0|omnipaxos|leader||5",
                                                    "ad5e881a36be496b772343e244908c6becb8e71d417c3563fbce359f18efca12|0|omnipaxos|lock|Order-\\u00e9|1")));
                });
    }

    @Test
    void clustersThatShareADatabaseDoNotFenceEachOther() {
        ApplicationContextRunner other = Applications.on(database, new FakeLeadership().lead(9))
                .withBean(Work.class)
                .withPropertyValues("omnipaxos.cluster-id=other");

        application
                .withBean(Work.class)
                .run(context -> other.run(second -> context.getBean(Work.class)
                        .fenced(() -> elsewhere(() -> second.getBean(Work.class).fenced(() -> {})))));

        assertThat(jdbc.queryForList("select token from omnipaxos_fence", Long.class))
                .containsExactlyInAnyOrder(5L, 9L);
    }

    @Test
    void propertyFencesAllMethodsAndLeavesThoseWithoutADatabaseAlone(CapturedOutput output) {
        application
                .withBean(Plain.class)
                .withPropertyValues("omnipaxos.fencing.all-methods=true")
                .run(context -> {
                    Plain plain = context.getBean(Plain.class);
                    plain.compute();
                    assertThat(jdbc.queryForList("select * from omnipaxos_fence"))
                            .isEmpty();
                    assertThat(output.getAll()).doesNotContain("WARN");

                    assertFenced(database, plain::transactional);
                });
    }

    @Test
    void propertyAcceptsAReactiveMethod(CapturedOutput output) {
        application
                .withBean(Publishing.class)
                .withPropertyValues("omnipaxos.fencing.all-methods=true")
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(output.getAll()).doesNotContain("WARN");
    }

    @Test
    void fencedClassAlsoFencesMethodsWithTheirOwnAnnotation() {
        application
                .withBean(FencedClass.class)
                .run(context -> assertFenced(database, context.getBean(FencedClass.class)::run));
    }

    @Test
    void chosenManagerUsesItsOwnDatabase() {
        DataSource orders = newDatabase();

        application
                .withBean(
                        "orders",
                        PlatformTransactionManager.class,
                        () -> new JdbcTransactionManager(new LazyConnectionDataSourceProxy(orders)))
                .withBean(Orders.class)
                .run(context -> {
                    assertThat(tables(orders)).containsExactly("OMNIPAXOS_FENCE");
                    assertFenced(orders, context.getBean(Orders.class)::run);
                });

        assertThat(tables(database)).isEmpty();
    }

    @Test
    void databaseThatIsOnlyReadNeedsNoTable(CapturedOutput output) {
        jdbc.execute(SqlDialect.H2.createTable(FencingSettings.DEFAULT_TABLE));
        JdbcTransactionManager reports = new JdbcTransactionManager(newDatabase());

        application
                .withBean("reports", PlatformTransactionManager.class, () -> reports)
                .withBean(Work.class)
                .withPropertyValues("omnipaxos.fencing.initialize-schema=never")
                .run(context -> context.getBean(Work.class).fenced(() -> {
                    TransactionTemplate template = new TransactionTemplate(reports);
                    assertThatIllegalStateException()
                            .isThrownBy(() -> template.execute(status -> true))
                            .withMessageContaining("CREATE TABLE");
                    template.setReadOnly(true);
                    assertThat(template.<Boolean>execute(status -> true)).isTrue();
                }));

        assertThat(output.getAll()).contains("manager 'reports' is not fenced");
    }

    @Test
    void eachTenantOfARoutingDataSourceIsFenced() {
        DataSource second = newDatabase();
        AtomicReference<String> tenant = new AtomicReference<>();
        AbstractRoutingDataSource routing = new AbstractRoutingDataSource() {
            @Override
            protected Object determineCurrentLookupKey() {
                return tenant.get();
            }
        };
        routing.setTargetDataSources(Map.of("first", database, "second", second));
        routing.afterPropertiesSet();
        LazyConnectionDataSourceProxy lazy = new LazyConnectionDataSourceProxy();
        lazy.setTargetDataSource(routing);

        Applications.on(lazy, leadership).withBean(Work.class).run(context -> {
            Work work = context.getBean(Work.class);
            TransactionTemplate template = new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
            work.withoutTransaction(() -> {
                tenant.set("first");
                template.execute(status -> true);
                tenant.set("second");
                template.execute(status -> true);
                assertThatExceptionOfType(StaleTokenException.class)
                        .isThrownBy(() -> template.execute(status -> tenant.getAndSet("first")))
                        .withMessageContaining("Select the tenant before the transaction");
            });
            tenant.set("second");
            assertFenced(second, work::fenced);
        });
    }

    @Test
    void lockThatEndsOnAnotherThreadKeepsItsRowForTheCallersTransaction() {
        application.withBean(Deferred.class).withBean(FakeLocks.class).run(context -> {
            CompletableFuture<Void> work = new CompletableFuture<>();
            new TransactionTemplate(context.getBean(PlatformTransactionManager.class)).executeWithoutResult(status -> {
                CompletableFuture<Void> result = context.getBean(Deferred.class).run(work);
                elsewhere(() -> work.complete(null));
                result.join();
            });
        });

        assertThat(jdbc.queryForList("select * from omnipaxos_fence")).isEmpty();
    }

    @Test
    void transactionOfAManagerThatIsNoBeanIsRefused() {
        application
                .withBean(Work.class)
                .run(context -> assertThatExceptionOfType(IllegalTransactionStateException.class)
                        .isThrownBy(() -> new TransactionTemplate(new JdbcTransactionManager(database))
                                .executeWithoutResult(
                                        status -> context.getBean(Work.class).fenced(() -> {})))
                        .withMessageContaining("Declare the manager as a bean"));
    }

    @Test
    void managerWithoutADataSourceFailsTheStartupOrWarnsOnce(CapturedOutput output) {
        ApplicationContextRunner both = application.withBean("orders", OtherResource.class);

        both.withBean(Orders.class)
                .run(context -> assertThat(fault(context).description())
                        .contains("Orders.run()", "OtherResource has no DataSource"));
        Applications.withoutManager(leadership)
                .withBean(Untransacted.class)
                .run(context ->
                        assertThat(fault(context).description()).contains("no JDBC or JPA transaction manager"));
        both.withBean(Work.class)
                .run(context -> context.getBean(Work.class).fenced(() -> {
                    TransactionTemplate template = new TransactionTemplate(context.getBean(OtherResource.class));
                    template.execute(status -> true);
                    template.execute(status -> true);
                }));

        assertThat(output.getAll()).containsOnlyOnce("manager 'orders' is not fenced");
    }

    @Test
    @Tag("long")
    void unsupportedDatabaseFailsTheStartup() {
        DataSource other = new DelegatingDataSource(database) {
            @Override
            public Connection getConnection() throws SQLException {
                DatabaseMetaData metaData = mock(DatabaseMetaData.class);
                doReturn("Oracle").when(metaData).getDatabaseProductName();
                Connection connection = mock(Connection.class, delegatesTo(super.getConnection()));
                doReturn(metaData).when(connection).getMetaData();
                return connection;
            }
        };

        Applications.on(other, leadership)
                .withBean(Untransacted.class)
                .run(context -> assertThat(fault(context).description()).contains("but not Oracle"));
    }

    @Test
    void reactiveMethodFailsTheStartup() {
        application
                .withBean(Reactive.class)
                .run(context -> assertThat(fault(context).description()).contains("Reactive.run()", "reactive"));
    }

    /** A successor raises the row while the method runs. */
    private static void assertFenced(DataSource dataSource, Consumer<Runnable> method) {
        assertThatExceptionOfType(StaleTokenException.class)
                .isThrownBy(() -> method.accept(() ->
                        elsewhere(() -> new JdbcTemplate(dataSource).update("update omnipaxos_fence set token = 6"))));
    }

    private static void elsewhere(Runnable task) {
        CompletableFuture.runAsync(task, command -> new Thread(command).start()).join();
    }

    private static StartupFault fault(AssertableApplicationContext context) {
        assertThat(context).getFailure().isInstanceOf(OmniPaxosStartupException.class);
        List<StartupFault> faults = ((OmniPaxosStartupException) context.getStartupFailure()).faults();
        assertThat(faults).hasSize(1);
        return faults.get(0);
    }

    private static DataSource newDatabase() {
        return new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=60");
    }

    private static List<String> tables(DataSource dataSource) {
        return new JdbcTemplate(dataSource)
                .queryForList(
                        "select table_name from information_schema.tables where table_schema = 'PUBLIC'", String.class);
    }

    static class Plain {

        @LeaderOnly
        public void compute() {}

        @LeaderOnly
        @Transactional
        public void transactional(Runnable body) {
            body.run();
        }
    }

    static class Publishing {

        @LeaderOnly
        public Mono<Void> run() {
            return Mono.empty();
        }
    }

    static class Reactive {

        @LeaderOnly(fenced = true)
        public Mono<Void> run() {
            return Mono.empty();
        }
    }

    @LeaderOnly(fenced = true)
    static class FencedClass {

        @LeaderOnly(otherwise = LeaderOnly.Otherwise.SKIP)
        @Transactional
        public void run(Runnable body) {
            body.run();
        }
    }

    static class Untransacted {

        @LeaderOnly(fenced = true)
        public void run(JdbcTemplate jdbc) {
            jdbc.update("delete from mail");
        }
    }

    static class Orders {

        @LeaderOnly(fenced = true)
        @Transactional("orders")
        public void run(Runnable body) {
            body.run();
        }
    }

    static class Deferred {

        @Exclusive(fenced = true)
        public CompletableFuture<Void> run(CompletableFuture<Void> work) {
            return work;
        }
    }

    /** Like the managers for JTA, Kafka or MongoDB. */
    @SuppressWarnings("serial")
    static class OtherResource extends AbstractPlatformTransactionManager {

        @Override
        protected Object doGetTransaction() {
            return this;
        }

        @Override
        protected void doBegin(Object transaction, TransactionDefinition definition) {}

        @Override
        protected void doCommit(DefaultTransactionStatus status) {}

        @Override
        protected void doRollback(DefaultTransactionStatus status) {}
    }
}
