package io.omnipaxos.internal.spring.call;

import io.omnipaxos.internal.leadership.tenure.ForwardingLeadership;
import io.omnipaxos.internal.leadership.tenure.LeadershipAdapter;
import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.Leadership;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Fences the admissions that the application requests itself, as with {@link Leadership#run}. Thread-safe. */
public class FencedLeadership extends ForwardingLeadership {

    private static final ThreadLocal<@Nullable Boolean> IS_FOR_GUARD = new ThreadLocal<>();

    private final String name;
    private final Supplier<CallFencing> fencing;

    /** @param name empty for the cluster's leadership */
    public FencedLeadership(String name, Supplier<Leadership> delegate, Supplier<CallFencing> fencing) {
        super(delegate);
        this.name = name;
        this.fencing = fencing;
    }

    /** Returns the leadership behind this decorator, or any other itself. */
    public static Leadership unwrap(Leadership leadership) {
        return leadership instanceof FencedLeadership fenced ? fenced.delegate.get() : leadership;
    }

    /** Admits work that the library fences as its annotation says. The leadership may be a decorator of the application. */
    public static Admission admitForGuard(Leadership leadership) {
        IS_FOR_GUARD.set(true);
        try {
            return leadership.admit();
        } finally {
            IS_FOR_GUARD.remove();
        }
    }

    @Override
    public Admission admit() {
        if (IS_FOR_GUARD.get() != null || LeadershipAdapter.isCalling()) {
            return super.admit();
        }
        CallFencing known = fencing.get();
        Admission admission = super.admit();
        return new Fenced(admission, known.ofAdmission(null, name, this, admission.fencingToken(), null));
    }

    private record Fenced(Admission admission, TokenFencing fencing) implements Admission {

        @Override
        public long fencingToken() {
            return admission.fencingToken();
        }

        @Override
        public Scope bind() {
            return fencing.bind(admission::bind);
        }

        @Override
        public void onInterrupt(Runnable cancellation) {
            admission.onInterrupt(cancellation);
        }

        @Override
        public void close() {
            fencing.end(false);
            admission.close();
        }
    }
}
