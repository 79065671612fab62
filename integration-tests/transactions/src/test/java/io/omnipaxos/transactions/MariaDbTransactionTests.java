package io.omnipaxos.transactions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.omnipaxos.transactions.Stack.Threads;
import java.sql.SQLException;
import java.sql.Statement;
import org.hibernate.Session;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.jdbc.core.JdbcTemplate;

/** Fenced jobs behind an SQL filter, and with a connection that Hibernate takes late. */
@Tag("long")
@ExtendWith(Silence.class)
class MariaDbTransactionTests {

    @RegisterExtension
    static final Database DATABASE = new Database(Database.Product.MARIADB);

    @BeforeAll
    static void createProcedure() {
        DATABASE.server().execute("create procedure app.nothing() set @unused = 1");
    }

    @ParameterizedTest
    @CsvSource({"JDBC_TEMPLATE, DRUID_WITH_WALL", "DELAYED_JPA_WITH_ROUTING, HIKARI"})
    void aJobReplacesAnOlderTokenAndTellsARollbackFromAHarmlessError(Access access, Pool pool) throws SQLException {
        Stack stack = new Stack(Work.FENCED_JOB, access, pool, Threads.PLATFORM, Database.Product.MARIADB);
        long id = DATABASE.reserveIds();
        try (Application application = new Application(stack, DATABASE)) {
            JdbcTemplate jdbc = new JdbcTemplate(application.client.source());
            String insert = "insert into booking values (?)";
            assertThat(application.runJob(() -> jdbc.update(insert, id))).isTrue();
            DATABASE.server().execute("update " + application.fencingTable + " set token = token - 1");

            boolean harmless = application.runJob(() -> {
                jdbc.update(insert, id + 1);
                jdbc.execute("call nothing()");
                assertThatExceptionOfType(DuplicateKeyException.class).isThrownBy(() -> jdbc.update(insert, id));
            });
            boolean half = application.runJob(() -> {
                jdbc.update(insert, id + 2);
                jdbc.execute("rollback");
                jdbc.update(insert, id + 3);
            });

            assertThat(harmless).isTrue();
            assertThat(half).isFalse();
            assertThat(DATABASE.committed(Database.DEFAULT, id)).containsExactly(0, 1);
        }
    }

    @Test
    void aRollbackIsDetectedInWorkThatHibernateDoesNotObserve() throws SQLException {
        Stack stack = new Stack(
                Work.FENCED_JOB,
                Access.DELAYED_JPA_WITH_ROUTING,
                Pool.HIKARI,
                Threads.PLATFORM,
                Database.Product.MARIADB);
        long id = DATABASE.reserveIds();
        try (Application application = new Application(stack, DATABASE)) {
            boolean succeeded = application.runJob(() -> application
                    .entities()
                    .unwrap(Session.class)
                    .doWork(connection -> {
                        try (Statement statement = connection.createStatement()) {
                            statement.execute("insert into booking values (" + id + ")");
                            statement.execute("rollback");
                            statement.execute("insert into booking values (" + (id + 1) + ")");
                        }
                    }));

            assertThat(succeeded).isFalse();
            assertThat(DATABASE.committed(Database.DEFAULT, id)).isEmpty();
        }
    }
}
