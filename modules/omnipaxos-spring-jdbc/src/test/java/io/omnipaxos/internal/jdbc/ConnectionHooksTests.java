package io.omnipaxos.internal.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.PooledConnection;
import org.apache.tomcat.jdbc.pool.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Each test runs in a transaction, whose commit must return the connection. */
class ConnectionHooksTests {

    private final DataSource pool = new DataSource();
    private final JdbcTransactionManager manager = new JdbcTransactionManager(pool);
    private final JdbcTemplate jdbc = new JdbcTemplate(pool);
    private final AtomicInteger calls = new AtomicInteger();
    private TransactionStatus transaction;
    private Connection original;
    private ConnectionHooks hooks;

    @BeforeEach
    void begin() {
        pool.setDriverClassName("org.h2.Driver");
        pool.setUrl("jdbc:h2:mem:");
        transaction = manager.getTransaction(TransactionDefinition.withDefaults());
        ConnectionHolder holder = (ConnectionHolder) TransactionSynchronizationManager.getResource(pool);
        original = holder.getConnection();
        hooks = new ConnectionHooks(holder, true);
    }

    @AfterEach
    void commit() {
        manager.commit(transaction);
        int active = pool.getActive();
        pool.close(true);
        assertThat(active).isZero();
    }

    @Test
    void actionIsRepeatedUntilItSucceeds() {
        hooks.beforeNextStatement(() -> {
            if (calls.incrementAndGet() == 1) {
                throw new SQLException("no connection");
            }
        });

        assertThatExceptionOfType(DataAccessException.class).isThrownBy(() -> jdbc.execute("select 1"));
        jdbc.execute("select 1");
        jdbc.execute("select 1");

        assertThat(calls).hasValue(2);
    }

    @Test
    void removalCancelsTheActionsAndRestoresTheConnection() {
        hooks.beforeNextStatement(calls::incrementAndGet);

        hooks.remove();
        jdbc.execute("select 1");

        assertThat(calls).hasValue(0);
        assertThat(DataSourceUtils.getConnection(pool)).isSameAs(original);
    }

    @Test
    void surplusReleasesDoNotCloseTheConnection() throws SQLException {
        hooks.watchFailures((failure, source) -> {});
        Connection observed = DataSourceUtils.getConnection(pool);

        DataSourceUtils.releaseConnection(original, pool);
        for (int i = 0; i < 3; i++) {
            DataSourceUtils.releaseConnection(observed, pool);
        }

        assertThat(original.isClosed()).isFalse();
    }

    @Test
    void proxyHasTheInterfacesOfThePool() {
        hooks.watchFailures((failure, source) -> {});

        assertThat(DataSourceUtils.getConnection(pool)).isNotSameAs(original).isInstanceOf(PooledConnection.class);
    }

    @Test
    void equalityIsSymmetric() {
        hooks.watchFailures((failure, source) -> {});
        Connection observed = DataSourceUtils.getConnection(pool);

        assertThat(observed.equals(original)).isEqualTo(original.equals(observed));
        assertThat(observed.equals(DataSourceUtils.getConnection(pool))).isTrue();
    }

    @Test
    void connectionThatIsInUseIsNotReplaced() {
        DataSourceUtils.getConnection(pool);

        hooks.watchFailures((failure, source) -> {});

        assertThat(DataSourceUtils.getConnection(pool)).isSameAs(original);
        assertThat(hooks.seesAllFailures()).isFalse();
    }

    @Test
    void failuresOfTheTargetConnectionAreNotSeen() {
        hooks.watchFailures((failure, source) -> {});
        assertThat(hooks.seesAllFailures()).isTrue();

        DataSourceUtils.getTargetConnection(DataSourceUtils.getConnection(pool));

        assertThat(hooks.seesAllFailures()).isFalse();
    }
}
