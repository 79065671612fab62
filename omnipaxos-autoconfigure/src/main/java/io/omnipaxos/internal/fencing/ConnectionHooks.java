package io.omnipaxos.internal.fencing;

import io.omnipaxos.internal.reflection.NonPublicMember;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.core.NativeDetector;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.ConnectionProxy;
import org.springframework.util.ClassUtils;

/**
 * Observes how the application uses the connection of one transaction. The first hook puts a proxy into Spring's connection holder, so
 * the statements of a JPA provider are not seen. Confined to the transaction's thread.
 */
final class ConnectionHooks {

    private static final int MYSQL_DEADLOCK = 1213;

    private static final Set<String> BEFORE_STATEMENTS = Set.of(
            "createStatement", "prepareStatement", "prepareCall", "setSavepoint", "unwrap", "getTargetConnection");

    private final ConnectionHolder holder;
    private final Queue<Action> pending = new ArrayDeque<>();
    private @Nullable Connection proxy;
    private boolean isInAction;
    private boolean watchesDeadlocks;
    private boolean sawDeadlock;
    private boolean isRemoved;

    interface Action {
        void run() throws SQLException;
    }

    ConnectionHooks(ConnectionHolder holder) {
        this.holder = holder;
    }

    /** Runs an action just before the next statement is created, and until it succeeds. Returns false if that cannot be arranged. */
    boolean beforeNextStatement(Action action) {
        return install() && pending.add(action);
    }

    void watchDeadlocks() {
        watchesDeadlocks = install();
    }

    boolean sawDeadlock() {
        return sawDeadlock;
    }

    /** A proxy that the application still has remains usable. */
    void remove() {
        pending.clear();
        if (proxy != null && !isRemoved) {
            holder.released();
        }
        isRemoved = true;
    }

    /** An application may cast the connection of a driver or of another pool to its class, which a proxy cannot have. */
    private boolean install() {
        Connection target = holder.getConnection();
        boolean isOpaque = Proxy.isProxyClass(target.getClass())
                || target.getClass().getName().startsWith("com.zaxxer.hikari.");
        if (proxy == null && isOpaque && NonPublicMember.HELD_CONNECTION.isIn(holder)) {
            proxy = wrap(ConnectionProxy.class, target);
            // The holder forgets its current connection when the last user has released it.
            holder.requested();
            NonPublicMember.HELD_CONNECTION.write(holder, proxy);
        }
        return proxy != null;
    }

    private void runPending() throws SQLException {
        isInAction = true;
        try {
            for (Action action = pending.peek(); action != null; action = pending.peek()) {
                action.run();
                pending.remove();
            }
        } finally {
            isInAction = false;
        }
    }

    private <T> T wrap(Class<T> type, Object target) {
        ClassLoader loader = ConnectionProxy.class.getClassLoader();
        Set<Class<?>> types = new LinkedHashSet<>(Set.of(type));
        if (Proxy.isProxyClass(target.getClass()) && !NativeDetector.inNativeImage()) {
            types.addAll(ClassUtils.getAllInterfacesForClassAsSet(target.getClass(), loader));
            types.removeIf(each -> !Modifier.isPublic(each.getModifiers()));
        }
        return type.cast(Proxy.newProxyInstance(loader, ClassUtils.toClassArray(types), new Observer(target)));
    }

    /** Stands in for the connection, or for one of its statements. */
    private final class Observer implements InvocationHandler {

        private final Object target;

        Observer(Object target) {
            this.target = target;
        }

        @Override
        public @Nullable Object invoke(Object self, Method method, Object @Nullable [] arguments) throws Throwable {
            if (!isInAction && BEFORE_STATEMENTS.contains(method.getName())) {
                runPending();
            }
            return switch (method.getName()) {
                case "getTargetConnection" ->
                    target instanceof ConnectionProxy lazy ? lazy.getTargetConnection() : target;
                // Spring closes a released connection that does not equal the holder's, even in its transaction.
                case "equals" -> Objects.requireNonNull(arguments)[0] == self || arguments[0] == target;
                case "close" ->
                    self == proxy && NonPublicMember.HELD_CONNECTION.read(holder) != self
                            ? null
                            : delegate(method, arguments);
                default -> delegate(method, arguments);
            };
        }

        private @Nullable Object delegate(Method method, Object @Nullable [] arguments) throws Throwable {
            try {
                Object result = method.invoke(target, arguments);
                Class<?> type = method.getReturnType();
                return watchesDeadlocks && Statement.class.isAssignableFrom(type) ? wrap(type, result) : result;
            } catch (InvocationTargetException thrown) {
                sawDeadlock |=
                        thrown.getCause() instanceof SQLException failure && failure.getErrorCode() == MYSQL_DEADLOCK;
                throw thrown.getTargetException();
            }
        }
    }
}
