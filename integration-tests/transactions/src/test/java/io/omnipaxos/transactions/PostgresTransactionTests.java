package io.omnipaxos.transactions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.internal.jdbc.fencing.Fencing;
import io.omnipaxos.lock.FencedLock;
import io.omnipaxos.lock.FencedLocks;
import io.omnipaxos.transactions.Stack.Threads;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.hibernate.Hibernate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.task.VirtualThreadTaskExecutor;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.CannotCreateTransactionException;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.TransactionSystemException;
import org.springframework.transaction.TransactionTimedOutException;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** The library's callbacks leave the application's transaction as plain Spring would. */
@Tag("long")
@ExtendWith(Silence.class)
class PostgresTransactionTests {

    @RegisterExtension
    static final Database DATABASE = new Database(Database.Product.POSTGRESQL);

    private final long id = DATABASE.reserveIds();
    private Application application;
    private Guarded guarded;

    private void start(Access access, Pool pool) throws SQLException {
        Stack stack = new Stack(Work.JOINS_CALLER, access, pool, Threads.PLATFORM, Database.Product.POSTGRESQL);
        application = new Application(stack, DATABASE, Guarded.class);
        guarded = application.bean(Guarded.class);
    }

    @AfterEach
    void stop() {
        Access.TENANT.remove();
        Access.AFTER_INSERT.remove();
        if (application != null) {
            boolean hasAllConnections = application.hasReturnedAllConnections();
            application.close();
            assertThat(hasAllConnections)
                    .as("all connections are back in the pool")
                    .isTrue();
        }
    }

    private void insert(long row) {
        application.client.insert().accept(row);
    }

    private void insertForTenant() {
        Access.TENANT.set(Database.TENANT);
        insert(id);
    }

    @Test
    void noFailedCallOfAFencedLockDoesMoreHarmThanInPlainSpring() throws SQLException {
        FailureSweep.verify(
                new Stack(
                        Work.FENCED_LOCK,
                        Access.DELAYED_JPA,
                        Pool.HIKARI_WITHOUT_AUTO_COMMIT,
                        Threads.PLATFORM,
                        Database.Product.POSTGRESQL),
                DATABASE);
    }

