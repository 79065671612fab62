package io.omnipaxos.internal.jdbc.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import io.omnipaxos.fixtures.DatabaseServer;
import io.omnipaxos.fixtures.Relay;
import io.omnipaxos.internal.log.database.DatabaseException;
import io.omnipaxos.internal.log.database.LogTables;
import io.omnipaxos.internal.log.database.LogTables.ClusterRow;
import io.omnipaxos.internal.log.database.LogTables.LogRow;
import io.omnipaxos.internal.log.database.LogTables.SessionRow;
import io.omnipaxos.internal.log.database.LogTables.SnapshotKey;
import io.omnipaxos.spring.OmniPaxosStartupException;
import io.omnipaxos.spring.jdbc.SchemaInitialization;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.apache.commons.dbcp2.BasicDataSource;
import org.assertj.core.api.ThrowingConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.datasource.AbstractDataSource;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.support.JdbcUtils;

/** How the statements of database mode behave with a real server, driver and pool. */
@Tag("long")
@Tag("gate")
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@ExtendWith(OutputCaptureExtension.class)
abstract class ConnectionContract {

    static final ClusterRow CLUSTER = new ClusterRow(7, SnapshotKey.NONE);

    /** Gives statements two seconds. */
    static final Duration LEASE = Duration.ofSeconds(5);

    /** No statement of a test times out by accident. */
    static final Duration LONG_LEASE = Duration.ofMinutes(2);

    final String prefix = "t" + UUID.randomUUID().toString().substring(0, 8) + "_";
    private final Deque<AutoCloseable> resources = new ArrayDeque<>();

    enum Pool {
        HIKARI,
        TOMCAT,
        DBCP,
        UNKNOWN
    }

    abstract DatabaseServer server();

    abstract String dropKey(String table);

    abstract String makeSessionReadOnly();

    abstract void useSchema(Connection connection, String schema) throws SQLException;

    /** Counts the statements on these tables that the server is still executing. */
    abstract int runningStatements();

    <T extends AutoCloseable> T closeLater(T resource) {
        resources.addFirst(resource);
        return resource;
    }

    @AfterEach
    void closeResources() throws Exception {
        for (AutoCloseable resource : resources) {
            resource.close();
        }
    }

    String url(int port) {
        return server().url(port, server().administrator());
    }

    DataSource unpooled(int port) {
        return new DriverManagerDataSource(url(port));
    }

    HikariDataSource hikari(int port, int size) {
        HikariDataSource pool = closeLater(new HikariDataSource());
        pool.setJdbcUrl(url(port));
        pool.setMaximumPoolSize(size);
        return pool;
    }

    private DataSource pool(Pool kind, int port, int size) {
        if (kind == Pool.HIKARI) {
            return hikari(port, size);
        }
        if (kind == Pool.UNKNOWN) {
            return opaque(pool(Pool.DBCP, port, size));
        }
        if (kind == Pool.DBCP) {
            BasicDataSource pool = closeLater(new BasicDataSource());
            pool.setUrl(url(port));
            pool.setMaxTotal(size);
            return pool;
        }
        org.apache.tomcat.jdbc.pool.DataSource pool = new org.apache.tomcat.jdbc.pool.DataSource();
        closeLater((AutoCloseable) pool::close);
        pool.setUrl(url(port));
        pool.setMaxActive(size);
        pool.setInitialSize(0);
        pool.setMinIdle(0);
        pool.setMaxIdle(size);
        return pool;
    }

    /** Hides the kind of a pool. */
    private static DataSource opaque(DataSource pool) {
        return new AbstractDataSource() {
            @Override
            public Connection getConnection() throws SQLException {
                return pool.getConnection();
            }

            @Override
            public Connection getConnection(String user, String password) throws SQLException {
                return pool.getConnection(user, password);
            }
        };
    }

    LogDatabase database(DataSource dataSource) {
        return new LogDatabase(dataSource, prefix, SchemaInitialization.ALWAYS, "a");
    }

    LogTables open(LogDatabase database, Duration lease) {
        return closeLater(database.open("a", "app", false, true, lease));
    }

    /** Returns tables that have a cluster and a connection. */
    LogTables connect(DataSource dataSource, Duration lease) {
        LogTables tables = open(database(dataSource), lease);
        await().ignoreException(DatabaseException.class).untilAsserted(() -> tables.insertCluster(CLUSTER));
        return tables;
    }

