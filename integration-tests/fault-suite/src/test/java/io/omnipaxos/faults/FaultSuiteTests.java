package io.omnipaxos.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.omnipaxos.faults.check.Rule;
import io.omnipaxos.faults.check.Violation;
import io.omnipaxos.faults.history.History;
import io.omnipaxos.fixtures.MariaDbServer;
import io.omnipaxos.fixtures.PgBouncer;
import io.omnipaxos.fixtures.PostgresServer;
import io.omnipaxos.fixtures.Releases;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The short runs of the long profile. Together they inject each kind of fault at least once. */
@Tag("long")
@Execution(ExecutionMode.CONCURRENT)
class FaultSuiteTests {

    private static final PostgresServer POSTGRES = new PostgresServer();

    /** Where a pause certainly harms an unfenced transaction. */
    private static final String CRITICAL_AIMS = "counter-before-commit,job-after-commit";

    @Test
    @Tag("gate")
    void embeddedModeSurvivesTheCommonFaults() throws IOException {
        assumeTrue(POSTGRES.isInstalled(), "PostgreSQL is not installed");

        run(Map.of("target", "embedded", "seed", "11", "kinds", "kill,pause,cut-connections,aimed-pause"));
    }

    @Test
    @Tag("gate")
    void databaseModeSurvivesTheCommonFaults() throws IOException {
        assumeTrue(POSTGRES.isInstalled(), "PostgreSQL is not installed");

        run(Map.of("target", "postgresql", "seed", "12", "kinds", "kill,pause,database-restart,aimed-pause"));
    }

    @Test
    void embeddedModeKeepsItsGuarantees() throws IOException {
        assumeTrue(POSTGRES.isInstalled(), "PostgreSQL is not installed");

        run(Map.of("target", "embedded", "seed", "1"));
    }

