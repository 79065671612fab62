package io.omnipaxos.internal.jobs.launch;

import io.omnipaxos.internal.jdbc.fencing.HandlerFencing;
import io.omnipaxos.internal.spring.call.Continuation;
import io.omnipaxos.internal.spring.call.JobRun;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.spring.scheduling.KeyedJobOptions;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;

/** A run as {@link KeyedJobOptions#around} receives it. The wrapper cannot make a failed or omitted run count as a success. */
final class WrappedRun implements Runnable {

    private final Thread thread = Thread.currentThread();
    private final String job;
    private final Continuation work;
    private boolean isCalled;
    private @Nullable Throwable failure;

    private WrappedRun(String job, Continuation work) {
        this.job = job;
        this.work = work;
    }

    /** Returns a fencing whose calls proceed within the wrapper, if there is one. */
    static HandlerFencing around(HandlerFencing fencing, String job, @Nullable BiConsumer<String, Runnable> wrapper) {
        if (wrapper == null) {
            return fencing;
        }
        return new HandlerFencing() {
            @Override
            public @Nullable Object proceed(
                    String key, Leadership leadership, long token, @Nullable JobRun run, Continuation handler)
                    throws Throwable {
                new WrappedRun(job, () -> fencing.proceed(key, leadership, token, run, handler)).passTo(wrapper, key);
                return null;
            }
        };
    }

    private void passTo(BiConsumer<String, Runnable> wrapper, String key) throws Throwable {
        try {
            wrapper.accept(key, this);
        } catch (RuntimeException thrown) {
            // The outcome depends on the type of the run's own exception, which the wrapper may have replaced.
            throw failure != null ? failure : thrown;
        }
        if (failure != null) {
            throw failure;
        }
        if (!isCalled) {
            throw misuse();
        }
    }

    @Override
    public void run() {
        if (!thread.equals(Thread.currentThread()) || isCalled) {
            throw misuse();
        }
        isCalled = true;
        try {
            work.proceed();
        } catch (Throwable thrown) {
            failure = thrown;
            ReflectionUtils.rethrowRuntimeException(thrown);
        }
    }

    private IllegalStateException misuse() {
        return new IllegalStateException(
                "The around() option of the keyed job " + job + " must call the run once, on the same thread");
    }
}
