package io.omnipaxos.sample;

import io.omnipaxos.sample.demo.DemoApplication;
import io.omnipaxos.sample.node.NodeApplication;
import io.omnipaxos.sample.node.NodePage;
import java.util.List;
import java.util.Map;
import org.slf4j.LoggerFactory;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.context.ApplicationListener;
import org.springframework.core.Ordered;
import org.springframework.core.env.MapPropertySource;

/**
 * Decides which of the two applications runs. It asks the finished environment, not the arguments: a pid may come from a
 * variable or a file as well.
 */
final class NodeOrDemo implements ApplicationListener<ApplicationEnvironmentPreparedEvent>, Ordered {

    private static final Map<String, Object> DEMO_DEFAULTS = Map.of(
            "omnipaxos.enabled", "false",
            // The second has the parts of the starter's live view, in the folder dashboard.
            "spring.web.resources.static-locations", "classpath:/demo/,classpath:/META-INF/omnipaxos/",
            // The page of the playground asks for whole plans.
            "server.max-http-request-header-size", "64KB");

    @Override
    public void onApplicationEvent(ApplicationEnvironmentPreparedEvent event) {
        SpringApplication application = event.getSpringApplication();
        if (!NodePage.nodeProperties(event.getEnvironment()).isEmpty()) {
            LoggerFactory.getLogger(SampleApplication.class).info(NodePage.explanation(event.getEnvironment()));
            application.addPrimarySources(List.of(NodeApplication.class));
        } else {
            application.addPrimarySources(List.of(DemoApplication.class));
            event.getEnvironment().getPropertySources().addLast(new MapPropertySource("demo", DEMO_DEFAULTS));
            // The nodes in this process are simulated: what happens to them is shown on the page, and is no news here.
            LoggingSystem.get(application.getClassLoader()).setLogLevel("io.omnipaxos.internal", LogLevel.OFF);
        }
    }

    /** After the configuration files were read. */
    @Override
    public int getOrder() {
        return Ordered.LOWEST_PRECEDENCE;
    }
}
