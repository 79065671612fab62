package io.omnipaxos.spring.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;

import io.omnipaxos.fixtures.FreePorts;
import io.omnipaxos.node.NodeSettings;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;

/** A node with a cluster size either has its peers or does not start. */
class ClusterSizeTests {

    @Test
    void theNodeHasTheDerivedMembers() {
        int port = FreePorts.one();
        try (ConfigurableApplicationContext context = run(
                "--omnipaxos.cluster-size=3",
                "--omnipaxos.peerUrlPattern=http://127.0.0.1:" + port + "/node-{pid}",
                "--omnipaxos.pid=2",
                "--omnipaxos.transport.address=127.0.0.1",
                "--omnipaxos.transport.port=" + port)) {
            assertThat(context.getBean(NodeSettings.class).configuration().nodes())
                    .containsExactly(1L, 2L, 3L);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "--omnipaxos.cluster-size=0, omnipaxos.cluster-size is '0'",
        "--spring.omnipaxos.cluster-size=3, the property is called omnipaxos.cluster-size",
        "--omnipaxos.cluster-sizes=3, omnipaxos.cluster-sizes"
    })
    void aMistakeNeverYieldsASingleNode(String argument, String message) {
        assertThatException().isThrownBy(() -> run(argument)).withStackTraceContaining(message);
    }

    @Test
    void aContextThatHasNotDerivedThePeersDoesNotStart() {
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(OmniPaxosAutoConfiguration.class))
                .withPropertyValues("omnipaxos.storage.type=memory", "omnipaxos.cluster-size=3")
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("no peers were derived"));
    }

    private static ConfigurableApplicationContext run(String... arguments) {
        return new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .run(Stream.concat(Stream.of(arguments), Stream.of("--omnipaxos.storage.type=memory"))
                        .toArray(String[]::new));
    }

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration(OmniPaxosAutoConfiguration.class)
    static class Application {}
}
