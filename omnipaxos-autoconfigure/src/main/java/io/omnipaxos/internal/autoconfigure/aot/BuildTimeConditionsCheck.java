package io.omnipaxos.internal.autoconfigure.aot;

import io.omnipaxos.spring.OmniPaxosStartupException;
import io.omnipaxos.spring.StartupFault;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.env.Environment;
import org.springframework.core.io.DefaultResourceLoader;
import org.springframework.core.io.ResourceLoader;

/**
 * Fails the startup if a condition has another outcome than at build time. Runs as a post-processor: after the initializers that
 * add property sources, and before the node is created. Public for generated code.
 */
public final class BuildTimeConditionsCheck implements BeanFactoryPostProcessor {

    private static final String ACTION =
            "Run AOT processing (process-aot) with the values that the application uses at run"
                    + " time, start the application with the values of the build, or start it without spring.aot.enabled.";

    private final Environment environment;
    private final List<BuildTimeCondition> conditions;

    public BuildTimeConditionsCheck(Environment environment, BuildTimeCondition... conditions) {
        this.environment = environment;
        this.conditions = List.of(conditions);
    }

    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory beanFactory) {
        ConditionContext context = new RunTimeContext(beanFactory, environment);
        Set<StartupFault> faults = new LinkedHashSet<>();
        for (BuildTimeCondition condition : conditions) {
            ConditionOutcome outcome = condition.evaluate(context);
            if (outcome.isMatch() != condition.matched()) {
                faults.add(new StartupFault(
                        "AOT processing selected the beans of OmniPaxos at build time, but the current properties select"
                                + " others. At build time: " + condition.message() + ". Now: " + outcome.getMessage(),
                        ACTION));
            }
        }
        if (!faults.isEmpty()) {
            throw new OmniPaxosStartupException(List.copyOf(faults));
        }
    }

    private record RunTimeContext(ConfigurableListableBeanFactory beanFactory, Environment environment)
            implements ConditionContext {

        @Override
        public BeanDefinitionRegistry getRegistry() {
            return (BeanDefinitionRegistry) beanFactory;
        }

        @Override
        public ConfigurableListableBeanFactory getBeanFactory() {
            return beanFactory;
        }

        @Override
        public Environment getEnvironment() {
            return environment;
        }

        @Override
        public ResourceLoader getResourceLoader() {
            return new DefaultResourceLoader(getClassLoader());
        }

        @Override
        public @Nullable ClassLoader getClassLoader() {
            return beanFactory.getBeanClassLoader();
        }
    }
}
