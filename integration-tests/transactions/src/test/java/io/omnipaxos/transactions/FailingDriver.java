package io.omnipaxos.transactions;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.Driver;
import java.sql.DriverManager;
import java.sql.DriverPropertyInfo;
import java.sql.ResultSet;
import java.sql.SQLClientInfoException;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Properties;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.springframework.util.ClassUtils;

/** Wraps the real drivers, so that a {@link Fault} can fail each call that declares {@link SQLException}. */
public final class FailingDriver implements Driver {

    /** Further rows of a result repeat the same calls. */
    private static final int COUNTED_ROWS = 2;

    @Override
    public Connection connect(String url, Properties settings) throws SQLException {
        Connection physical = DriverManager.getConnection(url, settings);
        Class<?>[] types = Stream.of(ClassUtils.getAllInterfaces(physical))
                .filter(type -> Modifier.isPublic(type.getModifiers()))
                .toArray(Class<?>[]::new);
        return (Connection)
                Proxy.newProxyInstance(getClass().getClassLoader(), types, new Calls(physical, physical, "Connection"));
    }

    private static final class Calls implements InvocationHandler {

        private final Connection physical;
        private final Object target;
        private final String type;
        private int rows;

        Calls(Connection physical, Object target, String type) {
            this.physical = physical;
            this.target = target;
            this.type = type;
        }

        @Override
        public Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
            String name = method.getName();
            if (name.equals("equals")) {
                return proxy == arguments[0];
            }
            rows += name.equals("next") ? 1 : 0;
            if ((rows <= COUNTED_ROWS || name.equals("close"))
                    && Stream.of(method.getExceptionTypes()).anyMatch(SQLException.class::isAssignableFrom)) {
                fail(method);
            }
            if (name.equals("unwrap") && ((Class<?>) arguments[0]).isInstance(proxy)) {
                return proxy;
            }
            try {
                return wrap(method.invoke(target, arguments), method.getReturnType());
            } catch (InvocationTargetException thrown) {
                throw thrown.getCause();
            }
        }

        private void fail(Method method) throws SQLException {
            try {
                Fault.beforeCall(type + "." + method.getName(), physical);
            } catch (SQLException injected) {
                throw method.getName().equals("setClientInfo")
                        ? new SQLClientInfoException(injected.getMessage(), injected.getSQLState(), null)
                        : injected;
            }
        }

        private Object wrap(Object result, Class<?> declared) {
            boolean canFail = Statement.class.isAssignableFrom(declared)
                    || declared == ResultSet.class
                    || declared == DatabaseMetaData.class;
            return result == null || !canFail
                    ? result
                    : Proxy.newProxyInstance(
                            getClass().getClassLoader(),
                            new Class<?>[] {declared},
                            new Calls(physical, result, declared.getSimpleName()));
        }
    }

    @Override
    public boolean acceptsURL(String url) {
        return true;
    }

    @Override
    public DriverPropertyInfo[] getPropertyInfo(String url, Properties settings) {
        return new DriverPropertyInfo[0];
    }

    @Override
    public int getMajorVersion() {
        return 1;
    }

    @Override
    public int getMinorVersion() {
        return 0;
    }

    @Override
    public boolean jdbcCompliant() {
        return false;
    }

    @Override
    public Logger getParentLogger() {
        return Logger.getGlobal();
    }
}
