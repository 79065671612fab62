package io.omnipaxos.internal.guard;

import org.jspecify.annotations.Nullable;

/** The rest of a guarded call. */
@FunctionalInterface
public interface Continuation {

    @Nullable
    Object proceed() throws Throwable;
}
