package io.omnipaxos.internal.integration.redis.fencing;

import io.omnipaxos.internal.support.concurrent.Interrupter;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.QueryTimeoutException;

/**
 * A time limit for commands, whatever the client's is: Lettuce waits for a minute. The command stays on the calling thread,
 * as its connection, its trace and its transaction are found there; the thread is interrupted when the time is over.
 */
public record CommandTimeLimit(Duration limit) {

    /**
     * Runs commands.
     *
     * @throws QueryTimeoutException if they took longer; whether they were run is unknown
     */
    public <T> @Nullable T run(Supplier<@Nullable T> commands) {
        Interrupter caller = new Interrupter(Thread.currentThread());
        CompletableFuture<Void> end = new CompletableFuture<>();
        var _ = end.orTimeout(limit.toNanos(), TimeUnit.NANOSECONDS).exceptionally(late -> {
            caller.interrupt();
            return null;
        });
        RuntimeException failure;
        try {
            return commands.get();
        } catch (RuntimeException failed) {
            failure = failed;
        } finally {
            end.complete(null);
            caller.endAndClear();
        }
        throw end.isCompletedExceptionally()
                ? new QueryTimeoutException(
                        "Redis did not respond within " + limit.toMillis()
                                + " ms; whether something was written is unknown",
                        failure)
                : failure;
    }
}
