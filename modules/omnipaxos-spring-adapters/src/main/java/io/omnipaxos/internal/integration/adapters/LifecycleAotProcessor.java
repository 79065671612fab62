package io.omnipaxos.internal.integration.adapters;

import io.omnipaxos.internal.spring.work.LifecycleGroup;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.springframework.aop.framework.AopConfigException;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.annotation.ReflectiveRuntimeHintsRegistrar;
import org.springframework.aot.hint.support.ClassHintUtils;
import org.springframework.beans.factory.aot.BeanFactoryInitializationAotContribution;
import org.springframework.beans.factory.aot.BeanFactoryInitializationAotProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.SmartLifecycle;
import org.springframework.util.ClassUtils;

/** Generates the proxy classes and hints of leader-only components, because a native image cannot define classes. */
final class LifecycleAotProcessor implements BeanFactoryInitializationAotProcessor {

    private static final List<String> CLASS_PROXIES = List.of(
            "amqp.rabbit.listener.RabbitListenerEndpointRegistry",
            "jms.config.JmsListenerEndpointRegistry",
            "kafka.config.KafkaListenerEndpointRegistry",
            "kafka.listener.adapter.RecordMessagingMessageListenerAdapter",
            "kafka.listener.adapter.BatchMessagingMessageListenerAdapter",
            "kafka.listener.adapter.FilteringMessageListenerAdapter",
            "kafka.listener.adapter.FilteringBatchMessageListenerAdapter",
            "kafka.listener.adapter.KafkaBackoffAwareMessageListenerAdapter",
            "kafka.listener.adapter.ConvertingMessageListener");

    private static final List<String> INTERFACE_PROXIES = List.of(
            "amqp.rabbit.config.AbstractRabbitListenerContainerFactory",
            "jms.config.AbstractJmsListenerContainerFactory",
            "kafka.config.AbstractKafkaListenerContainerFactory",
            "kafka.listener.MessageListener",
            "kafka.listener.CommonErrorHandler",
            "kafka.listener.DefaultErrorHandler",
            "kafka.listener.DefaultAfterRollbackProcessor");

    private static final List<String> REFLECTED = List.of(
            "amqp.rabbit.listener.AbstractMessageListenerContainer",
            "jms.listener.AbstractJmsListeningContainer",
            "kafka.listener.AbstractMessageListenerContainer",
            "kafka.listener.ContainerProperties");

    @Override
    public @Nullable BeanFactoryInitializationAotContribution processAheadOfTime(
            ConfigurableListableBeanFactory beans) {
        List<String> components = Stream.of(beans.getBeanNamesForType(Object.class, true, false))
                .filter(name -> LeaderLifecyclePostProcessor.isAnnotated(beans, name))
                .toList();
        if (components.isEmpty() && !LeaderOnlyEndpoints.hasLeaderOnlyListeners(beans)) {
            return null;
        }
        return (generation, code) -> {
            RuntimeHints hints = generation.getRuntimeHints();
            ClassLoader loader = beans.getBeanClassLoader();
            new ReflectiveRuntimeHintsRegistrar()
                    .registerRuntimeHints(hints, LifecycleGroup.class, LifecycleGroup.UsedByWork.class);
            proxy(SmartLifecycle.class, false, hints, loader);
            proxy(ConfigurableListableBeanFactory.class, false, hints, loader);
            present(CLASS_PROXIES, beans).forEach(type -> proxy(type, true, hints, loader));
            present(INTERFACE_PROXIES, beans).forEach(type -> proxy(type, false, hints, loader));
            present(REFLECTED, beans).forEach(type -> reflect(type, hints));
            typesOf(components, beans).forEach(type -> {
                if (ClassUtils.hasMethod(type, "setAutoStartup", boolean.class)) {
                    reflect(type, hints);
                } else {
                    proxy(type, true, hints, loader);
                }
            });
        };
    }

    /** Returns those of Spring's types that are on the class path, and the subtypes that beans have. */
    private static Stream<Class<?>> present(List<String> names, ConfigurableListableBeanFactory beans) {
        return names.stream()
                .map("org.springframework."::concat)
                .filter(name -> ClassUtils.isPresent(name, beans.getBeanClassLoader()))
                .map(name -> ClassUtils.resolveClassName(name, beans.getBeanClassLoader()))
                .flatMap(type -> Stream.concat(
                        Stream.of(type), typesOf(List.of(beans.getBeanNamesForType(type, true, false)), beans)));
    }

    private static Stream<Class<?>> typesOf(List<String> names, ConfigurableListableBeanFactory beans) {
        return names.stream().flatMap(name -> Stream.ofNullable(beans.getType(name, false)));
    }

    private static void proxy(Class<?> type, boolean subclass, RuntimeHints hints, @Nullable ClassLoader loader) {
        ProxyFactory proxy = new ProxyFactory(ClassUtils.getAllInterfacesForClass(type));
        proxy.setTargetClass(type);
        proxy.setProxyTargetClass(subclass);
        try {
            ClassHintUtils.registerProxyIfNecessary(proxy.getProxyClass(loader), hints);
        } catch (AopConfigException | IllegalArgumentException notExtensible) {
            // A bean that does not start automatically needs none, which only its instance can tell.
            LoggerFactory.getLogger(LifecycleAotProcessor.class).debug("No proxy for {}", type, notExtensible);
        }
        reflect(type, hints);
        Stream.of(proxy.getProxiedInterfaces()).forEach(each -> reflect(each, hints));
    }

    private static void reflect(Class<?> type, RuntimeHints hints) {
        hints.reflection().registerType(type, MemberCategory.INVOKE_PUBLIC_METHODS);
    }
}
