package io.omnipaxos.internal.support.keys;

import io.omnipaxos.leadership.Leader;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.Leaderships;
import io.omnipaxos.leadership.Leaderships.Registration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/**
 * Declares and undeclares {@linkplain KeyNames#isInternal internal names} at run time. They have no listeners, events or meters,
 * and are absent from {@link Leaderships#status()}. Thread-safe; no method blocks or scans the names.
 */
public interface DynamicNames {

    /** A decorator of the ordinary names, which leaves the internal ones to its delegate. */
    interface Decorator {
        Leaderships delegate();
    }

    /** Fails if the application has replaced the library's implementation. */
    static DynamicNames of(Leaderships leaderships) {
        Leaderships target = leaderships instanceof Decorator decorator ? decorator.delegate() : leaderships;
        if (target instanceof DynamicNames names) {
            return names;
        }
        throw new IllegalStateException("Keyed jobs need the library's own Leaderships, but found "
                + leaderships.getClass().getName() + ". In a test, use @AutoConfigureTestLeadership instead of a mock");
    }

    /**
     * Makes this node a candidate for an internal name. Returns the same leadership until the name is undeclared and forgotten.
     *
     * @throws IllegalArgumentException if the name is not internal
     */
    Leadership declare(String name);

    /**
     * Ends the candidacy for an internal name. Running work keeps the name and its token, and is not interrupted. Afterwards the
     * name is released and forgotten, and its leadership never leads again. If it is declared again before that, the current
     * tenure may still end.
     */
    void undeclare(String name);

    /** Returns whether any node is a candidate for a name or still holds it, as far as this node has applied the log. */
    boolean hasCandidates(String name);

    /** Returns the node that a name is assigned to, which may be this node even while it cannot act. */
    Optional<Leader> holder(String name);

    /** Returns whether a name, internal or not, is assigned with this token to a node whose pid matches. */
    boolean isLive(long token, LongPredicate holders);

    /**
     * Adds a listener that receives a declared name, internal or not, after its holder has changed, or this node has begun or
     * ceased to admit work or to hold it. Calls are made one at a time without any lock, and several changes may be reported once.
     */
    Registration watch(Consumer<String> listener);
}
