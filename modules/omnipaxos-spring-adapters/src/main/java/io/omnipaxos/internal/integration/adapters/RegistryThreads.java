package io.omnipaxos.internal.integration.adapters;

import io.omnipaxos.lock.FencedLocks;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;

/** The threads that have used a lock registry. They are found through its locks, because a registry need not be a bean. Thread-safe. */
public final class RegistryThreads {

    private static final Map<FencedLocks, RegistryThreads> BY_LOCKS = Collections.synchronizedMap(new WeakHashMap<>());

    private final Set<Thread> threads = Collections.newSetFromMap(new WeakHashMap<>());

    private RegistryThreads() {}

    public static RegistryThreads of(FencedLocks locks) {
        return BY_LOCKS.computeIfAbsent(locks, first -> new RegistryThreads());
    }

    public synchronized void addCurrent() {
        threads.add(Thread.currentThread());
    }

    synchronized List<Thread> list() {
        return List.copyOf(threads);
    }
}
