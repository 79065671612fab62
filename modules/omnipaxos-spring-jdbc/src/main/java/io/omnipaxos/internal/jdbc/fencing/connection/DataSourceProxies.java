package io.omnipaxos.internal.jdbc.fencing.connection;

import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.security.ProtectionDomain;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.RawTargetAccess;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.scope.ScopedObject;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.InfrastructureProxy;
import org.springframework.core.NativeDetector;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SmartDataSource;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.util.ClassUtils;

/** Puts a {@link FencedDataSource} in front of data sources, with a proxy that has their class. Loaded only with spring-jdbc. */
public final class DataSourceProxies {

    private static final Logger LOGGER = LoggerFactory.getLogger(DataSourceProxies.class);

    /** No application reaches the fields of these pools and drivers. */
    private static final Pattern LIBRARY = Pattern.compile(
            "(org\\.(springframework|apache|postgresql|mariadb)|com\\.(zaxxer|alibaba|baomidou|mchange|mysql|p6spy)|io\\.agroal|net\\.ttddyy)\\.");

    /** Spring binds the transactions of the proxy and of its target under one key. */
    public interface Fenced extends InfrastructureProxy, RawTargetAccess {

        @Override
        Object getWrappedObject();
    }

    /** The interfaces of the proxy for a data source that is no bean, or whose class allows no subclass. */
    public static final List<Class<?>> INTERFACES = List.of(DataSource.class, Fenced.class);

    private DataSourceProxies() {}

    public static boolean appliesTo(Object bean) {
        return bean instanceof DataSource || bean instanceof JdbcTemplate;
    }

    /** Returns the proxy for a data source, and any other bean itself. */
    public static Object inPlaceOf(String name, Object bean) {
        if (bean instanceof JdbcTemplate template) {
            template.setDataSource(forUser(name, template.getDataSource()));
        } else if (bean instanceof TransactionAwareDataSourceProxy aware) {
            forUser(name, aware);
        } else if (bean instanceof DataSource source && needsProxy(source) && allowsSubclass(source.getClass())) {
            FencedDataSource advice = new FencedDataSource(name);
            ProxyFactory factory = withClassOf(source.getClass(), advice);
            factory.setTarget(source);
            DataSource proxy = subclass(factory, source.getClass().getClassLoader());
            return proxy == null ? bean : advice.serve(proxy);
        }
        return bean;
    }

    /** Generates the class of a proxy ahead of time, because a native image cannot. */
    public static void generateClass(Class<?> type) {
        if (DataSource.class.isAssignableFrom(type) && !type.isInterface() && allowsSubclass(type)) {
            ProxyFactory factory = withClassOf(type, new FencedDataSource(type.getName()));
            factory.setTargetClass(type);
            factory.getProxyClass(type.getClassLoader());
        }
    }

    /** Warns of each data source without a proxy, unless another one is built on it. */
    public static void warnOfMissing(ConfigurableListableBeanFactory beans) {
        for (String name : beans.getBeanNamesForType(DataSource.class, false, false)) {
            if (beans.getSingleton(name) instanceof DataSource source
                    && needsProxy(source)
                    && !allowsSubclass(source.getClass())
                    && Stream.of(beans.getDependentBeans(name))
                            .noneMatch(user -> beans.getSingleton(user) instanceof DataSource)) {
                LOGGER.warn(
                        "The data source '{}' is of {}, which is final or has final methods or fields that are not private, and so allows no proxy. Outside transactions, only the writes of"
                                + " JdbcTemplate beans are fenced. Wrap it in a DelegatingDataSource",
                        name,
                        source.getClass());
            }
        }
    }

