package io.omnipaxos.internal.autoconfigure.validation;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.internal.autoconfigure.diagnostics.PropertiesFailureAnalyzer;
import io.omnipaxos.spring.autoconfigure.OmniPaxosAutoConfiguration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** Known properties under a wrong prefix or with wrong separators. */
@ExtendWith(OutputCaptureExtension.class)
class MisplacedPropertiesTests {

    private static final String SINGLE_NODE = "SINGLE-NODE CLUSTER";

    private final ApplicationContextRunner contextRunner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(OmniPaxosAutoConfiguration.class))
            .withPropertyValues("omnipaxos.storage.type=memory", "spring.main.cloud-platform=none");

    @ParameterizedTest
    @CsvSource(textBlock = """
        spring.omnipaxos.cluster-id,            omnipaxos.cluster-id
        spring.omniPaxos.clusterId,             omnipaxos.cluster-id
        app.omni-paxos.lease.interrupt_on_loss, omnipaxos.lease.interrupt-on-loss
        app.omnipaxos.names.preferred[0],       omnipaxos.names.preferred[0]
        app.omnipaxos.peers.second,             omnipaxos.peers.second
        management.omnipaxos.enabled,           omnipaxos.enabled
        management.endpoint.omnipaxos.pid,      omnipaxos.pid
        spring.omnipaxos.storage.type,          omnipaxos.storage.type
        omnipaxos_cluster_id,                   omnipaxos.cluster-id
        omnipaxos-pid,                          omnipaxos.pid
        SPRING_OMNIPAXOS_STEP_ASIDE_ENABLED,    omnipaxos.step-aside.enabled
        SPRING_OMNIPAXOS_TRANSPORT_SHAREDSECRET, omnipaxos.transport.shared-secret
        OMNIPAXOS_OMNIPAXOS_PID,                omnipaxos.pid
        OMNI_PAXOS_PID,                         omnipaxos.pid
        """)
    void warnsWithTheCorrectNameAndWithoutTheValue(String written, String correct, CapturedOutput output) {
        assertStarts(with(written + "=confidential"));

        assertThat(output.getAll().lines())
                .anyMatch(line -> line.contains("WARN")
                        && line.contains(written + " is ignored: the property is called " + correct));
        assertThat(output).doesNotContain("confidential");
    }

    @Test
    void warnsWhileOmniPaxosIsDisabled(CapturedOutput output) {
        assertStarts(with("omnipaxos.enabled=false", "spring.omnipaxos.mode=database"));

        assertThat(output).contains("spring.omnipaxos.mode is ignored");
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
        spring.omnipaxos.mode=database,              omnipaxos.mode
        spring.application.omnipaxos.mode=DATABASE,  omnipaxos.mode
        server.omnipaxos.join=http://127.0.0.1:1,    omnipaxos.join
        spring.omnipaxos.peers.2=http://127.0.0.1:1, omnipaxos.peers.2
        SPRING_OMNIPAXOS_MODE=database,              omnipaxos.mode
        OMNIPAXOS_OMNIPAXOS_PEERS_2=http://127.0.0.1:1, omnipaxos.peers.2
        """)
    void failsIfEveryReplicaWouldLead(String property, String correct) {
        with(property)
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .hasMessageContainingAll("is called " + correct, "every replica would lead"));
    }

    @Test
    void onlyWarnsUnderAPrefixThatTheApplicationMayRead(CapturedOutput output) {
        assertStarts(with("app.omnipaxos.mode=database"));

        assertThat(output.getAll().lines())
                .anyMatch(line -> line.contains(SINGLE_NODE) && line.contains("app.omnipaxos.mode"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "spring.omnipaxos.mode=database omnipaxos.single-node=true",
                "spring.omnipaxos.mode=database omnipaxos.mode=embedded",
                "spring.omnipaxos.mode=embedded",
                "spring.omnipaxos.peers.2="
            })
    void onlyWarnsIfASingleNodeIsIntended(String properties, CapturedOutput output) {
        assertStarts(with(properties.split(" ")));

        assertThat(output).contains("is ignored").doesNotContain(SINGLE_NODE);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "app.omnipaxos.mode=embedded omnipaxos.mode=${app.omnipaxos.mode}",
                "APP_OMNIPAXOS_CLUSTERID=a omnipaxos.cluster-id=orders-${app.omnipaxos.cluster-id:b}",
                "app.omnipaxos.mode=${omnipaxos.mode:database}",
                "app.omnipaxos.cluster-id=orders omnipaxos.cluster-id=orders",
                "app.omnipaxos.unrelated=1",
                "management.endpoint.omnipaxos.enabled=true management.endpoint.omnipaxos.access=none",
                "MANAGEMENT_HEALTH_OMNIPAXOS_ENABLED=false management.info.omnipaxos.enabled=true",
                "management.metrics.tags.omnipaxos.mode=database info.omnipaxos.mode=database",
                "logging.level.io.omnipaxos.election=info LOGGING_LEVEL_IO_OMNIPAXOS_ELECTION=info",
                "ORDERS_OMNIPAXOS_TRANSPORT_PORT=tcp://10.0.0.1:80 ORDERS_OMNIPAXOS_PEERS_SERVICE_HOST=10.0.0.1",
                "OMNIPAXOS_CLUSTER_ID=a OMNIPAXOS_TICKINTERVAL=50ms OMNIPAXOS_NAMES_PREFERRED_0=a",
                "OMNIPAXOS_CLUSTERID=a omnipaxos.clusterId=b omni-paxos.names.preferred[0]=a"
            })
    void acceptsLegitimateNamesSilently(String properties, CapturedOutput output) {
        assertStarts(with(properties.split(" ")));

        assertThat(output).doesNotContain("is ignored", SINGLE_NODE);
    }

    @Test
    void theFailureForARepeatedPrefixHasTheCorrectName() {
        with("omnipaxos.omnipaxos.mode=database")
                .run(context -> assertThat(new PropertiesFailureAnalyzer()
                                .analyze(context.getStartupFailure())
                                .getDescription())
                        .contains("it is called omnipaxos.mode"));
    }

    private static void assertStarts(ApplicationContextRunner runner) {
        runner.run(context -> assertThat(context).hasNotFailed());
    }

    /** Sets upper-case names as environment variables, and others as properties. */
    private ApplicationContextRunner with(String... settings) {
        Map<String, Object> variables = new HashMap<>();
        List<String> properties = new ArrayList<>();
        for (String setting : settings) {
            String[] parts = setting.split("=", 2);
            if (parts[0].matches("[A-Z0-9_]+")) {
                variables.put(parts[0], parts[1]);
            } else {
                properties.add(setting);
            }
        }
        String source = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
        return contextRunner
                .withPropertyValues(properties.toArray(String[]::new))
                .withInitializer(context -> context.getEnvironment()
                        .getPropertySources()
                        .replace(source, new SystemEnvironmentPropertySource(source, variables)));
    }
}
