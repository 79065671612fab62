package io.omnipaxos.internal.jobs.shedlock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.omnipaxos.fixtures.MariaDbServer;
import io.omnipaxos.fixtures.PostgresServer;
import io.omnipaxos.internal.jobs.engine.Schedule;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TimeZone;
import java.util.UUID;
import javax.sql.DataSource;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.provider.jdbctemplate.JdbcTemplateLockProvider;
import net.javacrumbs.shedlock.provider.jdbctemplate.JdbcTemplateLockProvider.Configuration;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Reads what ShedLock's own provider writes. */
class ShedLockTableTests {

    private static final Duration HOUR = Duration.ofHours(1);

    abstract static class Contract {

        final String table = "locks_" + UUID.randomUUID().toString().replace('-', '_');

        abstract String url();

        DataSource source() {
            return new DriverManagerDataSource(url());
        }

        JdbcTemplate createTable(String type, String lockedAt) {
            JdbcTemplate jdbc = new JdbcTemplate(source());
            jdbc.execute(
                    "CREATE TABLE %s (name VARCHAR(64) PRIMARY KEY, lock_until %s NULL, %s %s NULL, locked_by VARCHAR(255))"
                            .formatted(table, type, lockedAt, type));
            return jdbc;
        }

        Configuration.Builder configuration() {
            return Configuration.builder()
                    .withJdbcTemplate(new JdbcTemplate(source()))
                    .withTableName(table);
        }

        /** @param written the zone in which the provider writes, or its use of the database's clock */
        @ParameterizedTest
        @CsvSource({
            "UTC, local, TIMESTAMP(3)",
            "Asia/Kolkata, local, TIMESTAMP(3)",
            "Asia/Kolkata, database, TIMESTAMP(3)",
            "Asia/Kolkata, UTC, TIMESTAMP(3)",
            "Asia/Kolkata, Asia/Tokyo, TIMESTAMP(3)",
            "Asia/Kolkata, local, TIMESTAMP(0)"
        })
        @SuppressWarnings("removal")
        void theTimeOfALockIsReadInAnyZone(String jvm, String written, String type) throws SQLException {
            TimeZone original = TimeZone.getDefault();
            TimeZone.setDefault(TimeZone.getTimeZone(jvm));
            try {
                JdbcTemplate jdbc = createTable(type, "locked_at");
                Configuration.Builder configuration = configuration();
                if (written.equals("database")) {
                    configuration.usingDbTime();
                } else if (!written.equals("local")) {
                    configuration.withTimeZone(TimeZone.getTimeZone(written));
                }
                LockProvider provider = new JdbcTemplateLockProvider(configuration.build());
                long before = System.currentTimeMillis();

                ShedLockTable locks = ShedLockTable.find(provider, List.of(source()));
                assertThat(locks.takenAt("it's")).isEqualTo(Schedule.LONG_AGO);
                provider.lock(new LockConfiguration(Instant.now(), "it's", HOUR, Duration.ZERO));

                // A wrong zone would be off by half an hour or more.
                assertThat(locks.takenAt("it's")).isBetween(before - 60_000, System.currentTimeMillis() + 60_000);
                assertThat(locks.heldUntil("it's") - locks.takenAt("it's")).isCloseTo(HOUR.toMillis(), within(60_000L));
                assertThat(jdbc.queryForList("SELECT name FROM " + table, String.class))
                        .containsExactly("it's");
            } finally {
                TimeZone.setDefault(original);
            }
        }

        @Test
        void aTableWithOtherColumnsIsNotRead() {
            createTable("TIMESTAMP(3)", "since");
            LockProvider provider = new JdbcTemplateLockProvider(configuration()
                    .withColumnNames(
                            new JdbcTemplateLockProvider.ColumnNames("name", "lock_until", "since", "locked_by"))
                    .build());

            assertThat(ShedLockTable.find(provider, List.of(source()))).isNull();
        }

