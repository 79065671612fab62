package com.example.support;

import static org.awaitility.Awaitility.await;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;

/** Stops the first thread of any node that reaches a named point, until the test resumes it. Later threads pass. */
public final class Pauses {

    private final Map<String, CompletableFuture<Void>> reached = new ConcurrentHashMap<>();

    /** Ignores interrupts, as a paused process does. */
    public void at(String point) {
        if (reached.putIfAbsent(point, new CompletableFuture<>()) == null) {
            reached.get(point).join();
            Thread.interrupted();
        }
    }

    public void interruptiblyAt(String point) throws InterruptedException, ExecutionException {
        if (reached.putIfAbsent(point, new CompletableFuture<>()) == null) {
            reached.get(point).get();
        }
    }

    public void awaitReached(String point) {
        await(point).until(() -> reached.containsKey(point));
    }

    public void resume(String point) {
        reached.get(point).complete(null);
    }

    public void resumeAll() {
        reached.keySet().forEach(this::resume);
    }
}
