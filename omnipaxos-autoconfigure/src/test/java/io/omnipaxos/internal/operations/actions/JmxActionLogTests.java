package io.omnipaxos.internal.operations.actions;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.Set;
import java.util.stream.Stream;
import javax.management.MBeanOperationInfo;
import javax.management.MBeanParameterInfo;
import javax.management.MBeanServer;
import javax.management.MBeanServerFactory;
import javax.management.ObjectName;
import javax.management.remote.JMXPrincipal;
import javax.security.auth.Subject;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.actuate.endpoint.jmx.JmxEndpointExporter;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;

@ExtendWith(OutputCaptureExtension.class)
class JmxActionLogTests {

    private final MBeanServer server = MBeanServerFactory.newMBeanServer();

    @Test
    void logsAnActionWithTheUserOfItsConnection(CapturedOutput output) throws Exception {
        Subject alice = new Subject(true, Set.of(new JMXPrincipal("alice")), Set.of(), Set.of());
        try (ConfigurableApplicationContext context = new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .initializers(starting -> starting.getBeanFactory().registerSingleton("mbeanServer", server))
                .run(
                        "--omnipaxos.storage.type=memory",
                        "--spring.jmx.enabled=true",
                        "--management.metrics.use-global-registry=false",
                        "--management.endpoints.jmx.exposure.include=omnipaxos",
                        "--management.endpoint.omnipaxos.access=unrestricted")) {
            assertThat(context.getBeansOfType(JmxEndpointExporter.class)).hasSize(1);
            act("first");
            Subject.callAs(alice, () -> act("second"));
        }

        assertThat(output.getAll())
                .containsOnlyOnce(
                        "An unauthenticated client sent {action=\"first\"} to the endpoint: status 400 REFUSED")
                .containsOnlyOnce("User \"alice\" sent {action=\"second\"} to the endpoint: status 400 REFUSED");
    }

    private Object act(String action) throws Exception {
        ObjectName name = new ObjectName("org.springframework.boot:type=Endpoint,name=Omnipaxos");
        MBeanOperationInfo act = Stream.of(server.getMBeanInfo(name).getOperations())
                .filter(operation -> operation.getName().equals("act"))
                .findFirst()
                .orElseThrow();
        return server.invoke(
                name,
                "act",
                Arrays.copyOf(new Object[] {action}, act.getSignature().length),
                Stream.of(act.getSignature()).map(MBeanParameterInfo::getType).toArray(String[]::new));
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {}
}
