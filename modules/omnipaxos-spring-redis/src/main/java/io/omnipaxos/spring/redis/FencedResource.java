package io.omnipaxos.spring.redis;

import io.omnipaxos.internal.integration.redis.fencing.TokenGuard;
import io.omnipaxos.spring.StaleTokenException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.springframework.data.redis.core.script.RedisScript;

/**
 * Writes to one resource. Every method throws
 *
 * <ul>
 *   <li>{@link io.omnipaxos.leadership.NotLeaderException} outside leader-only work, before Redis is contacted,
 *   <li>{@link StaleTokenException} if a newer leader has written to the resource; nothing was written,
 *   <li>Spring's {@link org.springframework.dao.DataAccessException} if Redis failed; unless it rejected the command,
 *       the write may or may not have been applied.
 * </ul>
 *
 * <p>A write that the client retries after a lost connection is applied only once.
 *
 * <p>Keys and values are text in UTF-8. Safe for use by any thread that runs leader-only work.
 */
public final class FencedResource {

    private static final RedisScript<Long> NOTHING = script("return 1");
    private static final RedisScript<Long> SET = script("redis.call('SET', KEYS[1], ARGV[1]) return 1");
    private static final RedisScript<Long> SET_FOR_A_TIME =
            script("redis.call('SET', KEYS[1], ARGV[1], 'PX', ARGV[2]) return 1");
    private static final RedisScript<Long> SET_IF_ABSENT =
            script("if redis.call('SET', KEYS[1], ARGV[1], 'NX') then return 1 else return 0 end");
    /** Answers the sum as text: numbers of Lua are exact up to 53 bits only. */
    private static final RedisScript<String> INCREMENT =
            RedisScript.of("redis.call('INCRBY', KEYS[1], ARGV[1]) return redis.call('GET', KEYS[1])", String.class);

    private static final RedisScript<Long> DELETE =
            script("local gone = 0 for _, key in ipairs(KEYS) do gone = gone + redis.call('DEL', key) end return gone");
    private static final RedisScript<Long> EXPIRE = script("return redis.call('PEXPIRE', KEYS[1], ARGV[1])");
    private static final RedisScript<Long> HASH_PUT =
            script("for i = 1, #ARGV, 2 do redis.call('HSET', KEYS[1], ARGV[i], ARGV[i + 1]) end return 1");
    private static final RedisScript<Long> HASH_DELETE = each("HDEL");
    private static final RedisScript<Long> SET_ADD = each("SADD");
    private static final RedisScript<Long> SET_REMOVE = each("SREM");
    private static final RedisScript<Long> LIST_PUSH = script("local size = redis.call('LLEN', KEYS[1])"
            + " for _, value in ipairs(ARGV) do size = redis.call('RPUSH', KEYS[1], value) end return size");
    private static final RedisScript<Long> LIST_TRIM =
            script("redis.call('LTRIM', KEYS[1], ARGV[1], ARGV[2]) return 1");

    private final String resource;
    private final LongSupplier token;
    private final TokenGuard guard;
    private final Runnable serverCheck;

    /** @param serverCheck runs before each write, and throws if the server is unsuitable */
    FencedResource(String resource, LongSupplier token, TokenGuard guard, Runnable serverCheck) {
        this.resource = resource;
        this.token = token;
        this.guard = guard;
        this.serverCheck = serverCheck;
    }

    private static RedisScript<Long> script(String text) {
        return RedisScript.of(text, Long.class);
    }

    /** A command for each argument, summed up: one command for all is limited by the stack of Lua. */
    private static RedisScript<Long> each(String command) {
        return script("local count = 0 for _, value in ipairs(ARGV) do count = count + redis.call('" + command
                + "', KEYS[1], value) end return count");
    }

    /**
     * Records the current token without writing data, so that earlier leaders are rejected from now on. Call it before
     * you read the state that the work continues from. Otherwise, a late write of the former leader may follow that
     * read.
     */
    public void claim() {
        count(NOTHING, List.of());
    }

    /** Sets a value, without expiry. */
    public void set(String key, String value) {
        count(SET, List.of(key), value);
    }

    /**
     * Sets a value that expires.
     *
     * @param expiry at least a millisecond
     */
    public void set(String key, String value, Duration expiry) {
        count(SET_FOR_A_TIME, List.of(key), value, millis(expiry));
    }

    /** Sets a value if the key does not exist, and returns whether it was set. */
    public boolean setIfAbsent(String key, String value) {
        return count(SET_IF_ABSENT, List.of(key), value) == 1;
    }

    /** Increments a number, treating a missing key as 0, and returns the new value. */
    public long increment(String key, long delta) {
        return Long.parseLong(Objects.requireNonNull(run(INCREMENT, List.of(key), String.valueOf(delta))));
    }

    /** Deletes keys of any type, and returns how many existed. */
    public long delete(String... keys) {
        return count(DELETE, List.of(keys));
    }

    /**
     * Sets the expiry of a key of any type, and returns whether the key exists.
     *
     * @param expiry at least a millisecond
     */
    public boolean expire(String key, Duration expiry) {
        return count(EXPIRE, List.of(key), millis(expiry)) == 1;
    }

    /** Sets a field of a hash. */
    public void hashPut(String key, String field, String value) {
        count(HASH_PUT, List.of(key), field, value);
    }

    /** Sets several fields of a hash atomically. */
    public void hashPutAll(String key, Map<String, String> fields) {
        List<String> all = new ArrayList<>();
        fields.forEach((field, value) -> {
            all.add(field);
            all.add(value);
        });
        count(HASH_PUT, List.of(key), all.toArray());
    }

    /** Deletes fields of a hash, and returns how many existed. */
    public long hashDelete(String key, String... fields) {
        return count(HASH_DELETE, List.of(key), (Object[]) fields);
    }

    /** Adds to the end of a list, and returns its length. */
    public long listPush(String key, String... values) {
        return count(LIST_PUSH, List.of(key), (Object[]) values);
    }

    /** Trims a list to an inclusive range of positions. Negative positions count from the end. */
    public void listTrim(String key, long first, long last) {
        count(LIST_TRIM, List.of(key), String.valueOf(first), String.valueOf(last));
    }

    /** Adds members to a set, and returns how many were new. */
    public long setAdd(String key, String... members) {
        return count(SET_ADD, List.of(key), (Object[]) members);
    }

    /** Removes members from a set, and returns how many were present. */
    public long setRemove(String key, String... members) {
        return count(SET_REMOVE, List.of(key), (Object[]) members);
    }

    /**
     * Runs a script atomically with the token check. {@code KEYS} and {@code ARGV} contain only the given keys and
     * arguments.
     *
     * @param script must not have a line that begins with {@code #!}
     * @param keys all keys that the script accesses
     * @return the result of the script, or null if it has none
     */
    public <T> @Nullable T execute(RedisScript<T> script, List<String> keys, String... arguments) {
        return run(script, keys, (Object[]) arguments);
    }

    private long count(RedisScript<Long> script, List<String> keys, Object... arguments) {
        return Objects.requireNonNull(run(script, keys, arguments));
    }

    private <T> @Nullable T run(RedisScript<T> script, List<String> keys, Object... arguments) {
        long own = token.getAsLong();
        serverCheck.run();
        return guard.execute(resource, own, script, keys, arguments);
    }

    private static String millis(Duration expiry) {
        if (expiry.toMillis() < 1) {
            throw new IllegalArgumentException("a key expires after at least a millisecond, not after " + expiry);
        }
        return String.valueOf(expiry.toMillis());
    }
}
