package io.omnipaxos.internal.log.database;

import static io.omnipaxos.internal.log.database.SimulatedCluster.SECOND;

import io.omnipaxos.internal.coordination.Coordinator;
import io.omnipaxos.internal.coordination.locks.LockRelease;
import io.omnipaxos.internal.coordination.locks.LockStatus;
import io.omnipaxos.internal.coordination.session.CoordinationSettings;
import io.omnipaxos.internal.log.database.SimulatedCluster.Instance;
import io.omnipaxos.internal.node.apply.Service;
import io.omnipaxos.internal.node.apply.Services;
import io.omnipaxos.internal.node.tickets.HeldTicket;
import io.omnipaxos.internal.node.tickets.TicketRow;
import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.LeaseState;
import io.omnipaxos.lock.FencedLock;
import io.omnipaxos.lock.LockException;
import io.omnipaxos.log.Command;
import io.omnipaxos.node.AppendException;
import io.omnipaxos.statemachine.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Lock calls of simulated processes, judged by what their callers see and not by the way in which a lock was granted. Fenced
 * transactions are a model of the statements on PostgreSQL.
 */
@SuppressWarnings("FutureReturnValueIgnored")
final class LockWorkload {

    static final List<String> KEYS = List.of("a", "b", "c");

    private static final int WRITES = 126;
    private static final CoordinationSettings SETTINGS =
            new CoordinationSettings(null, Duration.ZERO, 300, 10, 100, 100, Map.of());

    final Map<Instance, Process> processes = new HashMap<>();
    final List<Call> calls = new ArrayList<>();

    /** Whether nothing fails, so that calls must succeed and be fair. */
    boolean calm;

    /** Whether all wall clocks show the true time. */
    boolean exactClocks = true;

    /** The highest token that a holder of any key has had. */
    private long highestVisible;

    private final SimulatedCluster cluster;
    private final Random random;
    private final Map<String, Key> keys = new HashMap<>();

    /** What the callers know about a key, and its rows in the application's tables. */
    private static final class Key {
        final List<Call> calls = new ArrayList<>();
        final List<Long> forcedTokens = new ArrayList<>();
        long highestToken;
        long version;

        @Nullable
        Call latest;

        @Nullable
        Call mark;

        boolean markLocked;
    }

    /** Times are true time. */
    final class Call {
        final Process process;
        final String key;
        final long invoked = cluster.time.now();
        final long visibleBefore = highestVisible;
        final long timeout;

        final int level;

        final CompletableFuture<Optional<FencedLock>> result;

        @Nullable
        FencedLock lock;

        Runnable use = () -> {};
        long granted;

        long keptUntil;
        long askedToKeepUntil;
        long ended = Long.MAX_VALUE;
        long firstRead = Long.MAX_VALUE;
        long lastWrite;
        boolean released;

        /** Whether only its release is left, because its transaction deletes the ticket. */
        boolean committing;

        Call(Process process, String key, long timeout, long keepUntil) {
            this.process = process;
            this.key = key;
            this.timeout = timeout;
            this.level = process.replica.node.featureLevel();
            this.keptUntil = keepUntil;
            this.askedToKeepUntil = keepUntil;
            this.result = process.coordinator
                    .locks()
                    .acquire(key, Duration.ofNanos(timeout), Instant.EPOCH.plusNanos(keepUntil));
        }

        boolean isHeld() {
            return lock != null && !committing && lock.leaseState() == LeaseState.HELD;
        }

        long token() {
            return lock.fencingToken();
        }

        @Override
        public String toString() {
            return "the call of node " + process.replica.node.settings().pid() + " for " + key.charAt(0) + " at "
                    + invoked / 1_000_000 + " ms" + (lock == null ? "" : " with token " + token());
        }
    }

    /** One replica's application, and the state machine that receives its fenced writes. */
    final class Process implements Service, StateMachine {
        final Instance replica;
        final Coordinator coordinator = new Coordinator(SETTINGS);
        private final ScheduledExecutorService thread;

        /** The index of the last write that this replica has applied. */
        private long lastWrite;

        Process(Instance replica) {
            this.replica = replica;
            this.thread = replica.computer.thread("application");
        }

