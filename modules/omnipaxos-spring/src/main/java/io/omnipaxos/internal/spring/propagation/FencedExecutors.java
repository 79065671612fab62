package io.omnipaxos.internal.spring.propagation;

import io.omnipaxos.internal.spring.propagation.ExecutorPropagation.Inheritance;
import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.WorkContext;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;

/**
 * Makes the executor beans of a context pass on the grants of fenced work, and warns about each that does not. Does neither in an
 * application without fenced work. Thread-safe.
 */
final class FencedExecutors {

    private static final Logger LOGGER = LoggerFactory.getLogger(FencedExecutors.class);

    private static final WorkContext.Key<Boolean> PROBE = new WorkContext.Key<>();

    private final Map<String, Executor> executors = new ConcurrentHashMap<>();
    private final Set<String> verified = ConcurrentHashMap.newKeySet();

    private volatile boolean isFencingUsed;

    /** Null until the context is refreshed. Earlier, an executor may not accept tasks. */
    private volatile @Nullable ConfigurableListableBeanFactory beans;

    void add(String beanName, Executor executor) {
        executors.put(beanName, executor);
        fence(beanName, executor);
    }

    /** Called before each fenced call too, because the application can replace a decorator at any time. */
    void fencingIsUsed() {
        isFencingUsed = true;
        executors.forEach(this::fence);
    }

    void refreshed(ConfigurableListableBeanFactory beanFactory) {
        beans = beanFactory;
        if (isFencingUsed) {
            // No post-processor has seen those that were created early, or that a factory bean has yet to be asked for.
            for (String name : beanFactory.getBeanNamesForType(Executor.class, false, false)) {
                if (beanFactory.containsSingleton(name) && beanFactory.getBean(name) instanceof Executor executor) {
                    executors.put(name, executor);
                }
            }
            executors.forEach(this::fence);
        }
    }

    private void fence(String beanName, Executor executor) {
        if (!isFencingUsed) {
            return;
        }
        Inheritance inheritance = ExecutorPropagation.fence(executor, beanName);
        ConfigurableListableBeanFactory beanFactory = beans;
        if (inheritance == Inheritance.YES
                || beanFactory == null
                || !verified.add(beanName)
                || !isOfApplication(beanFactory, beanName, executor)) {
            return;
        }
        if (inheritance == Inheritance.UNKNOWN && isKeptAlive()) {
            probe(beanName, executor);
        } else {
            warn(beanName);
        }
    }

    /** The application cannot change Spring's own executors, and a test may count the calls of a mock. */
    private static boolean isOfApplication(
            ConfigurableListableBeanFactory beanFactory, String beanName, Executor executor) {
        Method factory = beanFactory.containsBeanDefinition(beanName)
                        && beanFactory.getMergedBeanDefinition(beanName) instanceof RootBeanDefinition definition
                ? definition.getResolvedFactoryMethod()
                : null;
        return !(factory != null && factory.getDeclaringClass().getName().startsWith("org.springframework."))
                && !executor.getClass().getName().contains("$MockitoMock$");
    }

    /** Otherwise the thread that a probe starts could keep the JVM from exiting after its main method. */
    private static boolean isKeptAlive() {
        return Thread.getAllStackTraces().keySet().stream()
                .anyMatch(thread -> !thread.isDaemon() && !thread.equals(Thread.currentThread()));
    }

    /** Does not wait, because the executor may be busy. */
    private static void probe(String beanName, Executor executor) {
        try (Admission.Scope _ = WorkContext.empty().bind();
                Admission.Scope _ = PROBE.bind(true)) {
            executor.execute(() -> {
                if (PROBE.get() == null) {
                    warn(beanName);
                }
            });
        } catch (RuntimeException rejected) {
            LOGGER.debug("The executor '{}' has rejected the task that verifies it", beanName, rejected);
            warn(beanName);
        }
    }

    private static void warn(String beanName) {
        LOGGER.warn(
                "The executor '{}' is not known to pass fencing tokens to its tasks. If a fenced method submits a task to it, a"
                        + " former holder can still commit that task's transactions. Use a ThreadPoolTaskExecutor bean"
                        + " without a priority queue, or an @Async method, or submit WorkContext.current().wrap(task)",
                beanName);
    }
}
