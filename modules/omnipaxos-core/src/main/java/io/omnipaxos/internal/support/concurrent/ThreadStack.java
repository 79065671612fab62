package io.omnipaxos.internal.support.concurrent;

/** Shows in a log message where another thread is. Never thrown. */
public final class ThreadStack extends Exception {

    private static final long serialVersionUID = 1L;

    public ThreadStack(Thread thread) {
        super("the stack of thread " + thread.getName());
        setStackTrace(thread.getStackTrace());
    }
}