    @ParameterizedTest
    @EnumSource(names = {"LAZY_PROXY_WITH_ROUTING", "DELAYED_JPA_WITH_ROUTING"})
    @SuppressWarnings("try")
    void theTenantCanBeSelectedAfterALock(Access access) throws SQLException {
        start(access, Pool.HIKARI);

        application.transactions.executeWithoutResult(status -> {
            try (FencedLock lock =
                    application.bean(FencedLocks.class).tryLock("key").orElseThrow()) {
                insertForTenant();
            }
        });

        assertThat(DATABASE.committed(Database.TENANT, id)).containsExactly(0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void behindALazyProxyTheTenantCanBeSelectedWithinAFencedMethod(boolean joins) throws SQLException {
        start(Access.LAZY_PROXY_WITH_ROUTING, Pool.HIKARI);

        callFenced(joins, this::insertForTenant);

        assertThat(DATABASE.committed(Database.TENANT, id)).containsExactly(0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void otherwiseOnlyATenantThatIsSelectedTooLateIsRefused(boolean joins) throws SQLException {
        start(Access.DELAYED_JPA_WITH_ROUTING, Pool.HIKARI);

        Access.TENANT.set(Database.TENANT);
        callFenced(joins, this::insertForTenant);
        assertThat(DATABASE.committed(Database.TENANT, id)).containsExactly(0);

        Access.TENANT.remove();
        DATABASE.server().execute("delete from tenant.booking");
        assertThatIllegalStateException()
                .isThrownBy(() -> callFenced(joins, this::insertForTenant))
                .withMessageContaining("Select the tenant before the transaction");
        assertThat(DATABASE.committed(Database.DEFAULT, id)).isEmpty();
    }

    @Test
    void aFencedCallAfterAVetoedCommitKeepsItsRows() throws SQLException {
        start(Access.JDBC_TEMPLATE, Pool.HIKARI);
        TransactionTemplate separate = new TransactionTemplate(application.client.manager());
        separate.setPropagationBehavior(TransactionTemplate.PROPAGATION_REQUIRES_NEW);
        Runnable inNewTransaction = () -> separate.executeWithoutResult(status -> guarded.fenced(() -> insert(id + 1)));

        vetoCommit(() -> guarded.fenced(() -> insert(id)), inNewTransaction);
        vetoCommit(() -> insert(id), () -> guarded.fenced(() -> insert(id + 2)));

        assertThat(DATABASE.committed(Database.DEFAULT, id)).containsExactly(1, 2);
    }

    @Test
    void aLockedCallAfterAJpaCommitContinuesWithTheSameEntities() throws SQLException {
        start(Access.JPA, Pool.HIKARI);
        Access.Booking first = new Access.Booking(id);

        application.transactions.executeWithoutResult(status -> {
            application.entities().persist(first);
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCommit() {
                    guarded.fenced(() -> {
                        assertThat(application.entities().contains(first)).isTrue();
                        insert(id + 1);
                    });
                }
            });
        });

        assertThat(DATABASE.committed(Database.DEFAULT, id)).containsExactly(0, 1);
    }

    @Test
    void aVetoedTransactionDoesNotCommitIfItsRollbackFails() throws SQLException {
        start(Access.JDBC_TEMPLATE, Pool.HIKARI);
        @SuppressWarnings("serial")
        var manager = new DataSourceTransactionManager(application.client.source()) {
            @Override
            protected void doRollback(DefaultTransactionStatus status) {
                throw new TransactionSystemException("The rollback has failed");
            }
        };
        Fencing.listenTo("failing", manager);
        application.transactions.setTransactionManager(manager);

        vetoCommit(() -> guarded.fenced(() -> insert(id)), () -> {});

        assertThat(DATABASE.committed(Database.DEFAULT, id)).isEmpty();
    }

    private void vetoCommit(Runnable statements, Runnable afterRollback) {
        assertThatException()
                .isThrownBy(() -> application.transactions.executeWithoutResult(status -> {
                    statements.run();
                    TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                        @Override
                        public void beforeCommit(boolean readOnly) {
                            throw new IllegalArgumentException("The validation has failed");
                        }

                        @Override
                        public void afterCompletion(int outcome) {
                            afterRollback.run();
                        }
                    });
                }))
                .satisfies(failure -> assertThat(NestedExceptionUtils.getMostSpecificCause(failure))
                        .hasMessageMatching("The (validation|rollback) has failed"));
    }

    private void callFenced(boolean joins, Runnable statements) {
        if (joins) {
            application.transactions.executeWithoutResult(status -> guarded.fenced(statements));
        } else {
            guarded.fenced(statements);
        }
    }

    @Test
    void aSuspendedTransactionCanConnectWithinOneThatHasNot() throws Exception {
        start(Access.DELAYED_JPA, Pool.HIKARI);
        DATABASE.server().execute("insert into app.booking values (" + id + ")");

        new VirtualThreadTaskExecutor()
                .submit(() -> guarded.locked(() -> {
                    Access.Booking lazy = application.entities().getReference(Access.Booking.class, id);
                    application.control().prepare(() -> Hibernate.initialize(lazy));
                    application.control().bookSeparately();
                    insert(id + 1);
                }))
                .get(1, TimeUnit.MINUTES);

        assertThat(DATABASE.committed(Database.DEFAULT, id)).containsExactly(0, 1);
    }

    @Test
    void runOnceWorkWithoutAStatementTakesNoConnection() throws SQLException {
        start(Access.DELAYED_JPA, Pool.HIKARI);
        Fault none = Fault.none();

        application.call(() -> {
            none.arm();
            guarded.once(() -> {});
        });

        assertThat(none.requests()).isEmpty();
    }

