package io.omnipaxos.internal.jobs.shedlock;

import io.omnipaxos.internal.jdbc.SpringJdbc;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import javax.sql.DataSource;
import net.javacrumbs.shedlock.core.LockProvider;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.NamedBeanHolder;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;

/** Finds the {@link ShedLockTable} of each provider bean, once. Thread-safe. */
final class ShedLockTables {

    private static final String PROVIDER_TO_USE = "net.javacrumbs.shedlock.spring.annotation.LockProviderToUse";

    private final ConfigurableListableBeanFactory beans;
    private final Map<String, Optional<ShedLockTable>> tables = new ConcurrentHashMap<>();

    ShedLockTables(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    /** Selects the provider as ShedLock does. */
    NamedBeanHolder<LockProvider> providerOf(Class<?> type, Method method) {
        return Stream.<AnnotatedElement>of(
                        method, type, method.getDeclaringClass().getPackage())
                .map(element -> MergedAnnotations.from(element, SearchStrategy.TYPE_HIERARCHY)
                        .get(PROVIDER_TO_USE))
                .filter(MergedAnnotation::isPresent)
                .map(annotation -> annotation.getString("value"))
                .findFirst()
                .map(name -> new NamedBeanHolder<>(name, beans.getBean(name, LockProvider.class)))
                .orElseGet(() -> beans.resolveNamedBean(LockProvider.class));
    }

    /** Returns null if the provider has no table that can be read. */
    @Nullable
    ShedLockTable of(NamedBeanHolder<LockProvider> provider) {
        Optional<ShedLockTable> table = tables.get(provider.getBeanName());
        if (table == null) {
            table = Optional.ofNullable(
                    ShedLockTable.find(provider.getBeanInstance(), sourcesOf(provider.getBeanName())));
            tables.put(provider.getBeanName(), table);
        }
        return table.orElse(null);
    }

    /** Returns those that the provider depends on, and the primary one. Others are not connected to. */
    private Set<DataSource> sourcesOf(String provider) {
        Set<DataSource> sources = new LinkedHashSet<>();
        List<String> dependencies = new ArrayList<>(List.of(provider));
        for (int i = 0; i < dependencies.size(); i++) {
            if (beans.getSingleton(dependencies.get(i)) instanceof DataSource source) {
                sources.add(outsideTransactions(source));
            } else {
                Stream.of(beans.getDependenciesForBean(dependencies.get(i)))
                        .filter(name -> !dependencies.contains(name))
                        .forEach(dependencies::add);
            }
        }
        beans.getBeanProvider(DataSource.class).ifUnique(primary -> sources.add(outsideTransactions(primary)));
        return sources;
    }

    private static DataSource outsideTransactions(DataSource source) {
        return SpringJdbc.IS_PRESENT && source instanceof TransactionAwareDataSourceProxy proxy
                ? Objects.requireNonNull(proxy.getTargetDataSource())
                : source;
    }
}
