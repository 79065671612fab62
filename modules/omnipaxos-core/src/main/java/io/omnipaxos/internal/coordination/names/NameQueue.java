package io.omnipaxos.internal.coordination.names;

import io.omnipaxos.internal.support.keys.KeyNames;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;

/** Has at most one element for each name, in the order of arrival. An ordinary name never waits for internal ones. */
final class NameQueue<T> {

    private final Map<String, T> ordinary = new LinkedHashMap<>();
    private final Map<String, T> internal = new LinkedHashMap<>();

    /** A name that is already queued keeps its place. */
    void put(String name, T element) {
        of(name).put(name, element);
    }

    void remove(String name) {
        of(name).remove(name);
    }

    private Map<String, T> of(String name) {
        return KeyNames.isInternal(name) ? internal : ordinary;
    }

    /** Removes and returns the first elements whose sizes fit into the room, and at least one unless the queue is empty. */
    List<T> take(long room, ToIntFunction<T> size) {
        List<T> taken = new ArrayList<>();
        long left = room;
        for (Map<String, T> part : List.of(ordinary, internal)) {
            for (Iterator<T> each = part.values().iterator(); each.hasNext(); ) {
                T element = each.next();
                left -= size.applyAsInt(element);
                if (left < 0 && !taken.isEmpty()) {
                    return taken;
                }
                taken.add(element);
                each.remove();
            }
        }
        return taken;
    }

    boolean isEmpty() {
        return ordinary.isEmpty() && internal.isEmpty();
    }

    void clear() {
        ordinary.clear();
        internal.clear();
    }
}
