package io.omnipaxos.companions;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import javax.sql.DataSource;
import org.apache.catalina.webresources.TomcatURLStreamHandlerFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.ClassUtils;

/**
 * Starts an application, describes it and ends it, within the class loader of that application. What it takes and returns are
 * classes of the JDK alone, as others have no meaning outside.
 */
public final class Visit implements Function<String, Map<String, String>> {

    /** The name of a fact that there should not be. */
    static final String FAILURE = "failure";

    private static final ClassLoader LOADER = Visit.class.getClassLoader();

    /**
     * Nothing but the failure if there is one.
     *
     * @param application the name of a class with a main method, or of one with tests
     */
    @Override
    public Map<String, String> apply(String application) {
        Map<String, String> facts = new TreeMap<>();
        if (isPresent("org.apache.catalina.webresources.TomcatURLStreamHandlerFactory")) {
            // It registers itself with the JVM, which allows that once only.
            TomcatURLStreamHandlerFactory.disable();
        }
        try {
            Class<?> type = Class.forName(application, true, LOADER);
            if (ClassUtils.hasMethod(type, "main", String[].class)) {
                type.getMethod("main", String[].class).invoke(null, (Object) new String[0]);
            } else {
                Tests.run(type, facts);
            }
            for (ConfigurableApplicationContext context : StartedContexts.ALL) {
                describe(context, facts);
            }
            facts.put(
                    "threads that keep the process alive",
                    Threads.keepingAlive().toString());
        } catch (ReflectiveOperationException failed) {
            return new TreeMap<>(Map.of(FAILURE, String.valueOf(failed.getCause())));
        } finally {
            List.copyOf(StartedContexts.ALL).forEach(ConfigurableApplicationContext::close);
        }
        facts.put("threads after the end", Threads.remaining().toString());
        return facts;
    }

    private static void describe(ConfigurableApplicationContext context, Map<String, String> facts) {
        ConfigurableListableBeanFactory beans = context.getBeanFactory();
        for (String name : beans.getBeanDefinitionNames()) {
            Object made = beans.containsSingleton(name) ? beans.getSingleton(name) : null;
            Class<?> type = made == null ? beans.getType(name, false) : made.getClass();
            if (made instanceof DataSource) {
                // The documented difference: it is a subclass that fences.
                type = ClassUtils.getUserClass(made);
            }
            facts.put("bean " + name, type == null ? "of an unknown type" : type.getName());
        }
        if (isPresent("org.springframework.boot.health.actuate.endpoint.HealthEndpoint")) {
            Health.describe(context, facts);
        }
        if (isPresent("org.springframework.web.client.RestClient")) {
            HttpClients.describe(context, facts);
        }
        if (isPresent("org.springframework.boot.http.client.reactive.ClientHttpConnectorBuilder")) {
            HttpClients.describeReactive(facts);
        }
        if (isPresent("org.springframework.web.servlet.DispatcherServlet")) {
            Converters.describe(context, facts);
        }
    }

    private static boolean isPresent(String type) {
        return ClassUtils.isPresent(type, LOADER);
    }
}
