package io.omnipaxos.internal.concurrent;

/** Creates daemon threads, which the caller starts. */
public final class Daemons {

    private Daemons() {}

    public static Thread thread(String name, Runnable task) {
        return daemon(new Thread(task, name));
    }

    /** The thread inherits no thread-local values, which could make a routing data source select a tenant's database. */
    public static Thread isolatedThread(String name, Runnable task) {
        return daemon(new Thread(null, task, name, 0, false));
    }

    private static Thread daemon(Thread thread) {
        thread.setDaemon(true);
        return thread;
    }
}
