package io.omnipaxos.internal.jdbc.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnipaxos.fixtures.MariaDbServer;
import io.omnipaxos.fixtures.Relay;
import io.omnipaxos.internal.jdbc.SqlErrors;
import io.omnipaxos.internal.jdbc.fencing.protocol.FenceRows.Mark;
import io.omnipaxos.internal.jdbc.fencing.protocol.FencingSettings;
import io.omnipaxos.internal.jdbc.fencing.protocol.JdbcRows;
import io.omnipaxos.internal.jdbc.fencing.protocol.Resource;
import io.omnipaxos.internal.jdbc.fencing.protocol.SqlDialect;
import io.omnipaxos.spring.FakeLeadership;
import io.omnipaxos.spring.LockLostException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.concurrent.CompletableFuture;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** The database's address moves to another server, where the number of a session means nothing. */
@Tag("long")
@Timeout(120)
class MariaDbFailoverTests {

    @RegisterExtension
    static final MariaDbServer FORMER = new MariaDbServer();

    @RegisterExtension
    static final MariaDbServer NEXT = new MariaDbServer();

    private final Relay address = new Relay(FORMER.port());
    private final long earlierKills = kills();

    @AfterEach
    void close() {
        address.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"mariadb", "mariadb:sequential", "mysql"})
    void abortKillsNothingOnTheNextServer(String driver) {
        DataSource database = new DriverManagerDataSource(url(driver));
        String sleep = "select sleep(600) as `" + driver + "`";
        Applications.on(database, new FakeLeadership().lead(1))
                .withPropertyValues("omnipaxos.fencing.initialize-schema=always")
                .withBean(FakeLocks.class)
                .withBean(Work.class)
                .run(context -> {
                    CompletableFuture<Void> call = FencedTransactionContract.elsewhere(() -> context.getBean(Work.class)
                            .exclusive(driver, () -> {
                                JdbcTemplate jdbc = new JdbcTemplate(database);
                                jdbc.execute("select * from " + FencingSettings.DEFAULT_TABLE);
                                jdbc.execute(sleep);
                            }));
                    ServerTransactionContract.eventually()
                            .until(() -> FORMER.query("select info from information_schema.processlist")
                                    .contains(sleep));
                    address.abandonConnections();
                    address.retarget(NEXT.port());

                    context.getBean(FakeLocks.class).releaseByForce(driver);

                    ServerTransactionContract.eventually().until(call::isDone);
                    assertThatThrownBy(call::join).hasCauseInstanceOf(LockLostException.class);
                    assertThat(kills()).isEqualTo(earlierKills);
                });
    }

    @ParameterizedTest
    @ValueSource(strings = {"mariadb", "mysql"})
    void timeoutKillsNothingOnTheNextServer(String driver) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url(driver))) {
            JdbcRows rows = new JdbcRows(connection, SqlDialect.MYSQL, FencingSettings.DEFAULT_TABLE, 1);
            address.abandonConnections();
            address.retarget(NEXT.port());

            assertThatThrownBy(() -> rows.query("select 1", row -> true))
                    .isInstanceOfSatisfying(
                            SQLException.class,
                            failure -> assertThat(SqlErrors.isTimeout(failure)).isTrue());
        }

        assertThat(kills()).isEqualTo(earlierKills);
    }

    @Test
    void serverEndsTheReplacementOfALockedMark() throws SQLException {
        try (Connection connection = DriverManager.getConnection(url("mysql"));
                Connection blocker = FORMER.connect()) {
            JdbcRows rows = new JdbcRows(connection, SqlDialect.MYSQL, "marks", 1);
            Resource resource = Resource.of("shop", Resource.Kind.LOCK, "order");
            rows.create();
            rows.insert(resource, new Mark(1, 1));
            blocker.setAutoCommit(false);
            blocker.createStatement().execute("select * from marks for update");

            assertThatThrownBy(() -> rows.replace(resource, new Mark(1, 1), new Mark(2, 2)))
                    .hasMessageContaining("Lock wait timeout");
            assertThat(rows.query("select @@innodb_lock_wait_timeout", row -> row.getInt(1)))
                    .containsExactly(50);
        }
    }

    private String url(String driver) {
        return FORMER.url(address.port(), FORMER.administrator()).replaceFirst("mariadb|mysql", driver);
    }

    private static long kills() {
        return new JdbcTemplate(new DriverManagerDataSource(NEXT.url(NEXT.administrator())))
                .queryForObject("show global status like 'Com_kill'", (row, number) -> row.getLong(2));
    }
}
