package io.omnipaxos.internal.spring.propagation;

import io.micrometer.context.ThreadLocalAccessor;
import io.omnipaxos.leadership.WorkContext;
import org.jspecify.annotations.Nullable;

/** Exposes the {@link WorkContext} to Micrometer's context propagation, which loads this class as a service. */
public final class WorkContextAccessor implements ThreadLocalAccessor<WorkContext> {

    /** The key in a context snapshot and in Reactor's context. */
    public static final String KEY = "omnipaxos.work";

    @Override
    public Object key() {
        return KEY;
    }

    @Override
    public @Nullable WorkContext getValue() {
        WorkContext current = WorkContext.current();
        return current.isEmpty() ? null : current;
    }

    @Override
    public void setValue(WorkContext value) {
        WorkContext.override(value);
    }

    @Override
    public void setValue() {
        WorkContext.override(null);
    }
}
