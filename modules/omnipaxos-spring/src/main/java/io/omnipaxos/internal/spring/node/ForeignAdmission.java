package io.omnipaxos.internal.spring.node;

import io.omnipaxos.leadership.Admission;
import java.util.function.Supplier;

/** Adds a scope to an admission that the application has implemented itself, as for a mocked node. */
record ForeignAdmission(Admission delegate, Supplier<Scope> binding) implements Admission {

    @Override
    public long fencingToken() {
        return delegate.fencingToken();
    }

    @Override
    public Scope bind() {
        Scope own = delegate.bind();
        Scope further = binding.get();
        return () -> {
            further.close();
            own.close();
        };
    }

    @Override
    public void onInterrupt(Runnable cancellation) {
        delegate.onInterrupt(cancellation);
    }

    @Override
    public void close() {
        delegate.close();
    }
}
