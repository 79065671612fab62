package io.omnipaxos.internal.leadership.admission;

import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.WorkContext;
import java.util.Comparator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Records the order in which a thread's nested leaderships and locks were bound, as part of its {@link WorkContext}. */
public final class Nesting {

    /** For the message of a write that is refused because of a lock. */
    public static final String ADVICE_FOR_LATE_TASKS =
            "If this is a task that has outlived the method with the lock, let that"
                    + " method wait for it. To run it without the lock, submit it after the commit or as WorkContext.empty().wrap(task)";

    private record Entry(
            Object binding, long depth, @Nullable String lockKey) {}

    private Nesting() {}

    /** Makes a binding the innermost one until the scope is closed. */
    public static Admission.Scope enter(Object binding) {
        return push(binding, null);
    }

    /** As {@link #enter(Object)}, for the binding of a lock. */
    public static Admission.Scope enterLock(Object binding, String key) {
        return push(binding, key);
    }

    /** Returns the key of the lock that a value of a {@link WorkContext} binds, or null if it binds none. */
    public static @Nullable String lockKey(Object value) {
        return value instanceof Entry entry ? entry.lockKey() : null;
    }

    private static Admission.Scope push(Object binding, @Nullable String lockKey) {
        long depth = entries().mapToLong(Entry::depth).max().orElse(0) + 1;
        // A key of its own, so that scopes can close in any order and merged contexts keep all their bindings.
        return new WorkContext.Key<Entry>().bind(new Entry(binding, depth, lockKey));
    }

    /** As {@link #enter(Object)}, and closes the binding's own scope with the returned one. */
    static Admission.Scope enter(Object binding, Admission.Scope own) {
        Admission.Scope scope = enter(binding);
        return () -> {
            scope.close();
            own.close();
        };
    }

    /** Returns the bindings of the calling thread, the innermost first. */
    public static Stream<Object> bindings() {
        return entries()
                .sorted(Comparator.comparingLong(Entry::depth).reversed())
                .map(Entry::binding);
    }

    private static Stream<Entry> entries() {
        return WorkContext.current().values(Entry.class).stream();
    }
}