    /** The user of a data source needs only the interface. */
    private static @Nullable DataSource forUser(String name, @Nullable DataSource source) {
        if (source instanceof TransactionAwareDataSourceProxy aware) {
            aware.setTargetDataSource(forUser(name, aware.getTargetDataSource()));
        }
        if (source == null || !needsProxy(source) || isAroundProxy(source)) {
            return source;
        }
        FencedDataSource advice = new FencedDataSource(name);
        ProxyFactory factory = new ProxyFactory(ClassUtils.toClassArray(INTERFACES));
        factory.setTarget(source);
        factory.addAdvice(advice);
        return advice.serve((DataSource) factory.getProxy(Fenced.class.getClassLoader()));
    }

    /** Tracing and other post-processors wrap the proxy of a bean. */
    private static boolean isAroundProxy(DataSource source) {
        try {
            return source.isWrapperFor(Fenced.class);
        } catch (SQLException | RuntimeException unsupported) {
            return false;
        }
    }

    /** The excluded types hand out connections that belong to somebody else, or those of another bean. */
    private static boolean needsProxy(DataSource source) {
        return !(source instanceof Fenced
                || source instanceof SmartDataSource
                || source instanceof TransactionAwareDataSourceProxy
                || source instanceof ScopedObject);
    }

    /** A final method would run on the empty fields of the proxy, and so would code that reaches a field directly. */
    private static boolean allowsSubclass(Class<?> generated) {
        Class<?> type = ClassUtils.getUserClass(generated);
        return Proxy.isProxyClass(type)
                || (!Modifier.isFinal(type.getModifiers())
                        && !type.isSealed()
                        && !exposesFields(type)
                        && Stream.of(type.getMethods())
                                .noneMatch(method -> method.getDeclaringClass() != Object.class
                                        && Modifier.isFinal(method.getModifiers())
                                        && !Modifier.isStatic(method.getModifiers())));
    }

    private static boolean exposesFields(Class<?> type) {
        return Stream.<Class<?>>iterate(type, Objects::nonNull, Class::getSuperclass)
                .filter(each -> !LIBRARY.matcher(each.getName()).lookingAt())
                .flatMap(each -> Stream.of(each.getDeclaredFields()))
                .anyMatch(field ->
                        !field.isSynthetic() && (field.getModifiers() & (Modifier.PRIVATE | Modifier.STATIC)) == 0);
    }

    private static ProxyFactory withClassOf(Class<?> type, FencedDataSource advice) {
        ProxyFactory factory = new ProxyFactory(ClassUtils.getAllInterfacesForClass(type));
        factory.setProxyTargetClass(true);
        factory.addInterface(Fenced.class);
        factory.addAdvice(advice);
        return factory;
    }

    /** Returns null in a native image that lacks the class. */
    private static @Nullable DataSource subclass(ProxyFactory factory, @Nullable ClassLoader ofTarget) {
        ClassLoader loader = ClassUtils.isVisible(Fenced.class, ofTarget) ? ofTarget : Fenced.class.getClassLoader();
        Class<?> type = Objects.requireNonNull(factory.getTargetClass());
        boolean isClosed = !type.getModule().isOpen(type.getPackageName(), ProxyFactory.class.getModule());
        try {
            return (DataSource)
                    factory.getProxy(isClosed && !Proxy.isProxyClass(type) ? new OutsideModules(loader) : loader);
        } catch (RuntimeException | Error failure) {
            LOGGER.warn(
                    "No proxy can be created for a data source of {}. Outside transactions, only the writes of"
                            + " JdbcTemplate beans are fenced. {}",
                    type,
                    NativeDetector.inNativeImage()
                            ? "Declare that class as the return type of its @Bean method"
                            : "Wrap it in a DelegatingDataSource",
                    failure);
            return null;
        }
    }

    /** Takes the proxy for a class of a module that does not open its package. */
    public static final class OutsideModules extends ClassLoader {

        OutsideModules(@Nullable ClassLoader parent) {
            super(parent);
        }

        /** Spring finds this method by reflection. */
        public Class<?> publicDefineClass(String name, byte[] code, @Nullable ProtectionDomain domain) {
            return defineClass(name, code, 0, code.length, domain);
        }
    }
}
