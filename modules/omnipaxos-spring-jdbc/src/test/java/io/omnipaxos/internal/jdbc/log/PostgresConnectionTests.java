package io.omnipaxos.internal.jdbc.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.zaxxer.hikari.HikariDataSource;
import io.omnipaxos.fixtures.DatabaseServer;
import io.omnipaxos.fixtures.PgBouncer;
import io.omnipaxos.fixtures.PostgresServer;
import io.omnipaxos.fixtures.Relay;
import io.omnipaxos.internal.log.database.DatabaseException;
import io.omnipaxos.internal.log.database.LogTables;
import io.omnipaxos.internal.log.database.LogTables.LogRow;
import io.omnipaxos.internal.log.database.LogTables.SessionRow;
import io.omnipaxos.spring.OmniPaxosStartupException;
import io.omnipaxos.spring.jdbc.SchemaInitialization;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** Runs on Debian's PostgreSQL, or the {@code postgres} program that {@code POSTGRES_SERVER} names. */
class PostgresConnectionTests extends ConnectionContract {

    private static final String WAITING_FOR_THE_STANDBY = "FROM pg_stat_activity WHERE wait_event = 'SyncRep'";

    @RegisterExtension
    static final PostgresServer SERVER = new PostgresServer();

    @Override
    DatabaseServer server() {
        return SERVER;
    }

    @Override
    String dropKey(String table) {
        return "ALTER TABLE " + prefix + table + " DROP CONSTRAINT " + prefix + table + "_pkey";
    }

    @Override
    String makeSessionReadOnly() {
        return "SET SESSION CHARACTERISTICS AS TRANSACTION READ ONLY";
    }

    @Override
    void useSchema(Connection connection, String schema) throws SQLException {
        connection.setSchema(schema);
    }

    @Override
    int runningStatements() {
        return SERVER.query("SELECT pid FROM pg_stat_activity WHERE wait_event_type = 'Lock' AND query LIKE '%" + prefix
                        + "%'")
                .size();
    }

    private HikariDataSource poolWith(String initialization) {
        HikariDataSource pool = hikari(SERVER.port(), 2);
        pool.setConnectionInitSql(initialization);
        return pool;
    }

    /** Makes commits wait for a standby that does not exist. */
    private void loseSynchronousStandby() {
        closeLater((AutoCloseable) () -> requireStandby(""));
        requireStandby("absent");
    }

    /** The checkpointer applies the setting, and it does so before it completes a later checkpoint. */
    private static void requireStandby(String name) {
        SERVER.set("synchronous_standby_names", name);
        await().until(() -> SERVER.query("SHOW synchronous_standby_names").contains(name));
        SERVER.execute("CHECKPOINT");
    }

    @ParameterizedTest
    @ValueSource(strings = {"on", "local", "off"})
    void commitThatTheStandbyDoesNotConfirmFailsAlthoughItIsVisible(String setting) {
        LogTables tables = connect(poolWith("SET synchronous_commit = " + setting), LEASE);
        loseSynchronousStandby();

        assertThatExceptionOfType(DatabaseException.class)
                .isThrownBy(() -> tables.insertRow(new LogRow(1, 1, new byte[1])));

        await().until(() -> SERVER.query("SELECT 1 FROM " + prefix + "log").size() == 1);
        assertThat(SERVER.query("SELECT pid " + WAITING_FOR_THE_STANDBY)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"notice", "error"})
    void waitForTheStandbyThatAnAdministratorCancelsFails(String messageLevel) {
        LogTables tables = connect(poolWith("SET client_min_messages = " + messageLevel), LONG_LEASE);
        tables.insertSession(new SessionRow(1, 2, 3));
        loseSynchronousStandby();

        for (Runnable write : List.<Runnable>of(
                () -> tables.renewSession(1, 4), () -> tables.insertRow(new LogRow(1, 1, new byte[1])))) {
            CompletableFuture<Void> result = CompletableFuture.runAsync(write, task -> new Thread(task).start());
            await().until(() -> !SERVER.query("SELECT pg_cancel_backend(pid) " + WAITING_FOR_THE_STANDBY)
                    .isEmpty());

            assertThatExceptionOfType(RuntimeException.class)
                    .isThrownBy(result::join)
                    .withMessageContaining("may not be durable");
        }
    }

