package io.omnipaxos.internal.support.concurrent;

import org.jspecify.annotations.Nullable;

/** A value of a {@code WorkContext} that also reaches the virtual threads which its thread starts. */
public interface Heritable {

    /** Returns the value for such a thread, or null if it gets none any more. */
    @Nullable
    Heritable forVirtualThread();

    /** Whether the calling thread is creating the worker of a pool, which will also run the tasks of others. */
    static boolean isCreatingWorker() {
        return StackWalker.getInstance()
                .walk(frames -> frames.limit(20)
                        .map(StackWalker.StackFrame::getClassName)
                        .anyMatch(name -> name.endsWith(".ThreadPoolExecutor$Worker")
                                || name.startsWith("reactor.core.scheduler.")));
    }
}
