package io.omnipaxos.internal.leadership.tenure;

import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.Leader;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.LeaseState;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/** Passes each call to another leadership, which is looked up for that call. Thread-safe. */
public abstract class ForwardingLeadership implements Leadership {

    protected final Supplier<Leadership> delegate;

    private final View view = new View(this);

    protected ForwardingLeadership(Supplier<Leadership> delegate) {
        this.delegate = delegate;
    }

    /** A test's mock has no view, and its spy has that of the original, which would bypass the stubbed methods. */
    @SuppressWarnings("ReferenceEquality")
    static LeadershipView viewOf(ForwardingLeadership leadership) {
        View view = leadership.view;
        return view != null && view.leadership() == leadership ? view : new LeadershipAdapter(leadership);
    }

    /** Implements both {@link #admit} and {@link LeadershipView#admitWork}, so that a subclass overrides only this method. */
    protected Admission forwardAdmission(Function<Leadership, Admission> admit) {
        return admit.apply(delegate.get());
    }

    @Override
    public Admission admit() {
        return forwardAdmission(Leadership::admit);
    }

    @Override
    public boolean isLeader() {
        return delegate.get().isLeader();
    }

    @Override
    public Optional<Leader> leader() {
        return delegate.get().leader();
    }

    @Override
    public long fencingToken() {
        return delegate.get().fencingToken();
    }

    @Override
    public OptionalLong findFencingToken() {
        return delegate.get().findFencingToken();
    }

    @Override
    public Optional<Duration> leaseRemaining() {
        return delegate.get().leaseRemaining();
    }

    @Override
    public boolean holdsLease(long fencingToken) {
        return delegate.get().holdsLease(fencingToken);
    }

    @Override
    public LeaseState leaseState(long fencingToken) {
        return delegate.get().leaseState(fencingToken);
    }

    @Override
    public CompletableFuture<Boolean> resign() {
        return delegate.get().resign();
    }

    @Override
    public CompletableFuture<Boolean> transferTo(long pid) {
        return delegate.get().transferTo(pid);
    }

    private record View(ForwardingLeadership leadership) implements LeadershipView {

        @Override
        public boolean admitsWork() {
            return LeadershipView.of(leadership.delegate.get()).admitsWork();
        }

        @Override
        public Admission admitWork() {
            return leadership.forwardAdmission(
                    target -> LeadershipView.of(target).admitWork());
        }

        @Override
        public Optional<Duration> leaseRemaining() {
            return leadership.leaseRemaining();
        }

        @Override
        public LeaseState leaseState(long token) {
            return leadership.leaseState(token);
        }
    }
}
