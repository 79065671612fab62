package io.omnipaxos.internal.operations.overview;

import io.omnipaxos.internal.coordination.Coordinator;
import io.omnipaxos.internal.coordination.locks.LockStatus;
import io.omnipaxos.internal.spring.observation.CachedScan;
import java.nio.ByteBuffer;
import java.time.Clock;
import java.time.Instant;
import java.util.Base64;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lists the locks. The order of keys needs only a cursor, which encodes the last key of a page and works on any node. A filter or another
 * order needs a scan, which takes the coordinator's monitor for one batch at a time.
 */
final class LockPages {

    private static final int DEFAULT_LIMIT = 100;
    private static final int MAX_LIMIT = 1000;
    private static final int BATCH_SIZE = 500;
    private static final int MAX_CACHED_SEARCHES = 8;
    private static final List<String> SORTS = List.of("key", "age", "waiters");

    private static final Comparator<LockStatus> BY_KEY = Comparator.comparing(LockStatus::key);

    /** A lock without a time was acquired before the feature level was raised, and so before the others. */
    static final Comparator<LockStatus> BY_AGE = Comparator.comparing(
                    LockStatus::since, Comparator.nullsFirst(Comparator.<Instant>naturalOrder()))
            .thenComparing(BY_KEY);

    private static final Comparator<LockStatus> BY_WAITERS =
            Comparator.comparingInt(LockStatus::waiters).reversed().thenComparing(BY_AGE);

    /**
     * @param next the value of the parameter {@code after} for the next page; null on the last page, and after a scan
     * @param total the number of matching locks; null without a scan
     */
    @StableJson
    record LockPage(
            List<Lock> locks,
            @Nullable String next,
            @Nullable Integer total) {}

    /** See {@link LockStatus}. */
    @StableJson
    record Lock(
            String key,
            String state,
            @Nullable Long node,
            @Nullable String nodeName,
            @Nullable Long token,
            @Nullable String since,
            @Nullable String age,
            @Nullable String keepUntil,
            int waiters) {}

    private record Search(String prefix, @Nullable String filter, String sort) {}

    private record Found(List<LockStatus> first, int total, int visited) {}

    private final Coordinator coordinator;
    private final Clock clock;
    private final Map<Search, CachedScan<Found>> searches = new LinkedHashMap<>(16, 0.75f, true);

    LockPages(Coordinator coordinator, Clock clock) {
        this.coordinator = coordinator;
        this.clock = clock;
    }

    LockPage read(Query query, Nodes nodes) {
        int limit = query.number("limit", DEFAULT_LIMIT, 1, MAX_LIMIT);
        String prefix = Objects.requireNonNullElse(query.text("prefix"), "");
        catchUp();
        if (Stream.of("sort", "filter", "offset").map(query::text).allMatch(Objects::isNull)) {
            List<LockStatus> locks = coordinator.listLocks(prefix, key(query.text("after")), limit + 1);
            String next = locks.size() > limit ? cursor(locks.get(limit - 1).key()) : null;
            return new LockPage(describe(locks.stream().limit(limit), nodes), next, null);
        }
        if (query.text("after") != null) {
            throw new RefusedReadException(400, "after does not apply with sort, filter or offset: use offset");
        }
        int offset = query.number("offset", 0, 0, MAX_LIMIT - limit);
        Found found = search(new Search(prefix, query.text("filter"), query.choice("sort", SORTS)), query.filter())
                .get();
        return new LockPage(
                describe(
                        found.first().stream().skip(offset).limit(limit).flatMap(lock -> current(coordinator, lock)),
                        nodes),
                null,
                found.total());
    }

    /** In database mode, this node may not know the session of a holder yet. */
    private void catchUp() {
        coordinator
                .catchUp()
                .handle((_, _) -> true)
                .completeOnTimeout(false, 250, TimeUnit.MILLISECONDS)
                .join();
    }

    private synchronized CachedScan<Found> search(Search search, Predicate<String> filter) {
        Comparator<LockStatus> order = switch (search.sort()) {
            case "age" -> BY_AGE;
            case "waiters" -> BY_WAITERS;
            default -> BY_KEY;
        };
        CachedScan<Found> scan = searches.computeIfAbsent(
                search,
                _ -> new CachedScan<>(
                        () -> scan(search.prefix(), lock -> filter.test(lock.key()), order, MAX_LIMIT),
                        Found::visited));
        if (searches.size() > MAX_CACHED_SEARCHES) {
            searches.remove(searches.keySet().iterator().next());
        }
        return scan;
    }

    private Found scan(String prefix, Predicate<LockStatus> filter, Comparator<LockStatus> order, int size) {
        Top<LockStatus> top = new Top<>(size, order);
        int visited = visit(coordinator, prefix, lock -> {
            if (filter.test(lock)) {
                top.add(lock);
            }
        });
        return new Found(top.sorted(), top.seen(), visited);
    }

    /** Visits all locks with a prefix, and returns their number. */
    static int visit(Coordinator coordinator, String prefix, Consumer<LockStatus> visitor) {
        int visited = 0;
        String after = "";
        while (true) {
            List<LockStatus> batch = coordinator.listLocks(prefix, after, BATCH_SIZE);
            batch.forEach(visitor);
            visited += batch.size();
            if (batch.size() < BATCH_SIZE) {
                return visited;
            }
            after = batch.get(BATCH_SIZE - 1).key();
        }
    }

    /** A scan can be some seconds old, but an operator must not see, and then release, an acquisition that has ended. */
    static Stream<LockStatus> current(Coordinator coordinator, LockStatus scanned) {
        return coordinator.listLocks(scanned.key(), "", 1).stream()
                .filter(lock -> lock.key().equals(scanned.key()));
    }

    private List<Lock> describe(Stream<LockStatus> locks, Nodes nodes) {
        Instant now = clock.instant();
        return locks.map(lock -> {
                    Node holder = nodes.orNull(lock.holder());
                    return new Lock(
                            lock.key(),
                            holder == null ? "KEPT" : lock.revoked() ? "REVOKED" : "HELD",
                            lock.holder(),
                            holder == null ? null : holder.name(),
                            lock.token(),
                            Texts.time(lock.since()),
                            Texts.age(lock.since(), now),
                            Texts.time(lock.keepUntil()),
                            lock.waiters());
                })
                .toList();
    }

    /** Encodes the characters themselves, because a charset would replace unpaired surrogates. */
    private static String cursor(String key) {
        ByteBuffer bytes = ByteBuffer.allocate(Character.BYTES * key.length());
        bytes.asCharBuffer().put(key);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes.array());
    }

    private static String key(@Nullable String cursor) {
        try {
            String key = cursor == null
                    ? ""
                    : ByteBuffer.wrap(Base64.getUrlDecoder().decode(cursor))
                            .asCharBuffer()
                            .toString();
            if (cursor == null || cursor(key).equals(cursor)) {
                return key;
            }
        } catch (IllegalArgumentException notBase64) {
            // Refused below.
        }
        throw new RefusedReadException(400, "after is not a cursor: write the value of next from the previous page");
    }
}
