package io.omnipaxos.faults.workload;

import io.omnipaxos.faults.history.Event.Kind;
import io.omnipaxos.faults.history.Recorder;
import io.omnipaxos.faults.node.Condition;
import io.omnipaxos.node.AppendException;
import io.omnipaxos.node.AppendException.Outcome;
import io.omnipaxos.spring.state.ReplicatedLog;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.springframework.core.env.Environment;

/** Appends numbered commands in a steady stream, so that each fault meets unanswered ones, and records the responses. */
public final class Appends implements Workload.Step {

    /** The commands per second of one node. */
    public static final String RATE = "node.appends";

    static final String SUBJECT = "command";

    private static final int MAX_UNANSWERED = 64;

    private final ReplicatedLog log;
    private final Recorder recorder;
    private final String writer;
    private final long intervalMicros;
    private final Semaphore window = new Semaphore(MAX_UNANSWERED);
    private final AtomicInteger numbers = new AtomicInteger();
    private final AtomicInteger unfinished = new AtomicInteger();

    Appends(ReplicatedLog log, Recorder recorder, Environment environment) {
        this.log = log;
        this.recorder = recorder;
        this.writer = environment.getRequiredProperty("node.source");
        this.intervalMicros = 1_000_000 / environment.getRequiredProperty(RATE, Integer.class);
    }

    /** Schedules the appends until the next step. */
    @Override
    public void run() {
        if (!Condition.END_OF_APPENDS.isActive(Path.of(""))) {
            for (long delay = 0; delay < INTERVAL_MILLIS * 1_000; delay += intervalMicros) {
                unfinished.incrementAndGet();
                CompletableFuture.supplyAsync(
                                this::append, CompletableFuture.delayedExecutor(delay, TimeUnit.MICROSECONDS))
                        .thenCompose(response -> response)
                        .whenComplete((_, _) -> unfinished.decrementAndGet());
            }
        } else if (unfinished.get() == 0) {
            recorder.record(Kind.STATE, Condition.END_OF_APPENDS.name(), 0);
        }
    }

    private CompletableFuture<?> append() {
        if (!window.tryAcquire()) {
            return CompletableFuture.completedFuture(null);
        }
        int number = numbers.incrementAndGet();
        long start = System.nanoTime();
        return log.append(new NumberedCommand(writer, number).encode()).whenComplete((_, failure) -> {
            window.release();
            if (failure == null) {
                recorder.record(Kind.ACKNOWLEDGED, SUBJECT, number, start);
            } else if (isCertainlyNotInTheLog(failure)) {
                recorder.record(Kind.REFUSED, SUBJECT, number, start);
            }
        });
    }

    private static boolean isCertainlyNotInTheLog(Throwable failure) {
        Throwable cause = failure instanceof CompletionException wrapped ? wrapped.getCause() : failure;
        return cause instanceof AppendException refused
                && (refused.outcome() == Outcome.NO_LEADER || refused.outcome() == Outcome.OVERLOADED);
    }
}
