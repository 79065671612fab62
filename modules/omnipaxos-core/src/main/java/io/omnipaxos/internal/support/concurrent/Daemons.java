package io.omnipaxos.internal.support.concurrent;

import java.util.concurrent.ThreadFactory;

/** Creates daemon threads, which the caller starts. */
public final class Daemons {

    private Daemons() {}

    /** Returns a factory for threads named {@code omnipaxos-<purpose>-<number>}. */
    public static ThreadFactory numbered(String purpose) {
        return Thread.ofPlatform()
                .daemon()
                .name("omnipaxos-" + purpose + "-", 1)
                .factory();
    }

    /** Returns a factory for threads of one node, all named {@code omnipaxos-<pid>-<role>}. */
    public static ThreadFactory named(long pid, String role) {
        return task -> thread("omnipaxos-" + pid + "-" + role, task);
    }

    public static Thread thread(String name, Runnable task) {
        return Thread.ofPlatform().daemon().name(name).unstarted(task);
    }

    /** The thread inherits no thread-local values, which could make a routing data source select a tenant's database. */
    public static Thread isolatedThread(String name, Runnable task) {
        return Thread.ofPlatform()
                .daemon()
                .name(name)
                .inheritInheritableThreadLocals(false)
                .unstarted(task);
    }
}
