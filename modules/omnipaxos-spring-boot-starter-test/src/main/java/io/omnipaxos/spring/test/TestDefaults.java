package io.omnipaxos.spring.test;

import io.omnipaxos.internal.jdbc.fencing.TestKit;
import java.util.HashMap;
import java.util.Map;
import org.springframework.aot.AotDetector;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.MergedContextConfiguration;

/**
 * The properties of tests. Two test classes with the same ones share a context, as this is a record.
 *
 * <p>The log is in memory: contexts that are cached beside each other would wait for one lock, and a test has no
 * business in the directory of production. This wins over configuration files, which are those of production, or cannot
 * be told apart from them; what a test states itself, a system property and an environment variable win over this.
 *
 * @param leadership whether the test says who leads, so that there is no node
 */
record TestDefaults(boolean leadership) implements ContextCustomizer {

    private static final String NAME = "omnipaxosTestDefaults";
    private static final String SECRET = "omnipaxos.transport.shared-secret";
    private static final String PREVIOUS_SECRET = "omnipaxos.transport.shared-secret-previous";

    @Override
    public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration mergedConfig) {
        MutablePropertySources sources = context.getEnvironment().getPropertySources();
        Map<String, Object> defaults = new HashMap<>();
        defaults.put("omnipaxos.mode", "embedded");
        defaults.put("omnipaxos.storage.type", "memory");
        if (leadership) {
            defaults.put("omnipaxos.pid", "1");
        }
        if (isLeftOpen(context.getEnvironment(), SECRET)) {
            defaults.put(SECRET, "a secret that only tests use, of any node");
        }
        if (isLeftOpen(context.getEnvironment(), PREVIOUS_SECRET)) {
            defaults.put(PREVIOUS_SECRET, "");
        }
        addAboveFiles(sources, new MapPropertySource(NAME, defaults));
        if (leadership) {
            sources.addFirst(new MapPropertySource(NAME + "Leadership", Map.of("omnipaxos.enabled", "false")));
        } else {
            context.addApplicationListener(new LeaderBeforeTests(context));
            context.addApplicationListener(new PeerWarning(context));
            register(context, ContextPause.BEAN_NAME, ContextPause.class);
        }
        register(context, "omniPaxosTestJobs", TestJobs.class);
        context.getBeanFactory().registerSingleton(TestKit.BEAN_NAME, new TestKit(leadership));
    }

    /** A context that was processed ahead of time has the definition already. */
    private static void register(ConfigurableApplicationContext context, String name, Class<?> type) {
        if (!AotDetector.useGeneratedArtifacts() && context instanceof BeanDefinitionRegistry registry) {
            RootBeanDefinition definition = new RootBeanDefinition(type);
            definition.setAutowireMode(RootBeanDefinition.AUTOWIRE_CONSTRUCTOR);
            registry.registerBeanDefinition(name, definition);
        }
    }

    /** Whether it comes from a variable that is set in production only. */
    private static boolean isLeftOpen(Environment environment, String name) {
        return Binder.get(environment).bind(name, String.class).orElse("").contains("${");
    }

    private static void addAboveFiles(MutablePropertySources sources, MapPropertySource source) {
        if (sources.contains(StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME)) {
            sources.addAfter(StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME, source);
        } else {
            sources.addLast(source);
        }
    }
}
