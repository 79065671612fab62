package io.omnipaxos.internal.spring.propagation;

import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.WorkContext;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** A task of an executor that runs with the tokens of the work that submitted it. It prints as the task, and is a future if that is. */
interface InheritingTask extends Runnable {

    /** Returns what the executor would hold without this wrapper. */
    Runnable original();

    static InheritingTask of(Runnable task, WorkContext context) {
        Plain plain = new Plain(task, context);
        return task instanceof Future<?> future ? new OfFuture(plain, future) : plain;
    }

    /** Not a record, because a pool compares its tasks. */
    final class Plain implements InheritingTask {

        private final Runnable original;
        private final WorkContext context;

        private Plain(Runnable original, WorkContext context) {
            this.original = original;
            this.context = context;
        }

        @Override
        public Runnable original() {
            return original;
        }

        @Override
        public void run() {
            try (Admission.Scope _ = context.bind()) {
                original.run();
            }
        }

        @Override
        public String toString() {
            return original.toString();
        }
    }

    /** Extends {@link FutureTask} only for code that casts the tasks of {@code submit}. The state is that of the original. */
    final class OfFuture extends FutureTask<@Nullable Object> implements InheritingTask {

        private final Plain task;
        private final Future<?> future;

        private OfFuture(Plain task, Future<?> future) {
            super(task, null);
            this.task = task;
            this.future = future;
        }

        @Override
        public Runnable original() {
            return task.original();
        }

        @Override
        public void run() {
            task.run();
        }

        @Override
        public boolean cancel(boolean mayInterruptIfRunning) {
            return future.cancel(mayInterruptIfRunning);
        }

        @Override
        public boolean isCancelled() {
            return future.isCancelled();
        }

        @Override
        public boolean isDone() {
            return future.isDone();
        }

        @Override
        public @Nullable Object get() throws InterruptedException, ExecutionException {
            return future.get();
        }

        @Override
        public @Nullable Object get(long timeout, TimeUnit unit)
                throws InterruptedException, ExecutionException, TimeoutException {
            return future.get(timeout, unit);
        }

        @Override
        public String toString() {
            return task.toString();
        }
    }
}