        void after(long nanos, Runnable task) {
            thread.schedule(task, nanos, TimeUnit.NANOSECONDS);
        }

        @Override
        public byte[] apply(long index, Command command) {
            Call writer = calls.get(ByteBuffer.wrap(command.payload()).getInt());
            writer.lastWrite = Math.max(writer.lastWrite, index);
            lastWrite = index;
            check(writer.token() == command.fencingToken(), "a write of %s carries another token", writer);
            checkWrites(writer.key);
            return new byte[0];
        }

        @Override
        public int id() {
            return WRITES;
        }

        @Override
        public StateMachine start() {
            return this;
        }

        @Override
        public Snapshot snapshot() {
            long index = lastWrite;
            return target -> new DataOutputStream(target).writeLong(index);
        }

        @Override
        public void restore(InputStream source) throws IOException {
            lastWrite = new DataInputStream(source).readLong();
        }
    }

    LockWorkload(SimulatedCluster cluster) {
        this.cluster = cluster;
        this.random = cluster.random;
        cluster.maxWallOffsetMillis = 1;
        cluster.services = machine -> {
            Process process = new Process((Instance) machine);
            processes.put(process.replica, process);
            return new Services(machine, List.of(process.coordinator, process), null);
        };
    }

    private Key key(String name) {
        return keys.computeIfAbsent(name, first -> new Key());
    }

    private boolean oneIn(int count) {
        return random.nextInt(count) == 0;
    }

    private void check(boolean holds, String otherwise, Object... arguments) {
        if (!holds) {
            cluster.check(false, String.format(otherwise, arguments));
        }
    }

    /** Requests a lock, uses it at random for about this time, and releases it. */
    void use(Instance replica, String key, long span, boolean mayKeep) {
        long keepUntil = mayKeep && oneIn(8) ? soon() : 0;
        Call call = acquire(replica, key, oneIn(3) ? 0 : random.nextLong(6 * SECOND), keepUntil);
        if (oneIn(10)) {
            call.process.after(random.nextLong(SECOND >> random.nextInt(10)), () -> call.result.cancel(false));
        }
        call.use = () -> work(call, span, mayKeep && keepUntil == 0);
    }

    private long soon() {
        return (cluster.time.now() + random.nextLong(oneIn(4) ? 15 * SECOND : 2 * SECOND)) / 1_000_000 * 1_000_000;
    }

    Call acquire(Instance replica, String key, long timeout, long keepUntil) {
        Call call = new Call(processes.get(replica), key, timeout, keepUntil);
        calls.add(call);
        key(key).calls.add(call);
        call.result.whenComplete((lock, failure) -> {
            if (failure == null && lock.isPresent()) {
                call.lock = lock.get();
                granted(call);
                call.process.after(0, call.use);
                return;
            }
            // A request that nobody waits for any more may hold the lock briefly.
            call.ended = cluster.time.now() + SECOND;
            if (failure == null) {
                checkRefusal(call);
            } else if (!(failure instanceof CancellationException)) {
                check(failure instanceof LockException && !calm, "%s fails with %s", call, failure);
            }
        });
        return call;
    }

    private void granted(Call call) {
        Key key = key(call.key);
        call.granted = cluster.time.now();
        if (!call.isHeld()) {
            return;
        }
        check(call.token() > key.highestToken, "%s follows token %s", call, key.highestToken);
        check(
                call.token() > call.visibleBefore,
                "%s is requested after another holder had %s",
                call,
                call.visibleBefore);
        check(
                calls.stream().noneMatch(other -> other != call && other.granted != 0 && other.token() == call.token()),
                "%s repeats a token",
                call);
        key.highestToken = Math.max(key.highestToken, call.token());
        highestVisible = Math.max(highestVisible, call.token());
        call.firstRead = call.process.lastWrite;
        checkWrites(call.key);
        for (Call other : key.calls) {
            check(other == call || !other.isHeld(), "two holders: %s and %s", call, other);
            check(
                    !calm
                            || other.result.isDone()
                            || other.invoked > call.invoked - SECOND
                            || hasTimedOut(other)
                            || hasMovedToTickets(other),
                    "%s passes %s",
                    call,
                    other);
        }
        Call former = key.latest;
        check(
                former == null || !exactClocks || former.keptUntil <= call.granted || mayBeForced(former),
                "%s is granted although %s keeps the key",
                call,
                former);
        key.latest = call;
    }

