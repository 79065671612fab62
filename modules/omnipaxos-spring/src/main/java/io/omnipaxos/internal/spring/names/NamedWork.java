package io.omnipaxos.internal.spring.names;

import io.omnipaxos.internal.leadership.tenure.LeadershipAdapter;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.Leaderships;
import io.omnipaxos.leadership.WorkContext;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;

/**
 * Decides when the {@link Leadership} bean reports the token of a name: in work that has no token of the cluster's leadership.
 * The innermost name applies, and locks are ignored.
 *
 * @param clusterToken the calling thread's token of the cluster's leadership
 */
public record NamedWork(Supplier<OptionalLong> clusterToken, Supplier<Leaderships> names) {

    /** Returns the name whose token the bean reports to the calling thread, or empty if the cluster's leadership applies. */
    public Optional<Leadership> leadership() {
        return WorkContext.current().isEmpty() || clusterToken.get().isPresent()
                ? Optional.empty()
                : innermost(names.get());
    }

    /** As {@link #leadership()}, unless the library asks, which always means the cluster's leadership. */
    public Optional<Leadership> askedByApplication() {
        return LeadershipAdapter.isCalling() ? Optional.empty() : leadership();
    }

    /**
     * Returns {@link #leadership()} if the work has this token. A token alone does not identify a leadership, because a name and
     * the cluster can have the same one.
     */
    public Optional<Leadership> leadership(long token) {
        return leadership().filter(name -> name.findFencingToken().equals(OptionalLong.of(token)));
    }

    /** Returns the innermost leadership of the calling thread, or empty if it has none or that is the cluster's. */
    public static Optional<Leadership> innermost(Leaderships names) {
        return names.currentName().flatMap(names::find);
    }
}
