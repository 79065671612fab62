package io.omnipaxos.spring.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.fixtures.FreePorts;
import io.omnipaxos.fixtures.Repository;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.service.job.RunRecord;
import io.omnipaxos.spring.autoconfigure.OmniPaxosConfig;
import io.omnipaxos.spring.scheduling.ScheduledJobs;
import io.omnipaxos.spring.state.ReplicatedLog;
import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.core.io.DefaultResourceLoader;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.test.util.ReflectionTestUtils;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.support.TransactionTemplate;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Runs the examples of the README and of the election guide as pasted. Only the ports and the storage directory differ. */
@ExtendWith(OutputCaptureExtension.class)
class ElectionExampleTests {

    private static final Path README = Repository.file("README.md");
    private static final Path GUIDE = Repository.file("docs/guide/leader-election.md");
    private static final String BROKER =
            "\nclass TestBroker extends " + Messages.class.getName() + " implements Broker {}";

    private final List<Integer> ports = FreePorts.find(5);
    private final Map<Integer, ConfigurableApplicationContext> nodes = new TreeMap<>();
    private final HttpClient client = HttpClient.newHttpClient();

    @TempDir
    private Path directory;

    private URLClassLoader examples;

    @BeforeEach
    void createLoader() throws IOException {
        examples = new URLClassLoader(
                new URL[] {directory.toUri().toURL()}, getClass().getClassLoader());
    }

    @AfterEach
    void close() throws IOException {
        nodes.values().forEach(ConfigurableApplicationContext::close);
        examples.close();
    }

    @Test
    @Tag("feature")
    void theThreeNodesOfTheReadmeElectALeaderAndReplaceIt(CapturedOutput output) throws Exception {
        List<Class<?>> beans = List.of(compile(README).getLast());
        Path yaml = write("application.yml", ReadmeTests.blocks(README, "yaml").get(0));
        for (int node = 3; node >= 1; node--) {
            start(node, beans, "--spring.config.additional-location=" + yaml.toUri());
        }
        JsonNode shown = JsonMapper.shared()
                .readTree(withFreePorts(ReadmeTests.blocks(README, "json").get(0)));
        String[] messages = {"Elected with fencing token", "Sending invoices"};

        await().untilAsserted(() -> {
            // A slow machine may have elected another node.
            nodes.values()
                    .forEach(
                            node -> node.getBean(Leadership.class).transferTo(3).join());
            assertContains(endpoint(), shown);
        });
        await().untilAsserted(() -> assertThat(output).contains(messages));
        int beforeStop = output.length();
        nodes.remove(3).close();
        int afterStop = output.length();

        await().untilAsserted(() -> {
            assertThat(output.toString().substring(beforeStop)).contains(messages[0]);
            assertThat(output.toString().substring(afterStop)).contains(messages[1]);
            assertThat(endpoint().path("leader").path("pid").asInt(0)).isIn(1, 2);
        });
    }

    @Test
    void theOpeningExampleOfTheReadmeRunsItsJobAndTakesItsLock() throws Exception {
        Class<?> example = examples.loadClass(ReadmeTests.compile(ReadmeTests.openingExample(), directory));
        Path properties = write(
                "application.properties",
                ReadmeTests.blocks(README, "properties").getFirst());
        start(1, List.of(example, Database.class), "--spring.config.additional-location=" + properties.toUri());
        Object accounting = nodes.get(1).getBean(example);
        ScheduledJobs jobs = nodes.get(1).getBean(ScheduledJobs.class);
        await().until(nodes.get(1).getBean(Leadership.class)::isLeader);

        jobs.requestRun("accounting.chargeFees").join();
        ReflectionTestUtils.invokeMethod(accounting, "pay", 42L, 100L);

        await().untilAsserted(() -> assertThat(
                        jobs.find("accounting.chargeFees").orElseThrow().runs())
                .singleElement()
                .returns(RunRecord.Outcome.SUCCEEDED, RunRecord::outcome));
        assertThat(nodes.get(1)
                        .getBean(JdbcTemplate.class)
                        .queryForList("select * from omnipaxos_fence where token > 0"))
                .as("the job and the lock have fenced their transactions")
                .hasSizeGreaterThan(1);
    }

    @Test
    void theLeaderCheckSucceedsOnlyOnTheLeader() throws Exception {
        String code = ReadmeTests.blocks(Repository.file("docs/guide/integrations.md"), "java")
                .get(1);
        List<Class<?>> beans = List.of(examples.loadClass(ReadmeTests.compile(code, directory)));
        Path yaml = write("application.yml", ReadmeTests.blocks(README, "yaml").get(0));
        start(1, beans, "--spring.config.additional-location=" + yaml.toUri());
        assertThat(get(1, "/leader").statusCode()).isEqualTo(503);

        start(2, beans, "--spring.config.additional-location=" + yaml.toUri());

        await().untilAsserted(() -> {
            int leader = nodes.get(1).getBean(Leadership.class).isLeader() ? 1 : 2;
            assertThat(get(leader, "/leader").statusCode()).isEqualTo(200);
            assertThat(get(3 - leader, "/leader").statusCode()).isEqualTo(503);
        });
    }

