package io.omnipaxos.internal.transaction;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ReflectionUtils;

/** The JPA entity managers that are bound to the calling thread. Uses reflection, because this module does not depend on JPA. */
public final class PersistenceContexts {

    private static final String HOLDER = "org.springframework.orm.jpa.EntityManagerHolder";
    private static final String SESSION = "org.hibernate.Session";
    private static final String STATISTICS = "org.hibernate.stat.SessionStatistics";

    /** The types whose methods are called by reflection. */
    public static final List<String> REFLECTED_TYPES = List.of(HOLDER, SESSION, STATISTICS);

    private PersistenceContexts() {}

    /** Whether a transaction manager has a persistence context of its own, which it flushes as part of the commit. */
    public static boolean flushesOnCommit(Object manager) {
        return Stream.<Class<?>>iterate(manager.getClass(), Objects::nonNull, Class::getSuperclass)
                .anyMatch(type -> type.getName().startsWith("org.springframework.orm."));
    }

    /** Whether a Hibernate session of this thread has entities, which it returns again without reading the database. */
    public static boolean holdEntities() {
        return TransactionSynchronizationManager.getResourceMap().values().stream()
                .anyMatch(PersistenceContexts::holdsEntities);
    }

    private static boolean holdsEntities(Object resource) {
        try {
            Object statistics = call(call(resource, HOLDER, "getEntityManager"), SESSION, "getStatistics");
            return call(statistics, STATISTICS, "getEntityCount") instanceof Integer count && count > 0;
        } catch (IllegalStateException closedOrStateless) {
            return false;
        }
    }

    /** Returns null unless the target is of the type. */
    private static @Nullable Object call(@Nullable Object target, String typeName, String name) {
        Class<?> type = target == null ? null : supertype(target.getClass(), typeName);
        Method method = type == null ? null : ReflectionUtils.findMethod(type, name);
        return method == null ? null : ReflectionUtils.invokeMethod(method, target);
    }

    private static @Nullable Class<?> supertype(@Nullable Class<?> type, String name) {
        if (type == null || type.getName().equals(name)) {
            return type;
        }
        for (Class<?> implemented : type.getInterfaces()) {
            Class<?> found = supertype(implemented, name);
            if (found != null) {
                return found;
            }
        }
        return supertype(type.getSuperclass(), name);
    }
}
