package io.omnipaxos.internal.coordination.names;

import io.omnipaxos.internal.service.session.NameTable;
import io.omnipaxos.internal.service.session.NameTable.Assignment;
import io.omnipaxos.internal.support.keys.KeyNames;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Indexes the assignments of the table by group. A group is balanced by itself: the ordinary names are one, the
 * keys of each keyed job are one, and the keyed jobs' own names are one. Used under the monitor.
 */
final class Holdings {

    static final String ORDINARY = "";

    private final Map<String, Group> groups = new HashMap<>();

    private static final class Group {
        private final Map<String, Assignment> assignments;
        private final Map<Long, Integer> loads = new HashMap<>();

        /** Sorting thousands of keys would prolong a failover. */
        Group(String id) {
            assignments = id.equals(ORDINARY) ? new TreeMap<>() : new LinkedHashMap<>();
        }
    }

    static String groupOf(String name) {
        if (!KeyNames.isInternal(name)) {
            return ORDINARY;
        }
        return KeyNames.isKey(name) ? KeyNames.jobOf(name) : KeyNames.PREFIX;
    }

    /** @param assignment null if the name has left the table */
    void update(String name, @Nullable Assignment assignment) {
        String id = groupOf(name);
        Group group = groups.computeIfAbsent(id, Group::new);
        Assignment before =
                assignment == null ? group.assignments.remove(name) : group.assignments.put(name, assignment);
        if (!Objects.equals(before, assignment)) {
            if (before != null) {
                group.loads.computeIfPresent(before.session(), (session, load) -> load == 1 ? null : load - 1);
            }
            if (assignment != null) {
                group.loads.merge(assignment.session(), 1, Integer::sum);
            }
        }
        if (group.assignments.isEmpty()) {
            groups.remove(id);
        }
    }

    void rebuild(NameTable table) {
        groups.clear();
        table.names().forEach(name -> update(name, table.assignment(name)));
    }

    Set<String> groups() {
        return Collections.unmodifiableSet(groups.keySet());
    }

    /** Returns a view. */
    Map<String, Assignment> assignments(String id) {
        Group group = groups.get(id);
        return group == null ? Map.of() : Collections.unmodifiableMap(group.assignments);
    }

    /** Returns a copy of the number of a group's names that each session holds. */
    Map<Long, Integer> loads(String id) {
        Group group = groups.get(id);
        return group == null ? new HashMap<>() : new HashMap<>(group.loads);
    }
}
