package io.omnipaxos.internal.jdbc.fencing.connection;

import io.omnipaxos.internal.jdbc.BestEffort;
import io.omnipaxos.internal.jdbc.fencing.transaction.Bypass;
import io.omnipaxos.internal.jdbc.fencing.transaction.StatementObserver;
import io.omnipaxos.internal.spring.call.Continuation;
import io.omnipaxos.internal.spring.reflection.StandIns;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The proxies of a connection and of what it returns. They pass all statements and commits to its {@link FencedConnection}. */
final class FencedObjects {

    private static final Set<String> ROW_WRITES = Set.of("insertRow", "updateRow", "deleteRow");
    private static final Set<String> CONTROLS = Set.of("commit", "rollback", "setAutoCommit", "getAutoCommit", "close");

    private final FencedConnection fenced;
    private final Connection proxy;

    private FencedObjects(Connection target, FencedDataSource source) {
        this.fenced = new FencedConnection(target, source);
        this.proxy = (Connection) standIn(
                target, Connection.class, (self, method, arguments) -> onConnection(target, self, method, arguments));
    }

    static Connection of(Connection target, FencedDataSource source) {
        return new FencedObjects(target, source).proxy;
    }

    private static Object standIn(Object target, Class<?> type, InvocationHandler handler) {
        return Objects.requireNonNullElseGet(
                StandIns.of(target, type, handler), () -> StandIns.ofInterfaces(target, type, handler));
    }

    @SuppressWarnings("ReferenceEquality")
    private @Nullable Object onConnection(Connection target, Object self, Method method, Object @Nullable [] arguments)
            throws Throwable {
        Object first = first(arguments);
        String name = method.getName();
        if (name.equals("equals")) {
            return first == self;
        }
        if (first == StatementObserver.class) {
            return name.equals("unwrap") ? fenced : true;
        }
        Continuation call = () -> call(target, method, arguments);
        if (CONTROLS.contains(name)) {
            return fenced.control(name, first, call);
        }
        // A savepoint begins the transaction.
        Object result = name.equals("setSavepoint") ? fenced.execute(List.of("savepoint"), null, call) : call.proceed();
        return switch (result) {
            case Statement statement ->
                standIn(
                        statement,
                        method.getReturnType(),
                        new OfStatement(statement, first instanceof String sql ? sql : ""));
            case DatabaseMetaData data -> child(data, DatabaseMetaData.class, null);
            case null, default -> result;
        };
    }

    /** Keeps a result set or the metadata from revealing the statement or connection behind its proxy. */
    @SuppressWarnings("ReferenceEquality")
    private Object child(Object target, Class<?> type, @Nullable Object statement) {
        return standIn(target, type, (self, method, arguments) -> switch (method.getName()) {
            case "equals" -> first(arguments) == self;
            case "getConnection" -> proxy;
            case "getStatement" -> statement;
            default ->
                ROW_WRITES.contains(method.getName())
                        ? fenced.execute(List.of("update"), null, () -> call(target, method, arguments))
                        : call(target, method, arguments);
        });
    }

    private final class OfStatement implements InvocationHandler {

        private final Statement statement;
        private final String prepared;
        private final List<String> batch = new ArrayList<>();

        /** MariaDB and MySQL forget them with the next statement, which may be that of fencing. */
        private @Nullable SQLWarning warnings;

        OfStatement(Statement statement, String prepared) {
            this.statement = statement;
            this.prepared = prepared;
        }

        @Override
        @SuppressWarnings("ReferenceEquality")
        public @Nullable Object invoke(Object self, Method method, Object @Nullable [] arguments) throws Throwable {
            Object first = first(arguments);
            String name = method.getName();
            String sql = first instanceof String text ? text : prepared;
            if (name.equals("equals") || name.equals("getConnection")) {
                return name.equals("equals") ? (Object) (first == self) : proxy;
            }
            if (name.equals("getWarnings") && warnings != null) {
                return warnings;
            }
            if (name.equals("addBatch") && (first != null || batch.isEmpty())) {
                batch.add(sql);
            } else if (name.equals("clearBatch")) {
                batch.clear();
            } else if (name.equals("clearWarnings")) {
                warnings = null;
            }
            Continuation call = () -> call(statement, method, arguments);
            Object result = name.startsWith("execute") ? execute(name, sql, call) : call.proceed();
            return result instanceof ResultSet rows && !Bypass.isActive() ? child(rows, ResultSet.class, self) : result;
        }

        private @Nullable Object execute(String name, String sql, Continuation call) throws Throwable {
            List<String> scripts = name.endsWith("Batch") ? List.copyOf(batch) : List.of(sql);
            if (name.endsWith("Batch")) {
                batch.clear();
            }
            warnings = null;
            return fenced.execute(scripts, statement, () -> {
                Object result = call.proceed();
                // A failure here must not report a write as failed that then commits.
                BestEffort.run(
                        "keep the warnings of a statement",
                        () -> warnings = fenced.losesDiagnostics() ? statement.getWarnings() : null);
                return result;
            });
        }
    }

    private static @Nullable Object first(Object @Nullable [] arguments) {
        return arguments == null || arguments.length == 0 ? null : arguments[0];
    }

    /** A lazy proxy may connect in any call. */
    private static @Nullable Object call(Object callee, Method method, Object @Nullable [] arguments) throws Throwable {
        try {
            return callee instanceof ResultSet
                    ? method.invoke(callee, arguments)
                    : Bypass.proceed(() -> method.invoke(callee, arguments));
        } catch (InvocationTargetException thrown) {
            throw thrown.getTargetException();
        }
    }
}