    private static void onEachConnection(DataSource pool, int count, ThrowingConsumer<Connection> action)
            throws SQLException {
        List<Connection> borrowed = new ArrayList<>();
        while (borrowed.size() < count) {
            borrowed.add(pool.getConnection());
        }
        borrowed.forEach(action);
        for (Connection connection : borrowed) {
            connection.close();
        }
    }

    static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    static int failuresUntilSuccess(Runnable statement, int limit) {
        int failures = 0;
        while (failures <= limit && catchThrowable(statement::run) != null) {
            failures++;
        }
        return failures;
    }

    private String createTenantWithTheSameTables() {
        server().execute("CREATE SCHEMA " + prefix);
        new LogDatabase(unpooled(server().port()), prefix + "." + prefix, SchemaInitialization.ALWAYS, null);
        return prefix;
    }

    @Test
    void noInsertSucceedsWithoutItsKey() {
        LogTables tables = connect(unpooled(server().port()), LONG_LEASE);
        server().execute(dropKey("cluster"), dropKey("log"), dropKey("session"), dropKey("snapshot"));

        assertThat(List.<Runnable>of(
                        () -> tables.insertCluster(CLUSTER),
                        () -> tables.insertRow(new LogRow(1, 1, new byte[1])),
                        () -> tables.insertSession(new SessionRow(1, 2, 3)),
                        () -> tables.insertPart(new SnapshotKey(1, 1), 0, new byte[1])))
                .allSatisfy(insert -> assertThatExceptionOfType(DatabaseException.class)
                        .isThrownBy(insert::run)
                        .withMessageContaining("ADD PRIMARY KEY"));
    }

    @ParameterizedTest
    @EnumSource
    void connectionThatWasLeftInATenantsSchemaReachesTheSameTables(Pool kind) throws SQLException {
        String tenant = createTenantWithTheSameTables();
        DataSource pool = pool(kind, server().port(), 2);
        LogDatabase database = database(pool);
        open(database(unpooled(server().port())), LONG_LEASE).insertCluster(CLUSTER);

        onEachConnection(pool, 2, connection -> useSchema(connection, tenant));

        assertThat(open(database, LONG_LEASE).readCluster()).isEqualTo(CLUSTER);
    }

    @ParameterizedTest
    @CsvSource({"HIKARI, false", "HIKARI, true", "TOMCAT, true", "DBCP, true"})
    void startupIgnoresASchemaThatInitializationLeftOnThePool(Pool kind, boolean clusterExists) throws SQLException {
        String tenant = createTenantWithTheSameTables();
        LogTables other = open(database(unpooled(server().port())), LONG_LEASE);
        if (clusterExists) {
            other.insertCluster(CLUSTER);
        }
        DataSource pool = pool(kind, server().port(), 2);
        onEachConnection(pool, 2, connection -> useSchema(connection, tenant));

        open(database(new LazyConnectionDataSourceProxy(pool)), LONG_LEASE).insertRow(new LogRow(1, 1, new byte[1]));

        assertThat(other.poll(0, 2).rows()).containsOnlyKeys(1L);
    }

    static DataSource preparing(DataSource pool, ThrowingConsumer<Connection> preparation) {
        return new DelegatingDataSource(pool) {
            @Override
            public Connection getConnection() throws SQLException {
                Connection connection = super.getConnection();
                preparation.accept(connection);
                return connection;
            }
        };
    }

    private LogTables tablesIn(String schema) {
        return open(
                new LogDatabase(unpooled(server().port()), schema + "." + prefix, SchemaInitialization.NEVER, null),
                LONG_LEASE);
    }

    @Test
    void startupKeepsTheSchemaThatAProxySetsOnEachConnectionOnlyIfItHasTheCluster() {
        String schema = createTenantWithTheSameTables();
        closeLater(database(unpooled(server().port())).open("other", "other", false, true, LONG_LEASE))
                .insertCluster(CLUSTER);
        DataSource proxy = preparing(hikari(server().port(), 2), connection -> useSchema(connection, schema));
        assertThatExceptionOfType(OmniPaxosStartupException.class)
                .isThrownBy(() -> database(proxy))
                .withMessageContaining("could choose differently");
        tablesIn(schema).insertCluster(CLUSTER);

        open(database(proxy), LONG_LEASE).insertRow(new LogRow(1, 1, new byte[1]));

        assertThat(tablesIn(schema).poll(0, 2).rows()).containsOnlyKeys(1L);
    }

