package io.omnipaxos.internal.log.database;

import static io.omnipaxos.internal.log.database.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.backup.Backup;
import io.omnipaxos.internal.coordination.Coordinator;
import io.omnipaxos.internal.coordination.session.CoordinationSettings;
import io.omnipaxos.internal.log.database.SimulatedCluster.Instance;
import io.omnipaxos.internal.node.apply.Services;
import io.omnipaxos.lock.FencedLock;
import io.omnipaxos.lock.LockException;
import io.omnipaxos.node.SnapshotException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("component")
class DatabaseOutageTest {

    private static final long LEASE = 5 * SECOND;

    private final SimulatedCluster cluster = new SimulatedCluster(1);
    private final Coordinator coordinator = new Coordinator(CoordinationSettings.DEFAULTS);
    private Instance replica;

    @BeforeEach
    void start() {
        cluster.services = state -> new Services(state, List.of(coordinator), null);
        replica = cluster.start(0);
    }

    private CompletableFuture<Optional<FencedLock>> acquire(String key, int seconds) {
        return coordinator.locks().acquire(key, Duration.ofSeconds(seconds));
    }

    private static Throwable failureOf(CompletableFuture<?> future) {
        assertThat(future).isCompletedExceptionally();
        Throwable failure = future.handle((result, thrown) -> thrown).join();
        return failure instanceof CompletionException ? failure.getCause() : failure;
    }

    private void beginOutage() {
        cluster.time.pass(LEASE);
        cluster.unavailableUntil = Long.MAX_VALUE;
        cluster.time.pass(2 * LEASE);
    }

    @ParameterizedTest
    @CsvSource({"0, false", "0, true", "2, false", "2, true"})
    void lockRequestFailsAfterItsOwnTimeout(int seconds, boolean hadSession) {
        if (hadSession) {
            CompletableFuture<?> unused = acquire("earlier", 0);
        }
        beginOutage();

        for (int attempt = 0; attempt < 3; attempt++) {
            CompletableFuture<?> lock = acquire("key", seconds);
            if (seconds > 0) {
                cluster.time.pass(seconds * SECOND - 1);
                assertThat(lock).isNotDone();
            }
            cluster.time.pass(SECOND / 4);

            assertThat(failureOf(lock))
                    .hasMessageContaining("A database statement failed")
                    .isInstanceOfSatisfying(
                            LockException.class,
                            failure -> assertThat(failure.reason()).isEqualTo(LockException.Reason.UNAVAILABLE));
        }
    }

    @Test
    void lockRequestWaitsForTheFirstSession() {
        cluster.unavailableUntil = 2 * SECOND;

        CompletableFuture<Optional<FencedLock>> lock = acquire("key", 0);
        cluster.time.pass(LEASE);

        assertThat(lock).isCompletedWithValueMatching(Optional::isPresent);
    }

    @Test
    void failureOfAnEarlierRequestDoesNotAffectTheNext() {
        beginOutage();
        CompletableFuture<?> earlier = acquire("key", 0);
        cluster.time.pass(3 * LEASE);
        assertThat(earlier).isCompletedExceptionally();
        cluster.unavailableUntil = 0;
        cluster.time.pass(2 * LEASE);

        replica.latencyNanos = SECOND / 10;
        CompletableFuture<Optional<FencedLock>> lock = acquire("key", 0);
        cluster.time.after(LEASE, () -> replica.latencyNanos = 0);
        cluster.time.pass(LEASE);

        assertThat(lock).isCompletedWithValueMatching(Optional::isPresent);
    }

    @ParameterizedTest
    @CsvSource({"0, false", "0, true", "10, false", "10, true"})
    void backupFailsWithinALeaseIfStatementsHang(int outageSeconds, boolean hasSnapshot) {
        cluster.time.pass(LEASE);
        if (hasSnapshot) {
            CompletableFuture<?> unused = replica.node.snapshot();
            cluster.time.pass(SECOND);
        }
        CompletableFuture<Backup> backup = new CompletableFuture<>();
        CompletableFuture<Boolean> doneInTime = new CompletableFuture<>();
        replica.latencyNanos = 60 * SECOND;
        // A hanging statement returns to this thread only when it ends.
        cluster.time.after(outageSeconds * SECOND, () -> {
            CompletableFuture<?> unused = replica.node
                    .backup()
                    .handle((taken, failure) ->
                            failure == null ? backup.complete(taken) : backup.completeExceptionally(failure));
        });
        cluster.time.after((outageSeconds + 1) * SECOND + LEASE, () -> doneInTime.complete(backup.isDone()));
        cluster.time.after(50 * SECOND, () -> replica.latencyNanos = 0);
        cluster.time.pass(120 * SECOND);

        assertThat(doneInTime).isCompletedWithValue(true);
        assertThat(failureOf(backup)).isInstanceOf(SnapshotException.class).hasMessageContaining("does not respond");

        CompletableFuture<Backup> next = replica.node.backup();
        cluster.time.pass(SECOND);
        assertThat(next).isCompletedWithValueMatching(taken -> !taken.header().possiblyStale());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void backupFailsAtOnceIfStatementsFail(boolean hasSnapshot) {
        cluster.time.pass(LEASE);
        if (hasSnapshot) {
            CompletableFuture<?> unused = replica.node.snapshot();
        }
        beginOutage();

        CompletableFuture<Backup> backup = replica.node.backup();
        cluster.time.pass(1);

        assertThat(failureOf(backup)).isInstanceOf(SnapshotException.class).hasMessageContaining("timed out");
    }

    @Test
    void readableSnapshotIsAStaleBackupIfTheLogWasDeleted() {
        cluster.time.pass(LEASE);
        CompletableFuture<?> unused = replica.node.snapshot();
        cluster.time.pass(SECOND);
        cluster.guaranteed = false;
        cluster.tables.truncateLog();
        cluster.time.pass(2 * LEASE);

        CompletableFuture<Backup> backup = replica.node.backup();
        cluster.time.pass(SECOND);

        assertThat(backup).isCompletedWithValueMatching(taken -> taken.header().possiblyStale());
    }

    @Test
    void handoverIsNotReportedAsAnOutage() {
        cluster.time.pass(LEASE);
        cluster.services = state -> new Services(state, List.of(new Coordinator(CoordinationSettings.DEFAULTS)), null);
        Instance observer = cluster.start(0);
        observer.node.withdraw();
        cluster.time.pass(LEASE);

        replica.shutDown();
        cluster.time.pass(LEASE);

        assertThat(observer.node.status().changes())
                .filteredOn(change -> change.leader() == null)
                .extracting(change -> change.reason())
                .containsExactly("the leader has handed over");
    }

    @Test
    void refusalAfterAPauseNamesThePause() {
        cluster.time.pass(LEASE);
        replica.computer.pause(3 * LEASE);
        cluster.time.pass(2 * LEASE);

        assertThat(failureOf(replica.node.append(new byte[4]))).hasMessageContaining("this process was paused");
    }
}