    @Test
    void deferredWriteCommitsBeforeItsPollAndFailsItIfTheStandbyDoesNotConfirm() {
        JdbcLogTables tables = (JdbcLogTables) connect(poolWith("SET client_min_messages = error"), LONG_LEASE);
        tables.insertSession(new SessionRow(1, 2, 3));
        AtomicLong counter = new AtomicLong(2);
        Callable<Boolean> isDeferred = () -> {
            tables.deferWrites();
            tables.renewSession(1, counter.incrementAndGet());
            return !SERVER.query("SELECT renewal_counter FROM " + prefix + "session")
                    .contains(counter.toString());
        };
        await().pollInSameThread().until(isDeferred);
        assertThat(CompletableFuture.supplyAsync(() -> tables.poll(0, 1), task -> new Thread(task).start())
                        .join()
                        .sessions()
                        .get(1L)
                        .counter())
                .isLessThan(counter.get());
        assertThat(tables.poll(0, 1).sessions().get(1L).counter()).isEqualTo(counter.get());

        await().pollInSameThread().until(isDeferred);
        loseSynchronousStandby();
        String cancel = "SELECT pg_cancel_backend(pid) " + WAITING_FOR_THE_STANDBY + " AND query LIKE 'COMMIT%'";
        CompletableFuture<Void> cancelled = CompletableFuture.runAsync(
                () -> await().until(() -> !SERVER.query(cancel).isEmpty()), task -> new Thread(task).start());

        assertThatExceptionOfType(DatabaseException.class)
                .isThrownBy(() -> tables.poll(0, 1))
                .withMessageContaining("may not be durable");
        cancelled.join();
    }

    @Test
    void commitsAreFlushedAlthoughTheSessionDisablesThat() {
        LogTables tables = connect(poolWith("SET synchronous_commit = off"), LONG_LEASE);
        // A deferred trigger runs at the commit. Its warning says nothing about durability.
        SERVER.execute(
                "CREATE TABLE " + prefix + "levels (level text)",
                "CREATE FUNCTION " + prefix + "record() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO "
                        + prefix
                        + "levels VALUES (current_setting('synchronous_commit')); RAISE WARNING 'recorded'; RETURN NULL; END $$",
                "CREATE CONSTRAINT TRIGGER record AFTER INSERT OR UPDATE ON " + prefix
                        + "session INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION " + prefix + "record()");

        tables.insertSession(new SessionRow(1, 2, 3));
        tables.renewSession(1, 4);

        assertThat(SERVER.query("SELECT level FROM " + prefix + "levels")).containsExactly("on", "on");
    }

    @Test
    void directConnectionReusesThePlanOfAPollUntilTheLogHasGrown() throws SQLException {
        Connection connection = closeLater(SERVER.connect());
        LogTables tables = connect(new SingleConnectionDataSource(connection, true), LONG_LEASE);
        SERVER.execute("VACUUM ANALYZE " + prefix + "log");
        IntStream.range(0, 20).forEach(poll -> tables.poll(0, 1000));
        List<String> reused = Queries.firstColumn(
                connection,
                "SELECT name FROM pg_prepared_statements WHERE generic_plans > 0 AND statement LIKE 'SELECT 1, log_position%'");
        assertThat(reused).hasSize(1);
        String explain = "EXPLAIN EXECUTE \"" + reused.get(0) + "\"('a', 4000, 5000, 'a', 4000, 'a', 'a')";
        String fullScan = "Seq Scan on " + prefix + "log";

        SERVER.execute("ALTER TABLE " + prefix + "log SET (autovacuum_enabled = off)");
        assertThat(Queries.firstColumn(connection, explain)).anyMatch(line -> line.contains(fullScan));
        SERVER.execute("INSERT INTO " + prefix + "log SELECT 'a', n, n, 'x' FROM generate_series(1, 5000) n");
        assertThat(tables.poll(0, 1000).rows()).hasSize(999);
        tables.poll(4000, 5000);

        assertThat(Queries.firstColumn(connection, explain)).noneMatch(line -> line.contains(fullScan));
    }

