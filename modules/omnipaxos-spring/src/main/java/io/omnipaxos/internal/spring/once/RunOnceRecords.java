package io.omnipaxos.internal.spring.once;

import io.omnipaxos.internal.service.map.MapStore;
import io.omnipaxos.internal.spring.call.CallFencing.StoredTime;
import io.omnipaxos.internal.spring.once.RunOnceRecord.State;
import io.omnipaxos.lock.LockException;
import io.omnipaxos.spring.state.MapLimitException;
import io.omnipaxos.spring.state.ReplicatedMap;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The records of all ids. Every change compares and sets, so only {@link #forget}, an eviction and a new database undo a
 * completion. Methods that use the log block, and throw {@link io.omnipaxos.node.AppendException} if it is unavailable. Thread-safe.
 */
public final class RunOnceRecords {

    public static final String MAP = "omnipaxos.run-once";

    static final int MAX_IDS = 10_000;

    /** How long an id is safe from eviction after a node has declared it. It bounds the age of a safe rollback. */
    static final Duration RETENTION = Duration.ofDays(90);

    private static final Duration CONFIRMATION_AGE = Duration.ofHours(20);

    private static final IdLogger LOGGER = new IdLogger(RunOnceRecords.class);

    private static final AtomicLong LAST_GENERATION = new AtomicLong();

    private final Supplier<ReplicatedMap<String>> map;
    private final Supplier<MapStore> replica;
    private final long pid;
    private final String host;
    private final InstantSource clock;
    private final int maxIds;

    private final Set<String> declared = ConcurrentHashMap.newKeySet();
    private final Map<String, Instant> pendingSince = new ConcurrentHashMap<>();
    private final Map<String, LongFunction<@Nullable StoredTime>> rows = new ConcurrentHashMap<>();

    /** @param host the name of this node */
    public RunOnceRecords(Supplier<ReplicatedMap<String>> map, Supplier<MapStore> replica, long pid, String host) {
        this(map, replica, pid, host, InstantSource.system(), MAX_IDS);
    }

    RunOnceRecords(
            Supplier<ReplicatedMap<String>> map,
            Supplier<MapStore> replica,
            long pid,
            String host,
            InstantSource clock,
            int maxIds) {
        this.map = map;
        this.replica = replica;
        this.pid = pid;
        this.host = host;
        this.clock = clock;
        this.maxIds = maxIds;
    }

    /** Returns the completed ids that this node knows of, in their order. Does not use the log. */
    public List<RunOnceRecord> completed() {
        return replica.get().read(MAP).entries().entrySet().stream()
                .map(entry -> decode(entry.getKey(), entry.getValue()))
                .filter(record -> record != null && record.isCompleted())
                .map(Objects::requireNonNull)
                .sorted(Comparator.comparing(RunOnceRecord::id))
                .toList();
    }

    /** Returns the ids of this node's code that were attempted or deferred, and are not completed. Does not use the log. */
    public List<RunOnceRecord> unfinished() {
        List<RunOnceRecord> unfinished = new ArrayList<>();
        for (String id : declared) {
            RunOnceRecord record = local(id);
            Instant since = pendingSince.get(id);
            if (record == null && since != null) {
                record = new RunOnceRecord(id, State.PENDING, 0, 0, pid, host, since, null, since, null);
            }
            if (record != null && !record.isCompleted()) {
                unfinished.add(record);
            }
        }
        unfinished.sort(Comparator.comparing(RunOnceRecord::id));
        return unfinished;
    }

    /** Returns a line for each unfinished id. */
    public List<String> describeUnfinished() {
        return unfinished().stream()
                .map(record -> record.id() + ": " + record.state())
                .toList();
    }

    /** Whether this node already knows that the id is completed. Does not use the log. */
    boolean isKnownAsCompleted(String id) {
        RunOnceRecord record = local(id);
        return record != null && record.isCompleted();
    }

    private @Nullable RunOnceRecord local(String id) {
        return replica.get().peek(MAP, id).map(bytes -> decode(id, bytes)).orElse(null);
    }

    private static @Nullable RunOnceRecord decode(String id, byte[] stored) {
        return RunOnceRecord.decode(id, new String(stored, StandardCharsets.UTF_8));
    }

    /** Whether this node's code has the id. */
    public boolean isDeclared(String id) {
        return declared.contains(id);
    }

    /** Lets the next call run the work again. Returns false if there is no such id. */
    public boolean forget(String id) {
        boolean known = map.get().get(id).isPresent() && map.get().remove(id).applied();
        if (known) {
            LOGGER.info("Forgot the run-once id '{}'. Its next call runs the work again", id);
        }
        return known;
    }

    /** Reads the record of an id from the log. */
    public @Nullable RunOnceRecord find(String id) {
        return map.get().get(id).map(stored -> read(id, stored)).orElse(null);
    }

    /** Records an id as completed without an attempt, and so with the token 0. */
    public void markCompleted(String id) {
        RunOnceRecord marked = running(id, newGeneration(), 0).ended(Duration.ZERO, null);
        update(id, current -> current != null && current.isCompleted() ? null : marked);
    }

    void declare(String id) {
        declared.add(id);
    }

    void setPending(String id, boolean pending) {
        pendingSince.compute(id, (same, since) -> pending ? clock.instant() : null);
    }

    /** Protects the ids of this node's code from eviction. */
    void confirmDeclared() {
        map.get().entries().values().forEach((id, stored) -> {
            if (isDeclared(id) && RunOnceRecord.decode(id, stored) != null) {
                confirm(id, stored);
            }
        });
    }

    /** Returns whether the id is completed, and confirms it. */
    boolean isCompleted(String id) {
        String stored = map.get().get(id).orElse(null);
        if (stored == null) {
            return false;
        }
        RunOnceRecord record = read(id, stored);
        String place = RunOnceRecord.placeOfRow(stored);
        if (place != null && new StoredTime(place, false).equals(rowOf(record))) {
            reopen(record, stored);
            return isCompleted(id);
        }
        confirm(id, stored);
        return record.isCompleted();
    }

    /** The generation stays, so a database that has the row does not get the work again. */
    private void reopen(RunOnceRecord record, String stored) {
        String reason = "The database no longer has the row of its transaction";
        if (map.get()
                .replace(
                        record.id(), stored, record.ended(Duration.ZERO, reason).encode())
                .applied()) {
            LOGGER.info("Run-once work '{}' runs again. {}", record.id(), reason);
        }
    }

    /** @param ofGeneration looks for the row that the id's transaction writes */
    void verifyWith(String id, LongFunction<@Nullable StoredTime> ofGeneration) {
        rows.putIfAbsent(id, ofGeneration);
    }

    private @Nullable StoredTime rowOf(RunOnceRecord record) {
        LongFunction<@Nullable StoredTime> ofGeneration = rows.get(record.id());
        return ofGeneration == null || !record.isCompleted() ? null : ofGeneration.apply(record.generation());
    }

    /** A competing write is another node's confirmation or attempt, which serves as well. */
    private void confirm(String id, String stored) {
        Instant now = clock.instant();
        if (read(id, stored).confirmedAt().isBefore(now.minus(CONFIRMATION_AGE))) {
            map.get().replace(id, stored, RunOnceRecord.confirmed(stored, now));
        }
    }

    /**
     * Records the start of an attempt. The caller holds the lock of the id.
     *
     * @return null if the id is completed
     * @throws LockException if there is no room for the id
     */
    @Nullable
    RunOnceRecord start(String id, long token) {
        try {
            return update(id, earlier -> {
                if (earlier == null) {
                    makeRoom(id);
                    return running(id, newGeneration(), token);
                }
                return earlier.isCompleted() ? null : running(id, earlier.generation(), token);
            });
        } catch (MapLimitException full) {
            throw new LockException(
                    LockException.Reason.LIMIT,
                    "Run-once work " + IdLogger.quoted(id) + " did not run: " + full.getMessage(),
                    full);
        }
    }

    /**
     * Records the outcome of an attempt, unless its id was forgotten since it began. A success counts even if its lock was lost, because
     * a further attempt would repeat the work. A failure does not.
     */
    void end(RunOnceRecord ended) {
        update(ended.id(), current -> {
            if (current != null && current.isCompleted()) {
                return null;
            }
            if (current == null || current.generation() != ended.generation()) {
                LOGGER.info("The run-once id '{}' was forgotten during an attempt, which does not count", ended.id());
                return null;
            }
            return ended.isCompleted() || current.token() == ended.token() ? ended : null;
        });
    }

    /** Returns what was written, or null if the change has returned null. */
    private @Nullable RunOnceRecord update(String id, UnaryOperator<@Nullable RunOnceRecord> change) {
        while (true) {
            String stored = map.get().get(id).orElse(null);
            RunOnceRecord next = change.apply(stored == null ? null : read(id, stored));
            if (next == null) {
                return null;
            }
            String text = RunOnceRecord.confirmed(next.encode(), clock.instant());
            StoredTime row = rowOf(next);
            if (row != null && row.exists()) {
                text = RunOnceRecord.withPlaceOfRow(text, row.place());
            }
            if ((stored == null ? map.get().putIfAbsent(id, text) : map.get().replace(id, stored, text)).applied()) {
                return next;
            }
        }
    }

    /** Nodes that add ids at the same moment can exceed the limit by one each. The next addition corrects that. */
    private void makeRoom(String newId) {
        // The caller has just read from the log, so the replica is current.
        if (replica.get().size(MAP) < maxIds) {
            return;
        }
        Map<String, String> all = map.get().entries().values();
        int excess = all.size() + 1 - maxIds;
        if (excess <= 0) {
            return;
        }
        Instant cutoff = clock.instant().minus(RETENTION);
        List<RunOnceRecord> unused = new ArrayList<>();
        all.forEach((id, stored) -> {
            RunOnceRecord record = RunOnceRecord.decode(id, stored);
            if (record != null && !isDeclared(id) && record.confirmedAt().isBefore(cutoff)) {
                unused.add(record);
            }
        });
        unused.sort(Comparator.comparing(RunOnceRecord::confirmedAt));
        for (RunOnceRecord record : unused) {
            if (map.get()
                    .remove(record.id(), Objects.requireNonNull(all.get(record.id())))
                    .applied()) {
                LOGGER.info("Evicted the run-once id '{}', last declared at {}", record.id(), record.confirmedAt());
                if (--excess == 0) {
                    return;
                }
            }
        }
        throw new LockException(
                LockException.Reason.LIMIT,
                "Run-once work " + IdLogger.quoted(newId) + " did not run: the cluster already has " + maxIds
                        + " ids that were declared in the last " + RETENTION.toDays()
                        + " days. Remove obsolete ones with the endpoint action forget-run-once",
                null);
    }

    private RunOnceRecord running(String id, long generation, long token) {
        Instant now = clock.instant();
        return new RunOnceRecord(id, State.RUNNING, generation, token, pid, host, now, null, now, null);
    }

    /** A time, because the database of a fenced transaction can outlive the log and its tokens. */
    private static long newGeneration() {
        return LAST_GENERATION.updateAndGet(last -> Math.max(last + 1, System.currentTimeMillis()));
    }

    private static RunOnceRecord read(String id, String stored) {
        RunOnceRecord record = RunOnceRecord.decode(id, stored);
        if (record == null) {
            throw new IllegalStateException(
                    "The record of the run-once id " + IdLogger.quoted(id) + " cannot be read. The map '" + MAP
                            + "' is reserved. Remove the record with the endpoint action forget-run-once");
        }
        return record;
    }
}
