package io.omnipaxos.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.fixtures.ChildProcess;
import io.omnipaxos.fixtures.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the README of the last commit. Each of its commands is the first one in a fresh clone, and only the ports differ. */
@Tag("long")
@Tag("first-steps")
class FirstStepsTests {

    private static final Path LOGS = Path.of("target/first-steps-reports");
    private static final String JAR = "target/application-1.jar";

    private final List<Integer> ports = FreePorts.find(4);
    private final List<Server> servers = new ArrayList<>();

    @TempDir
    private Path directory;

    private FreshClone clone;

    @BeforeEach
    void cloneTheRepository() throws IOException {
        clone = FreshClone.in(directory);
    }

    @AfterEach
    void cleanUp() throws IOException {
        killServers();
        clone.removeLinks();
    }

    private void killServers() {
        servers.forEach(server -> server.process().close());
        servers.clear();
    }

    @Test
    void everyCommandHasATest() {
        assertThat(clone.readmeBlock("sh").lines())
                .filteredOn(line -> !line.isBlank() && !line.startsWith("#"))
                .containsExactlyInAnyOrder(command("-Pdemo"), command("install"), command("verify"));
    }

    @Test
    void demoCommandStartsTheDemo() throws IOException {
        String announcement = clone.findInReadme("When it prints \"(.*?)\"");

        Server demo = start("demo", command("-Pdemo"), clone.root(), 0);

        eventually(Duration.ofMinutes(10), () -> assertThat(demo.output()).contains(announcement));
        assertThat(demo.get("/")).contains("<html", "OmniPaxos");
    }

    @Test
    void testCommandPasses() throws IOException {
        String output = run("test", command("verify"), clone.root());

        assertThat(output).contains("Tests run:", "BUILD SUCCESS").doesNotContain("\tat ");
        assertThat(output.lines().count()).isLessThan(1_000);
    }

    @Test
    void testCommandPrintsTheOutputOfFailedClassesOnly() throws IOException {
        String source = """
                package io.omnipaxos;
                class %1$sSampleTest {
                    @org.junit.jupiter.api.Test
                    void runs() {
                        org.slf4j.LoggerFactory.getLogger("sample").warn("Log of %1$s");
                        System.err.println("Error stream of %1$s");
                        org.junit.jupiter.api.Assertions.assertTrue(%2$s, "Message of %1$s");
                    }
                }
                """;
        Path tests = clone.root().resolve("modules/omnipaxos-core/src/test/java/io/omnipaxos");
        Files.writeString(tests.resolve("FailingSampleTest.java"), source.formatted("Failing", false));
        Files.writeString(tests.resolve("PassingSampleTest.java"), source.formatted("Passing", true));
        String selection = " -pl :omnipaxos-core -am '-Dtest=*ingSampleTest' -Dsurefire.failIfNoSpecifiedTests=false";

        assertThat(run("failure", command("verify") + selection + " --fail-never", clone.root()))
                .contains(
                        "Tests run: 2, Failures: 1", "Log of Failing", "Error stream of Failing", "Message of Failing")
                .contains("at io.omnipaxos.FailingSampleTest.runs")
                .doesNotContain("of Passing");
    }

    /** The example's own test runs a single node in the same directory, so the cluster starts both after one and before one. */
    @Test
    void installCommandLetsTheExampleFailOverAndThenLeadAlone() throws IOException {
        run("install", command("install"), clone.root());
        for (String artifact : List.of("omnipaxos-spring-boot-starter", "omnipaxos-spring-boot-starter-test")) {
            assertThat(clone.localRepository().resolve("io/omnipaxos").resolve(artifact))
                    .isDirectoryRecursivelyContaining("glob:**-sources.jar");
        }
        Path example = writeExample();
        assertThat(run("example", "./mvnw -B -ntp package", example)).contains("Tests run: 1,");

        startThreeNodes(example);
        Server leader = awaitWorkingLeader();
        servers.remove(leader);
        leader.process().kill();
        eventually(() -> assertThat(workingLeader().orElseThrow().token()).isGreaterThan(leader.token()));

        killServers();
        Server alone = start("alone", "java -jar " + JAR, example, 0);
        eventually(() ->
                assertThat(alone.hasWorkedSinceItsElection()).as(alone.output()).isTrue());
    }

    private String command(String argument) {
        return clone.findInReadme("(?m)^(\\./mvnw.* " + argument + "\\b.*)");
    }

