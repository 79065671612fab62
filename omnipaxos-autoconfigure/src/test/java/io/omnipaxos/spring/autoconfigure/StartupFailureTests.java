package io.omnipaxos.spring.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.fixtures.FreePorts;
import io.omnipaxos.spring.OnLeaderElected;
import io.omnipaxos.spring.node.StorageFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.tomcat.autoconfigure.servlet.TomcatServletWebServerAutoConfiguration;
import org.springframework.boot.web.server.servlet.context.AnnotationConfigServletWebServerApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertiesPropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** Whatever of ours keeps an application from starting is shown with what to do about it, never as a bare trace. */
@ExtendWith(OutputCaptureExtension.class)
class StartupFailureTests {

    @TempDir(factory = Lasting.class)
    private Path directory;

    private ApplicationContextRunner contextRunner;

    @BeforeEach
    void useTheDirectory() {
        contextRunner = new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(OmniPaxosAutoConfiguration.class))
                .withPropertyValues("omnipaxos.storage.directory=" + directory);
    }

    @Test
    void thePortForPeersIsTaken() throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getByName("0.0.0.0"))) {
            shows(
                    contextRunner.withPropertyValues("omnipaxos.transport.port=" + taken.getLocalPort()),
                    "cannot accept peer connections.*" + taken.getLocalPort(),
                    "omnipaxos.transport.port to a free port");
        }
    }

    /** The web server is started later and would blame another process. */
    @Test
    void thePortForPeersIsThatOfTheApplication() throws IOException {
        int port = FreePorts.one();
        WebApplicationContextRunner application = new WebApplicationContextRunner(
                        AnnotationConfigServletWebServerApplicationContext::new)
                .withConfiguration(AutoConfigurations.of(
                        OmniPaxosAutoConfiguration.class, TomcatServletWebServerAutoConfiguration.class))
                .withPropertyValues(
                        "omnipaxos.storage.type=memory", "omnipaxos.transport.port=" + port, "server.port=" + port);
        application.run(
                context -> assertThat(OmniPaxosConfigTests.analysis(context).getDescription())
                        .contains("omnipaxos.transport.port and server.port are both " + port));
        application
                .withPropertyValues("omnipaxos.transport.address=127.0.0.1", "server.address=127.0.0.2")
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void theAddressForPeersIsNoneOfThisHost() {
        shows(
                contextRunner.withPropertyValues("omnipaxos.transport.port=0", "omnipaxos.transport.address=192.0.2.1"),
                "cannot be opened on 192.0.2.1",
                "omnipaxos.transport.port");
    }

    /** Spring Boot passes over it, and the node would be a cluster of its own. */
    @Test
    void aPeerInTheEnvironmentIsMisspelt() {
        shows(
                contextRunner.withInitializer(context -> context.getEnvironment()
                        .getPropertySources()
                        .addFirst(new SystemEnvironmentPropertySource(
                                "test", Map.of("OMNIPAXOS_PEER_2", "http://127.0.0.1:8082")))),
                "OMNIPAXOS_PEER_2 has a URL, but it is not an OmniPaxos property",
                "as in OMNIPAXOS_PEERS_2");
    }

    /** As where all members are listed for a cluster that has one for now. */
    @Test
    void aNodeThatIsAloneMayNameItselfInTheEnvironment() {
        contextRunner
                .withInitializer(context -> context.getEnvironment()
                        .getPropertySources()
                        .addFirst(new SystemEnvironmentPropertySource(
                                "test-systemEnvironment",
                                Map.of("OMNIPAXOS_PID", "1", "OMNIPAXOS_PEERS_1", "http://127.0.0.1:8081"))))
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void aVariableOfTheEnvironmentIsNoSystemProperty() {
        Properties properties = new Properties();
        properties.put("OMNIPAXOS_PEERS_2", "http://127.0.0.1:8082");
        shows(
                contextRunner.withInitializer(context -> context.getEnvironment()
                        .getPropertySources()
                        .addFirst(new PropertiesPropertySource("properties", properties))),
                "OMNIPAXOS_PEERS_2 has a URL, but it is not an OmniPaxos property",
                "omnipaxos.peers.2");
    }

    /** Pids in YAML that stand beside {@code peers}. Spring Boot passes over them, and each node would lead alone. */
    @Test
    void peersAreNotIndented() {
        shows(
                contextRunner.withInitializer(context -> context.getEnvironment()
                        .getPropertySources()
                        .addFirst(new MapPropertySource(
                                "test",
                                Map.of(
                                        "omnipaxos.pid",
                                        2,
                                        "omnipaxos[1]",
                                        "http://127.0.0.1:8081",
                                        "omnipaxos.peers",
                                        "")))),
                "omnipaxos.1. has a URL, but there are no peers",
                "indent the pids");
    }

    @Test
    void aPidThatIsNoneOfThePeersIsToldAtTheStart(CapturedOutput output) {
        contextRunner
                .withPropertyValues(
                        "omnipaxos.pid=4",
                        "omnipaxos.storage.type=memory",
                        "omnipaxos.transport.port=0",
                        "omnipaxos.peers.1=http://127.0.0.1:1",
                        "omnipaxos.peers.2=http://127.0.0.1:1",
                        "omnipaxos.peers.3=http://127.0.0.1:1")
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(output).contains("omnipaxos.pid is 4, but omnipaxos.peers names the nodes [1, 2, 3]");
    }

    @Test
    void theStorageIsInUse() {
        contextRunner.run(first -> {
            assertThat(first).hasNotFailed();

            shows(
                    contextRunner,
                    "could not be opened.*is in use by another process, or by another storage of this one",
                    "start all with the same omnipaxos.peers");
        });
    }

    @Test
    void theStorageCannotBeWritten() throws IOException {
        Path file = Files.createFile(directory.resolve("file"));

        shows(
                contextRunner.withPropertyValues("omnipaxos.storage.directory=" + file.resolve("below")),
                "could not be opened.*" + file + ".*must be a directory in which this process may",
                "that this process can write");
    }

    /** As where the disk is full or read-only: a node that is given an empty directory has lost its data. */
    @Test
    void theStorageCannotBeWrittenAnyMore() throws IOException {
        contextRunner.run(first -> assertThat(first).hasNotFailed());
        Files.delete(directory.resolve("lock"));
        Files.createDirectory(directory.resolve("lock"));

        shows(contextRunner, "could not be opened.*" + directory, "If the node has run before, do not name another");
    }

    @Test
    void theStorageIsOfAnotherNode() {
        contextRunner
                .withPropertyValues("omnipaxos.pid=1")
                .run(first -> assertThat(first).hasNotFailed());

        shows(
                contextRunner.withPropertyValues("omnipaxos.pid=2"),
                "belongs to the node with pid 1, but this node is configured with pid 2",
                "Keep the files");
    }

    @Test
    void theStorageIsOfAnotherCluster() {
        contextRunner.run(first -> assertThat(first).hasNotFailed());

        shows(
                contextRunner.withPropertyValues("omnipaxos.cluster-id=other"),
                "belongs to the cluster 'omnipaxos', but this node is configured for 'other'",
                "Keep the files");
    }

    @Test
    void aFileOfTheStorageIsDamaged() throws IOException {
        contextRunner.run(first -> assertThat(first).hasNotFailed());
        Path damaged = firstSegment();
        try (FileChannel channel = FileChannel.open(damaged, StandardOpenOption.WRITE)) {
            channel.write(ByteBuffer.wrap("no header".getBytes(StandardCharsets.US_ASCII)), 0);
        }

        shows(contextRunner, "could not be opened.*" + damaged, "Keep the files");
    }

    /** The system may empty it, and a node that forgets its promises breaks the cluster. */
    @Test
    void theStorageIsBelowTheTemporaryDirectoryAndThereArePeersOnOtherHosts(@TempDir Path temporary) {
        shows(
                contextRunner.withPropertyValues(
                        "omnipaxos.storage.directory=" + temporary,
                        "omnipaxos.pid=1",
                        "omnipaxos.peers.2=http://192.0.2.2:8080",
                        "omnipaxos.transport.shared-secret=hush, this is a secret of 32 letters",
                        "omnipaxos.transport.port=0"),
                "would be in " + temporary + ", below the temporary directory.*such as http://192.0.2.2:8080",
                "Set omnipaxos.storage.directory to a persistent directory");
    }

    /** A clone or a demo may lie there. */
    @Test
    void aNodeWithoutOtherHostsStartsBelowTheTemporaryDirectory(@TempDir Path temporary, CapturedOutput output) {
        contextRunner
                .withPropertyValues("omnipaxos.storage.directory=" + temporary)
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(output).contains("Node 1 has its files in " + temporary + ", below the temporary directory");
    }

    @Test
    void theStorageOfTheApplicationFails() {
        shows(
                contextRunner.withBean(StorageFactory.class, () -> () -> {
                    throw new IllegalStateException("no such bucket");
                }),
                "The StorageFactory of the application.*no such bucket",
                "or remove it for the storage that the properties below omnipaxos.storage describe");
    }

    @Test
    void theStorageOfTheApplicationIsNone() {
        shows(
                contextRunner.withBean(StorageFactory.class, () -> () -> null),
                "The StorageFactory of the application.*returned null",
                "or remove it for the storage that the properties below omnipaxos.storage describe");
    }

    @Test
    void aQuotedSentenceKeepsOnePeriod() {
        shows(
                contextRunner.withBean(StorageFactory.class, () -> () -> {
                    throw new IllegalStateException("No such bucket.");
                }),
                "No such bucket[.]$",
                "or remove it");
    }

    @Test
    void aCallbackTakesWhatNobodyHas() {
        shows(
                contextRunner.withBean(Callback.class),
                "@OnLeaderElected method .*Callback.elected\\(\\) has a parameter of java.lang.String",
                "inject other beans");
    }

    private static void shows(ApplicationContextRunner runner, String description, String action) {
        runner.run(context -> {
            FailureAnalysis analysis = OmniPaxosConfigTests.analysis(context);

            assertThat(analysis.getDescription()).containsPattern(description);
            assertThat(analysis.getAction()).contains(action);
        });
    }

    private Path firstSegment() throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(file -> file.toString().endsWith(".segment"))
                    .findFirst()
                    .orElseThrow();
        }
    }

    static class Callback {

        @OnLeaderElected
        void elected(String word) {}
    }

    /** Without a warning. */
    static class Lasting implements TempDirFactory {

        @Override
        public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext context) throws IOException {
            return Files.createTempDirectory(Path.of("target"), "node");
        }
    }
}
