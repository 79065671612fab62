package io.omnipaxos.transactions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;

import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.transactions.Stack.Threads;
import java.sql.SQLException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionException;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.TransactionSystemException;
import org.springframework.transaction.TransactionTimedOutException;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** A fenced method joins an outer transaction while an inner one of another manager has suspended its synchronizations. */
@Tag("long")
@ExtendWith(Silence.class)
class TwoManagersTests {

    @RegisterExtension
    static final Database DATABASE = new Database(Database.Product.POSTGRESQL);

    private static Application application;
    private static Bookings bookings;
    private static DataSourceTransactionManager secondBean;
    private static TransactionException listenerFailure;

    private final long id = DATABASE.reserveIds();

    @BeforeAll
    static void start() throws SQLException {
        Stack stack = new Stack(
                Work.JOINS_CALLER, Access.JDBC_TEMPLATE, Pool.HIKARI, Threads.PLATFORM, Database.Product.POSTGRESQL);
        secondBean = newManager();
        secondBean.addListener(new TransactionExecutionListener() {
            @Override
            public void beforeCommit(TransactionExecution transaction) {
                if (listenerFailure != null) {
                    throw listenerFailure;
                }
            }
        });
        application = new Application(stack, DATABASE, Bookings.class, SecondManager.class);
        bookings = application.bean(Bookings.class);
        ((ConfigurableTransactionManager) application.client.manager())
                .addListener(new TransactionExecutionListener() {});
    }

    @AfterEach
    void nothingIsLeftBehind() {
        listenerFailure = null;
        assertThat(TransactionSynchronizationManager.getResourceMap()).isEmpty();
        assertThat(application.hasReturnedAllConnections()).isTrue();
    }

    @AfterAll
    static void stop() {
        application.close();
    }

    static Stream<TransactionException> failuresWithoutRollback() {
        return Stream.of(
                new TransactionTimedOutException("The deadline has passed"),
                new UnexpectedRollbackException("An inner transaction has failed"));
    }

    @ParameterizedTest
    @MethodSource("failuresWithoutRollback")
    void theOuterTransactionDoesNotCommitWithoutItsVerification(TransactionException failure) throws SQLException {
        Runnable statements = () -> {
            failBeforeCommit(failure);
            book(secondBean, false);
        };

        assertThatException()
                .isThrownBy(() -> bookings.inTransaction(statements))
                .isSameAs(failure);

        assertThat(DATABASE.committed(Database.DEFAULT, id)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"true, false", "true, true", "false, false", "false, true"})
    void theEndOfTheInnerTransactionLeavesTheOuterOneWhole(boolean isBean, boolean rollsBack) throws SQLException {
        bookings.inTransaction(() -> book(isBean ? secondBean : newManager(), rollsBack));

        assertThat(DATABASE.committed(Database.DEFAULT, id)).containsExactly(0, 1, 2);
    }

    @ParameterizedTest
    @MethodSource("failuresWithoutRollback")
    void aListenerThatFailsBeforeTheVerificationCommitsNothing(TransactionException failure) throws SQLException {
        listenerFailure = failure;
        JdbcTemplate jdbc = new JdbcTemplate(secondBean.getDataSource());

        assertThatException()
                .isThrownBy(() -> new TransactionTemplate(secondBean)
                        .executeWithoutResult(
                                status -> bookings.fenced(() -> jdbc.update("insert into booking values (?)", id))))
                .isSameAs(failure);

        assertThat(DATABASE.committed(Database.TENANT, id)).isEmpty();
    }

    @Test
    void anInnerManagerWithoutSynchronizationLeavesTheOuterTransactionWhole() throws SQLException {
        DataSourceTransactionManager inner = newManager();
        inner.setTransactionSynchronization(DataSourceTransactionManager.SYNCHRONIZATION_NEVER);

        bookings.inTransaction(() -> book(inner, false));

        assertThat(DATABASE.committed(Database.DEFAULT, id)).containsExactly(0, 1, 2);
    }

    @Test
    void aCommitThatTheInnerDatabaseRefusesLeavesTheOuterTransactionWhole() throws SQLException {
        DataSourceTransactionManager inner = newManager();
        Runnable violation = () -> new JdbcTemplate(inner.getDataSource())
                .execute(
                        "create temporary table item (id int unique initially deferred); insert into item values (1), (1)");

        bookings.inTransaction(() -> {
            insert(id);
            assertThatException()
                    .isThrownBy(() ->
                            new TransactionTemplate(inner).executeWithoutResult(status -> bookings.fenced(violation)))
                    .isInstanceOf(TransactionSystemException.class);
            insert(id + 1);
        });

        assertThat(DATABASE.committed(Database.DEFAULT, id)).containsExactly(0, 1);
    }

    @Test
    void aFailedCallbackOfAManagerThatIsNoBeanLeavesTheOuterTransactionWhole() throws SQLException {
        TransactionException failure = new TransactionTimedOutException("The deadline has passed");
        TransactionTemplate inner = new TransactionTemplate(newManager());
        Runnable statements = () -> {
            insert(id);
            assertThatException()
                    .isThrownBy(() ->
                            inner.executeWithoutResult(status -> bookings.fenced(() -> failBeforeCommit(failure))))
                    .isSameAs(failure);
            insert(id + 1);
        };

        bookings.inTransaction(statements);

        assertThat(DATABASE.committed(Database.DEFAULT, id)).containsExactly(0, 1);
    }

    private static void failBeforeCommit(TransactionException failure) {
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void beforeCommit(boolean readOnly) {
                throw failure;
            }
        });
    }

    /** Writes in the outer transaction before, during and after the inner one. */
    private void book(PlatformTransactionManager inner, boolean rollsBack) {
        insert(id);
        new TransactionTemplate(inner).executeWithoutResult(status -> {
            bookings.fenced(() -> insert(id + 1));
            if (rollsBack) {
                status.setRollbackOnly();
            }
        });
        insert(id + 2);
    }

    private static void insert(long row) {
        application.client.insert().accept(row);
    }

    private static DataSourceTransactionManager newManager() {
        return new DataSourceTransactionManager(new DriverManagerDataSource(DATABASE.url(Database.TENANT, true)));
    }

    static class SecondManager {

        @Bean(autowireCandidate = false)
        PlatformTransactionManager secondManager() {
            return secondBean;
        }
    }

    static class Bookings {

        @Transactional
        public void inTransaction(Runnable statements) {
            statements.run();
        }

        @LeaderOnly(fenced = true)
        @Transactional
        public void fenced(Runnable statements) {
            statements.run();
        }
    }
}
