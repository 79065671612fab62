package io.omnipaxos.spring.state;

import io.omnipaxos.internal.leadership.admission.Nesting;
import io.omnipaxos.internal.leadership.work.WorkUnits;
import io.omnipaxos.internal.service.map.MapBudget;
import io.omnipaxos.internal.service.map.MapCodec;
import io.omnipaxos.internal.service.map.MapCommand;
import io.omnipaxos.internal.service.map.MapStore;
import io.omnipaxos.internal.spring.outcome.RunProgress;
import io.omnipaxos.internal.support.concurrent.ClusterWaits;
import io.omnipaxos.leadership.NotLeaderException;
import io.omnipaxos.leadership.WorkContext;
import io.omnipaxos.node.AppendException;
import io.omnipaxos.node.AppendException.Outcome;
import io.omnipaxos.node.Committed;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Calls to the log, waited for or not. */
final class MapCalls {

    private final ReplicatedLog log;
    private final MapStore machine;
    private final Duration timeout;
    private final LongSupplier maxTotalBytes;
    private final MapBudget budget;
    private final BooleanSupplier hasToken;
    private final boolean requiresToken;

    MapCalls(
            ReplicatedLog log,
            MapStore machine,
            Duration timeout,
            LongSupplier maxTotalBytes,
            BooleanSupplier hasToken) {
        this.log = log;
        this.machine = machine;
        this.timeout = timeout;
        this.maxTotalBytes = maxTotalBytes;
        this.budget = new MapBudget(machine, maxTotalBytes);
        this.hasToken = hasToken;
        this.requiresToken = false;
    }

    private MapCalls(MapCalls lenient) {
        this.log = lenient.log;
        this.machine = lenient.machine;
        this.timeout = lenient.timeout;
        this.maxTotalBytes = lenient.maxTotalBytes;
        this.budget = lenient.budget;
        this.hasToken = lenient.hasToken;
        this.requiresToken = true;
    }

    MapCalls requireToken() {
        return new MapCalls(this);
    }

    Committed append(MapCommand command) {
        if (lacksToken()) {
            throw noToken(command);
        }
        return await(
                command.map(), Outcome.UNKNOWN, () -> propose(command).orElseGet(() -> proposeAfterBarrier(command)));
    }

    private boolean lacksToken() {
        return requiresToken && !hasToken.getAsBoolean();
    }

    private static NotLeaderException noToken(MapCommand command) {
        return new NotLeaderException(
                "map '" + command.map() + "' requires a fencing token, but thread '"
                        + Thread.currentThread().getName()
                        + "' has none. Write from leader-only work, or pass its token to this thread with"
                        + " WorkContext.current().wrap(task)",
                null);
    }

    /** Another node may have just freed the room. */
    private CompletableFuture<Committed> proposeAfterBarrier(MapCommand command) {
        barrier(command.map());
        return propose(command).orElseThrow(() -> full(command));
    }

    CompletableFuture<Committed> appendAsync(MapCommand command) {
        if (lacksToken()) {
            return CompletableFuture.failedFuture(noToken(command));
        }
        return inCallersContext(propose(command).orElseGet(() -> CompletableFuture.failedFuture(full(command))));
    }

    /** Stages that leader-only work chains to the result then inherit its token. */
    private static <T> CompletableFuture<T> inCallersContext(CompletableFuture<T> future) {
        WorkContext context = WorkContext.current();
        return context.isEmpty()
                ? future
                : future.whenCompleteAsync(
                        (value, failure) -> {}, stage -> context.wrap(stage).run());
    }

    private Optional<CompletableFuture<Committed>> propose(MapCommand command) {
        return budget.propose(command, () -> log.append(MapCodec.encode(command)));
    }

    private MapLimitException full(MapCommand command) {
        return new MapLimitException(
                MapLimitException.Limit.MAP_SIZE,
                "all maps together would need more than " + maxTotalBytes.getAsLong() + " bytes of heap with key '"
                        + command.key()
                        + "' of map '" + command.map() + "'; remove entries, or raise the heap size and"
                        + " omnipaxos.map.max-total-size on every node");
    }

    /** Waits until what was acknowledged before is applied here. */
    void barrier(String map) {
        await(map, Outcome.OVERLOADED, log::readBarrier);
    }

    CompletableFuture<Long> barrierAsync() {
        return inCallersContext(log.readBarrier());
    }

    /** @param ifAbandoned the outcome of a call that was sent, if its thread may not wait for it any longer */
    private <T> T await(String map, Outcome ifAbandoned, Supplier<CompletableFuture<T>> call) {
        if (machine.isApplyThread()) {
            throw new IllegalStateException("This thread applies the log, and map '" + map
                    + "' would wait for it forever: use the Async methods here");
        }
        if (ClusterWaits.isRefused()) {
            throw failed(map, Outcome.OVERLOADED, ClusterWaits.REASON, new ClusterWaits.RefusedException());
        }
        WorkUnits.begin(call, WorkUnits.Kind.LOG_CALL, () -> false);
        try {
            return ClusterWaits.get(call.get(), TimeUnit.NANOSECONDS.convert(timeout));
        } catch (ClusterWaits.RefusedException refused) {
            throw failed(map, ifAbandoned, ClusterWaits.REASON, refused);
        } catch (ExecutionException failure) {
            RuntimeException cause = unwrapped(map, failure.getCause());
            boolean isStale =
                    cause instanceof AppendException append && append.outcome() == AppendException.Outcome.STALE_TOKEN;
            throw isStale ? RunProgress.refuse(cause) : cause;
        } catch (TimeoutException timedOut) {
            throw failed(map, Outcome.UNKNOWN, "no response within " + timeout.toMillis() + "ms", timedOut);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw failed(map, Outcome.UNKNOWN, "interrupted while waiting for the response", interrupted);
        } finally {
            WorkUnits.end(call);
        }
    }

    /** A new exception, so that its trace shows who called. */
    private static RuntimeException unwrapped(String map, @Nullable Throwable failure) {
        if (failure instanceof CompletionException && failure.getCause() != null) {
            return unwrapped(map, failure.getCause());
        }
        return failure instanceof AppendException append
                ? failed(map, append.outcome(), wordsOf(append), append)
                : new IllegalStateException("map '" + map + "' failed", failure);
    }

    private static String wordsOf(AppendException failure) {
        if (failure.outcome() == Outcome.STALE_TOKEN
                && WorkContext.current().values(Object.class).stream()
                        .anyMatch(value -> Nesting.lockKey(value) != null)) {
            return failure.getMessage() + ". " + Nesting.ADVICE_FOR_LATE_TASKS;
        }
        return failure.outcome() == Outcome.TOO_LARGE
                ? failure.getMessage() + "; raise omnipaxos.transport.max-message-size on all nodes"
                : String.valueOf(failure.getMessage());
    }

    private static AppendException failed(String map, Outcome outcome, String message, Throwable cause) {
        AppendException exception = new AppendException(outcome, "map '" + map + "': " + message);
        exception.initCause(cause);
        return exception;
    }
}
