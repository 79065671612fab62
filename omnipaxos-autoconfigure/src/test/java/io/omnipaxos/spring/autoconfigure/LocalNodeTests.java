package io.omnipaxos.spring.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.internal.protocol.directory.NodeDirectory;
import io.omnipaxos.internal.protocol.directory.NodeInfo;
import java.util.Properties;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.info.BuildProperties;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.mock.env.MockEnvironment;

class LocalNodeTests {

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(OmniPaxosAutoConfiguration.class))
            .withPropertyValues("omnipaxos.enabled=false");

    @ParameterizedTest
    @CsvSource({
        "kubernetes, true,  9090,       7000, app",
        "none,       true,  9090,       7000, app:9090",
        "none,       true,  '',         7000, app:8080",
        "none,       true,  0,          7000, app:7000",
        "none,       false, 9090,       0,    app#PROCESS",
        "none,       true,  ${missing}x, 0,   app:8080"
    })
    void defaultNameDistinguishesTheNodesOfAHost(
            String platform, boolean web, String serverPort, int peerPort, String expected) {
        MockEnvironment environment = new MockEnvironment()
                .withProperty("spring.main.cloud-platform", platform)
                .withProperty("server.port", serverPort);

        assertThat(LocalNode.defaultName("app", peerPort, web, environment))
                .isEqualTo(expected.replace(
                        "PROCESS", String.valueOf(ProcessHandle.current().pid())));
    }

    @Test
    void versionComesFromThePropertyOrElseFromTheBuildInfo() {
        Properties build = new Properties();
        build.setProperty("version", "1.0");
        ApplicationContextRunner built = runner.withBean(BuildProperties.class, () -> new BuildProperties(build));

        check(built, self -> assertThat(self.applicationVersion()).isEqualTo("1.0"));
        check(
                built.withPropertyValues("spring.application.version=2.0"),
                self -> assertThat(self.applicationVersion()).isEqualTo("2.0"));
    }

    @Test
    void propertyOverridesTheName() {
        String longest = "😀".repeat(100);

        check(
                runner.withPropertyValues("omnipaxos.node-name=" + longest),
                self -> assertThat(self.name()).isEqualTo(longest));
    }

    @Test
    void nameThatDoesNotFitIntoALogLineFailsTheStartup() {
        for (String name : new String[] {"a\nb", "a".repeat(101)}) {
            runner.withPropertyValues(
                            "omnipaxos.enabled=true", "omnipaxos.storage.type=memory", "omnipaxos.node-name=" + name)
                    .run(context -> assertThat(context).getFailure().hasStackTraceContaining("at most 100 characters"));
        }
    }

    private static void check(ApplicationContextRunner runner, Consumer<NodeInfo> check) {
        runner.run(context -> check.accept(context.getBean(NodeDirectory.class).self()));
    }
}
