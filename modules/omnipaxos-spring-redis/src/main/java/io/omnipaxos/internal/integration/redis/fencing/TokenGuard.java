package io.omnipaxos.internal.integration.redis.fencing;

import io.omnipaxos.internal.spring.outcome.RunProgress;
import io.omnipaxos.spring.StaleTokenException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.InvalidDataAccessApiUsageException;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.core.RedisCallback;
import org.springframework.data.redis.core.StringRedisTemplate;
import org.springframework.data.redis.core.script.DefaultRedisScript;
import org.springframework.data.redis.core.script.RedisScript;

/**
 * Runs a script only if its token is at least the newest that its resource has seen, which is kept in a key without
 * expiry. Both are one script on the server, so nothing comes between. Safe for use by any thread.
 */
public final class TokenGuard {

    /**
     * The script is the body of a function, so that it finds keys and arguments as if the guard were not there. After it,
     * KEYS[1] is the token's key. ARGV: token, client, slot and number of the write, whose slot remembers it for longer than a
     * client repeats it.
     *
     * <p>Tokens are decimal numbers without leading zeros, compared as text: numbers of Lua are exact up to 53 bits only. What
     * is remembered is written with pcall, since a script that only deletes must work in a server without free memory. If that
     * fails, no expiry is set either: after a first write Redis would let the script write past its limit. The key is not
     * declared: users may have rights to the keys that older versions declare.
     */
    private static final String GUARD = """
        end
        local key, token, slot, number = KEYS[1], ARGV[1], ARGV[3], ARGV[4]
        local writes = key .. ':' .. ARGV[2]
        local last = redis.pcall('HGET', writes, slot)
        if type(last) == 'string' then
          local before, answer = string.match(last, '^(%d+) (.*)$')
          if before == number and answer ~= '' then
            return cmsgpack.unpack(answer)
          end
          if tonumber(before) >= tonumber(number) then
            return redis.error_reply('REPEATED this write was run before, and its answer is not known')
          end
        end
        local newest = redis.call('GET', key)
        if newest then
          if not string.match(newest, '^[1-9]%d*$') then
            return redis.error_reply('NOTOKEN ' .. key .. ' holds no fencing token')
          end
          if #newest > #token or (#newest == #token and newest > token) then
            return redis.error_reply('STALETOKEN ' .. newest)
          end
        end
        if newest ~= token then
          redis.call('SET', key, token)
        end
        table.remove(KEYS, 1)
        for i = 1, 4 do
          table.remove(ARGV, 1)
        end
        local function remember(what)
          if type(redis.pcall('HSET', writes, slot, number .. ' ' .. what)) == 'number' then
            redis.pcall('PEXPIRE', writes, 600000)
          end
        end
        remember('')
        local answer = guarded()
        local packed = cmsgpack.pack(answer)
        if #packed <= 65536 then
          remember(packed)
        end
        return answer
        """;

    private static final Pattern STALE = Pattern.compile("\\bSTALETOKEN ([1-9][0-9]*)");

    private final StringRedisTemplate redis;
    private final String keyPrefix;
    private final CommandTimeLimit limit;
    private final RememberedWrites writes = new RememberedWrites();

    /**
     * @param keyPrefix before the name of each resource
     * @param limit for each script
     */
    public TokenGuard(RedisConnectionFactory connections, String keyPrefix, CommandTimeLimit limit) {
        this.redis = new StringRedisTemplate(connections);
        this.keyPrefix = keyPrefix;
        this.limit = limit;
    }

    /** The key of the newest token, in the hash slot of the resource's name. */
    String tokenKey(String resource) {
        return keyPrefix + "{" + resource + "}";
    }

    /**
     * Runs a script, or refuses it.
     *
     * @param token positive
     * @return what the script answers
     * @throws StaleTokenException if a newer token was seen; nothing was written
     */
    public <T> @Nullable T execute(
            String resource, long token, RedisScript<T> script, List<String> keys, Object... arguments) {
        String tokenKey = tokenKey(resource);
        if (keys.contains(tokenKey)) {
            throw new IllegalArgumentException("the key " + tokenKey + " holds the newest token; do not access it");
        }
        RedisScript<T> guarded = guarded(script);
        List<String> all = new ArrayList<>();
        all.add(tokenKey);
        all.addAll(keys);
        RememberedWrites.Slot write = writes.next();
        Object[] allArguments = Stream.concat(
                        Stream.of(String.valueOf(token), writes.client(), write.slot(), write.number()),
                        Stream.of(arguments))
                .toArray();
        try {
            return limit.run(() -> {
                refuseWithoutAnswer();
                return redis.execute(guarded, all, allArguments);
            });
        } catch (RuntimeException failure) {
            throw inWords(resource, token, failure);
        } finally {
            writes.giveBack(write);
        }
    }

    private static <T> RedisScript<T> guarded(RedisScript<T> script) {
        String text = script.getScriptAsString();
        if (text.startsWith("#!")) {
            throw new IllegalArgumentException(
                    "the script begins with '" + text.lines().findFirst().orElse("")
                            + "', but the fencing check is inserted before it; leave that line out");
        }
        DefaultRedisScript<T> guarded = new DefaultRedisScript<>("local function guarded()\n" + text + "\n" + GUARD);
        guarded.setResultType(script.getResultType());
        return guarded;
    }

    /** Within a pipeline or a transaction nobody would hear of the refusal. */
    private void refuseWithoutAnswer() {
        Boolean isQueued = redis.execute(
                (RedisCallback<Boolean>) connection -> connection.isQueueing() || connection.isPipelined());
        if (Boolean.TRUE.equals(isQueued)) {
            throw new InvalidDataAccessApiUsageException(
                    "a fenced write is not possible within a pipeline or a transaction of Redis, because a"
                            + " rejection would go unnoticed; put related commands into one script for execute(...)");
        }
    }

    private RuntimeException inWords(String resource, long token, RuntimeException failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            String message = cause.getMessage();
            if (message == null) {
                continue;
            }
            Matcher stale = STALE.matcher(message);
            if (stale.find()) {
                return RunProgress.refuse(new StaleTokenException(resource, token, Long.parseLong(stale.group(1))));
            }
            if (message.contains("CROSSSLOT")) {
                return new InvalidDataAccessApiUsageException(
                        "not all keys are in the hash slot of the resource '" + resource
                                + "'; in a Redis Cluster write {" + resource + "} into each of them, for example {"
                                + resource + "}:progress",
                        failure);
            }
        }
        return failure;
    }
}
