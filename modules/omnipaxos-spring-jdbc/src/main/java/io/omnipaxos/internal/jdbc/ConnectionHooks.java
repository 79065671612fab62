package io.omnipaxos.internal.jdbc;

import io.omnipaxos.internal.spring.reflection.NonPublicMember;
import io.omnipaxos.internal.spring.reflection.StandIns;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.CallableStatement;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.ConnectionProxy;
import org.springframework.jdbc.datasource.DataSourceUtils;

/**
 * Observes how the application uses the connection of one transaction, through a proxy with the types of the original. HikariCP's class
 * is final, so that proxy goes between it and the driver. Otherwise it goes into Spring's connection holder, which a JPA provider
 * bypasses. Confined to the transaction's thread, except for the proxies.
 */
public final class ConnectionHooks {

    private static final Set<String> BEFORE_STATEMENTS = Set.of(
            "createStatement",
            "prepareStatement",
            "prepareCall",
            "setSavepoint",
            "unwrap",
            "getTargetConnection",
            // HikariCP unwraps to the proxy itself, so these of PostgreSQL's driver can come first.
            "getCopyAPI",
            "getLargeObjectAPI",
            "getQueryExecutor");

    /** The types through which a statement can fail. */
    private static final List<Class<?>> OBSERVED = List.of(
            Connection.class, CallableStatement.class, PreparedStatement.class, Statement.class, ResultSet.class);

    private final ConnectionHolder holder;
    private final boolean isHolderOnlySource;
    private final Thread owner = Thread.currentThread();
    private final Queue<Action> pending = new ArrayDeque<>();
    private @Nullable Hook inHolder;
    private @Nullable Hook inPool;
    private @Nullable Connection pooled;
    private boolean isInAction;
    private boolean isRemoved;
    private volatile boolean seesAllFailures;

    public interface Action {
        void run() throws SQLException;
    }

    /** @param isHolderOnlySource false if statements can bypass the holder, as those of a JPA provider do */
    public ConnectionHooks(ConnectionHolder holder, boolean isHolderOnlySource) {
        this.holder = holder;
        this.isHolderOnlySource = isHolderOnlySource;
    }

    /** Runs an action just before the next statement is created, and until it succeeds. Returns false if that cannot be arranged. */
    public boolean beforeNextStatement(Action action) {
        return (hookInPool(holder.getConnection()) != null || hookInHolder() != null) && pending.add(action);
    }

    /** Reports each exception together with the connection, statement or result set that has thrown it. Connects a lazy proxy. */
    public void watchFailures(BiConsumer<SQLException, Object> listener) {
        Hook hook = hookInPool(DataSourceUtils.getTargetConnection(holder.getConnection()));
        if (hook == null && isHolderOnlySource) {
            hook = hookInHolder();
        }
        if (hook != null) {
            hook.listener = listener;
            seesAllFailures = true;
        }
    }

    /** Whether the application has had no way to execute a statement whose failure is not reported. */
    public boolean seesAllFailures() {
        return seesAllFailures;
    }

    /** A proxy that the application still has remains usable. */
    @SuppressWarnings("ReferenceEquality")
    public void remove() {
        pending.clear();
        if (inHolder != null && !isRemoved) {
            holder.released();
        }
        if (inPool != null && pooled != null && NonPublicMember.HIKARI_DELEGATE.read(pooled) == inPool.proxy) {
            NonPublicMember.HIKARI_DELEGATE.write(pooled, inPool.target);
        }
        isRemoved = true;
    }

    private @Nullable Hook hookInPool(Connection connection) {
        if (inPool == null && NonPublicMember.HIKARI_DELEGATE.read(connection) instanceof Connection target) {
            Hook hook = new Hook(target, Connection.class, true);
            // An abort may have closed the connection, which HikariCP notes in the same field.
            if (isOpen(connection)) {
                NonPublicMember.HIKARI_DELEGATE.write(connection, hook.proxy);
                pooled = connection;
                inPool = hook;
            }
        }
        return inPool;
    }

    public static boolean isOpen(Connection connection) {
        try {
            return !connection.isClosed();
        } catch (SQLException | RuntimeException unusable) {
            return false;
        }
    }

