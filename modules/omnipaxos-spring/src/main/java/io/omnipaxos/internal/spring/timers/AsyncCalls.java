package io.omnipaxos.internal.spring.timers;

import io.omnipaxos.internal.support.concurrent.Confinement;
import io.omnipaxos.leadership.WorkContext;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** The calls of {@code @Async} methods that a piece of work has submitted and that have not returned. Thread-safe. */
public final class AsyncCalls {

    /** Work that wants to know binds its instance here. */
    public static final WorkContext.Key<AsyncCalls> CURRENT = new WorkContext.Key<>();

    private final Map<Method, Integer> open = new ConcurrentHashMap<>();

    /** Adds a call to the calling thread's work, if that counts them. */
    public static void submitted(Method method) {
        AsyncCalls calls = CURRENT.get();
        if (calls != null && !Confinement.isConfined(calls)) {
            calls.open.merge(method, 1, Integer::sum);
        }
    }

    public static void returned(Method method) {
        AsyncCalls calls = CURRENT.get();
        if (calls != null && !Confinement.isConfined(calls)) {
            calls.open.computeIfPresent(method, (called, count) -> count == 1 ? null : count - 1);
        }
    }

    /** Returns a method whose call is still queued or running. */
    public Optional<Method> anyOpen() {
        return open.keySet().stream().findAny();
    }
}