    @Test
    @Tag("feature")
    void theBeansOfTheGuideRunInTheDatabaseModeOfTheReadme(CapturedOutput output) throws Exception {
        List<Class<?>> beans = new ArrayList<>(compile(GUIDE));
        beans.addAll(List.of(examples.loadClass("Payments"), examples.loadClass("TestBroker"), Database.class));
        Path properties = write(
                "application.properties",
                ReadmeTests.blocks(README, "properties").get(0));

        start(1, beans, "--spring.config.additional-location=" + properties.toUri());

        JdbcTemplate jdbc = nodes.get(1).getBean(JdbcTemplate.class);
        SmartLifecycle feed = nodes.get(1).getBean("priceFeed", SmartLifecycle.class);
        Messages broker = nodes.get(1).getBean(Messages.class);
        await().until(() -> feed.isRunning() && broker.acknowledged().size() == 25);
        assertThat(jdbc.queryForList("select id from booked", Long.class)).isEqualTo(broker.acknowledged());
        nodes.remove(1).close();
        assertThat(output).contains("Leading with token", "No longer leading", "paymentConsumer.consume has stopped");
    }

    @Test
    @Tag("long")
    void thePreferredNodeOfFiveLeadsAndNeedsOnlyOneFollower() throws Exception {
        Path priority = write("priority.yml", ReadmeTests.blocks(GUIDE, "yaml").get(0));
        Path quorums = write("quorums.yml", ReadmeTests.blocks(GUIDE, "yaml").get(1));
        for (int node = 1; node <= 5; node++) {
            // Slower ticks, so that a busy machine causes no second election.
            start(
                    node,
                    List.of(),
                    "--omnipaxos.tick-interval=200ms",
                    "--spring.config.additional-location=" + quorums.toUri()
                            + (node == 1 ? "," + priority.toUri() : ""));
        }
        await().until(nodes.get(1).getBean(Leadership.class)::isLeader);
        assertThat(nodes.get(1).getBean(OmniPaxosConfig.class).peers()).hasSize(5);

        List.of(3, 4, 5).forEach(node -> nodes.remove(node).close());

        assertThat(nodes.get(1).getBean(ReplicatedLog.class).readBarrier()).succeedsWithin(Duration.ofMinutes(1));
    }

    private void start(int node, List<Class<?>> beans, String... settings) {
        List<String> arguments = new ArrayList<>(List.of(settings));
        arguments.addAll(List.of(
                "--NODE=" + node,
                "--server.address=localhost",
                "--server.port=" + ports.get(node - 1),
                "--omnipaxos.storage.directory=" + directory.resolve("node-" + node)));
        nodes.put(
                node,
                new SpringApplicationBuilder(new DefaultResourceLoader(examples), Application.class)
                        .sources(beans.toArray(Class<?>[]::new))
                        .run(arguments.toArray(String[]::new)));
    }

    private List<Class<?>> compile(Path page) throws Exception {
        List<Class<?>> classes = new ArrayList<>();
        for (String code : ReadmeTests.blocks(page, "java")) {
            String source = code.contains("interface Broker") ? code + BROKER : code;
            classes.add(examples.loadClass(ReadmeTests.compile(source, directory)));
        }
        return classes;
    }

    private Path write(String file, String text) throws IOException {
        return Files.writeString(directory.resolve(file), withFreePorts(text));
    }

    private String withFreePorts(String text) {
        return Pattern.compile(":808(\\d)")
                .matcher(text)
                .replaceAll(port -> ":" + ports.get(Integer.parseInt(port.group(1)) - 1));
    }

    private JsonNode endpoint() throws Exception {
        return JsonMapper.shared().readTree(get(1, "/actuator/omnipaxos").body());
    }

    private HttpResponse<String> get(int node, String path) throws Exception {
        URI uri = URI.create("http://localhost:" + ports.get(node - 1) + path);
        return client.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString());
    }

    private static void assertContains(JsonNode actual, JsonNode shown) {
        if (shown.isObject()) {
            shown.properties().forEach(field -> assertContains(actual.path(field.getKey()), field.getValue()));
        } else {
            assertThat(actual).isEqualTo(shown);
        }
    }

    @EnableAutoConfiguration
    static class Application {}

    @EnableTransactionManagement
    static class Database {

        @Bean
        DataSource dataSource() {
            return new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
        }

        @Bean
        JdbcTemplate jdbcTemplate(DataSource dataSource) {
            JdbcTemplate jdbc = new JdbcTemplate(dataSource);
            jdbc.execute("create table booked (id bigint)");
            return jdbc;
        }

        @Bean
        JdbcTransactionManager transactionManager(DataSource dataSource) {
            return new JdbcTransactionManager(dataSource);
        }

        @Bean
        TransactionTemplate transactionTemplate(JdbcTransactionManager manager) {
            return new TransactionTemplate(manager);
        }
    }
}
