package io.omnipaxos.internal.service.session;

import io.omnipaxos.internal.service.session.NameTable.Assignment;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Issues the tokens of names and locks, and knows which are in force. One entry can make many assignments, so a token is the
 * entry's index or, if that is used up, the next number. A token therefore identifies its assignment.
 */
final class Tokens {

    /** The value is null for a lock. */
    private final Map<Long, @Nullable Assignment> assigned = new LinkedHashMap<>();

    private long highest;

    long issue(long index) {
        highest = Math.max(index, highest + 1);
        assigned.put(highest, null);
        return highest;
    }

    void end(long token) {
        assigned.remove(token);
    }

    void restore(long token) {
        assigned.put(token, null);
    }

    /** Records that a token is that of a name. */
    void assign(Assignment assignment) {
        assigned.put(assignment.token(), assignment);
    }

    @Nullable
    Assignment assignmentOf(long token) {
        return assigned.get(token);
    }

    boolean isAssigned(long token) {
        return assigned.containsKey(token);
    }

    int count() {
        return assigned.size();
    }

    long highest() {
        return highest;
    }

    void raiseTo(long token) {
        highest = Math.max(highest, token);
    }
}