    /** If the original is in use, Spring would close it at its release, because it does not equal the holder's connection. */
    private @Nullable Hook hookInHolder() {
        if (inHolder == null && !holder.isOpen() && NonPublicMember.HELD_CONNECTION.isIn(holder)) {
            Connection target = holder.getConnection();
            boolean isDynamic = Proxy.isProxyClass(target.getClass()) || isOfHikari(target);
            Hook hook = new Hook(target, isDynamic ? ConnectionProxy.class : Connection.class, false);
            if (hook.proxy != null) {
                // The holder forgets its current connection when the last user has released it.
                holder.requested();
                NonPublicMember.HELD_CONNECTION.write(holder, hook.proxy);
                inHolder = hook;
            }
        }
        return inHolder;
    }

    /** On the module path, no proxy can go below these final classes. Applications rarely cast to them, so interfaces must do. */
    private static boolean isOfHikari(Object target) {
        return target.getClass().getName().startsWith("com.zaxxer.hikari.");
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

    /** Handles the calls of a connection's proxy, and of the proxies for what it returns. */
    private final class Hook {

        private final Connection target;
        private final boolean isInPool;
        private final @Nullable Object proxy;
        private volatile @Nullable BiConsumer<SQLException, Object> listener;

        Hook(Connection target, Class<?> type, boolean isInPool) {
            this.target = target;
            this.isInPool = isInPool;
            this.proxy = wrap(target, type);
        }

        /** The pool's own wrappers hide a proxy, so there one of any class will do. */
        private @Nullable Object wrap(Object callee, Class<?> type) {
            Object standIn = StandIns.of(callee, type, handlerOf(callee));
            return standIn == null && (isInPool || isOfHikari(callee))
                    ? StandIns.ofInterfaces(callee, type, handlerOf(callee))
                    : standIn;
        }

        @SuppressWarnings("ReferenceEquality")
        private InvocationHandler handlerOf(Object callee) {
            return (self, method, arguments) -> {
                // The thread of an abort also passes the proxy in the pool.
                boolean isApplication = !isInPool || Thread.currentThread() == owner;
                if (isApplication && !isInAction && BEFORE_STATEMENTS.contains(method.getName())) {
                    runPending();
                }
                return switch (method.getName()) {
                    case "getTargetConnection" -> {
                        if (listener != null) {
                            seesAllFailures = false;
                        }
                        yield callee instanceof ConnectionProxy lazy ? lazy.getTargetConnection() : callee;
                    }
                    case "equals" -> Objects.requireNonNull(arguments)[0] == self;
                    // Spring closes a released connection that does not equal the holder's, even in its transaction.
                    case "close" ->
                        self == proxy && !isInPool && NonPublicMember.HELD_CONNECTION.read(holder) != self
                                ? null
                                : delegate(self, callee, method, arguments);
                    default -> delegate(self, callee, method, arguments);
                };
            };
        }

        @SuppressWarnings("ReferenceEquality")
        private @Nullable Object delegate(Object self, Object callee, Method method, Object @Nullable [] arguments)
                throws Throwable {
            BiConsumer<SQLException, Object> failures = listener;
            Object result;
            try {
                result = method.invoke(callee, arguments);
            } catch (InvocationTargetException thrown) {
                if (failures != null && thrown.getCause() instanceof SQLException failure) {
                    failures.accept(failure, callee);
                }
                throw thrown.getTargetException();
            }
            Class<?> type = failures == null ? null : observedType(callee, result);
            if (type == null || result == null) {
                return result;
            }
            Object standIn = result == callee ? self : result == target ? proxy : wrap(result, type);
            Class<?> expected = method.getName().equals("unwrap")
                    ? (Class<?>) Objects.requireNonNull(arguments)[0]
                    : method.getReturnType();
            if (expected.isInstance(standIn)) {
                return standIn;
            }
            seesAllFailures = false;
            return result;
        }
    }

    /** Without a fetch size, the drivers have read all rows when they return a result set. */
    private static @Nullable Class<?> observedType(Object source, @Nullable Object result) throws SQLException {
        if (!(result instanceof AutoCloseable)
                || (result instanceof ResultSet
                        && source instanceof Statement statement
                        && statement.getFetchSize() == 0)) {
            return null;
        }
        return OBSERVED.stream()
                .filter(type -> type.isInstance(result))
                .findFirst()
                .orElse(null);
    }
}