    /** A waiter that has queued in the log can lose its place at the switch. */
    private boolean hasMovedToTickets(Call waiter) {
        return waiter.process.replica.node.featureLevel() == Services.TICKETS_LEVEL
                && key(waiter.key).calls.stream()
                        .anyMatch(call -> call.level < Services.TICKETS_LEVEL
                                && Math.max(call.ended, call.askedToKeepUntil) >= waiter.invoked - SECOND);
    }

    private boolean hasTimedOut(Call call) {
        return cluster.time.now() - call.invoked + SECOND / 1000 >= call.timeout / (1 + SimulatedCluster.DRIFT);
    }

    private boolean mayBeForced(Call call) {
        List<Long> forced = key(call.key).forcedTokens;
        return forced.contains(0L) || forced.contains(call.token());
    }

    private void checkRefusal(Call call) {
        check(hasTimedOut(call), "%s is refused before its timeout", call);
        check(
                !calm
                        || key(call.key).calls.stream()
                                .anyMatch(other ->
                                        other != call && Math.max(other.ended, other.askedToKeepUntil) >= call.invoked),
                "a free lock was refused: %s, with the tickets %s",
                call,
                cluster.tables.tickets.all());
    }

    private void work(Call call, long span, boolean mayKeep) {
        Process process = call.process;
        if (!calm && call.keptUntil > cluster.time.now() + 6 * SECOND && oneIn(2)) {
            process.replica.kill();
            return;
        }
        for (int writes = oneIn(3) ? random.nextInt(1, 3) : 0; writes > 0; writes--) {
            process.after(random.nextLong(2 * span), () -> write(call));
        }
        if (mayKeep && oneIn(8)) {
            long time = soon();
            call.askedToKeepUntil = time;
            process.after(
                    random.nextLong(span),
                    () -> call.lock
                            .keepUntil(Instant.EPOCH.plusNanos(time))
                            .thenAccept(kept -> call.keptUntil = kept ? time : 0));
        }
        if (oneIn(3)) {
            beginTransaction(call, span, oneIn(2));
        }
        process.after(random.nextLong(span), () -> release(call));
    }

    void release(Call call) {
        if (call.released) {
            return;
        }
        // A lock may have been suspended when it was delivered.
        Call latest = key(call.key).latest;
        check(
                !call.isHeld() || latest == null || latest.token() <= call.token(),
                "%s is held after a later grant",
                call);
        check(
                !call.isHeld() || !call.process.coordinator.tokens().hasLockEnded(call.key, call.token()),
                "%s is reported as ended",
                call);
        check(!calm || call.isHeld() || call.committing || mayBeForced(call), "%s was lost", call);
        call.released = true;
        if (call.isHeld()) {
            // Its holder may have used the tokens of other keys.
            key(call.key).highestToken = Math.max(key(call.key).highestToken, highestVisible);
        }
        call.lock.release().thenAccept(committed -> call.ended = cluster.time.now() + (committed ? 0 : SECOND));
    }

    @SuppressWarnings("try")
    private void write(Call call) {
        try (Admission.Scope scope = call.lock.bind()) {
            call.process
                    .replica
                    .node
                    .append(
                            WRITES,
                            ByteBuffer.allocate(4).putInt(calls.indexOf(call)).array())
                    .whenComplete((committed, failure) ->
                            check(failure == null || !calm || !call.isHeld(), "a write of %s is rejected", call));
        }
    }

    /** A holder's replica has applied all writes of its predecessors. */
    private void checkWrites(String name) {
        for (Call writer : key(name).calls) {
            for (Call reader : writer.lastWrite == 0 ? List.<Call>of() : key(name).calls) {
                check(
                        reader.lock == null || reader.token() <= writer.token() || writer.lastWrite <= reader.firstRead,
                        "a write of %s is applied after %s has read",
                        writer,
                        reader);
            }
        }
    }

