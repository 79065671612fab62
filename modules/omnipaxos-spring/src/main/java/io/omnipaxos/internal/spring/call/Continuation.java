package io.omnipaxos.internal.spring.call;

import org.jspecify.annotations.Nullable;

/** The rest of a guarded call. */
@FunctionalInterface
public interface Continuation {

    @Nullable
    Object proceed() throws Throwable;
}