    /** Pastes the README's dependency, settings and bean into a project like those of Spring Initializr. */
    private Path writeExample() throws IOException {
        Path example = directory.resolve("example");
        ProjectCopy.copy(Path.of("src/test/resources/application"), example);
        for (String wrapper : List.of("mvnw", ".mvn/wrapper")) {
            ProjectCopy.copy(clone.root().resolve(wrapper), example.resolve(wrapper));
        }
        Path pom = example.resolve("pom.xml");
        Files.writeString(
                pom,
                Files.readString(pom)
                        .replace("@spring-boot.version@", System.getProperty("spring-boot.version"))
                        .replace("<!-- README -->", clone.readmeBlock("xml")));
        Files.writeString(
                example.resolve("src/main/java/example/Billing.java"),
                "package example;\n" + clone.findInReadme("(?s)```java\\R(import .*?)```"));
        Files.writeString(
                Files.createDirectory(example.resolve("src/main/resources"))
                        .resolve(clone.findInReadme("list the nodes in\\s`(.*?)`")),
                Pattern.compile(":808(\\d)")
                        .matcher(clone.readmeBlock("yaml"))
                        .replaceAll(port -> ":" + ports.get(Integer.parseInt(port.group(1)))));
        return example;
    }

    private void startThreeNodes(Path example) throws IOException {
        String first = clone.findInReadme("`(java -jar .*--NODE=1)`").replace("<your jar>", JAR);
        for (int node = 1; node <= 3; node++) {
            start("node-" + node, first.replace("--NODE=1", "--NODE=" + node), example, node);
        }
        eventually(() -> assertThat(servers)
                .allSatisfy(node -> assertThat(node.get("/actuator/omnipaxos"))
                        .contains("\"leader\":{", "\"nodes\":[1,2,3]", "\"withoutVote\":null")));
    }

    private Server awaitWorkingLeader() {
        return await().atMost(Duration.ofMinutes(2))
                .pollInterval(Duration.ofMillis(500))
                .until(this::workingLeader, Optional::isPresent)
                .orElseThrow();
    }

    private Optional<Server> workingLeader() throws IOException {
        for (Server node : servers) {
            if (node.get("/actuator/omnipaxos").contains("\"isLeader\":true") && node.hasWorkedSinceItsElection()) {
                return Optional.of(node);
            }
        }
        return Optional.empty();
    }

    private void eventually(ThrowingRunnable assertion) {
        eventually(Duration.ofMinutes(2), assertion);
    }

    private void eventually(Duration timeout, ThrowingRunnable assertion) {
        await().atMost(timeout)
                .pollInterval(Duration.ofMillis(500))
                .ignoreExceptions()
                .failFast(() ->
                        servers.forEach(server -> assertThat(server.process().isAlive())
                                .as(() -> ChildProcess.tail(server.log()))
                                .isTrue()))
                .untilAsserted(assertion);
    }

    /** Returns the output of a command, which must succeed. */
    private String run(String name, String command, Path workingDirectory) throws IOException {
        Path log = newLog(name);
        try (ChildProcess process = ChildProcess.start(clone.shell(command, workingDirectory), log)) {
            assertThat(process.awaitExit(Duration.ofMinutes(30)))
                    .as("%s%n%s", command, ChildProcess.tail(log))
                    .isZero();
        }
        return read(log);
    }

    /** @param portDigit the last digit of the port in the README */
    private Server start(String name, String command, Path workingDirectory, int portDigit) throws IOException {
        ProcessBuilder builder = clone.shell(command, workingDirectory);
        builder.environment().put("SERVER_ADDRESS", "127.0.0.1");
        builder.environment().put("SERVER_PORT", ports.get(portDigit).toString());
        Path log = newLog(name);
        Server server = new Server(ChildProcess.start(builder, log), ports.get(portDigit), log);
        servers.add(server);
        return server;
    }

    private static Path newLog(String name) throws IOException {
        Path log = LOGS.resolve(name + ".log");
        Files.deleteIfExists(log);
        return log;
    }

    /** A log need not be valid UTF-8. */
    private static String read(Path log) throws IOException {
        return Files.readString(log, StandardCharsets.ISO_8859_1);
    }

    private record Server(ChildProcess process, int port, Path log) {

        private static final String ELECTED = "Elected with fencing token ";

        String output() throws IOException {
            return read(log);
        }

        boolean hasWorkedSinceItsElection() throws IOException {
            String output = output();
            return output.contains(ELECTED) && output.lastIndexOf("Sending invoices") > output.lastIndexOf(ELECTED);
        }

        long token() throws IOException {
            return TestedModule.matches(ELECTED + "(\\d+)", output())
                    .mapToLong(Long::parseLong)
                    .max()
                    .orElseThrow();
        }

        String get(String path) throws IOException {
            try (InputStream body =
                    URI.create("http://127.0.0.1:" + port + path).toURL().openStream()) {
                return new String(body.readAllBytes(), StandardCharsets.UTF_8);
            }
        }
    }
}
