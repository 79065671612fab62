package io.omnipaxos.internal.spring.work;

import io.omnipaxos.internal.leadership.work.WorkUnits;
import java.security.ProtectionDomain;
import org.jspecify.annotations.Nullable;

/**
 * The thread of a leader task. In a handover, a pending interrupt arrives when the task's loop calls {@link #isInterrupted()}.
 * Clients and channels call that method too, and must complete their work, so this applies only to code in the task's own jar or directory.
 */
public final class TaskThread extends Thread {

    private static final StackWalker CALLERS = StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);

    /** Used only by this thread. */
    private @Nullable ProtectionDomain taskCode;

    TaskThread(Runnable work, String name) {
        super(work, name);
        setDaemon(true);
    }

    /** Declares the class whose method the calling thread runs as its task. */
    public static void setTaskClass(Class<?> type) {
        if (currentThread() instanceof TaskThread thread) {
            thread.taskCode = type.getProtectionDomain();
        }
    }

    @Override
    public boolean isInterrupted() {
        WorkUnits units = equals(currentThread()) ? WorkUnits.current() : null;
        if (units != null
                && (units.awaitsCheck() || units.wasInterrupted())
                && CALLERS.getCallerClass().getProtectionDomain().equals(taskCode)) {
            units.check();
            // A client may have swallowed the interrupt.
            return units.wasInterrupted() || super.isInterrupted();
        }
        return super.isInterrupted();
    }
}
