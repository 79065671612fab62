package io.omnipaxos.internal.spring.transaction;

import java.lang.reflect.Array;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.ResourceTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** The JPA entity managers and MyBatis sessions of the calling thread. Uses reflection, because this module depends on neither. */
public final class PersistenceContexts {

    private static final String HOLDER = "org.springframework.orm.jpa.EntityManagerHolder";
    private static final String SESSION = "org.hibernate.Session";
    private static final String STATISTICS = "org.hibernate.stat.SessionStatistics";
    private static final String PROXY = "org.springframework.orm.jpa.EntityManagerProxy";
    private static final String IMPLEMENTOR = "org.hibernate.engine.spi.SharedSessionContractImplementor";
    private static final String COORDINATOR = "org.hibernate.engine.jdbc.spi.JdbcCoordinator";
    private static final String CONNECTION = "org.hibernate.resource.jdbc.LogicalConnection";
    private static final String ECLIPSELINK = "org.eclipse.persistence.jpa.JpaEntityManager";
    private static final String UNIT_OF_WORK = "org.eclipse.persistence.internal.sessions.UnitOfWorkImpl";
    private static final String MYBATIS_HOLDER = "org.mybatis.spring.SqlSessionHolder";
    private static final String MYBATIS_SESSION = "org.apache.ibatis.session.SqlSession";

    /** The interface that {@link #beforeEachStatement} implements with a proxy. */
    public static final String LISTENER = "org.hibernate.SessionEventListener";

    /** The types whose methods are called by reflection. */
    public static final List<String> REFLECTED_TYPES = List.of(
            HOLDER,
            SESSION,
            STATISTICS,
            PROXY,
            IMPLEMENTOR,
            COORDINATOR,
            CONNECTION,
            ECLIPSELINK,
            UNIT_OF_WORK,
            MYBATIS_HOLDER,
            MYBATIS_SESSION);

    private PersistenceContexts() {}

    /** Whether a transaction manager has a persistence context of its own, which it flushes as part of the commit. */
    public static boolean flushesOnCommit(Object manager) {
        return Stream.<Class<?>>iterate(manager.getClass(), Objects::nonNull, Class::getSuperclass)
                .anyMatch(type -> type.getName().startsWith("org.springframework.orm."));
    }

    public static boolean isJpaManager(Object manager) {
        return hasType(manager, "org.springframework.orm.jpa.JpaTransactionManager");
    }

    /** As {@code instanceof}, for a type of an optional library. */
    public static boolean hasType(Object object, String typeName) {
        return supertype(object.getClass(), typeName) != null;
    }

    /** Returns the entity managers of this thread that are known to have entities, which they return again without reading the database. */
    public static List<Object> withEntities() {
        return TransactionSynchronizationManager.getResourceMap().values().stream()
                .flatMap(resource -> Stream.ofNullable(entityManagerIn(resource)))
                .filter(PersistenceContexts::hasEntities)
                .toList();
    }

    /** Makes the MyBatis sessions of this thread forget their results, with which they would answer the same query again. */
    public static void clearCachedResults() {
        TransactionSynchronizationManager.getResourceMap()
                .values()
                .forEach(resource ->
                        call(call(resource, MYBATIS_HOLDER, "getSqlSession"), MYBATIS_SESSION, "clearCache"));
    }

    private static boolean hasEntities(Object context) {
        try {
            return (call(call(context, SESSION, "getStatistics"), STATISTICS, "getEntityCount") instanceof Integer count
                            && count > 0)
                    || Boolean.TRUE.equals(
                            call(call(context, ECLIPSELINK, "getUnitOfWork"), UNIT_OF_WORK, "hasCloneMapping"));
        } catch (IllegalStateException closedOrStateless) {
            return false;
        }
    }

    public static boolean isHibernate(Object context) {
        return supertype(context.getClass(), IMPLEMENTOR) != null;
    }

    /** Returns the Hibernate session of a manager's current transaction, or null if it has none. */
    public static @Nullable Object sessionOf(Object manager) {
        Object resource = manager instanceof ResourceTransactionManager local
                ? TransactionSynchronizationManager.getResource(local.getResourceFactory())
                : null;
        Object session = entityManagerIn(resource);
        return session != null && isHibernate(session) ? session : null;
    }

    private static @Nullable Object entityManagerIn(@Nullable Object resource) {
        Object entities = call(resource, HOLDER, "getEntityManager");
        Object target = call(entities, PROXY, "getTargetEntityManager");
        return target != null ? target : entities;
    }

    /** Whether a session has its connection. With {@code provider_disables_autocommit}, it connects only for its first statement. */
    public static boolean isConnected(Object session) {
        Object connection = call(call(session, IMPLEMENTOR, "getJdbcCoordinator"), COORDINATOR, "getLogicalConnection");
        return Boolean.TRUE.equals(call(connection, CONNECTION, "isPhysicallyConnected"));
    }

    /** Runs an action whenever a session is about to prepare a statement, until the session is closed. */
    public static void beforeEachStatement(Object session, Runnable action) {
        ClassLoader loader = session.getClass().getClassLoader();
        Class<?> type = ClassUtils.resolveClassName(LISTENER, loader);
        Object listeners = Array.newInstance(type, 1);
        Array.set(listeners, 0, Proxy.newProxyInstance(loader, new Class<?>[] {type}, (proxy, method, arguments) -> {
            if (method.getName().equals("jdbcPrepareStatementStart")) {
                action.run();
            }
            return method.getDeclaringClass() == Object.class ? method.invoke(action, arguments) : null;
        }));
        Method add = ClassUtils.getMethod(
                ClassUtils.resolveClassName(SESSION, loader), "addEventListeners", listeners.getClass());
        ReflectionUtils.invokeMethod(add, session, listeners);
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
