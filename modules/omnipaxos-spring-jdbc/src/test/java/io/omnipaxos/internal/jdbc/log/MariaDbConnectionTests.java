package io.omnipaxos.internal.jdbc.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import io.omnipaxos.fixtures.DatabaseServer;
import io.omnipaxos.fixtures.MariaDbServer;
import io.omnipaxos.fixtures.Relay;
import io.omnipaxos.internal.log.database.DatabaseException;
import io.omnipaxos.internal.log.database.LogTables;
import io.omnipaxos.internal.log.database.LogTables.LogRow;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.stream.LongStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Runs on Debian's MariaDB, or with MySQL's driver on the {@code mysqld} program that {@code MYSQL_SERVER} names. */
class MariaDbConnectionTests extends ConnectionContract {

    @RegisterExtension
    static final MariaDbServer SERVER = new MariaDbServer();

    @Override
    DatabaseServer server() {
        return SERVER;
    }

    @Override
    String dropKey(String table) {
        return "ALTER TABLE " + prefix + table + " DROP PRIMARY KEY";
    }

    @Override
    String makeSessionReadOnly() {
        return "SET SESSION TRANSACTION READ ONLY";
    }

    @Override
    void useSchema(Connection connection, String schema) throws SQLException {
        connection.setCatalog(schema);
    }

    @Override
    int runningStatements() {
        return SERVER.query("SELECT id FROM information_schema.processlist WHERE id <> CONNECTION_ID() AND info LIKE '%"
                        + prefix + "%'")
                .size();
    }

    @Test
    void writesAreCommittedAlthoughTheDriverMisjudgesAutoCommit() {
        LogTables observer = connect(unpooled(SERVER.port()), LONG_LEASE);
        String url = url(SERVER.port()).replace("mariadb", "mysql") + "&useLocalSessionState=true";
        LogDatabase database = database(
                preparing(new DriverManagerDataSource(url), connection -> execute(connection, "SET autocommit = 0")));

        open(database, LONG_LEASE).insertRow(new LogRow(1, 1, new byte[1]));

        assertThat(observer.poll(0, 2).rows()).containsOnlyKeys(1L);
    }

    @Test
    void pollIgnoresTheRowLimitOfTheSession() {
        DataSource limited =
                preparing(unpooled(SERVER.port()), connection -> execute(connection, "SET sql_select_limit = 10"));
        LogTables tables = connect(limited, LONG_LEASE);
        LongStream.rangeClosed(1, 20).forEach(position -> tables.insertRow(new LogRow(position, 1, new byte[1])));

        assertThat(tables.poll(0, 100).rows()).hasSize(20);
    }

    @Test
    void resultThatTheDriverTruncatesIsAFailure() {
        String url = url(SERVER.port()).replace("mariadb", "mysql") + "&maxRows=10";
        LogTables tables = connect(new DriverManagerDataSource(url), LONG_LEASE);
        LongStream.rangeClosed(1, 20).forEach(position -> tables.insertRow(new LogRow(position, 1, new byte[1])));

        assertThatExceptionOfType(DatabaseException.class)
                .isThrownBy(() -> tables.poll(0, 100))
                .withMessageContaining("row limit");
    }

    @Test
    void timeoutSendsNoKillThatCouldReachAnotherServer() {
        // A server of its own, because closing the pool of another test may send one.
        MariaDbServer server = closeLater(new MariaDbServer());
        server.create();
        Relay relay = closeLater(new Relay(server.port()));
        HikariDataSource pool = hikari(relay.port(), 2);
        LogTables tables = connect(pool, LEASE);
        String noKill = "SHOW GLOBAL STATUS WHERE Variable_name = 'Com_kill' AND Value = 0";

        relay.abandonConnections();
        assertThatExceptionOfType(DatabaseException.class).isThrownBy(tables::readCluster);
        await().until(() -> pool.getHikariPoolMXBean().getActiveConnections() == 0);

        assertThat(server.query(noKill)).hasSize(1);
        relay.resetConnections();
    }

    @Test
    void returnedConnectionHasItsFormerLockTimeouts() throws SQLException {
        HikariDataSource pool = hikari(SERVER.port(), 1);
        String query = "SELECT CONCAT(@@innodb_lock_wait_timeout, ' ', @@lock_wait_timeout)";

        connect(pool, LEASE).close();

        try (Connection connection = pool.getConnection()) {
            assertThat(Queries.firstColumn(connection, query)).isEqualTo(SERVER.query(query));
        }
    }

    @Test
    void warnsAboutSettingsThatLoseCommits(CapturedOutput output) {
        database(unpooled(SERVER.port()));
        assertThat(output).doesNotContain("split brain", "not tested");
        SERVER.execute("SET GLOBAL innodb_flush_log_at_trx_commit = 2");
        closeLater((AutoCloseable) () -> SERVER.execute("SET GLOBAL innodb_flush_log_at_trx_commit = 1"));

        database(unpooled(SERVER.port()));

        assertThat(output).contains("Set innodb_flush_log_at_trx_commit=1");
    }

    @Test
    void refusesATableThatIsNotTransactional() {
        database(unpooled(SERVER.port()));
        SERVER.execute("ALTER TABLE " + prefix + "log ENGINE=MyISAM");

        assertThatThrownBy(() -> database(unpooled(SERVER.port())))
                .hasMessageContaining(prefix + "log does not use InnoDB");
    }
}
