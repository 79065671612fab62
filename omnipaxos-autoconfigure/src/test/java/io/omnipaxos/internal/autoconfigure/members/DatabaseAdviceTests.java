package io.omnipaxos.internal.autoconfigure.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import io.omnipaxos.spring.LeaderOnly;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** Follows the advice about the tables of database mode. */
@Tag("long")
class DatabaseAdviceTests extends AdviceScenarios {

    private static final String DELETE_ROWS = "delete the cluster's rows from all its tables";

    private final DataSource database = new DriverManagerDataSource(url);
    private final JdbcTemplate jdbc = new JdbcTemplate(database);

    @Test
    void twoSchemasHaveTheCluster() {
        jdbc.execute("CREATE SCHEMA tenant");
        app(3).start(inDatabase + "database.table-prefix=tenant.omnipaxos_");
        await().until(() -> app(3).status().leader() != null);
        stopAll();
        createCluster(inDatabase, 1);
        try (HikariDataSource pool = new HikariDataSource()) {
            pool.setJdbcUrl(url);
            ApplicationContextInitializer<GenericApplicationContext> withTenant =
                    context -> context.registerBean(DataSource.class, () -> selectingTenant(pool));

            cause(
                    () -> app(2).start("mode=database", withTenant),
                    "both have this cluster",
                    "the data to keep",
                    "PUBLIC.omnipaxos_");
            app(1).start("database.table-prefix=PUBLIC.omnipaxos_");
            app(2).start("database.table-prefix=PUBLIC.omnipaxos_", withTenant);

            assertOneCluster();
            stopAll();
        }
    }

    @Test
    void clusterRowIsDeleted() {
        createCluster(inDatabase, 1, 2);
        jdbc.execute("CREATE TABLE dump AS SELECT * FROM omnipaxos_cluster");

        cause(() -> jdbc.update("DELETE FROM omnipaxos_cluster"), "row is missing", "restore the tables");
        jdbc.update("INSERT INTO omnipaxos_cluster SELECT * FROM dump");

        assertOneCluster();
    }

    @Test
    void snapshotIsCorruptBesideAnotherCluster() throws IOException {
        createCluster(inDatabase + "cluster-id=other", 2);
        stopAll();
        createCluster(inDatabase, 1);
        restore(app(1).backUp());
        assertOneCluster();
        Path backup = app(1).backUp();
        stopAll();
        jdbc.update("UPDATE omnipaxos_snapshot SET content = X'00' WHERE cluster_id = 'omnipaxos'");

        cause(1, "-recovery", "is corrupt or missing", "Stop all replicas", DELETE_ROWS);
        restore(backup);

        assertOneCluster();
        stopAll();
        app(2).start("");
        assertOneCluster();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void primaryKeyIsMissing(boolean duplicates) throws IOException {
        createCluster(inDatabase, 1);
        Path backup = app(1).backUp();
        stopAll();
        jdbc.execute("ALTER TABLE omnipaxos_log DROP PRIMARY KEY");
        jdbc.update("INSERT INTO omnipaxos_log SELECT * FROM omnipaxos_log WHERE " + duplicates);

        cause(1, "", "If they report duplicate rows", DELETE_ROWS, "ALTER TABLE");
        if (duplicates) {
            deleteRows();
            app(1).set("recovery.restore-from", backup);
        }
        sinceMistake()
                .lines()
                .filter(line -> line.startsWith("ALTER TABLE"))
                .distinct()
                .forEach(jdbc::execute);
        start(inDatabase, 1, 2);

        assertOneCluster();
    }

    @Test
    void ticketTableIsMissing() {
        createCluster(inDatabase, 1);
        stopAll();
        jdbc.execute("DROP TABLE omnipaxos_ticket");

        cause(1, "database.initialize-schema=never", "Locks take turns in the log", "to your migrations");
        String script = sinceMistake().replaceFirst("(?s).*Add classpath:(\\S+) to your migrations.*", "$1");
        new ResourceDatabasePopulator(new ClassPathResource(script)).execute(database);
        app(2).start(inDatabase + "database.initialize-schema=never");

        assertOneCluster();
        assertThat(sinceMistake()).containsOnlyOnce("Locks take turns in the log");
    }

    @ParameterizedTest
    @CsvSource({
        "cluster-id, My_Shop, shop, keep the former id",
        "database.table-prefix, my-shop, shop_, keep the former prefix"
    })
    void nameIsInvalid(String property, String invalid, String valid, String advice) {
        createCluster(inDatabase, 1, 2);

        cause(2, property + "=" + invalid, advice, "a second, empty cluster");
        app(2).start("-" + property);

        assertOneCluster();
        assertSecondEmptyCluster(app(2).start(property + "=" + valid + " spring.application.name=other"));
    }

    @Test
    void leaderIsAnotherApplication() {
        app(1).start(inDatabase, context -> context.registerBean(Shop.class));
        await().ignoreExceptions().untilAsserted(() -> app(1).orders().put("first", "paid"));
        // A change of leader would restart the minute that precedes the warning.
        app(2).start(inDatabase + "participate=false", context -> context.registerBean(Billing.class));
        String advice =
                "stop all replicas of the one without data to keep, and give it its own omnipaxos.cluster-id and spring.application.name";

        await().atMost(Duration.ofMinutes(4))
                .untilAsserted(
                        () -> assertThat(output.getAll()).containsPattern("the leader has only other jobs.*" + advice));
        app(2).start(
                        "-participate cluster-id=billing spring.application.name=billing",
                        context -> context.registerBean(Billing.class));

        await().until(app(2).bean(Billing.class)::hasRun);
        assertSecondEmptyCluster(app(2));
        app(2).stop();
        assertOneCluster();
    }

    private void assertSecondEmptyCluster(Machine other) {
        await().until(() -> app(1).isLeader() && other.isLeader());
        await().ignoreExceptions()
                .untilAsserted(() -> assertThat(other.orders().get("first")).isEmpty());
    }

    private void restore(Path backup) {
        stopAll();
        deleteRows();
        app(1).set("recovery.restore-from", backup).start("");
    }

    private void deleteRows() {
        Stream.of("cluster", "log", "session", "snapshot", "ticket")
                .forEach(table -> jdbc.update("DELETE FROM omnipaxos_" + table + " WHERE cluster_id = 'omnipaxos'"));
    }

    private static DataSource selectingTenant(DataSource pool) {
        return new DelegatingDataSource(pool) {
            @Override
            public Connection getConnection() throws SQLException {
                Connection connection = super.getConnection();
                connection.setSchema("TENANT");
                return connection;
            }
        };
    }

    @EnableScheduling
    static class Shop {

        @LeaderOnly
        @Scheduled(cron = "* * * * * *")
        public void ship() {}
    }

    @EnableScheduling
    static class Billing {

        private final AtomicBoolean ran = new AtomicBoolean();

        @LeaderOnly
        @Scheduled(cron = "* * * * * *")
        public void bill() {
            ran.set(true);
        }

        public boolean hasRun() {
            return ran.get();
        }
    }
}
