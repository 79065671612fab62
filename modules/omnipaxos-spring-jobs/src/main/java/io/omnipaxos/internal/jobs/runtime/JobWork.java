package io.omnipaxos.internal.jobs.runtime;

import java.lang.reflect.Method;

/** What a run calls. */
public interface JobWork {

    /** The method whose guard reports to the run. */
    Method method();

    /** The class of the application's code. The frames that a failure shows are those of its organization. */
    default Class<?> owner() {
        return method().getDeclaringClass();
    }

    /** Whether a call only submits the method to an executor. */
    boolean isAsynchronous();

    void call();

    /**
     * Returns the work of a method.
     *
     * @param call of the method through the bean's proxy
     */
    static JobWork of(Method method, Runnable call, boolean asynchronous) {
        return new JobWork() {
            @Override
            public Method method() {
                return method;
            }

            @Override
            public boolean isAsynchronous() {
                return asynchronous;
            }

            @Override
            public void call() {
                call.run();
            }
        };
    }
}
