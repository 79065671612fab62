package io.omnipaxos.spring.database;

import java.sql.SQLException;
import java.util.List;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.BeanWrapper;
import org.springframework.beans.PropertyAccessorFactory;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.util.ClassUtils;

/** Finds the connection pool behind a data source and its proxies. */
final class Pools {

    static final String HIKARI = "com.zaxxer.hikari.HikariDataSource";
    static final String TOMCAT = "org.apache.tomcat.jdbc.pool.DataSource";
    static final String DBCP = "org.apache.commons.dbcp2.BasicDataSource";

    private Pools() {}

    /** Fails if a pool is known to have only one connection. */
    static void requireSpareConnection(DataSource dataSource) {
        DataSource pool = find(dataSource);
        if (pool instanceof SingleConnectionDataSource) {
            throw tooSmall("Use a connection pool");
        }
        BeanWrapper properties = PropertyAccessorFactory.forBeanPropertyAccess(pool);
        for (String size : List.of("maximumPoolSize", "maxActive", "maxTotal", "maxPoolSize")) {
            if (properties.isReadableProperty(size) && Integer.valueOf(1).equals(properties.getPropertyValue(size))) {
                throw tooSmall("Raise " + size + " of the pool by one");
            }
        }
    }

    private static RuntimeException tooSmall(String action) {
        return Schema.fault(
                "Database mode keeps one connection, and the application's pool has no other",
                action + ", or add a data source with @OmniPaxosDataSource.");
    }

    /** Returns whether no proxy can change the connections on their way from the pool. */
    static boolean isUnmodified(DataSource dataSource) {
        if (dataSource instanceof LazyConnectionDataSourceProxy
                || dataSource instanceof TransactionAwareDataSourceProxy) {
            DataSource target = ((DelegatingDataSource) dataSource).getTargetDataSource();
            return target != null && isUnmodified(target);
        }
        return find(dataSource).getClass() == dataSource.getClass();
    }

    /** Returns the pool, or the innermost data source that can be reached. */
    static DataSource find(DataSource dataSource) {
        for (String type : List.of(HIKARI, DBCP)) {
            DataSource pool = unwrap(dataSource, type);
            if (pool != null) {
                return pool;
            }
        }
        // Not every pool implements unwrap.
        Object target = AopProxyUtils.getSingletonTarget(dataSource);
        if (dataSource instanceof DelegatingDataSource delegating) {
            target = delegating.getTargetDataSource();
        } else if (dataSource instanceof AbstractRoutingDataSource routing) {
            target = routing.getResolvedDefaultDataSource();
        }
        return target instanceof DataSource inner ? find(inner) : dataSource;
    }

    static @Nullable DataSource unwrap(DataSource dataSource, String typeName) {
        Class<?> type = load(typeName);
        try {
            return type != null && dataSource.isWrapperFor(type) ? (DataSource) dataSource.unwrap(type) : null;
        } catch (SQLException | RuntimeException unsupported) {
            return null;
        }
    }

    static boolean isInstance(DataSource dataSource, String typeName) {
        Class<?> type = load(typeName);
        return type != null && type.isInstance(dataSource);
    }

    /** Returns a type of an optional pool or driver, or null if it is absent. */
    static @Nullable Class<?> load(String typeName) {
        ClassLoader loader = Pools.class.getClassLoader();
        return ClassUtils.isPresent(typeName, loader) ? ClassUtils.resolveClassName(typeName, loader) : null;
    }
}