    private LogTables listening(DataSource dataSource, String cluster, Runnable task) {
        LogTables tables = closeLater(database(dataSource).open(cluster, "app", false, true, LONG_LEASE));
        tables.onPollRequest(task);
        tables.insertCluster(CLUSTER);
        return tables;
    }

    /** The first requests may precede the subscription. */
    private static void requestPollsUntilReceived(LogTables sender, AtomicLong received) {
        long before = received.get();
        await().until(() -> {
            sender.requestPolls();
            return received.get() > before;
        });
    }

    @Test
    void requestToPollReachesOnlyTheReplicasOfItsClusterAndCostsThemNoStatement() {
        AtomicLong received = new AtomicLong();
        AtomicLong receivedByOther = new AtomicLong();
        LogTables other = listening(hikari(SERVER.port(), 2), "b", receivedByOther::incrementAndGet);
        HikariDataSource pool = hikari(SERVER.port(), 1);
        pool.addDataSourceProperty("ApplicationName", prefix);
        listening(pool, "a", received::incrementAndGet);
        LogTables sender = connect(hikari(SERVER.port(), 2), LONG_LEASE);
        requestPollsUntilReceived(sender, received);
        String started = "SELECT query_start FROM pg_stat_activity WHERE application_name = '" + prefix + "'";
        List<String> lastStatement = SERVER.query(started);

        for (int request = 0; request < 3; request++) {
            requestPollsUntilReceived(sender, received);
        }

        assertThat(SERVER.query(started)).hasSize(1).isEqualTo(lastStatement);
        assertThat(receivedByOther).hasValue(0);
        requestPollsUntilReceived(other, receivedByOther);
    }

    @Test
    void notificationsOfTheApplicationAreNoRequestsToPoll() throws SQLException {
        Connection connection = closeLater(SERVER.connect());
        AtomicLong received = new AtomicLong();
        PollRequests.Subscription subscription =
                new PollRequests(prefix, received::incrementAndGet).new Subscription(connection);

        Queries.execute(connection, "LISTEN orders; NOTIFY orders");
        subscription.receive(true);
        assertThat(received).hasValue(0);

        Queries.execute(connection, "NOTIFY orders; NOTIFY " + prefix);
        subscription.receive(true);
        assertThat(received).hasValue(1);
    }

    @Test
    void refusedRequestToPollKeepsTheConnection() throws SQLException {
        Connection connection = closeLater(SERVER.connect());
        // Hides the server's function from this connection only.
        SERVER.execute(
                "CREATE SCHEMA " + prefix,
                "CREATE FUNCTION " + prefix
                        + ".pg_notify(text, text) RETURNS void LANGUAGE plpgsql AS $$ BEGIN RAISE insufficient_privilege; END $$");
        Queries.execute(connection, "SET search_path = " + prefix + ", pg_catalog");
        LogTables tables = connect(new SingleConnectionDataSource(connection, true), LONG_LEASE);

        tables.requestPolls();

        assertThat(tables.readCluster()).isEqualTo(CLUSTER);
        tables.close();
        assertThat(connection.isClosed()).isFalse();
    }

    @Test
    void replacementOfAConnectionListensToo() {
        AtomicLong received = new AtomicLong();
        Relay relay = closeLater(new Relay(SERVER.port()));
        LogTables tables = listening(hikari(relay.port(), 2), "a", received::incrementAndGet);

        relay.resetConnections();
        tables.requestPolls();

        await().ignoreException(DatabaseException.class).until(tables::readCluster, CLUSTER::equals);
        requestPollsUntilReceived(tables, received);
    }

