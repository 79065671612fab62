package io.omnipaxos.sample.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.omnipaxos.fixtures.PostgresServer;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.scheduling.JobKey;
import io.omnipaxos.spring.scheduling.KeyedJobOptions;
import io.omnipaxos.spring.scheduling.KeyedJobs;
import io.omnipaxos.spring.state.ReplicatedMap;
import io.omnipaxos.spring.state.ReplicatedMaps;
import io.omnipaxos.spring.test.cluster.TestCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** Gives each test a browser and real nodes with the live view. It stops them afterwards, and fails the test if the page had an error. */
final class LiveViewFixture implements BeforeEachCallback, AfterEachCallback {

    private static final Map<String, Object> PROPERTIES = Map.of(
            "omnipaxos.dashboard.enabled", true,
            "omnipaxos.dashboard.show-details", "always",
            "management.endpoint.omnipaxos.access", "unrestricted");

    private final Deque<AutoCloseable> resources = new ArrayDeque<>();

    private Browser browser;
    private boolean expectsFailedRequests;

    @EnableAutoConfiguration
    @EnableScheduling
    @Import(Jobs.class)
    static class Application {}

    /** Due only on a leap day, so that each run is a requested one. */
    static class Jobs {

        private static final String CRON = "0 0 2 29 2 *";

        /** The job "uploads" has the keys a and b, which always fail. Its supplier needs a quorum. */
        Jobs(KeyedJobs keyedJobs, ReplicatedMaps maps) {
            ReplicatedMap<String> zones = maps.get("zones");
            keyedJobs.declare(
                    "uploads",
                    KeyedJobOptions.defaults().refreshInterval(Duration.ofSeconds(1)),
                    () -> Stream.of("a", "b")
                            .map(key -> JobKey.cron(key, CRON, zones.get(key).orElse("UTC")))
                            .toList(),
                    run -> {
                        throw new IOException("no bucket for " + run.key());
                    });
        }

        @LeaderOnly(job = "cleanup")
        @Scheduled(cron = CRON, zone = "UTC")
        public void succeed() {}
    }

    @Override
    public void beforeEach(ExtensionContext context) throws Exception {
        browser = Browser.open();
        browser.resize(1366, 768);
    }

    @Override
    public void afterEach(ExtensionContext context) throws Exception {
        if (browser == null) {
            return;
        }
        List<String> errors = browser.errors();
        // The browser ends first, because its requests would delay a graceful shutdown.
        resources.push(browser);
        while (!resources.isEmpty()) {
            resources.pop().close();
        }
        assertThat(errors).allMatch(error -> expectsFailedRequests && error.contains("Failed to load resource"));
    }

    /** Returns a writable cluster in embedded mode, to which a test can add sources and properties. */
    static TestCluster.Builder cluster(int nodes) {
        TestCluster.Builder builder =
                TestCluster.of(nodes).application(Application.class).webServer();
        PROPERTIES.forEach(builder::property);
        for (int pid = 1; pid <= nodes; pid++) {
            builder.property(pid, "omnipaxos.node-name", "app-" + pid);
        }
        return builder;
    }

    /** Starts the cluster, and waits for its leader. */
    TestCluster start(TestCluster.Builder builder) {
        TestCluster cluster = closeAfterTest(builder.start());
        cluster.awaitLeader();
        return cluster;
    }

    /** Starts a writable node in database mode. */
    ApplicationContext startReplica(String name, String jdbcUrl, Class<?>... sources) {
        SpringApplication application = new SpringApplication(Application.class);
        application.addPrimarySources(List.of(sources));
        application.setDefaultProperties(PROPERTIES);
        return closeAfterTest(application.run(
                "--server.port=0",
                "--spring.datasource.url=" + jdbcUrl,
                "--omnipaxos.mode=database",
                "--omnipaxos.database.initialize-schema=always",
                "--omnipaxos.node-name=" + name));
    }

    /** Starts PostgreSQL, and returns its URL. */
    String startDatabase() {
        PostgresServer server = new PostgresServer();
        assumeTrue(server.isInstalled(), "PostgreSQL is not installed");
        closeAfterTest(server).create();
        return server.url(server.administrator());
    }

    /** Resources are closed in reverse order. */
    <T extends AutoCloseable> T closeAfterTest(T resource) {
        resources.push(resource);
        return resource;
    }

    /** @param fragment selects the view, as in {@code #nodes} */
    LiveView open(ApplicationContext node, String fragment) throws Exception {
        return open(portOf(node), fragment);
    }

    LiveView open(int port, String fragment) throws Exception {
        return LiveView.open(browser, "http://127.0.0.1:" + port + "/omnipaxos-dashboard/" + fragment);
    }

    static int portOf(ApplicationContext node) {
        return node.getEnvironment().getRequiredProperty("local.server.port", Integer.class);
    }

    Browser browser() {
        return browser;
    }

    /** The browser logs each refused request as an error. */
    void expectFailedRequests() {
        expectsFailedRequests = true;
    }
}
