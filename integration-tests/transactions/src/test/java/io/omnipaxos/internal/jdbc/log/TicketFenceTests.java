package io.omnipaxos.internal.jdbc.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import io.omnipaxos.fixtures.PostgresServer;
import io.omnipaxos.internal.jdbc.log.LockingReplicas.Replica;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.WorkContext;
import io.omnipaxos.lock.FencedLock;
import io.omnipaxos.spring.LockLostException;
import io.omnipaxos.spring.StaleTokenException;
import io.omnipaxos.spring.state.ReplicatedMaps;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.dao.InvalidDataAccessApiUsageException;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Tickets as the fence of transactions. */
@Tag("long")
@Timeout(120)
class TicketFenceTests {

    @RegisterExtension
    static final PostgresServer SERVER = new PostgresServer();

    private static final ThreadLocal<String> TENANT_URL = new ThreadLocal<>();

    private final LockingReplicas replicas = new LockingReplicas(SERVER.url(SERVER.administrator()));
    private final Replica replica = replicas.start();
    private final String tickets = "ticket WHERE lock_key <> ''";

    /** The first transaction finds the fencing table. A trigger records the transactions that delete tickets. */
    @BeforeEach
    void prepare() {
        replica.fenced("first", () -> {});
        replicas.outside.execute("""
            CREATE TABLE %1$sfreed (); CREATE FUNCTION %1$sfreed() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER
            AS 'BEGIN INSERT INTO %1$sfreed DEFAULT VALUES; RETURN NULL; END';
            CREATE TRIGGER freed AFTER DELETE ON %1$sticket FOR EACH ROW EXECUTE FUNCTION %1$sfreed()""".formatted(replicas.prefix));
    }

    @AfterEach
    void stop() {
        TENANT_URL.remove();
        replicas.close();
    }

    @Test
    void transactionNeedsNoMarkAndDeletesTheTicketWithItsCommit() {
        replica.fenced("Aa", () -> {
            assertThat(replica.jdbc().queryForList("TABLE " + replicas.prefix + "fence"))
                    .isEmpty();
            replica.increment();
        });

        assertThat(wasFreedWithTheCounter()).isTrue();
    }

    @Test
    void leaderRemembersItsMarkAndIsRefusedOnceIfThatIsGone() {
        Leadership leadership = replica.node().leadership();
        TransactionTemplate transactions =
                new TransactionTemplate(replica.context().getBean(PlatformTransactionManager.class));
        Runnable increment = () -> replica.context()
                .getBean(Leadership.class)
                .run(_ -> transactions.executeWithoutResult(_ -> replica.increment()));
        await().until(leadership::isLeader);
        increment.run();
        replicas.outside.update("DELETE FROM " + replicas.prefix + "fence");

        assertThatThrownBy(increment::run).isInstanceOf(StaleTokenException.class);
        increment.run();

        assertThat(replicas.amount()).isEqualTo(2);
    }