        @Test
        void withoutTheTableASecondLockShowsARunThatHasNoRecord() throws SQLException {
            createTable("TIMESTAMP(3)", "locked_at");
            LockProvider provider = new JdbcTemplateLockProvider(configuration().build());
            AdoptedLock ofWinner = new AdoptedLock("unrecorded", List.of("job"), provider, null, HOUR.toMillis());
            AdoptedLock ofLeader = new AdoptedLock("unrecorded", List.of("job"), provider, null, HOUR.toMillis());
            long due = System.currentTimeMillis();

            ofWinner.markUnrecorded(due);

            assertThat(ofLeader.wasTakenByOtherSince(due)).isTrue();
            assertThat(ofLeader.wasTakenByOtherSince(due + HOUR.toMillis())).isFalse();
        }

        @Test
        void anotherCallerIsNoticedRightAfterARunAndRememberedAfterTheNextOne() throws SQLException {
            JdbcTemplate jdbc = createTable("TIMESTAMP(3)", "locked_at");
            LockProvider provider = new JdbcTemplateLockProvider(configuration().build());
            AdoptedLock lock = new AdoptedLock(
                    "late", List.of("job"), provider, ShedLockTable.find(provider, List.of(source())), 0);
            long due = System.currentTimeMillis() - 60_000;
            assertThat(provider.lock(new LockConfiguration(Instant.now(), "late", HOUR, Duration.ZERO)))
                    .isPresent();
            lock.acquiredLate();
            assertThat(lock.wasTakenByOtherSince(due)).isFalse();

            takeAgainAMillisecondLater(jdbc);
            assertThat(lock.wasTakenByOtherSince(due)).isTrue();

            takeAgainAMillisecondLater(jdbc);
            lock.acquiredLate();
            assertThat(lock.wasTakenByOtherSince(due)).isTrue();
            assertThat(lock.wasTakenByOtherSince(due + 3_600_000)).isFalse();
        }

        private void takeAgainAMillisecondLater(JdbcTemplate jdbc) {
            LocalDateTime taken = jdbc.queryForObject("SELECT locked_at FROM " + table, LocalDateTime.class);
            jdbc.update("UPDATE " + table + " SET locked_at = ?", taken.plusNanos(1_000_000));
        }

        @Test
        void aProviderThatRefusesTheProbeHasNoTable() {
            createTable("TIMESTAMP(3)", "locked_at");
            LockProvider byTenant = lock -> {
                throw new IllegalArgumentException("no tenant in " + lock.getName());
            };

            assertThat(ShedLockTable.find(byTenant, List.of(source()))).isNull();
        }

        @Test
        void aTableThatTheProviderDoesNotWriteIsNotRead() {
            createTable("TIMESTAMP(3)", "locked_at");

            assertThat(ShedLockTable.find(lock -> Optional.of(() -> {}), List.of(source())))
                    .isNull();
        }
    }

    @Nested
    class OnH2 extends Contract {

        @Override
        String url() {
            return "jdbc:h2:mem:" + table + ";DB_CLOSE_DELAY=-1";
        }

        @Test
        void withoutATableNoLockIsTaken() {
            List<LockConfiguration> taken = new ArrayList<>();

            ShedLockTable found = ShedLockTable.find(
                    lock -> {
                        taken.add(lock);
                        return Optional.empty();
                    },
                    List.of(source()));

            assertThat(found).isNull();
            assertThat(taken).isEmpty();
        }
    }

    @Nested
    @Tag("long")
    @Tag("gate")
    class OnPostgres extends Contract {

        @RegisterExtension
        static final PostgresServer SERVER = new PostgresServer();

        @Override
        String url() {
            return SERVER.url(SERVER.administrator());
        }
    }

    @Nested
    @Tag("long")
    @Tag("gate")
    class OnMariaDb extends Contract {

        @RegisterExtension
        static final MariaDbServer SERVER = new MariaDbServer();

        @Override
        String url() {
            return SERVER.url(SERVER.administrator());
        }

        @Test
        void theServerEndsALockWaitOfMySqlsDriver() throws SQLException {
            createTable("TIMESTAMP(3)", "locked_at");
            ShedLockTable locks = ShedLockTable.find(
                    new JdbcTemplateLockProvider(configuration().build()),
                    List.of(new DriverManagerDataSource(url().replace("mariadb", "mysql"))));
            try (Connection blocker = source().getConnection()) {
                blocker.createStatement().execute("LOCK TABLES " + table + " WRITE");

                assertThatThrownBy(() -> locks.stamp("any")).hasMessageContaining("Lock wait timeout");
            }
        }
    }
}
