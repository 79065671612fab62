package io.omnipaxos.internal.jdbc.fencing.transaction;

import io.omnipaxos.internal.jdbc.Pools;
import io.omnipaxos.spring.StartupFault;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.BeanWrapper;
import org.springframework.beans.PropertyAccessorFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.transaction.TransactionManager;

/** Finds out whether a transaction is bound to the tenant of its thread when it begins. */
public final class TenantSelection {

    private static final Logger LOGGER = LoggerFactory.getLogger(TenantSelection.class);

    private static final String TENANT_CONNECTIONS = "hibernate.multi_tenant_connection_provider";

    private static final String ACTION =
            "Select the tenant with the option around((key, run) -> ...), which wraps the transaction. If the job"
                    + " needs no tenant, use around((key, run) -> run.run()).";

    private TenantSelection() {}

    /** Whether any existing data source or transaction manager selects a tenant. Creates no bean. */
    public static boolean isInUse(ConfigurableListableBeanFactory beans) {
        return singletons(beans, DataSource.class).anyMatch(TenantSelection::isRouting)
                || singletons(beans, TransactionManager.class).anyMatch(TenantSelection::hasHibernateTenants);
    }

    private static <T> Stream<T> singletons(ConfigurableListableBeanFactory beans, Class<T> type) {
        return Stream.of(beans.getBeanNamesForType(type, false, false))
                .flatMap(name -> Stream.ofNullable(beans.getSingleton(name)))
                .filter(type::isInstance)
                .map(type::cast);
    }

    /** For a keyed job, whose handler selects a tenant too late. Returns a fault if the selection is certain, and warns if a proxy could make one. */
    public static List<StartupFault> check(String job, Object manager, DataSource dataSource) {
        boolean isRouting = isRouting(dataSource);
        if (isRouting || hasHibernateTenants(manager)) {
            return List.of(new StartupFault(
                    "The keyed job " + job + " is transactional, so "
                            + (isRouting ? "the routing data source" : "Hibernate")
                            + " selects the tenant before the handler can set it, and all keys would write to the default tenant",
                    ACTION));
        }
        if (!Pools.isPlain(dataSource) && !Pools.leadsTo(dataSource, Pools.find(dataSource))) {
            LOGGER.warn(
                    "The keyed job {} is transactional, so it takes its connection from {} before the handler runs. If that"
                            + " data source selects a database or schema, a tenant that the handler sets has no effect. {}",
                    job,
                    dataSource.getClass().getName(),
                    ACTION);
        }
        return List.of();
    }

    /** Whether a transaction may use another database or schema than a connection that is taken before it. */
    static boolean mayBeLate(Object manager, @Nullable FencedDatabase database) {
        Map<?, ?> properties = hibernateProperties(manager);
        boolean connectsLate = Boolean.parseBoolean(
                String.valueOf(properties.get("hibernate.connection.provider_disables_autocommit")));
        return database != null
                && (database.routesLate()
                        || properties.containsKey(TENANT_CONNECTIONS)
                        || (connectsLate && !Pools.isPlain(database.dataSource())));
    }

    private static boolean hasHibernateTenants(Object manager) {
        Map<?, ?> properties = hibernateProperties(manager);
        return properties.containsKey("hibernate.tenant_identifier_resolver")
                || properties.containsKey(TENANT_CONNECTIONS);
    }

    /** Reflective, because JPA is optional. */
    private static Map<?, ?> hibernateProperties(Object manager) {
        BeanWrapper bean = PropertyAccessorFactory.forBeanPropertyAccess(manager);
        for (String path : List.of("entityManagerFactory.properties", "sessionFactory.properties")) {
            if (bean.isReadableProperty(path) && bean.getPropertyValue(path) instanceof Map<?, ?> properties) {
                return properties;
            }
        }
        return Map.of();
    }

    public static boolean isRouting(@Nullable DataSource dataSource) {
        return dataSource instanceof AbstractRoutingDataSource
                || (dataSource instanceof DelegatingDataSource delegating
                        && isRouting(delegating.getTargetDataSource()));
    }
}
