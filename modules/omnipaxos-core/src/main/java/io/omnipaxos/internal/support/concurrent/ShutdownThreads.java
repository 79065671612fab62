package io.omnipaxos.internal.support.concurrent;

import java.util.Arrays;
import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes the threads that have started a shutdown and are blocked until it ends. A shutdown that waited for work or a callback
 * on such a thread would wait for itself. Thread-safe.
 */
public final class ShutdownThreads {

    private static final Set<Thread> CLOSING =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    private ShutdownThreads() {}

    /**
     * Records that the calling thread closes its application.
     *
     * @return removes the record
     */
    public static Runnable closing() {
        Thread thread = Thread.currentThread();
        CLOSING.add(thread);
        return () -> CLOSING.remove(thread);
    }

    /** Returns whether the thread closes its application or has called {@link System#exit}. */
    public static boolean waitsForShutdown(@Nullable Thread thread) {
        return thread != null && (CLOSING.contains(thread) || (isJvmShuttingDown() && isInExit(thread)));
    }

    /** Much cheaper than a stack trace. */
    private static boolean isJvmShuttingDown() {
        try {
            Runtime.getRuntime().removeShutdownHook(Thread.currentThread());
            return false;
        } catch (IllegalStateException shuttingDown) {
            return true;
        }
    }

    private static boolean isInExit(Thread thread) {
        return Arrays.stream(thread.getStackTrace())
                .anyMatch(frame -> frame.getClassName().equals(Runtime.class.getName())
                        && frame.getMethodName().equals("exit"));
    }
}
