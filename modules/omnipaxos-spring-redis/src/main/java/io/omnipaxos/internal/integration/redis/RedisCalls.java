package io.omnipaxos.internal.integration.redis;

import io.omnipaxos.internal.support.concurrent.Daemons;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.data.redis.RedisConnectionFailureException;
import org.springframework.data.redis.connection.RedisConnection;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.core.RedisCallback;
import org.springframework.data.redis.core.RedisTemplate;
import org.springframework.data.redis.core.script.RedisScript;
import org.springframework.data.redis.serializer.RedisSerializer;

/**
 * Scripts for the storage, each with a time limit of its own, whatever the client's is, and failures in words. Everything
 * is a script, reads as well: so no client asks a replica. Safe for use by any thread.
 */
final class RedisCalls implements AutoCloseable {

    static final String RESTART = "Start the node again once Redis responds";

    static final String RESTORE =
            "If no node has kept its data, restore a backup, with a new omnipaxos.storage.redis.key-prefix on all nodes";

    private static final String REJOIN =
            "If other nodes have kept their data, start the node again; it rejoins like a node that lost its disk. "
                    + RESTORE;

    private static final Duration FIRST = Duration.ofSeconds(10);

    /** What servers answer to a user without the right, outside of a script and in one, and for a command they do not have. */
    private static final Pattern REFUSED = Pattern.compile(
            "(?i)NOPERM|unknown (redis )?command|user executing the script can't|ACL failure in script");

    /** What a server answers while it reads its files after a start, or runs a long script: it has done nothing else. */
    private static final Pattern NOT_YET = Pattern.compile("\\b(LOADING|BUSY) ");

    private static final Duration PAUSE = Duration.ofMillis(50);

    private final RedisTemplate<String, byte[]> redis = new RedisTemplate<>();
    private final String prefix;
    private final Duration timeout;
    private final ExecutorService threads;

    /** Until then, a failed connection indicates wrong settings. */
    private volatile boolean connected;

    RedisCalls(RedisConnectionFactory connections, RedisStorageSettings settings) {
        this.prefix = settings.keys();
        this.timeout = settings.commandTimeout();
        redis.setConnectionFactory(connections);
        redis.setKeySerializer(RedisSerializer.string());
        redis.setValueSerializer(RedisSerializer.byteArray());
        redis.afterPropertiesSet();
        threads = Executors.newCachedThreadPool(Daemons.numbered(settings.pid() + "-redis"));
    }

    /**
     * Runs a script.
     *
     * @param arguments arrays of bytes
     * @throws RedisStorageException if it failed, or did not answer in time; then whether it was run is unknown
     */
    <T> T run(RedisScript<T> script, List<String> keys, List<byte[]> arguments) {
        return Objects.requireNonNull(ask(() ->
                redis.execute(script, RedisSerializer.byteArray(), resultSerializer(), keys, arguments.toArray())));
    }

    @SuppressWarnings("unchecked")
    private static <T> RedisSerializer<T> resultSerializer() {
        return (RedisSerializer<T>) RedisSerializer.byteArray();
    }

    /** Runs commands on a connection. */
    <T> @Nullable T command(Function<RedisConnection, @Nullable T> command) {
        return ask(() -> redis.execute((RedisCallback<T>) command::apply));
    }

    /** The first command connects and loads the client's classes, so it may take longer than others. */
    void connect() {
        String _ = ask(
                () -> redis.execute((RedisCallback<String>) RedisConnection::ping),
                timeout.compareTo(FIRST) < 0 ? FIRST : timeout);
        connected = true;
    }

    private interface Question<T> {
        @Nullable
        T answer();
    }

    private <T> @Nullable T ask(Question<T> question) {
        return ask(question, timeout);
    }