    @Test
    void callbackAfterTheCommitStillHasTheLock() {
        List<Long> taken = new ArrayList<>();

        replica.fenced("Aa", () -> {
            replica.increment();
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCommit() {
                    taken.add(replicas.count(tickets));
                }
            });
        });

        assertThat(taken).containsExactly(1L);
    }

    @Test
    void lockThatHasFencedAMapWriteIsReleasedInTheLogFirst() {
        replica.fenced("Aa", () -> {
            replica.increment();
            replica.context().getBean(ReplicatedMaps.class).get("map").put("key", "value");
        });

        assertThat(wasFreedWithTheCounter()).isFalse();
        assertThat(replica.coordinator().listLocks("", "", 1)).isEmpty();
    }

    @Test
    void failedVerificationIsNotReportedAsALostLock() {
        assertThatThrownBy(() -> replica.fenced(
                        "Aa", () -> assertThatThrownBy(() -> replica.jdbc().execute("SELECT 1 / 0"))))
                .isInstanceOf(InvalidDataAccessApiUsageException.class);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "GRANT ALL ON %1$sfence TO %1$stenant",
                "GRANT SELECT, DELETE, UPDATE (token) ON %1$sfence TO %1$stenant",
                "GRANT ALL ON %1$sfence, %1$sticket TO %1$stenant; ALTER TABLE %1$sticket ENABLE ROW LEVEL SECURITY"
            })
    void roleNeedsNoAccessToTheTicketTable(String grants) {
        addTenant(grants);

        incrementAsTenant();

        assertThat(replicas.amount()).isOne();
    }

    @Test
    void failureOfTheCommitThatDeletesTheTicketIsThatOfAnyCommit() {
        replicas.outside.execute(
                "ALTER TABLE " + replicas.prefix + "counter ADD UNIQUE (amount) DEFERRABLE INITIALLY DEFERRED");

        assertThatThrownBy(() -> replica.fenced(
                        "Aa", () -> replica.jdbc().update("INSERT INTO " + replicas.prefix + "counter VALUES (0)")))
                .isInstanceOf(DuplicateKeyException.class)
                .hasMessageContaining("JDBC commit");

        assertThat(replicas.count(tickets)).isZero();
    }

    private void addTenant(String grants) {
        replicas.outside.execute(("CREATE ROLE %1$stenant; GRANT ALL ON %1$scounter TO %1$stenant; " + grants)
                .formatted(replicas.prefix));
    }

    private void incrementAsTenant() {
        replica.fenced("Aa", () -> {
            replica.jdbc().execute("SET LOCAL ROLE " + replicas.prefix + "tenant");
            replica.increment();
        });
    }

    private boolean wasFreedWithTheCounter() {
        return replicas.outside.queryForObject(
                "SELECT xmin = (SELECT xmin FROM " + replicas.prefix + "counter) FROM " + replicas.prefix + "freed",
                Boolean.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"read committed", "repeatable read", "serializable"})
    void transactionCommitsOnlyWhileItsTicketExists(String isolation) {
        Runnable work = () -> {
            replica.jdbc().execute("SET TRANSACTION ISOLATION LEVEL " + isolation);
            replica.increment();
        };
        replica.fenced("Aa", work);

        assertThatThrownBy(() -> replica.fenced("Aa", () -> {
                    work.run();
                    replicas.outside.update("DELETE FROM " + replicas.prefix + tickets);
                }))
                .isInstanceOfAny(StaleTokenException.class, LockLostException.class, ConcurrencyFailureException.class);

        assertThat(replicas.amount()).isOne();
    }

    @Test
    void holderOfATicketReplacesTheMarkOfAFormerHolder() {
        String marks = replicas.prefix + "fence";
        replicas.start()
                .fenced("Aa", () -> replicas.outside.execute("CREATE TABLE " + marks + "_copy AS TABLE " + marks));
        replicas.outside.execute("INSERT INTO " + marks + " TABLE " + marks + "_copy");

        replica.fenced(
                "Aa",
                () -> assertThat(replicas.count("fence WHERE token > (SELECT token FROM " + marks + "_copy)"))
                        .isOne());
    }

    private Replica startWithRouter() {
        return replicas.start(new HikariDataSource() {
            @Override
            public Connection getConnection() throws SQLException {
                return TENANT_URL.get() == null ? super.getConnection() : DriverManager.getConnection(TENANT_URL.get());
            }
        });
    }

    @Test
    void routerUsesMarksAlsoWhereTheTicketTableIsMissingOrForbidden() {
        String tenant = replicas.prefix + "tenant";
        addTenant("GRANT ALL ON %1$sfence TO %1$stenant; ALTER ROLE %1$stenant LOGIN");
        replicas.outside.execute("CREATE DATABASE " + tenant);
        String main = SERVER.url(SERVER.administrator());
        Replica routing = startWithRouter();

        for (String url : List.of(main, SERVER.url(tenant), main.replaceFirst("/\\w+\\?", "/" + tenant + "?"))) {
            TENANT_URL.set(url);
            routing.fenced(
                    "Aa",
                    () -> assertThat(routing.jdbc().queryForList("TABLE " + replicas.prefix + "fence"))
                            .hasSize(1));
        }
    }

    @Test
    void inheritedTaskBeginsNoTransactionDuringTheCommitThatDeletesTheTicket() throws SQLException {
        String counter = replicas.prefix + "counter";
        replicas.outside.execute("CREATE FUNCTION " + counter + "_waits() RETURNS trigger LANGUAGE plpgsql"
                + " AS 'BEGIN PERFORM pg_advisory_xact_lock(1); RETURN NULL; END'");
        replicas.outside.execute("CREATE CONSTRAINT TRIGGER waits AFTER UPDATE ON " + counter
                + " INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION " + counter + "_waits()");
        TransactionTemplate transactions =
                new TransactionTemplate(replica.context().getBean(PlatformTransactionManager.class));
        CompletableFuture<Runnable> task = new CompletableFuture<>();
        CompletableFuture<Void> call;
        try (Connection blocker = SERVER.connect();
                Statement statement = blocker.createStatement()) {
            statement.execute("SELECT pg_advisory_lock(1)");
            call = CompletableFuture.runAsync(
                    () -> replica.fenced("Aa", () -> {
                        replica.increment();
                        Runnable work = () -> transactions.executeWithoutResult(status -> fail("it has begun"));
                        task.complete(WorkContext.current().wrap(work));
                    }),
                    caller -> new Thread(caller).start());
            await().until(() -> hasSession("wait_event = 'advisory'"));

            assertThatThrownBy(task.join()::run).hasMessageContaining("has ended");
        }

        call.join();
        assertThat(wasFreedWithTheCounter()).isTrue();
    }

    private boolean hasSession(String condition) {
        return !replicas.outside
                .queryForList("SELECT 1 FROM pg_stat_activity WHERE " + condition)
                .isEmpty();
    }

    @Test
    void lockedTicketDelaysNeitherRenewalsNorOtherKeys() throws SQLException {
        FencedLock held = replica.lock("Aa");
        String renewals = "SELECT renewal_counter FROM " + replicas.prefix + "session";
        CompletableFuture<Boolean> released;
        try (Connection blocker = SERVER.connect();
                Statement statement = blocker.createStatement()) {
            blocker.setAutoCommit(false);
            statement.execute("SELECT 1 FROM " + replicas.prefix + tickets + " FOR SHARE");

            released = held.release();
            replica.fenced("BB", replica::increment);
            long counter = replicas.outside.queryForObject(renewals, Long.class);
            await().until(() -> replicas.outside.queryForObject(renewals, Long.class) > counter);
            assertThat(replicas.count(tickets)).isOne();
        }

        released.join();
        await().until(() -> replicas.count(tickets) == 0);
        assertThat(replica.coordinator().status().sessionsLost()).isZero();
    }
}
