package io.omnipaxos.internal.operations.overview;

import io.omnipaxos.internal.coordination.Coordinator;
import io.omnipaxos.internal.coordination.grant.Orphans;
import io.omnipaxos.internal.coordination.locks.LockStatus;
import io.omnipaxos.internal.operations.overview.Problem.Kind;
import io.omnipaxos.internal.operations.overview.Problem.Severity;
import io.omnipaxos.internal.spring.observation.CachedScan;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.PatternMatchUtils;

/**
 * Decides which locks are stuck, for the endpoint, the live view and the meters. A refusal leaves no state in the log, so only the node of
 * the refused caller knows it. Thread-safe.
 */
public final class StuckLocks {

    private static final Duration STUCK_AFTER = Duration.ofMinutes(1);
    private static final int MAX_LISTED = 10;
    private static final int MAX_REFUSED_KEYS = 1000;

    /** Why a lock is stuck. */
    public enum Reason {
        /** It blocks callers, and its holder has not stated for how long. The work may be long, or hung. */
        HELD,
        /** It blocks callers, and its holder's session has ended without a release. */
        ORPHANED,
        /** Its forced release has not completed. */
        REVOKED
    }

    private record Found(Map<Reason, Top<LockStatus>> oldest, int visited) {}

    private final Coordinator coordinator;
    private final String[] longHeld;
    private final InstantSource clock;
    private final CachedScan<Found> scan = new CachedScan<>(this::scan, Found::visited);

    /** The time of the last refusal by key, the oldest first. Guarded by itself. */
    private final Map<String, Instant> refusals = new LinkedHashMap<>();

    /** @param longHeld the patterns of the keys that are held for long on purpose */
    public StuckLocks(Coordinator coordinator, List<String> longHeld, InstantSource clock) {
        this.coordinator = coordinator;
        this.longHeld = longHeld.toArray(String[]::new);
        this.clock = clock;
    }

    /** Records that a caller on this node did not get a key. */
    public void refused(String key) {
        synchronized (refusals) {
            refusals.remove(key);
            refusals.put(key, clock.instant());
            if (refusals.size() > MAX_REFUSED_KEYS) {
                refusals.remove(refusals.keySet().iterator().next());
            }
        }
    }

    /** Returns the age of the oldest lock that is stuck for a reason, at least 1, or 0 if there is none. */
    public long oldestSeconds(Reason reason) {
        Instant now = clock.instant();
        return find(scan.get(), reason)
                .findFirst()
                .map(lock -> lock.since() == null
                        ? 1
                        : Math.max(1, Duration.between(lock.since(), now).toSeconds()))
                .orElse(0L);
    }

    /** Returns the oldest stuck locks of each reason. */
    Stream<Problem> problems(Nodes nodes) {
        Found found = scan.get();
        return Stream.of(Reason.values())
                .flatMap(reason -> find(found, reason)
                        .map(lock -> Problem.of(Kind.LOCK_STUCK, Severity.WARNING, message(lock, reason), lock.since())
                                .onLock(lock.key())
                                .onNode(nodes.orNull(lock.holder()))));
    }

    private Stream<LockStatus> find(Found found, Reason reason) {
        return Stream.ofNullable(found.oldest().get(reason))
                .flatMap(oldest -> oldest.sorted().stream())
                .flatMap(lock -> LockPages.current(coordinator, lock))
                .filter(lock -> reasonOf(lock) == reason);
    }

    private Found scan() {
        Map<Reason, Top<LockStatus>> oldest = new EnumMap<>(Reason.class);
        int visited = LockPages.visit(coordinator, "", lock -> {
            Reason reason = reasonOf(lock);
            if (reason != null) {
                oldest.computeIfAbsent(reason, first -> new Top<>(MAX_LISTED, LockPages.BY_AGE))
                        .add(lock);
            }
        });
        return new Found(oldest, visited);
    }

    private @Nullable Reason reasonOf(LockStatus lock) {
        if (lock.revoked()) {
            return Reason.REVOKED;
        }
        if (!hasBlockedCaller(lock)) {
            return null;
        }
        if (lock.holder() == null) {
            return coordinator.locks() instanceof Orphans orphans && orphans.isOrphaned(lock.key())
                    ? Reason.ORPHANED
                    : null;
        }
        Instant keepUntil = lock.keepUntil();
        boolean deliberate = (keepUntil != null && keepUntil.isAfter(clock.instant()))
                || PatternMatchUtils.simpleMatch(longHeld, lock.key());
        return deliberate ? null : Reason.HELD;
    }

    /** Whether the lock has blocked a caller while it was old. That lasts until its release, because callers may be rare. */
    private boolean hasBlockedCaller(LockStatus lock) {
        Instant since = lock.since();
        Instant blocked = lock.waiters() > 0 ? clock.instant() : lastRefusal(lock.key());
        return since != null && blocked != null && since.plus(STUCK_AFTER).isBefore(blocked);
    }

    private @Nullable Instant lastRefusal(String key) {
        synchronized (refusals) {
            return refusals.get(key);
        }
    }

    private static String message(LockStatus lock, Reason reason) {
        String callers = switch (lock.waiters()) {
            case 0 -> "callers were refused";
            case 1 -> "1 request waits for it";
            default -> lock.waiters() + " requests wait for it";
        };
        return switch (reason) {
            case HELD -> "it has been taken for more than a minute, and " + callers;
            case ORPHANED ->
                "its holder's session ended without a release, so it stays taken until " + lock.keepUntil() + ", and "
                        + callers;
            case REVOKED -> "it is revoked, but its holder has not released it yet";
        };
    }
}