    @Test
    void runOnceWorkThatPostgresHasAbortedIsRolledBack() throws SQLException {
        start(Access.JPA, Pool.TOMCAT);
        JdbcTemplate jdbc = new JdbcTemplate(application.client.source());
        Runnable catching = () ->
                assertThatExceptionOfType(DataAccessException.class).isThrownBy(() -> jdbc.execute("select 1 / 0"));

        assertThatExceptionOfType(UnexpectedRollbackException.class).isThrownBy(() -> guarded.once(catching));

        jdbc.update("insert into booking values (?)", id);
        assertThat(DATABASE.committed(Database.DEFAULT, id)).containsExactly(0);
    }

    /** As when an entity listener gets no connection for a transaction of its own. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aTransactionExceptionInTheFlushIsRolledBack(boolean fenced) throws SQLException {
        start(Access.JPA, Pool.TOMCAT);
        Runnable statements = () -> {
            insert(id);
            insert(id + 1);
            Access.AFTER_INSERT.set(() -> {
                throw new CannotCreateTransactionException("No connection for the audit");
            });
        };
        Runnable call = fenced
                ? () -> guarded.fenced(statements)
                : () -> application.transactions.executeWithoutResult(status -> guarded.locked(statements));

        assertThatExceptionOfType(CannotCreateTransactionException.class).isThrownBy(call::run);

        Access.AFTER_INSERT.remove();
        application.transactions.executeWithoutResult(status -> insert(id + 2));
        assertThat(DATABASE.committed(Database.DEFAULT, id)).containsExactly(2);
    }

    /** Spring then skips the listeners and the rollback, or commits although the transaction is marked. */
    @ParameterizedTest
    @CsvSource({
        "JDBC_TEMPLATE, timeout",
        "JDBC_TEMPLATE, rollback",
        "JDBC_TEMPLATE, mark",
        "LAZY_PROXY, timeout",
        "JPA, mark"
    })
    void aFormerHolderDoesNotCommitWhateverASynchronizationDoes(Access access, String action) throws SQLException {
        start(access, Pool.HIKARI);
        Runnable statements = () -> {
            insert(id);
            DATABASE.server().execute("update " + application.fencingTable + " set token = token + 1");
            TransactionStatus status = TransactionAspectSupport.currentTransactionStatus();
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void beforeCommit(boolean readOnly) {
                    switch (action) {
                        case "timeout" -> throw new TransactionTimedOutException("The deadline has passed");
                        case "rollback" -> throw new UnexpectedRollbackException("An inner transaction has failed");
                        default -> status.setRollbackOnly();
                    }
                }
            });
        };

        assertThatException().isThrownBy(() -> guarded.fenced(statements));

        assertThat(DATABASE.committed(Database.DEFAULT, id)).isEmpty();
    }

    /** Spring skips its rollback after this exception, and restoring auto-commit would commit the row. */
    @ParameterizedTest
    @EnumSource
    void anUnverifiedTransactionDoesNotCommitIfTheLibrarysRollbackFails(Pool pool) throws SQLException {
        start(Access.JDBC_TEMPLATE, pool);

        // A pool can make other calls before the rollback.
        Fault fault = Fault.none();
        while (!"Connection.rollback".equals(fault.failedCall())) {
            fault = new Fault(Fault.Kind.PASSING, fault.position + 1);
            timeOutBeforeCommit(fault);
            assertThat(fault.failedCall()).isNotNull();
        }
        application.call(() -> guarded.fenced(() -> insert(id + 1)));

        assertThat(fault.callers()).contains("CommitGuard.rollBack");
        assertThat(DATABASE.committed(Database.DEFAULT, id)).containsExactly(1);
    }

    private void timeOutBeforeCommit(Fault afterwards) {
        Runnable statements = () -> {
            insert(id);
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void beforeCommit(boolean readOnly) {
                    afterwards.arm();
                    throw new TransactionTimedOutException("The deadline has passed");
                }
            });
        };
        application.call(() -> {
            assertThatExceptionOfType(TransactionTimedOutException.class).isThrownBy(() -> guarded.fenced(statements));
            Fault.disarm();
        });
    }

    @Test
    void otherListenersSeeTheEndOfEachTransactionThatTheySawBegin() throws SQLException {
        start(Access.JDBC_TEMPLATE, Pool.HIKARI);
        ConfigurableTransactionManager manager = (ConfigurableTransactionManager) application.client.manager();
        OpenTransactions first = new OpenTransactions();
        OpenTransactions last = new OpenTransactions();
        List<TransactionExecutionListener> listeners = new ArrayList<>(manager.getTransactionExecutionListeners());
        listeners.add(0, first);
        listeners.add(last);
        manager.setTransactionExecutionListeners(listeners);
        JdbcTemplate jdbc = new JdbcTemplate(application.client.source());

        application.call(() -> {
            new Fault(Fault.Kind.LASTING, 1).arm();
            assertThatException().isThrownBy(() -> guarded.fenced(() -> insert(id)));
        });
        assertThatExceptionOfType(UnexpectedRollbackException.class)
                .isThrownBy(
                        () -> guarded.once(() -> assertThatException().isThrownBy(() -> jdbc.execute("select 1 / 0"))));

        assertThat(first.begun).isEqualTo(2).isEqualTo(first.ended);
        assertThat(last.begun).isOne().isEqualTo(last.ended);
    }

    @Test
    void aTicketIsVerifiedBehindDruidsWall() throws SQLException {
        Stack stack = new Stack(
                Work.FENCED_LOCK,
                Access.JDBC_TEMPLATE,
                Pool.DRUID_WITH_WALL,
                Threads.PLATFORM,
                Database.Product.POSTGRESQL);
        application = new Application(stack, DATABASE, Guarded.class);
        guarded = application.bean(Guarded.class);
        String marks = "select token from " + application.fencingTable;
        AtomicBoolean usesTicket = new AtomicBoolean();
        Runnable look = () -> usesTicket.set(DATABASE.server().query(marks).isEmpty());
        await().atMost(Duration.ofMinutes(1)).until(() -> {
            guarded.fenced(look);
            return usesTicket.get();
        });

        callFenced(false, () -> insert(id));
        callFenced(true, () -> insert(id + 1));

        assertThat(DATABASE.committed(Database.DEFAULT, id)).containsExactly(0, 1);
    }

    @Test
    void aJobEndsTheTransactionOfAFormerHolderBehindDruidsWall() throws SQLException {
        Stack stack = new Stack(
                Work.FENCED_JOB,
                Access.JDBC_TEMPLATE,
                Pool.DRUID_WITH_WALL,
                Threads.PLATFORM,
                Database.Product.POSTGRESQL);
        application = new Application(stack, DATABASE);
        assertThat(application.runJob(() -> {})).isTrue();
        DATABASE.server().execute("update " + application.fencingTable + " set token = token - 1, incarnation = 65536");
        try (Connection former = DATABASE.server().connect()) {
            former.setClientInfo("ApplicationName", "app omnipaxos:000000000001");

            assertThat(application.runJob(() -> {})).isTrue();

            await().until(() -> !former.isValid(10));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"JPA", "DELAYED_JPA", "DELAYED_JPA_WITH_ROUTING"})
    void anInterruptOfAVirtualThreadEndsAnUnfencedStatement(Access access) throws SQLException {
        start(access, Pool.HIKARI);
        String waiting = "select pid from pg_stat_activity where wait_event_type = 'Lock'";
        try (Connection holder = DATABASE.server().connect()) {
            holder.setAutoCommit(false);
            holder.createStatement().execute("insert into app.booking values (" + id + ")");
            Future<?> call = new VirtualThreadTaskExecutor().submit(() -> guarded.locked(() -> insert(id)));
            await().until(() -> !DATABASE.server().query(waiting).isEmpty());

            call.cancel(true);

            await().until(() -> DATABASE.server().query(waiting).isEmpty());
        }
    }

    private static final class OpenTransactions implements TransactionExecutionListener {

        private int begun;
        private int ended;

        @Override
        public void beforeBegin(TransactionExecution transaction) {
            begun++;
        }

        @Override
        public void afterBegin(TransactionExecution transaction, Throwable failure) {
            ended += failure == null ? 0 : 1;
        }

        @Override
        public void afterRollback(TransactionExecution transaction, Throwable failure) {
            ended++;
        }
    }
}
