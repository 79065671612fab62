package io.omnipaxos.internal.spring.propagation;

import io.omnipaxos.internal.spring.reflection.NonPublicMember;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopInfrastructureBean;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/**
 * Makes {@code @Async} methods and the tasks of Spring's executors inherit the caller's fencing tokens. It has no order, so it
 * runs after the post-processor of {@code @Async}.
 */
public final class PropagationPostProcessor implements BeanPostProcessor, AopInfrastructureBean {

    private final FencedExecutors executors = new FencedExecutors();

    @Override
    public Object postProcessAfterInitialization(Object bean, String beanName) {
        for (Object layer = bean; layer != null; layer = AopProxyUtils.getSingletonTarget(layer)) {
            if (layer instanceof Advised proxy) {
                AsyncPropagation.addTo(proxy);
            } else {
                ExecutorPropagation.addTo(layer, beanName);
            }
        }
        if (bean instanceof Executor executor) {
            executors.add(beanName, executor);
        }
        return bean;
    }

    /** Extends the propagation to all executors that allow it, and reports the others. */
    public void fencingIsUsed() {
        executors.fencingIsUsed();
    }

    /** Allows those reports from now on. */
    public void refreshed(ConfigurableListableBeanFactory beanFactory) {
        executors.refreshed(beanFactory);
    }

    /** Reflection hints for native images. */
    public static final class Hints implements RuntimeHintsRegistrar {

        @Override
        public void registerHints(RuntimeHints hints, @Nullable ClassLoader classLoader) {
            NonPublicMember.registerHints(hints.reflection(), classLoader);
        }
    }
}