    @Test
    void startupFailsIfTwoSchemasOfThePoolHaveTheCluster() {
        String schema = createTenantWithTheSameTables();
        tablesIn(schema).insertCluster(CLUSTER);
        connect(unpooled(server().port()), LONG_LEASE);
        DataSource proxy = preparing(hikari(server().port(), 2), connection -> useSchema(connection, schema));

        assertThatExceptionOfType(OmniPaxosStartupException.class)
                .isThrownBy(() -> database(proxy))
                .satisfies(
                        failure -> assertThat(failure.faults().get(0).action()).contains("table-prefix"));
    }

    @Test
    void transactionThatWasLeftOpenIsRolledBackAndHoldsBackNoWrite() {
        LogTables observer = connect(unpooled(server().port()), LONG_LEASE);
        AtomicBoolean leaveOpen = new AtomicBoolean();
        LogDatabase careless = database(preparing(unpooled(server().port()), connection -> {
            if (leaveOpen.get()) {
                execute(connection, "BEGIN");
                execute(connection, "INSERT INTO " + prefix + "log VALUES ('a', 2, 2, '')");
            }
        }));
        leaveOpen.set(true);

        open(careless, LONG_LEASE).insertRow(new LogRow(1, 1, new byte[1]));

        assertThat(observer.poll(0, 3).rows()).containsOnlyKeys(1L);
    }

    @Test
    void interruptedCallerKeepsTheConnection() {
        AtomicInteger borrowed = new AtomicInteger();
        LogTables tables =
                connect(preparing(unpooled(server().port()), connection -> borrowed.incrementAndGet()), LONG_LEASE);
        borrowed.set(0);

        Thread.currentThread().interrupt();
        ClusterRow found = tables.readCluster();

        assertThat(Thread.interrupted()).isTrue();
        assertThat(tables.readCluster()).isEqualTo(found).isEqualTo(CLUSTER);
        assertThat(borrowed).hasValue(0);
    }

    @Test
    void connectionsOfLateAttemptsReturnToThePool() throws SQLException {
        Relay relay = closeLater(new Relay(server().port()));
        BasicDataSource pool = (BasicDataSource) pool(Pool.DBCP, relay.port(), 2);
        AtomicInteger borrowed = new AtomicInteger();
        LogTables tables = connect(preparing(opaque(pool), connection -> borrowed.incrementAndGet()), LEASE);
        relay.resetConnections();
        assertThatExceptionOfType(DatabaseException.class).isThrownBy(tables::readCluster);
        Connection first = pool.getConnection();
        Connection second = pool.getConnection();
        borrowed.set(0);
        assertThat(failuresUntilSuccess(tables::readCluster, 1)).isEqualTo(2);

        first.close();
        await().ignoreException(DatabaseException.class).until(() -> CLUSTER.equals(tables.readCluster()));
        second.close();

        await().until(() -> borrowed.get() >= 2 && pool.getNumActive() == 1);
    }

    @ParameterizedTest
    @EnumSource
    void readOnlyConnectionsAreEvicted(Pool kind) throws SQLException {
        int size = 4;
        DataSource pool = pool(kind, server().port(), size);
        LogDatabase database = database(pool);
        onEachConnection(pool, size, connection -> execute(connection, makeSessionReadOnly()));
        LogTables tables = open(database, LONG_LEASE);

        int failures = failuresUntilSuccess(() -> tables.insertCluster(CLUSTER), 3 * size);

        // A pool without validation may hand out a closed connection once more.
        assertThat(failures).isBetween(1, kind == Pool.UNKNOWN ? 2 * size : 1);
        assertThat(tables.readCluster()).isEqualTo(CLUSTER);
    }

    @Test
    void readOnlyServerFailsTheStartupWithItsCause() {
        database(unpooled(server().port()));
        HikariDataSource pool = hikari(server().port(), 2);
        pool.setConnectionInitSql(makeSessionReadOnly());

        assertThatExceptionOfType(OmniPaxosStartupException.class)
                .isThrownBy(() -> database(pool))
                .satisfies(
                        failure -> assertThat(failure.faults().get(0).action()).contains("Connect to the primary"));
    }

