package io.omnipaxos.internal.spring.checks;

import java.util.LinkedHashSet;
import java.util.Set;

/** What a type is. */
public final class Supertypes {

    private Supertypes() {}

    /** The type, its superclasses, and all their interfaces with those that these extend. */
    public static Set<Class<?>> of(Class<?> type) {
        Set<Class<?>> found = new LinkedHashSet<>();
        add(type, found);
        return found;
    }

    private static void add(Class<?> type, Set<Class<?>> found) {
        if (found.add(type)) {
            if (type.getSuperclass() != null) {
                add(type.getSuperclass(), found);
            }
            for (Class<?> extended : type.getInterfaces()) {
                add(extended, found);
            }
        }
    }
}