    private <T> @Nullable T ask(Question<T> question, Duration limit) {
        Future<@Nullable T> answer;
        try {
            long end = System.nanoTime() + limit.toNanos();
            answer = threads.submit(() -> patientAnswer(question, end));
        } catch (RejectedExecutionException closed) {
            throw new RedisStorageException(
                    "the storage " + prefix + " is closed", "Open it again before using it", closed);
        }
        try {
            return answer.get(limit.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException late) {
            answer.cancel(true);
            throw new RedisStorageException(
                    "Redis did not respond within " + limit.toMillis()
                            + "ms; whether it executed the command is unknown",
                    RESTART + ", or raise omnipaxos.storage.redis.command-timeout",
                    late);
        } catch (InterruptedException interrupted) {
            answer.cancel(true);
            Thread.currentThread().interrupt();
            throw new RedisStorageException("the thread was interrupted during a Redis request", RESTART, interrupted);
        } catch (ExecutionException failed) {
            throw inWords(failed.getCause() == null ? failed : failed.getCause());
        }
    }

    /** Asks again as long as the server answers that it cannot yet, or the connection fails, after which only Lettuce would. */
    private <T> @Nullable T patientAnswer(Question<T> question, long end) throws InterruptedException {
        while (true) {
            try {
                return question.answer();
            } catch (RuntimeException refused) {
                boolean isTimeLeft = end - System.nanoTime() > 2 * PAUSE.toNanos();
                boolean isTransient = (connected && refused instanceof RedisConnectionFailureException)
                        || NOT_YET.matcher(messagesOf(refused)).find();
                if (!isTimeLeft || !isTransient) {
                    throw refused;
                }
                TimeUnit.NANOSECONDS.sleep(PAUSE.toNanos());
            }
        }
    }

    private static String messagesOf(Throwable failure) {
        StringBuilder all = new StringBuilder();
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            all.append(cause.getMessage()).append('\n');
        }
        return all.toString();
    }

    private RedisStorageException inWords(Throwable failure) {
        String all = messagesOf(failure);
        if (all.contains("OTHEROWNER none")) {
            return new RedisStorageException(
                    "the storage " + prefix + " is gone from Redis: it was flushed, deleted or never replicated",
                    REJOIN,
                    true,
                    failure);
        } else if (all.contains("OTHEROWNER")) {
            return new RedisStorageException(
                    "the storage " + prefix + " was taken over by another process",
                    "Start only one process for each pid. Several replicas need the same omnipaxos.peers, and each a unique pid",
                    true,
                    failure);
        } else if (all.contains("WENTBACK")) {
            return new RedisStorageException(
                    "the storage " + prefix
                            + " holds less than Redis had acknowledged: it failed over to a replica that lagged"
                            + " behind, or lost its last writes in a crash. The remaining data is no longer used",
                    REJOIN,
                    true,
                    failure);
        } else if (all.contains("LOSTPIECES")) {
            return new RedisStorageException(
                    "Redis lost a part of a snapshot while the rest was being written",
                    "Start the node again if it has stopped, so that the snapshot is written again",
                    failure);
        } else if (all.contains("READONLY")) {
            return new RedisStorageException(
                    "the Redis server is a read-only replica",
                    "Connect to the server that accepts writes, in spring.data.redis",
                    failure);
        } else if (REFUSED.matcher(all).find()) {
            return new RedisStorageException(
                    "the Redis server does not allow what the storage needs, scripts (EVAL, EVALSHA) with INFO and"
                            + " commands on hashes, lists and sets: " + answerOf(failure),
                    "Allow them to the user in spring.data.redis.username, for the keys " + prefix + "*",
                    failure);
        } else if (all.contains("OOM ")) {
            return new RedisStorageException(
                    "Redis has no memory left", "Raise maxmemory of Redis, then start the node again", failure);
        }
        return new RedisStorageException(
                "Redis cannot be used: "
                        + all.lines()
                                .filter(line -> !line.equals("null"))
                                .distinct()
                                .collect(Collectors.joining(": ")),
                "Check that the server in spring.data.redis is running and reachable, then start the node again",
                failure);
    }

    /** The innermost message: that of the server, if it has answered. */
    static String answerOf(Throwable failure) {
        return String.valueOf(NestedExceptionUtils.getMostSpecificCause(failure).getMessage());
    }

    /** What still waits is interrupted. */
    @Override
    public void close() {
        threads.shutdownNow();
    }
}
