package io.omnipaxos.internal.database;

import static io.omnipaxos.internal.database.SimulatedCluster.SECOND;

import io.omnipaxos.internal.apply.Service;
import io.omnipaxos.internal.apply.Services;
import io.omnipaxos.internal.coordination.CoordinationSettings;
import io.omnipaxos.internal.coordination.Coordinator;
import io.omnipaxos.internal.coordination.LockRelease;
import io.omnipaxos.internal.coordination.LockStatus;
import io.omnipaxos.internal.coordination.VisibleTokens;
import io.omnipaxos.internal.database.SimulatedCluster.Instance;
import io.omnipaxos.internal.grant.GrantedLock;
import io.omnipaxos.internal.slots.HeldSlot;
import io.omnipaxos.internal.slots.Slot;
import io.omnipaxos.internal.slots.SlotChange;
import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.LeaseState;
import io.omnipaxos.lock.FencedLock;
import io.omnipaxos.lock.LockException;
import io.omnipaxos.log.Command;
import io.omnipaxos.node.AppendException;
import io.omnipaxos.statemachine.StateMachine;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Lock calls of simulated processes, judged by what their callers see and not by the way in which a lock was granted. Fenced
 * transactions are a model of the statements on PostgreSQL.
 */
@SuppressWarnings("FutureReturnValueIgnored")
final class LockWorkload {

    /** The first two share a slot, and the last is too long for one. */
    static final List<String> KEYS = List.of("a", sameSlotAs("a"), "b", "c".repeat(Slot.MAX_KEY_LENGTH + 1));

    private static final int WRITES = 126;
    private static final CoordinationSettings SETTINGS =
            new CoordinationSettings(null, Duration.ZERO, 300, 10, 100, 100, Map.of());

    final Map<Instance, Process> processes = new HashMap<>();
    final List<Call> calls = new ArrayList<>();

    /** Whether nothing fails, so that calls must succeed and be fair. */
    boolean calm;

    /** Whether all wall clocks show the true time. */
    boolean exactClocks = true;

    /** One of this many holders reads its token, or none if it is 0. */
    int tokenReaders;

    /** The highest token that a holder of any key has read. */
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
        final CompletableFuture<Optional<FencedLock>> result;

        @Nullable
        FencedLock lock;

        Runnable use = () -> {};
        long granted;

        /** The token that it has read while it held the lock, or 0. */
        long visible;

        /** The tokens with which it has sent writes. */
        final Set<Long> sentTokens = new HashSet<>();

        long keptUntil;
        long askedToKeepUntil;
        long ended = Long.MAX_VALUE;
        long firstRead = Long.MAX_VALUE;
        long lastWrite;
        boolean released;

        /** Whether only its release is left, because its transaction frees the slot. */
        boolean committing;

        Call(Process process, String key, long timeout, long keepUntil) {
            this.process = process;
            this.key = key;
            this.timeout = timeout;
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
            return GrantedLock.tokenOf(lock);
        }

        /** A draw that does not complete can leave its token in the log, which is below those of the successors. */
        boolean mayBeListedWith(long listed) {
            return listed == token()
                    || listed == VisibleTokens.known(lock)
                    || (!calm
                            && listed > token()
                            && key(key).calls.stream()
                                    .noneMatch(other ->
                                            other.lock != null && other.token() > token() && other.token() <= listed));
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
            check(writer.sentTokens.contains(command.fencingToken()), "a write of %s carries another token", writer);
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
            return target -> {};
        }

        @Override
        public void restore(InputStream source) {}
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

