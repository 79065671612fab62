package io.omnipaxos.exploration;

import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Lists everything that is reachable from an object, also within records, independently of the copier's idea of a value. */
final class StateDump {

    private final List<Object> content = new ArrayList<>();

    /** The objects outside of records that can change, each with the number of its first visit. */
    private final IdentityHashMap<Object, Integer> mutable = new IdentityHashMap<>();

    StateDump(Object root) {
        visit(root, false);
    }

    /** Equal for two graphs with the same types, values and aliases. */
    List<Object> content() {
        return content;
    }

    boolean sharesMutableObjectsWith(StateDump other) {
        return mutable.keySet().stream().anyMatch(other.mutable::containsKey);
    }

    private void visit(@Nullable Object object, boolean inRecord) {
        if (object == null || isScalar(object)) {
            content.add(object == null ? "null" : object);
            return;
        }
        Class<?> type = object.getClass();
        boolean unchangeable = type.isRecord() || type.getName().startsWith("java.util.ImmutableCollections");
        Integer earlier = inRecord || unchangeable ? null : mutable.putIfAbsent(object, mutable.size());
        if (earlier != null) {
            content.add("alias of " + earlier);
            return;
        }
        content.add(type);
        partsOf(object).forEach(part -> visit(part, inRecord || type.isRecord()));
        content.add("end");
    }

    private static boolean isScalar(Object object) {
        return object instanceof Enum
                || (object.getClass().getClassLoader() == null
                        && !(object instanceof Collection
                                || object instanceof Map
                                || object.getClass().isArray()));
    }

    private static Stream<?> partsOf(Object object) {
        if (object instanceof Collection<?> collection) {
            return collection.stream();
        }
        if (object instanceof Map<?, ?> map) {
            return map.entrySet().stream().flatMap(entry -> Stream.of(entry.getKey(), entry.getValue()));
        }
        if (object.getClass().isArray()) {
            return IntStream.range(0, Array.getLength(object)).mapToObj(position -> Array.get(object, position));
        }
        return Stream.of(StateCopier.fieldsOf(object.getClass())).map(field -> read(field, object));
    }

    private static @Nullable Object read(Field field, Object owner) {
        try {
            return field.get(owner);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }
}
