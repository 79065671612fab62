package io.omnipaxos.internal.jdbc.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.omnipaxos.fixtures.PostgresServer;
import io.omnipaxos.internal.jdbc.log.LockingReplicas.Replica;
import io.omnipaxos.lock.LockException;
import io.omnipaxos.spring.state.ReplicatedMaps;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.jdbc.datasource.DelegatingDataSource;

/** The connections that the statements on tickets use if the application has a proxy around its pool. */
@Tag("long")
@Timeout(120)
class TicketConnectionsTests {

    @RegisterExtension
    static final PostgresServer SERVER = new PostgresServer();

    private final LockingReplicas replicas = new LockingReplicas(SERVER.url(SERVER.administrator()));
    private final HikariDataSource pool = new HikariDataSource();

    /** Prepares each connection with a statement. */
    static class Preparing extends DelegatingDataSource {

        private final String sql;

        Preparing(DataSource pool, String sql) {
            super(pool);
            this.sql = sql;
        }

        @Override
        public Connection getConnection() throws SQLException {
            Connection connection = super.getConnection();
            try (Statement statement = connection.createStatement()) {
                statement.execute(sql);
            }
            return connection;
        }
    }

    @AfterEach
    void stop() {
        replicas.close();
        pool.close();
    }

    @Test
    void statementsReturnToThePoolAfterTheTableWasMissing() {
        Replica replica = replicas.start(pool, target -> new Preparing(target, "SET application_name = 'proxy'"));
        replica.lock("first").close();
        execute("ALTER TABLE %1$sticket RENAME TO %1$sgone");
        assertThatThrownBy(() -> replica.tryLock("Aa")).hasCauseInstanceOf(LockException.class);
        execute("""
                ALTER TABLE %1$sgone RENAME TO %1$sticket;
                ALTER TABLE %1$sticket ADD process INTEGER DEFAULT pg_backend_pid();
                ALTER TABLE %1$slog ADD process INTEGER DEFAULT pg_backend_pid()""");

        assertThat(replica.lock("BB").isHeld()).isTrue();

        replica.context().getBean(ReplicatedMaps.class).get("map").put("key", "value");
        assertThat(replicas.count("ticket WHERE lock_key <> '' AND process NOT IN (SELECT process FROM %slog)"
                        .formatted(replicas.prefix)))
                .isOne();
    }

    @Test
    void statementsGetThePermissionsThatOnlyTheProxyGives() {
        execute("""
                CREATE ROLE %1$sowner; GRANT ALL ON SCHEMA public TO %1$sowner; GRANT ALL ON %1$scounter TO %1$sowner;
                CREATE ROLE %1$slogin LOGIN NOINHERIT IN ROLE %1$sowner""");
        Replica replica = replicas.start(
                pool,
                target -> new Preparing(target, "SET ROLE " + replicas.prefix + "owner"),
                "url=" + SERVER.url(replicas.prefix + "login"));
        pool.getHikariPoolMXBean().softEvictConnections();

        replica.fenced("Aa", replica::increment);
        replica.fenced("Aa", replica::increment);

        assertThat(replicas.amount()).isEqualTo(2);
    }

    private void execute(String sql) {
        replicas.outside.execute(sql.formatted(replicas.prefix));
    }
}