    private static String sameSlotAs(String key) {
        return IntStream.iterate(0, number -> number + 1)
                .mapToObj(number -> "k" + number)
                .filter(other -> Slot.of(other) == Slot.of(key))
                .findFirst()
                .orElseThrow();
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
        key.highestToken = Math.max(key.highestToken, call.token());
        for (Call other : key.calls) {
            check(other == call || !other.isHeld(), "two holders: %s and %s", call, other);
            check(
                    !calm || other.result.isDone() || other.invoked > call.invoked - SECOND || hasTimedOut(other),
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

    private boolean hasTimedOut(Call call) {
        return cluster.time.now() - call.invoked + SECOND / 1000 >= call.timeout / (1 + SimulatedCluster.DRIFT);
    }

    private boolean mayBeForced(Call call) {
        List<Long> forced = key(call.key).forcedTokens;
        return forced.contains(0L) || forced.stream().anyMatch(call::mayBeListedWith);
    }

    private void checkRefusal(Call call) {
        check(hasTimedOut(call), "%s is refused before its timeout", call);
        check(
                !calm
                        || key(call.key).calls.stream()
                                .anyMatch(other ->
                                        other != call && Math.max(other.ended, other.askedToKeepUntil) >= call.invoked),
                "a free lock was refused: %s",
                call);
    }

    private void work(Call call, long span, boolean mayKeep) {
        Process process = call.process;
        if (!calm && call.keptUntil > cluster.time.now() + 6 * SECOND && oneIn(2)) {
            process.replica.kill();
            return;
        }
        if (oneIn(3) && call.isHeld()) {
            process.replica.node.readBarrier().thenAccept(index -> {
                call.firstRead = index;
                checkWrites(call.key);
            });
        }
        for (int writes = oneIn(3) ? random.nextInt(1, 3) : 0; writes > 0; writes--) {
            process.after(random.nextLong(2 * span), () -> write(call));
        }
        if (tokenReaders != 0 && oneIn(tokenReaders)) {
            process.after(oneIn(2) ? 0 : random.nextLong(2 * span), () -> readToken(call));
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

    /** The token of a lock that has not ended is in one order with those of all keys. No token passes a successor's. */
    private void readToken(Call call) {
        CompletableFuture<Long> read = VisibleTokens.read(call.lock);
        read.thenAccept(token -> {
            Key key = key(call.key);
            check(token >= call.token(), "%s reads the lower token %s", call, token);
            key.highestToken = Math.max(key.highestToken, token);
            for (Call other : key.calls) {
                check(
                        other.lock == null || other.token() <= call.token() || other.token() > token,
                        "%s reads token %s, which passes %s",
                        call,
                        token,
                        other);
            }
            if (call.committing || call.lock.leaseState() == LeaseState.ENDED) {
                return;
            }
            check(
                    token > call.visibleBefore,
                    "%s reads %s after another holder has read %s",
                    call,
                    token,
                    call.visibleBefore);
            check(calls.stream().noneMatch(other -> other.visible == token), "%s repeats the token %s", call, token);
            call.visible = token;
            highestVisible = Math.max(highestVisible, token);
        });
    }

    void release(Call call) {
        if (call.released) {
            return;
        }
        check(!call.isHeld() || key(call.key).latest == call, "%s is held after a later grant", call);
        check(
                !call.isHeld() || !call.process.coordinator.tokens().hasLockEnded(call.key, call.token()),
                "%s is reported as ended",
                call);
        check(!calm || call.isHeld() || call.committing || mayBeForced(call), "%s was lost", call);
        call.released = true;
        call.lock.release().thenAccept(committed -> call.ended = cluster.time.now() + (committed ? 0 : SECOND));
    }

    @SuppressWarnings("try")
    private void write(Call call) {
        call.sentTokens.add(VisibleTokens.known(call.lock));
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

    /** A holder's first read includes all writes of its predecessors. */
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
        HeldSlot held = call.process.coordinator.tokens().slotOf(call.key, call.token());
        HeldSlot fence = key.mark == null ? held : null;
        if (!call.isHeld() || (fence == null && key.markLocked)) {
            return;
        }
        Slot slot = server.slot(Slot.of(call.key));
        if (fence == null) {
            key.mark = call;
            if (slot.key().equals(call.key) && (held == null || held.claim() != slot.claim())) {
                return;
            }
        }
        long version = key.version;
        call.process.after(random.nextLong(span), () -> {
            boolean frees = fence != null && endsWithIt && fence.beginFreeing();
            call.committing = frees;
            boolean verified = fence == null
                    ? key.mark == call
                    : server.slot(slot.number()).claim() == fence.claim();
            if (!verified) {
                return;
            }
            if (fence == null) {
                key.markLocked = true;
            } else {
                server.lockedSlots.add(slot.number());
            }
            cluster.time.after(random.nextLong(calm || !oneIn(5) ? SECOND / 100 : 8 * SECOND), () -> {
                boolean commits = !oneIn(8) && server == cluster.tables;
                check(!commits || key.version++ == version, "the transaction of %s overwrites an update", call);
                if (fence == null) {
                    key.markLocked = false;
                    key.mark = commits ? null : key.mark;
                } else {
                    server.lockedSlots.remove(slot.number());
                }
                if (frees && commits) {
                    server.changeSlots(List.of(SlotChange.free(slot.number(), fence.claim())));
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
                        || holder.mayBeListedWith(listed),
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
        boolean cleans = cluster.replicas.stream()
                .anyMatch(replica -> processes.get(replica).coordinator.tokens().usesSlots());
        return cleans && !cluster.tables.takenSlots().isEmpty()
                ? "a slot stays taken: " + cluster.tables.takenSlots()
                : null;
    }
}