    /** Reads a version, and later increments it. Its process may pause before the verification, and before the commit. */
    private void beginTransaction(Call call, long span, boolean endsWithIt) {
        Key key = key(call.key);
        MemoryTables server = cluster.tables;
        HeldTicket held = call.process.coordinator.tokens().ticketOf(call.key, call.token());
        // As through a second data source.
        HeldTicket fence = held != null && held.isUnmarked() && !oneIn(4) ? held : null;
        if (!call.isHeld() || (fence == null && key.markLocked)) {
            return;
        }
        if (fence == null) {
            key.mark = call;
            server.tickets.marked.add(call.key);
        }
        long version = key.version;
        call.process.after(random.nextLong(span), () -> {
            boolean frees = fence != null && endsWithIt && fence.beginFreeing();
            call.committing = frees;
            TicketRow row = server.tickets.holderOf(call.key);
            if (fence == null ? key.mark != call : row == null || row.claim() != fence.claim()) {
                return;
            }
            if (fence == null) {
                key.markLocked = true;
            } else {
                server.tickets.locked.add(fence.claim());
            }
            cluster.time.after(random.nextLong(calm || !oneIn(5) ? SECOND / 100 : 8 * SECOND), () -> {
                boolean commits = !oneIn(8) && server == cluster.tables;
                check(!commits || key.version++ == version, "the transaction of %s overwrites an update", call);
                if (fence != null) {
                    server.tickets.locked.remove(fence.claim());
                } else {
                    key.markLocked = false;
                    if (commits) {
                        key.mark = null;
                        server.tickets.marked.remove(call.key);
                    }
                }
                if (frees && commits) {
                    server.tickets.delete(call.key, row.session(), fence.claim(), fence.place());
                    call.process.after(0, fence::freed);
                }
                if (frees) {
                    call.process.after(0, () -> release(call));
                }
            });
        });
    }

    /** Acts as an operator, who lists a key and then releases it. */
    void releaseByForce(Instance replica, String name) {
        Process process = processes.get(replica);
        Key key = key(name);
        long listed = process.coordinator.listLocks(name, "", 1).stream()
                .mapToLong(lock -> lock.token() == null ? 0 : lock.token())
                .sum();
        Call holder = key.latest;
        check(
                !calm
                        || holder == null
                        || !holder.isHeld()
                        || holder.granted > cluster.time.now() - 2 * SECOND
                        || holder.token() == listed,
                "%s is not listed",
                holder);
        long token = holder == null || oneIn(2) ? listed : holder.token();
        process.after(
                random.nextLong(SECOND >> random.nextInt(1, 10)), () -> force(process, name, oneIn(4) ? 0 : token));
    }

    private void force(Process process, String name, long token) {
        Key key = key(name);
        Call holder = key.latest;
        key.forcedTokens.add(token);
        CompletableFuture<LockRelease> result = process.coordinator.releaseLock(name, token, Duration.ofSeconds(3));
        result.whenComplete((release, failure) -> {
            if (!cluster.replicas.contains(process.replica)) {
                return;
            }
            if (failure != null) {
                check(failure instanceof AppendException && !calm, "a forced release fails with %s", failure);
            } else if (token != 0
                    && release.outcome() == LockRelease.Outcome.RELEASED
                    && release.lock().token() != null
                    && release.lock().token() != token) {
                check(false, "a forced release of token %s ends %s", token, release.lock());
            } else if (release.outcome() == LockRelease.Outcome.PENDING) {
                check(!calm, "a holder ignores a forced release");
            } else if (holder != null
                    && (token == 0
                            ? calm && release.outcome() != LockRelease.Outcome.OTHER_TOKEN
                            : token == holder.token())) {
                check(!holder.isHeld(), "%s is held after the outcome %s", holder, release.outcome());
            }
        });
    }

    /** Returns what is left although the calls have ended, or null. */
    @Nullable
    String unsettled() {
        for (Call call : calls) {
            if (cluster.replicas.contains(call.process.replica)
                    && (!call.result.isDone() || (call.lock != null && call.ended == Long.MAX_VALUE))) {
                return call + " has not ended";
            }
        }
        for (Instance replica : cluster.replicas) {
            // Only a replica with a session frees a key whose time has passed.
            List<LockStatus> taken = processes.get(replica).coordinator.listLocks("", "", KEYS.size());
            if (taken.stream().anyMatch(lock -> lock.holder() != null)) {
                return "a key stays taken: " + taken;
            }
        }
        return null;
    }
}