    @Test
    void embeddedModeKeepsItsGuaranteesOnTheApplicationsPort() throws IOException {
        assumeTrue(POSTGRES.isInstalled(), "PostgreSQL is not installed");

        run(Map.of("target", "embedded", "seed", "15", "application-port", "true"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            kill,lost-disk     | 6 | 3 | 250 | true
            member-replacement | 1 | 3 | 150 | true
            majority-loss      | 1 | 5 | 100 | true
            moving-partition   | 1 | 3 | 250 | false
            moving-partition   | 1 | 5 | 100 | false
            """)
    void commandsAreAppliedOnce(String kinds, String count, String nodes, String appends, String snapshots)
            throws IOException {
        assumeTrue(POSTGRES.isInstalled(), "PostgreSQL is not installed");

        run(Map.of(
                "target",
                "embedded",
                "seed",
                "17",
                "kinds",
                kinds,
                "count",
                count,
                "nodes",
                nodes,
                "appends",
                appends,
                "snapshots",
                snapshots));
    }

    @Test
    void previousReleaseIsUpdatedAndRolledBackOnTheApplicationsPort() throws IOException {
        assumeTrue(POSTGRES.isInstalled(), "PostgreSQL is not installed");
        String release = Releases.directory().toString();

        run(Map.of(
                "target",
                "embedded",
                "seed",
                "16",
                "kinds",
                "rolling-update",
                "release",
                release,
                "keys",
                "true",
                "application-port",
                "true"));
    }

    @Test
    void postgresKeepsTheGuarantees() throws IOException {
        assumeTrue(POSTGRES.isInstalled(), "PostgreSQL is not installed");
        assumeTrue(new PgBouncer(POSTGRES).isInstalled(), "PgBouncer is not installed");
        String kinds =
                "failover,switchover,database-restart,pgbouncer,restore,tenant-schema,silent-connections,hung-job";

        run(Map.of("target", "postgresql", "seed", "2", "kinds", kinds));
    }

    @Test
    void mariaDbKeepsTheGuarantees() throws IOException {
        MariaDbServer server = new MariaDbServer();
        assumeTrue(server.isInstalled() && server.canDump(), "MariaDB or its client programs are not installed");
        String kinds =
                "kill,pause,forced-release,stalled-disk,database-restart,exhausted-pool,restore,tenant-schema,rolling-update";

        run(Map.of("target", "mariadb", "seed", "3", "kinds", kinds, "virtual-threads", "true"));
    }

    @Test
    void applicationWorkSurvivesInEmbeddedMode() throws IOException {
        assumeTrue(POSTGRES.isInstalled(), "PostgreSQL is not installed");
        String kinds = "deployment,pause-in-run,slow-statement";

        run(Map.of("target", "embedded", "seed", "7", "work", "all", "kinds", kinds));
    }

    @ParameterizedTest
    @ValueSource(strings = {"postgresql", "mariadb"})
    @Execution(ExecutionMode.SAME_THREAD)
    void virtualThreadsKeepTheirWorkThroughInterrupts(String target) throws IOException {
        assumeTrue(
                POSTGRES.isInstalled() && new MariaDbServer().isInstalled(), "PostgreSQL or MariaDB is not installed");
        String kinds = "deployment,pause-in-run,slow-statement";

        run(Map.of(
                "target",
                target,
                "seed",
                "14",
                "work",
                "all",
                "nodes",
                "2",
                "kinds",
                kinds,
                "virtual-threads",
                "true"));
    }

    @Test
    void applicationWorkSurvivesOnTwoReplicas() throws IOException {
        assumeTrue(new MariaDbServer().isInstalled(), "MariaDB is not installed");
        String kinds = "kill-in-run,database-outage";

        run(Map.of("target", "mariadb", "seed", "8", "work", "all", "nodes", "2", "kinds", kinds));
    }

    @Test
    void jobsKeepTheirWorkThroughAFailoverAndACutOff() throws IOException {
        assumeTrue(POSTGRES.isInstalled(), "PostgreSQL is not installed");
        String kinds = "database-failover,cut-off";

        run(Map.of("target", "postgresql", "seed", "9", "work", "comparison", "nodes", "2", "kinds", kinds));
    }

    @Test
    void previousReleaseIsUpdatedAndRolledBack() throws IOException {
        assumeTrue(POSTGRES.isInstalled(), "PostgreSQL is not installed");
        String release = Releases.directory().toString();

        run(Map.of(
                "target", "postgresql", "seed", "10", "kinds", "rolling-update", "release", release, "keys", "true"));
    }

    @Test
    void releaseWithLockSlotsIsUpdatedOnPostgres() throws IOException {
        assumeTrue(POSTGRES.isInstalled(), "PostgreSQL is not installed");
        String release = Releases.directory().toString();

        run(Map.of("target", "postgresql", "seed", "14", "kinds", "lock-update", "release", release, "keys", "true"));
    }

    @Test
    void releaseWithLockSlotsIsUpdatedOnMariaDb() throws IOException {
        assumeTrue(new MariaDbServer().isInstalled(), "MariaDB is not installed");
        String release = Releases.directory().toString();

        run(Map.of("target", "mariadb", "seed", "13", "kinds", "lock-update", "release", release, "keys", "true"));
    }

    @Test
    void previousReleaseIsUpdatedAndRolledBackBeforeTheSwitchToTickets() throws IOException {
        assumeTrue(POSTGRES.isInstalled(), "PostgreSQL is not installed");
        String release = Releases.directory().toString();

        run(Map.of("target", "postgresql", "seed", "4", "kinds", "lock-switch", "release", release, "keys", "true"));
    }

    @Test
    void fencedTransactionsSurviveAimedFaultsOnPostgres() throws IOException {
        assumeTrue(POSTGRES.isInstalled(), "PostgreSQL is not installed");

        run(Map.of(
                "target",
                "postgresql",
                "seed",
                "5",
                "kinds",
                "aimed-pause",
                "aims",
                CRITICAL_AIMS,
                "count",
                "2",
                "keys",
                "false"));
    }

    @Test
    void fencedTransactionsSurviveAimedFaultsOnMariaDb() throws IOException {
        assumeTrue(new MariaDbServer().isInstalled(), "MariaDB is not installed");
        String aims = "counter-before-verification,job-before-commit";

        run(Map.of(
                "target",
                "mariadb",
                "seed",
                "6",
                "kinds",
                "aimed-kill,aimed-pause",
                "aims",
                aims,
                "count",
                "4",
                "keys",
                "false"));
    }

    @Test
    void unfencedTransactionsLoseAnIncrementAndRepeatATime() throws IOException {
        assumeTrue(POSTGRES.isInstalled(), "PostgreSQL is not installed");
        Settings control = Settings.of(Map.of(
                "target",
                "postgresql",
                "seed",
                "5",
                "kinds",
                "aimed-pause",
                "aims",
                CRITICAL_AIMS,
                "count",
                "2",
                "keys",
                "false",
                "fenced",
                "false"));

        History history = new FaultSuite(control).record().history();

        assertThat(Rule.COUNTER_MATCHES.check(history))
                .map(Violation::message)
                .anyMatch(message -> message.contains("lost an increment"));
        assertThat(Rule.ONE_ROW_PER_TIME.check(history))
                .map(Violation::message)
                .anyMatch(message -> message.contains("two rows"));
        assertThat(Rule.ONE_HOLDER.check(history)).isEmpty();
    }

    private static void run(Map<String, String> settings) throws IOException {
        new FaultSuite(Settings.of(settings)).run();
    }
}