    @Test
    void returnedConnectionNoLongerListens() throws SQLException {
        AtomicLong received = new AtomicLong();
        HikariDataSource pool = hikari(SERVER.port(), 1);
        LogTables tables = listening(pool, "a", received::incrementAndGet);
        requestPollsUntilReceived(tables, received);
        tables.requestPolls();

        tables.close();

        try (Connection connection = pool.getConnection()) {
            assertThat(Queries.firstColumn(connection, "SELECT pg_listening_channels()"))
                    .isEmpty();
            assertThat(connection.unwrap(PGConnection.class).getNotifications()).isEmpty();
        }
    }

    @Test
    void replicaBehindPgBouncerRequestsPollsButDoesNotListen() throws SQLException {
        PgBouncer bouncer = closeLater(new PgBouncer(SERVER, "default_pool_size = 1"));
        assumeTrue(bouncer.isInstalled(), "PgBouncer is not installed");
        bouncer.create();
        AtomicLong received = new AtomicLong();
        listening(hikari(SERVER.port(), 2), "a", received::incrementAndGet);
        HikariDataSource pool = hikari(bouncer.port(), 2);

        requestPollsUntilReceived(listening(pool, "a", () -> {}), received);

        try (Connection connection = pool.getConnection()) {
            assertThat(Queries.firstColumn(connection, "SELECT pg_listening_channels()"))
                    .isEmpty();
        }
    }

    @Test
    void replicasShareOneServerConnectionBehindPgBouncer() {
        PgBouncer bouncer = closeLater(new PgBouncer(SERVER, "default_pool_size = 1"));
        assumeTrue(bouncer.isInstalled(), "PgBouncer is not installed");
        bouncer.create();
        LogTables first = connect(hikari(bouncer.port(), 2), LONG_LEASE);
        LogTables second = connect(hikari(bouncer.port(), 2), LONG_LEASE);

        for (long position = 1; position <= 20; position++) {
            first.insertRow(new LogRow(position, position, new byte[1]));

            assertThat(second.poll(position, position).anchorChecksum()).isEqualTo(position);
        }
    }

    @Test
    void replacementComesFromTheDataSourceIfOnlyItsConnectionsHaveThePermissions() {
        SERVER.execute("CREATE USER " + prefix + " NOINHERIT IN ROLE " + SERVER.administrator());
        Relay relay = closeLater(new Relay(SERVER.port()));
        HikariDataSource pool = hikari(relay.port(), 2);
        pool.setJdbcUrl(SERVER.url(relay.port(), prefix));
        LogTables tables = connect(
                preparing(pool, connection -> execute(connection, "SET ROLE " + SERVER.administrator())), LONG_LEASE);

        relay.resetConnections();

        assertThat(failuresUntilSuccess(() -> tables.insertCluster(CLUSTER), 10))
                .isBetween(2, 6);
    }

    @Test
    void settingsThatChangeBinaryValuesFailTheStartup() {
        HikariDataSource pool = poolWith("SET standard_conforming_strings = off");
        pool.addDataSourceProperty("preferQueryMode", "simple");

        assertThatExceptionOfType(OmniPaxosStartupException.class)
                .isThrownBy(() -> database(pool))
                .withMessageContaining("Binary values change");
    }

