package io.omnipaxos.spring.autoconfigure;

import io.omnipaxos.internal.jdbc.Pools;
import io.omnipaxos.internal.jdbc.fencing.connection.DataSourceProxies;
import io.omnipaxos.internal.jdbc.fencing.protocol.Grant;
import io.omnipaxos.internal.spring.node.NeverLeader;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.SmartInstantiationAwareBeanPostProcessor;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.core.Ordered;
import org.springframework.core.PriorityOrdered;
import org.springframework.util.function.SingletonSupplier;

/** Gives each data source the proxy that fences its writes outside managed transactions, before other proxies can hide its class. */
final class DataSourcePostProcessor
        implements SmartInstantiationAwareBeanPostProcessor,
                PriorityOrdered,
                ApplicationListener<ContextRefreshedEvent> {

    private final ConfigurableListableBeanFactory beans;
    private final SingletonSupplier<Boolean> canHaveTokens;

    DataSourcePostProcessor(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
        this.canHaveTokens =
                SingletonSupplier.of(() -> beans.getBeanNamesForType(NeverLeader.class, false, false).length == 0);
    }

    @Override
    public int getOrder() {
        return Ordered.LOWEST_PRECEDENCE;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String beanName) {
        return DataSourceProxies.appliesTo(bean) && canHaveTokens.obtain()
                ? DataSourceProxies.inPlaceOf(beanName, bean)
                : bean;
    }

    /** Spring calls this ahead of time. A bean that is declared as an interface is most likely one of the usual pools. */
    @Override
    public Class<?> determineBeanType(Class<?> beanClass, String beanName) {
        if (DataSource.class.isAssignableFrom(beanClass)) {
            (beanClass.isInterface() ? Pools.usualTypes() : Stream.<Class<?>>of(beanClass))
                    .forEach(DataSourceProxies::generateClass);
        }
        return beanClass;
    }

    @Override
    @SuppressWarnings("ReferenceEquality")
    public void onApplicationEvent(ContextRefreshedEvent event) {
        if (event.getApplicationContext().getAutowireCapableBeanFactory() == beans
                && Grant.mayBeBound()
                && canHaveTokens.obtain()) {
            DataSourceProxies.warnOfMissing(beans);
        }
    }
}
