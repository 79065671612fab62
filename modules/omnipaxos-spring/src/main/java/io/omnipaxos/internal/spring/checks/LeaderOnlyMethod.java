package io.omnipaxos.internal.spring.checks;

import io.omnipaxos.internal.spring.async.Execution;
import io.omnipaxos.spring.LeaderOnly.Otherwise;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * How a leader-only method is guarded.
 *
 * @param name the unresolved {@code name} attribute, or empty
 * @param otherwise {@link Otherwise#AUTO} where it depends on the event that is the argument
 * @param begunByNode whether the node itself begins calls of it, so that nobody asks again when there is a leader
 * @param scheduled whether it does so at certain times
 * @param takesTurns whether it is scheduled, and a call waits for the previous one
 */
public record LeaderOnlyMethod(
        String name,
        Otherwise otherwise,
        boolean begunByNode,
        boolean scheduled,
        boolean takesTurns,
        Execution execution) {

    /** Returns what happens to a call with these arguments on a follower, never {@link Otherwise#AUTO}. */
    public Otherwise otherwiseFor(@Nullable Object... arguments) {
        if (otherwise != Otherwise.AUTO) {
            return otherwise;
        }
        boolean isOfEveryNode =
                Stream.of(arguments).anyMatch(event -> event != null && Raised.isOfEveryNode(event.getClass()));
        return isOfEveryNode ? Otherwise.SKIP : Otherwise.REJECT;
    }
}
