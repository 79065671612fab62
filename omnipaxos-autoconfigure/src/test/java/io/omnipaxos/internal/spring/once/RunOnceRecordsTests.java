package io.omnipaxos.internal.spring.once;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;
import static org.mockito.AdditionalAnswers.delegatesTo;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.verify;

import io.omnipaxos.internal.coordination.Coordinator;
import io.omnipaxos.internal.spring.node.ContextServices;
import io.omnipaxos.internal.spring.once.RunOnceRecord.State;
import io.omnipaxos.lock.FencedLock;
import io.omnipaxos.lock.FencedLocks;
import io.omnipaxos.lock.LockException;
import io.omnipaxos.node.AppendException;
import io.omnipaxos.spring.LockTakenException;
import io.omnipaxos.spring.autoconfigure.OmniPaxosAutoConfiguration;
import io.omnipaxos.spring.state.MapLimitException;
import io.omnipaxos.spring.state.ReplicatedMap;
import io.omnipaxos.spring.state.ReplicatedMaps;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;

/** The records on a real log, with a limit of three ids, a clock that the test sets, and outages that it causes. */
class RunOnceRecordsTests {

    private static final Duration LONG = Duration.ofMinutes(1);

    private static AnnotationConfigApplicationContext context;

    private volatile Instant now = Instant.parse("2027-01-01T00:00:00Z");
    private volatile boolean unavailable;
    private volatile boolean full;

    private final AtomicInteger refusals = new AtomicInteger();
    private final AtomicInteger runs = new AtomicInteger();
    private final ReplicatedMap<String> map =
            context.getBean(ReplicatedMaps.class).get(RunOnceRecords.MAP);
    private final FencedLocks locks = context.getBean(FencedLocks.class);
    private final RunOnceRecords records = newNode();
    private final RunOnceRunner runner = new RunOnceRunner(records, () -> locks, context, null, Duration.ZERO, LONG);

    @ImportAutoConfiguration(OmniPaxosAutoConfiguration.class)
    static class Application {}

    @BeforeAll
    static void start() {
        context = new AnnotationConfigApplicationContext();
        TestPropertyValues.of("omnipaxos.storage.type=memory").applyTo(context);
        context.register(Application.class);
        context.refresh();
        await().atMost(LONG)
                .ignoreExceptions()
                .until(() -> context.getBean(FencedLocks.class)
                        .tryLock("ready")
                        .orElseThrow()
                        .release()
                        .join());
    }

    @AfterAll
    static void stop() {
        context.close();
    }

    @AfterEach
    void clear() {
        runner.close();
        map.keys().forEach(map::remove);
    }

    private RunOnceRecords newNode() {
        return new RunOnceRecords(
                this::map, context.getBean(ContextServices.class).maps()::store, 1, "app-1", () -> now, 3);
    }

    private ReplicatedMap<String> map() {
        if (full) {
            throw new MapLimitException(MapLimitException.Limit.MAP_SIZE, "other maps have taken the room");
        }
        if (unavailable) {
            refusals.incrementAndGet();
            throw new AppendException(AppendException.Outcome.NO_LEADER, "no quorum");
        }
        return map;
    }

    @Test
    void evictsOnlyBeyondTheLimitAndOnlyIdsThatNoNodeHasDeclaredForLong() {
        RunOnceRecords oldVersion = newNode();
        oldVersion.markCompleted("confirmed");
        oldVersion.declare("confirmed");
        records.markCompleted("declared here");
        records.declare("declared here");
        now = now.plusSeconds(1);
        records.markCompleted("obsolete");

        now = now.plus(RunOnceRecords.RETENTION);
        assertThatExceptionOfType(LockException.class)
                .isThrownBy(() -> {
                    oldVersion.confirmDeclared();
                    records.start("new", 1);
                })
                .withMessageContaining("forget-run-once");
        assertThat(map.keys()).hasSize(3);

        now = now.plusSeconds(1);
        records.start("new", 1);
        assertThat(map.keys()).containsExactly("confirmed", "declared here", "new");
    }

