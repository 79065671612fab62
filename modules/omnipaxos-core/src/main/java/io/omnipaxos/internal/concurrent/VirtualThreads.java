package io.omnipaxos.internal.concurrent;

/** Recognizes virtual threads, for which Java 17 has no API. */
public final class VirtualThreads {

    private VirtualThreads() {}

    public static boolean isCurrent() {
        return Thread.currentThread().getClass().getName().equals("java.lang.VirtualThread");
    }
}
