package io.omnipaxos.internal.spring.async;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import kotlin.Unit;
import kotlin.coroutines.AbstractCoroutineContextElement;
import kotlin.coroutines.CoroutineContext;
import kotlinx.coroutines.Job;
import kotlinx.coroutines.ThreadContextElement;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;

/**
 * Tells when the coroutines of a call have stopped. Spring starts a proxied function in a coroutine without a parent, and its caller
 * continues as soon as it has cancelled that. The rest of the context is inherited, so this element sees each {@link Job} as it first
 * runs, also those of nested proxies. Thread-safe.
 */
public final class RunningCoroutines extends AbstractCoroutineContextElement implements ThreadContextElement<Unit> {

    private static final CoroutineContext.Key<RunningCoroutines> KEY = new CoroutineContext.Key<>() {};

    private final @Nullable RunningCoroutines enclosing;

    /** The completion of each job, and of each start whose job may not have been seen yet. */
    private final Map<Object, CompletableFuture<Void>> running = new ConcurrentHashMap<>();

    /** The job of the function itself. */
    private final AtomicReference<@Nullable Job> first = new AtomicReference<>();

    private volatile boolean closed;

    public RunningCoroutines(CoroutineContext ofCaller) {
        super(KEY);
        this.enclosing = ofCaller.get(KEY);
    }

    /** Subscribes to a coroutine only while its call is open, and keeps that call from ending until the coroutine is known. */
    static Flux<Object> start(CoroutineContext context, Publisher<?> coroutine) {
        RunningCoroutines call = context.get(KEY);
        if (call == null) {
            return Flux.from(coroutine);
        }
        return Flux.from(subscriber -> {
            CompletableFuture<Void> started = new CompletableFuture<>();
            call.add(started, started);
            try {
                Flux<Object> work = call.closed ? Flux.never() : Flux.from(coroutine);
                work.doOnTerminate(() -> started.complete(null)).subscribe(subscriber);
            } finally {
                started.complete(null);
            }
        });
    }

    @Override
    public Unit updateThreadContext(CoroutineContext context) {
        Job job = context.get(Job.Key);
        if (job != null && !running.containsKey(job)) {
            CompletableFuture<Void> completed = new CompletableFuture<>();
            add(job, completed);
            job.invokeOnCompletion(cause -> {
                completed.complete(null);
                return Unit.INSTANCE;
            });
        }
        return Unit.INSTANCE;
    }

    @Override
    public void restoreThreadContext(CoroutineContext context, Unit unused) {}

    private void add(Object work, CompletableFuture<Void> completed) {
        if (work instanceof Job job) {
            first.compareAndSet(null, job);
        }
        running.put(work, completed);
        var _ = completed.thenRun(() -> running.remove(work));
        if (enclosing != null) {
            enclosing.add(work, completed);
        }
    }

    /**
     * Called once the function has ended or was cancelled.
     *
     * @return completes when the function and all cancelled coroutines have completed. Those that it has launched in another scope
     *     may continue, like the tasks of an executor
     */
    public CompletableFuture<Void> close() {
        closed = true;
        // The starts come first, because each may add a job before it completes.
        for (Object work : running.keySet()) {
            if (work instanceof CompletableFuture<?> start && !start.isDone()) {
                return start.thenCompose(started -> close());
            }
        }
        List<Job> open = running.keySet().stream()
                .filter(work -> work instanceof Job job && !job.isCompleted())
                .map(Job.class::cast)
                .toList();
        List<CompletableFuture<Void>> stopping = open.stream()
                .filter(job -> job.isCancelled() || job.equals(first.get()))
                .map(job -> running.getOrDefault(job, CompletableFuture.allOf()))
                .toList();
        // A coroutine can cancel further ones as it stops. So one that completes during this search also repeats it.
        return stopping.isEmpty()
                ? CompletableFuture.allOf()
                : CompletableFuture.allOf(stopping.toArray(CompletableFuture<?>[]::new))
                        .thenCompose(stopped -> close());
    }
}
