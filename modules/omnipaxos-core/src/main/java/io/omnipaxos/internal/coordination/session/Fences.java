package io.omnipaxos.internal.coordination.session;

import io.omnipaxos.internal.leadership.admission.Admissions;
import io.omnipaxos.internal.leadership.admission.Nesting;
import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.Fence;
import io.omnipaxos.leadership.WorkContext;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** The names and locks of one coordinator that a thread has bound or inherited. */
public final class Fences {

    private static final long[] NONE = {};

    /** @param closed whether its scope has ended, so that only inherited contexts still have it */
    private record Bound(Fences owner, Fence fence, LongSupplier assignment, AtomicBoolean closed) {}

    public Admission.Scope bind(Fence name, Admissions admissions) {
        return bind(name, () -> {
            long _ = admissions.boundTokenOrNone();
            return name.token();
        });
    }

    /**
     * Binds a name or lock to the calling thread.
     *
     * @param assignment is asked before each command, and returns the number under which the log knows the grant
     */
    public Admission.Scope bind(Fence fence, LongSupplier assignment) {
        Bound bound = new Bound(this, fence, assignment, new AtomicBoolean());
        Admission.Scope scope =
                fence.kind() == Fence.Kind.LOCK ? Nesting.enterLock(bound, fence.name()) : Nesting.enter(bound);
        return () -> {
            bound.closed().set(true);
            scope.close();
        };
    }

    public Optional<Fence> innermost() {
        return visible().findFirst().map(Bound::fence);
    }

    public Optional<String> innermostName() {
        return visible()
                .map(Bound::fence)
                .filter(fence -> fence.kind() == Fence.Kind.LEADERSHIP)
                .findFirst()
                .map(Fence::name);
    }

    /** The innermost first. The cluster's leadership hides the names and locks that enclose it. */
    private Stream<Bound> visible() {
        return Nesting.bindings().takeWhile(this::isOwn).map(Bound.class::cast);
    }

    private boolean isOwn(Object binding) {
        return binding instanceof Bound bound && bound.owner().equals(this);
    }

    /**
     * Returns the numbers that fence a command of the calling thread.
     *
     * @throws io.omnipaxos.leadership.NotLeaderException if the calling thread has closed the admission of a bound name
     */
    public long[] tokens() {
        if (WorkContext.current().isEmpty()) {
            return NONE;
        }
        Set<String> innerLocks = new HashSet<>();
        return Nesting.bindings()
                .filter(this::isOwn)
                .map(Bound.class::cast)
                .filter(bound -> !isSuperseded(bound, innerLocks))
                .map(Fences::numbers)
                .distinct()
                .flatMap(List::stream)
                .mapToLong(Long::longValue)
                .toArray();
    }

    /**
     * A task that has acquired a lock itself is not fenced by the acquisition that it has inherited from finished work. An open scope
     * still fences, because its work may have read under the earlier token.
     */
    private static boolean isSuperseded(Bound bound, Set<String> innerLocks) {
        return bound.fence().kind() == Fence.Kind.LOCK
                && !innerLocks.add(bound.fence().name())
                && bound.closed().get();
    }

    private static List<Long> numbers(Bound bound) {
        long assignment = bound.assignment().getAsLong();
        return assignment < 0 ? List.of(bound.fence().token(), assignment) : List.of(assignment);
    }
}
