package io.omnipaxos.internal.integration.adapters;

import io.omnipaxos.internal.integration.adapters.LeaderOnlyEndpoints.Handlers;
import io.omnipaxos.internal.spring.work.GroupMember;
import io.omnipaxos.internal.spring.work.LifecycleGroup;
import java.util.List;
import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.BeanWrapper;
import org.springframework.beans.PropertyAccessorFactory;
import org.springframework.context.SmartLifecycle;
import org.springframework.kafka.annotation.KafkaListenerConfigurer;
import org.springframework.kafka.config.KafkaListenerConfigUtils;
import org.springframework.kafka.config.KafkaListenerEndpointRegistrar;
import org.springframework.kafka.config.KafkaListenerEndpointRegistry;
import org.springframework.kafka.config.MethodKafkaListenerEndpoint;
import org.springframework.kafka.config.MultiMethodKafkaListenerEndpoint;
import org.springframework.kafka.listener.AbstractMessageListenerContainer;
import org.springframework.kafka.listener.AfterRollbackProcessor;
import org.springframework.kafka.listener.CommonContainerStoppingErrorHandler;
import org.springframework.kafka.listener.CommonErrorHandler;
import org.springframework.kafka.listener.ContainerProperties;
import org.springframework.kafka.listener.DefaultErrorHandler;

/**
 * Runs the containers of leader-only {@code @KafkaListener} methods on the leader.
 *
 * <p>A consumer returns its fetched records by seeking back to the first unprocessed one.
 */
public final class KafkaContainers implements KafkaListenerConfigurer {

    private final LeaderOnlyEndpoints endpoints;

    public KafkaContainers(LeaderOnlyEndpoints endpoints) {
        this.endpoints = endpoints;
    }

    @Override
    public void configureKafkaListeners(KafkaListenerEndpointRegistrar registrar) {
        KafkaListenerEndpointRegistry registry = endpoints.intercept(
                registrar.getEndpointRegistry(),
                KafkaListenerConfigUtils.KAFKA_LISTENER_ENDPOINT_REGISTRY_BEAN_NAME,
                KafkaListenerEndpointRegistry.class,
                KafkaContainers::handlers);
        if (registry != null) {
            registrar.setEndpointRegistry(registry);
        }
    }

    private static Handlers handlers(Object endpoint) {
        if (endpoint instanceof MultiMethodKafkaListenerEndpoint<?, ?> multi) {
            return Handlers.of(multi.getBean(), multi.getMethods());
        }
        return endpoint instanceof MethodKafkaListenerEndpoint<?, ?> single && single.getMethod() != null
                ? Handlers.of(single.getBean(), List.of(single.getMethod()))
                : Handlers.NONE;
    }

    @SuppressWarnings("unchecked")
    static GroupMember protect(String description, SmartLifecycle component, LifecycleGroup group) {
        var container = (AbstractMessageListenerContainer<Object, Object>) component;
        ContainerProperties properties = container.getContainerProperties();
        Object listener = properties.getMessageListener();
        // That handler stops the container abnormally, but on behalf of the application.
        boolean stopsOnPurpose = container.getCommonErrorHandler() instanceof CommonContainerStoppingErrorHandler;
        if (listener != null) {
            KafkaRewind rewind = new KafkaRewind();
            MessageGate gate = new MessageGate(group, container::isRunning, rewind::request);
            properties.setMessageListener(proxy(listener, true, call -> {
                if (!call.getMethod().getName().equals("onMessage")) {
                    return call.proceed();
                }
                rewind.cancel();
                return gate.deliver(call::proceed);
            }));
            CommonErrorHandler errors = container.getCommonErrorHandler();
            // These are the container's own defaults.
            if (errors != null || !isTransactional(properties)) {
                container.setCommonErrorHandler(
                        (CommonErrorHandler) proxy(errors != null ? errors : new DefaultErrorHandler(), false, rewind));
            }
            container.setAfterRollbackProcessor((AfterRollbackProcessor<Object, Object>)
                    proxy(container.getAfterRollbackProcessor(), false, rewind));
        }
        return GroupMember.of(description, container).failedIf(() -> !stopsOnPurpose && !container.isInExpectedState());
    }

    /** The second property is deprecated, and may be missing. */
    private static boolean isTransactional(ContainerProperties properties) {
        BeanWrapper accessor = PropertyAccessorFactory.forBeanPropertyAccess(properties);
        return properties.getKafkaAwareTransactionManager() != null
                || (accessor.isReadableProperty("transactionManager")
                        && accessor.getPropertyValue("transactionManager") != null);
    }

    /** The container configures its own listener adapters by their classes, so their proxies must be subclasses. */
    private static Object proxy(Object target, boolean isListener, MethodInterceptor interceptor) {
        ProxyFactory proxy = new ProxyFactory(target);
        proxy.setProxyTargetClass(isListener && target.getClass().getName().startsWith("org.springframework.kafka."));
        proxy.addAdvice(interceptor);
        return proxy.getProxy(target.getClass().getClassLoader());
    }
}