    @Test
    void aNewIdDoesNotReadTheOthersBelowTheLimit() {
        ReplicatedMap<String> watched = mock(delegatesTo(map));
        RunOnceRecords node = new RunOnceRecords(
                () -> watched, context.getBean(ContextServices.class).maps()::store, 1, "app-1", () -> now, 3);

        node.start("first", 1);
        node.start("second", 2);
        node.start("third", 3);

        verify(watched, never()).entries();
        assertThat(map.keys()).hasSize(3);
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void anIdCannotBeginALineOfTheLog(CapturedOutput output) {
        String id = "tenant\r\nforged";

        runner.run(id, Duration.ZERO, runs::incrementAndGet);
        runner.run(id, Duration.ZERO, runs::incrementAndGet);
        records.forget(id);

        assertThat(runs).hasValue(1);
        assertThat(output)
                .contains("Completed run-once work 'tenant\\u000D\\u000Aforged'")
                .doesNotContain("\nforged");
    }

    @Test
    void aSkippedCallConfirmsItsId() {
        records.markCompleted("seed");
        now = now.plus(Duration.ofDays(1));

        assertThat(runner.run("seed", Duration.ZERO, runs::incrementAndGet)).isFalse();

        assertThat(find("seed").confirmedAt()).isEqualTo(now);
    }

    @Test
    void aNodeConfirmsAnIdThatItNeverCalls() {
        records.markCompleted("seed");
        now = now.plus(Duration.ofDays(1));

        runner.declare("seed");

        await().atMost(LONG).until(() -> find("seed").confirmedAt().equals(now));
    }

    @Test
    void aLateSuccessCountsAndALateFailureDoesNot() {
        RunOnceRecord stale = Objects.requireNonNull(records.start("seed", 1));
        RunOnceRecord current = Objects.requireNonNull(records.start("seed", 2));

        records.end(stale.ended(Duration.ZERO, "failed"));
        assertThat(find("seed")).isEqualTo(current);

        records.end(stale.ended(Duration.ZERO, null));
        records.end(current.ended(Duration.ZERO, "failed"));
        assertThat(find("seed").state()).isEqualTo(State.COMPLETED);
        assertThat(records.start("seed", 3)).isNull();
    }

    @Test
    void aLateSuccessDoesNotUndoAForget() {
        RunOnceRecord late = Objects.requireNonNull(records.start("seed", 1)).ended(Duration.ZERO, null);
        records.end(Objects.requireNonNull(records.start("seed", 2)).ended(Duration.ZERO, null));
        records.forget("seed");

        records.end(late);
        assertThat(records.find("seed")).isNull();

        RunOnceRecord next = records.start("seed", 3);
        records.end(late);
        assertThat(find("seed")).isEqualTo(next);
    }

    @Test
    void withoutAClusterAWaitingCallFailsAndAnotherRunsLater() {
        unavailable = true;

        assertThatExceptionOfType(LockException.class)
                .isThrownBy(() -> runner.run("seed", Duration.ZERO, runs::incrementAndGet))
                .withMessage("Run-once work 'seed' did not run: the cluster is unavailable: no quorum");
        runner.runOrDefer("seed", attempt -> attempt.progress().enter(runs::incrementAndGet));
        await().untilAsserted(() -> assertThat(records.unfinished())
                .extracting(RunOnceRecord::state)
                .containsExactly(State.PENDING));
        assertThat(runs).hasValue(0);

        unavailable = false;
        await().atMost(LONG).until(() -> records.isCompleted("seed"));
        assertThat(runs).hasValue(1);
    }

    @Test
    void aSuccessKeepsItsLockUntilItIsRecorded() throws InterruptedException {
        assertThat(runner.run("seed", LONG, () -> unavailable = true)).isTrue();
        assertThat(locks.tryLock(RunOnceRunner.lockKey("seed"))).isEmpty();

        unavailable = false;
        locks.tryLock(RunOnceRunner.lockKey("seed"), LONG).orElseThrow().close();

        assertThat(find("seed").state()).isEqualTo(State.COMPLETED);
    }

    @Test
    void aSuccessIsStillRecordedWhileItsContextCloses() throws InterruptedException {
        runner.run("seed", LONG, () -> {
            runner.close();
            unavailable = true;
        });
        await().atMost(LONG).until(() -> refusals.get() > 1 || isFree("seed"));

        unavailable = false;
        locks.tryLock(RunOnceRunner.lockKey("seed"), LONG).orElseThrow().close();

        assertThat(find("seed").state()).isEqualTo(State.COMPLETED);
    }

    @Test
    void aSuccessWaitsForRoomInTheMaps() throws InterruptedException {
        runner.run("seed", LONG, () -> full = true);

        full = false;
        locks.tryLock(RunOnceRunner.lockKey("seed"), LONG).orElseThrow().close();

        assertThat(find("seed").state()).isEqualTo(State.COMPLETED);
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void aFailedTakeoverEndsTheCallsBehindIt(CapturedOutput output) throws InterruptedException {
        try (FencedLock elsewhere =
                locks.tryLock(RunOnceRunner.lockKey("schema"), LONG).orElseThrow()) {
            runner.runOrDefer("schema", attempt -> {
                throw new IllegalStateException("no schema");
            });
            runner.runOrDefer("seed", attempt -> attempt.progress().enter(runs::incrementAndGet));
            assertThat(elsewhere.isHeld()).isTrue();
        }

        await().atMost(LONG)
                .until(() -> runs.get() > 0 || output.getAll().contains("'seed' does not run on this node"));
        assertThat(runs).hasValue(0);
    }

    @Test
    void aWaitingCallDoesNotOvertakeOneThatItsThreadHasSkipped() throws InterruptedException {
        records.markCompleted("done");
        try (FencedLock elsewhere =
                locks.tryLock(RunOnceRunner.lockKey("schema"), LONG).orElseThrow()) {
            runner.runOrDefer("schema", attempt -> attempt.progress().enter(() -> null));

            assertThatExceptionOfType(LockTakenException.class)
                    .isThrownBy(() -> runner.run("seed", Duration.ZERO, runs::incrementAndGet))
                    .withMessageContaining("it follows 'schema'");
            assertThat(runner.run("done", Duration.ZERO, runs::incrementAndGet)).isFalse();
            assertThat(runs).hasValue(0);
            assertThat(elsewhere.isHeld()).isTrue();
        }

        assertThat(runner.run(
                        "seed", LONG, () -> assertThat(find("schema").state()).isEqualTo(State.COMPLETED)))
                .isTrue();
    }

    private boolean isFree(String id) {
        return context.getBean(Coordinator.class)
                .listLocks(RunOnceRunner.lockKey(id), "", 1)
                .isEmpty();
    }

    @Test
    void anInterruptedThreadStillRecordsItsOutcome() {
        runner.run("seed", LONG, Thread.currentThread()::interrupt);

        assertThat(Thread.interrupted()).isTrue();
        assertThat(find("seed").state()).isEqualTo(State.FAILED);
    }

    @Test
    void theLongestIdMayBeAnyUnicode() {
        String id = "\u20ac".repeat(157) + "\n'\0";

        runner.run(id, LONG, runs::incrementAndGet);

        assertThat(records.completed()).extracting(RunOnceRecord::id).containsExactly(id);
    }

    @Test
    void anUnreadableRecordNeitherRunsNorSkipsTheWork() {
        map.put("seed", "done");

        assertThatIllegalStateException()
                .isThrownBy(() -> runner.run("seed", LONG, runs::incrementAndGet))
                .withMessageContaining("is reserved");

        assertThat(runs).hasValue(0);
        assertThat(records.forget("seed")).isTrue();
    }

    @Test
    void theStoredFormatIsStableAndKeepsLaterLines() {
        String stored = "5\nCOMPLETED\n4\n3\n2\napp-1\n1000\n250\n";
        RunOnceRecord record = new RunOnceRecord(
                "seed",
                State.COMPLETED,
                4,
                3,
                2,
                "app-1",
                Instant.ofEpochSecond(1),
                Duration.ofMillis(250),
                Instant.ofEpochMilli(5),
                null);

        assertThat(record.encode()).isEqualTo(stored);
        assertThat(RunOnceRecord.decode("seed", stored + "\nlater")).isEqualTo(record);
        assertThat(RunOnceRecord.confirmed(stored + "\nlater", Instant.ofEpochMilli(5)))
                .isEqualTo(stored + "\nlater");
    }

    @Test
    void anyErrorTextCanBeStoredAndAnyDamageCanBeRead() {
        Random random = new Random(1);
        RunOnceRecord started = new RunOnceRecord("seed", State.RUNNING, 1, 1, 1, "app-1", now, null, now, null);
        String alphabet = "\n\r\0-019E\ud83d\ude00";
        for (int round = 0; round < 2000; round++) {
            StringBuilder noise = new StringBuilder();
            random.ints(1 + random.nextInt(400), 0, alphabet.length())
                    .forEach(index -> noise.append(alphabet.charAt(index)));
            String stored = started.ended(Duration.ZERO, noise.toString()).encode();

            assertThat(StandardCharsets.UTF_8.newEncoder().canEncode(stored)).isTrue();
            assertThat(Objects.requireNonNull(RunOnceRecord.decode("seed", stored))
                            .encode())
                    .isEqualTo(stored);
            String damaged = new StringBuilder(stored)
                    .insert(random.nextInt(50), noise, 0, 1)
                    .toString();
            RunOnceRecord read = RunOnceRecord.decode("seed", damaged);
            assertThat(read == null || !read.isCompleted()).isTrue();
        }
    }

    private RunOnceRecord find(String id) {
        return Objects.requireNonNull(records.find(id));
    }
}