    @Test
    void writeThatAVanishedReplicaNeverCommittedIsEndedButOtherSessionsAreNot() throws IOException {
        LogTables tables = connect(unpooled(SERVER.port()), LEASE);
        SERVER.execute(
                "INSERT INTO " + prefix + "session VALUES ('a', 1, 2, 3)", "CREATE TABLE own_" + prefix + " (n int)");
        for (String sql : List.of(
                "UPDATE \"public\"." + prefix + "session SET renewal_counter = 4",
                "INSERT INTO own_" + prefix + " VALUES (1)")) {
            closeLater(new UnfinishedStatement(SERVER.port(), SERVER.administrator(), sql));
        }
        String unfinished =
                "SELECT query FROM pg_stat_activity WHERE wait_event = 'ClientRead' AND backend_xid IS NOT NULL";
        await().until(() -> SERVER.query(unfinished).size() == 2);

        assertThat(failuresUntilSuccess(() -> tables.deleteSession(1, 2), 4)).isBetween(1, 4);

        assertThat(SERVER.query("SELECT session_id FROM " + prefix + "session")).isEmpty();
        assertThat(SERVER.query(unfinished)).singleElement().asString().contains("own_");
    }

    @Test
    void returnedConnectionKeepsTheSchemaThatItsPoolHasNotCommitted() throws SQLException {
        SERVER.execute("CREATE SCHEMA " + prefix);
        HikariDataSource pool = hikari(SERVER.port(), 1);
        pool.setAutoCommit(false);
        pool.setSchema(prefix);
        LogDatabase database = database(pool);
        pool.getHikariPoolMXBean().softEvictConnections();

        try (LogTables tables = database.open("a", "app", false, true, LONG_LEASE)) {
            tables.insertCluster(CLUSTER);
        }

        try (Connection connection = pool.getConnection()) {
            assertThat(connection.getSchema()).isEqualTo(prefix);
        }
    }

    @Test
    void schemaThatNeedsQuotesIsNotOfferedAsAPrefix() {
        String schema = "\"my-" + prefix + "\"";
        SERVER.execute("CREATE SCHEMA " + schema);
        database(poolWith("SET search_path = " + schema));

        assertThatExceptionOfType(OmniPaxosStartupException.class)
                .isThrownBy(() -> new LogDatabase(unpooled(SERVER.port()), prefix, SchemaInitialization.NEVER, null))
                .satisfies(failure -> assertThat(failure.faults().get(0).action())
                        .contains("my-" + prefix, "the connection's default")
                        .doesNotContain("table-prefix"));
    }

    @Test
    void findsTheTablesLaterInTheSearchPathInASchemaThatNeedsQuotes() {
        String schema = "\"Shop-" + prefix + "\"";
        SERVER.execute("CREATE SCHEMA " + schema);
        connect(poolWith("SET search_path = " + schema), LONG_LEASE);

        LogDatabase database = database(poolWith("SET search_path = public, " + schema));

        assertThat(open(database, LONG_LEASE).readCluster()).isEqualTo(CLUSTER);
    }

    @Test
    void warnsAboutSettingsThatLoseCommits(CapturedOutput output) {
        database(unpooled(SERVER.port()));
        assertThat(output).doesNotContain("split brain", "not tested");

        SERVER.set("fsync", "off");
        closeLater((AutoCloseable) () -> SERVER.set("fsync", "on"));

        database(unpooled(SERVER.port()));

        assertThat(output).contains("Set fsync=on");
    }

    @Test
    void refusesAnUnloggedTable() {
        database(unpooled(SERVER.port()));
        SERVER.execute("ALTER TABLE " + prefix + "log SET UNLOGGED");

        assertThatThrownBy(() -> database(unpooled(SERVER.port()))).hasMessageContaining(prefix + "log is unlogged");
    }

    @Test
    void warnsAboutAServerThatIsOnlyCompatible(CapturedOutput output) {
        SERVER.execute(
                "CREATE SCHEMA " + prefix,
                "CREATE FUNCTION " + prefix
                        + ".version() RETURNS text LANGUAGE sql AS $$ SELECT 'CockroachDB CCL v25.1.0' $$");

        database(poolWith("SET search_path = " + prefix + ", pg_catalog"));

        assertThat(output).contains("not tested on this server (CockroachDB CCL v25.1.0)");
    }
}