    @ParameterizedTest
    @EnumSource(names = "UNKNOWN", mode = EnumSource.Mode.EXCLUDE)
    void replacementDoesNotWaitForAnExhaustedPool(Pool kind) throws SQLException {
        Relay relay = closeLater(new Relay(server().port()));
        DataSource pool = pool(kind, relay.port(), 2);
        LogTables tables = connect(new LazyConnectionDataSourceProxy(pool), LONG_LEASE);
        Connection first = pool.getConnection();
        relay.resetConnections();
        assertThatExceptionOfType(DatabaseException.class).isThrownBy(tables::readCluster);
        // This takes the place of the evicted connection.
        Connection second = pool.getConnection();

        assertThat(tables.readCluster()).isEqualTo(CLUSTER);
        JdbcUtils.closeConnection(first);
        JdbcUtils.closeConnection(second);
    }

    @Test
    void waitingForAnotherKindOfPoolNamesTheFixAndKeepsItsPlace() throws SQLException {
        Relay relay = closeLater(new Relay(server().port()));
        DataSource pool = pool(Pool.UNKNOWN, relay.port(), 1);
        LogTables tables = connect(pool, LEASE);
        relay.resetConnections();
        assertThatExceptionOfType(DatabaseException.class).isThrownBy(tables::readCluster);

        try (Connection onlyConnection = pool.getConnection()) {
            assertThat(onlyConnection.isValid(0)).isTrue();
            assertThatExceptionOfType(DatabaseException.class)
                    .isThrownBy(tables::readCluster)
                    .withMessageContaining("@OmniPaxosDataSource");
        }

        await().ignoreException(DatabaseException.class).until(() -> CLUSTER.equals(tables.readCluster()));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 12 << 20})
    void statementOnASilentConnectionEndsAndTheNextReconnects(int bytes) {
        Relay relay = closeLater(new Relay(server().port()));
        LogTables tables = connect(hikari(relay.port(), 2), LEASE);

        relay.abandonConnections();

        assertThatExceptionOfType(DatabaseException.class)
                .isThrownBy(() -> tables.insertRow(new LogRow(1, 1, new byte[bytes])))
                .withMessageContaining("within 2000 ms");
        await().ignoreException(DatabaseException.class).until(() -> CLUSTER.equals(tables.readCluster()));
        relay.resetConnections();
    }

    @Test
    void statementsEndAlthoughTheirCancellationHangs() {
        Relay relay = closeLater(new Relay(server().port()));
        LogTables tables = connect(unpooled(relay.port()), LEASE);

        relay.cut(Relay.Fault.HANG);

        assertThatExceptionOfType(DatabaseException.class)
                .isThrownBy(() -> tables.insertRow(new LogRow(1, 1, new byte[12 << 20])))
                .withMessageContaining("did not complete a statement");
        assertThatExceptionOfType(DatabaseException.class)
                .isThrownBy(tables::readCluster)
                .withMessageContaining("No connection to the database within");
        relay.mend();
        await().ignoreException(DatabaseException.class).until(() -> CLUSTER.equals(tables.readCluster()));
    }

    @Test
    void statementsThatTimedOutDoNotKeepWaitingOnTheServer() throws SQLException {
        LogTables tables = connect(unpooled(server().port()), LEASE);
        await().ignoreException(DatabaseException.class)
                .untilAsserted(() -> tables.insertSession(new SessionRow(1, 2, 3)));
        Connection blocker = closeLater(server().connect());
        blocker.setAutoCommit(false);
        execute(blocker, "UPDATE " + prefix + "session SET duration_nanos = 4");

        assertThat(failuresUntilSuccess(() -> tables.renewSession(1, 4), 1)).isEqualTo(2);

        await().until(() -> runningStatements() == 0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"READ_UNCOMMITTED", "REPEATABLE_READ", "SERIALIZABLE"})
    void losingARaceIsNoFailureAtAnyIsolationLevel(String level) throws SQLException {
        HikariDataSource pool = hikari(server().port(), 2);
        pool.setTransactionIsolation("TRANSACTION_" + level);
        LogTables tables = connect(pool, LONG_LEASE);
        Connection winner = closeLater(server().connect());
        winner.setAutoCommit(false);
        execute(winner, "INSERT INTO " + prefix + "log VALUES ('a', 1, 42, '')");
        assertThat(tables.poll(0, 2).rows()).isEmpty();

        CompletableFuture<Void> loser = CompletableFuture.runAsync(
                () -> tables.insertRow(new LogRow(1, 1, new byte[1])), task -> new Thread(task).start());
        await().until(() -> runningStatements() == 1);
        winner.commit();
        loser.join();

        assertThat(tables.poll(1, 2).anchorChecksum()).isEqualTo(42);
    }
}
