package io.omnipaxos.internal.leadership.tenure;

import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.LeaseState;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The view of a leadership that has only the public interface, such as an application's own bean. If that bean decorates a leadership of
 * the library, a thread-local flag is the only way to tell that leadership to omit its side effects.
 */
public record LeadershipAdapter(Leadership leadership) implements LeadershipView {

    private static final ThreadLocal<@Nullable Boolean> CALLING = new ThreadLocal<>();

    /** Returns whether the calling thread is within a call of an adapter. */
    public static boolean isCalling() {
        return CALLING.get() != null;
    }

    private static <T> T withoutSideEffects(Supplier<T> call) {
        Boolean enclosing = CALLING.get();
        CALLING.set(true);
        try {
            return call.get();
        } finally {
            CALLING.set(enclosing);
        }
    }

    @Override
    public boolean admitsWork() {
        return withoutSideEffects(leadership::isLeader);
    }

    @Override
    public boolean admitsWork(long token) {
        return withoutSideEffects(() -> leadership.isLeader() && leadership.holdsLease(token));
    }

    @Override
    public Admission admitWork() {
        return withoutSideEffects(leadership::admit);
    }

    @Override
    public Optional<Duration> leaseRemaining() {
        return leadership.leaseRemaining();
    }

    @Override
    public LeaseState leaseState(long token) {
        return withoutSideEffects(() -> leadership.leaseState(token));
    }
}
