package io.omnipaxos.internal.log.database;

import io.omnipaxos.cluster.Ballot;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The open sessions and their names at one index. Immutable.
 *
 * @param open by id, the oldest first
 * @param recoveredAt the index of the latest recovery from lost entries, or 0
 */
record Sessions(Map<Long, Change.Open> open, Map<String, Assignment> assignments, long recoveredAt) {

    /** The name of the cluster's leadership. */
    static final String LEADERSHIP = "";

    static final Sessions NONE = new Sessions(Map.of(), Map.of(), 0);

    record Assignment(long session, long token) {}

    Sessions after(long index, Change change) {
        if (change instanceof Change.Append) {
            return this;
        }
        Map<Long, Change.Open> nextOpen = new LinkedHashMap<>(open);
        Map<String, Assignment> next = new TreeMap<>(assignments);
        if (change instanceof Change.Open opened) {
            nextOpen.put(opened.session(), opened);
        } else if (change instanceof Change.Close closed) {
            nextOpen.remove(closed.session());
        } else if (change instanceof Change.Assign assign) {
            next.put(assign.name(), new Assignment(assign.session(), index));
        }
        next.values().removeIf(assignment -> !nextOpen.containsKey(assignment.session()));
        return new Sessions(nextOpen, next, change instanceof Change.Recover ? index : recoveredAt);
    }

    @Nullable
    Assignment leadership() {
        return assignments.get(LEADERSHIP);
    }

    /** The ballot that represents an assignment in the API. Its number is the token. */
    Ballot ballot(Assignment assignment) {
        Participant holder =
                Objects.requireNonNull(open.get(assignment.session())).participant();
        return new Ballot(1, assignment.token(), holder.priority(), holder.pid());
    }
}
