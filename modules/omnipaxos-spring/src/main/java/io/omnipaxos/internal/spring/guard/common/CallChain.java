package io.omnipaxos.internal.spring.guard.common;

import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.WorkContext;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The exclusive calls that enclose a piece of work, whose locks it may enter again. Unlike the tokens of a {@link WorkContext},
 * they do not pass to the tasks of executors, which run beside those calls or after them.
 *
 * @param calls the outermost first
 * @param ofCoroutine whether a coroutine has bound it to the thread on which it runs at the moment
 */
public record CallChain(List<CallChain.Link> calls, boolean ofCoroutine) {

    static final CallChain EMPTY = new CallChain(List.of());

    private static final ThreadLocal<CallChain> BOUND = new ThreadLocal<>();

    /** Takes the chain of a reactive call to the threads of its operators. */
    private static final WorkContext.Key<CallChain> OF_OPERATORS = new WorkContext.Key<>();

    /** An exclusive call. */
    public interface Link {

        boolean hasEnded();

        @Nullable
        RunningSteps steps();
    }

    public CallChain(List<Link> calls) {
        this(calls, false);
    }

    /** Returns the chain of the calling thread. */
    public static CallChain current() {
        CallChain bound = BOUND.get();
        return restoredByReactor().plus(bound == null ? EMPTY : bound);
    }

    /** Reactor overrides the context of a thread, whereas a task that inherits a context runs in a scope of it. */
    private static CallChain restoredByReactor() {
        CallChain present = OF_OPERATORS.get();
        if (present == null) {
            return EMPTY;
        }
        WorkContext context = WorkContext.current();
        WorkContext.override(null);
        CallChain scoped = OF_OPERATORS.get();
        WorkContext.override(context);
        return present.equals(scoped) ? EMPTY : present;
    }

    public CallChain plus(CallChain inner) {
        if (calls.isEmpty() || inner.calls.isEmpty()) {
            return calls.isEmpty() ? inner : this;
        }
        return new CallChain(
                Stream.concat(calls.stream(), inner.calls.stream()).distinct().toList());
    }

    /** Replaces the chain of the calling thread until that thread closes the scope. */
    public Admission.Scope bind() {
        CallChain before = BOUND.get();
        set(this);
        return () -> set(before);
    }

    private static void set(@Nullable CallChain chain) {
        if (chain == null || chain.calls.isEmpty()) {
            BOUND.remove();
        } else {
            BOUND.set(chain);
        }
    }

    /** Returns the calling thread's context for the operators of a reactive call, which continue this chain. */
    WorkContext forOperators() {
        if (calls.isEmpty() && OF_OPERATORS.get() == null) {
            return WorkContext.current();
        }
        try (Admission.Scope _ = OF_OPERATORS.bind(this)) {
            return WorkContext.current();
        }
    }
}
