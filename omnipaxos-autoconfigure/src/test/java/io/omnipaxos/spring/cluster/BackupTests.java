package io.omnipaxos.spring.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.internal.integration.redis.TestRedis;
import io.omnipaxos.internal.spring.node.RestartableNode;
import io.omnipaxos.leadership.Leadership;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.util.StringUtils;

/** Backup over HTTP and restore by property, with one node. */
class BackupTests {

    private static final String UNRESTRICTED = "--management.endpoint.omnipaxos.access=unrestricted";

    @TempDir
    Path directory;

    @Test
    void isNotAvailableWithReadOnlyAccess() throws Exception {
        try (ConfigurableApplicationContext node = start("old")) {
            assertThat(backUp(node).statusCode()).isEqualTo(405);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"servlet", "reactive"})
    @Tag("long")
    void restoresTheStateOnceAndWithAHigherToken(String stack) throws Exception {
        long token = takeBackup("--spring.main.web-application-type=" + stack);

        assertRestoredOnce(token, restoreFrom());
    }

    @Test
    @Tag("long")
    void restoresIntoRedis() throws Exception {
        long token = takeBackup();

        try (TestRedis redis = TestRedis.durable(directory)) {
            assertRestoredOnce(
                    token,
                    restoreFrom(),
                    "--omnipaxos.storage.type=redis",
                    "--spring.data.redis.host=127.0.0.1",
                    "--spring.data.redis.port=" + redis.port(),
                    "--spring.autoconfigure.exclude=");
        }
    }

    @Test
    void refusesForeignAndTruncatedFilesAndLeavesTheStorageEmpty() throws Exception {
        long token = takeBackup();
        byte[] complete = Files.readAllBytes(file());

        assertThatException()
                .isThrownBy(() -> start("other", restoreFrom(), "--omnipaxos.cluster-id=other"))
                .havingRootCause()
                .withMessageContaining("belongs to cluster-id 'omnipaxos'");
        Files.write(file(), Arrays.copyOf(complete, complete.length - 1));
        assertThatException()
                .isThrownBy(() -> start("new", restoreFrom()))
                .havingRootCause()
                .withMessageContaining("truncated");

        Files.write(file(), complete);
        assertRestoredOnce(token, restoreFrom());
    }

    @Test
    void aNodeThatMustNotBootstrapNamesTheNextStepAndHasNoBackup() throws Exception {
        try (ConfigurableApplicationContext node = start("new", UNRESTRICTED, "--omnipaxos.bootstrap=never")) {
            assertThat(backUp(node).statusCode()).isEqualTo(503);
            assertThat(file()).content().contains("no state");
            assertThat(node.getBean(RestartableNode.class)
                            .status()
                            .orElseThrow()
                            .cluster()
                            .advice())
                    .contains("omnipaxos.recovery.restore-from");
        }
    }

    @Test
    void aPidInsteadOfASurvivorIdIsRefusedWithTheSourceOfTheId() {
        assertThatException()
                .isThrownBy(() -> start("old", "--omnipaxos.recovery.survivor=1"))
                .withStackTraceContaining("cluster.survivorId");
    }

    private void assertRestoredOnce(long formerToken, String... arguments) throws IOException {
        try (ConfigurableApplicationContext node = start("new", arguments)) {
            assertThat(awaitToken(node)).isGreaterThan(formerToken);
            assertThat(ThreeNodes.map(node).get("invoice")).contains("5");
            ThreeNodes.map(node).put("invoice", "6");
        }
        Files.delete(file());
        try (ConfigurableApplicationContext node = start("new", arguments)) {
            awaitToken(node);
            assertThat(ThreeNodes.map(node).get("invoice")).contains("6");
        }
    }

    private long takeBackup(String... arguments) throws Exception {
        try (ConfigurableApplicationContext node =
                start("old", StringUtils.addStringToArray(arguments, UNRESTRICTED))) {
            long token = awaitToken(node);
            ThreeNodes.map(node).put("invoice", "5");
            HttpResponse<Path> response = backUp(node);
            assertThat(response.statusCode()).isEqualTo(200);
            assertThat(response.headers().firstValue("Content-Type")).contains("application/octet-stream;stale=false");
            assertThat(response.headers().firstValueAsLong("Content-Length")).hasValue(Files.size(file()));
            return token;
        }
    }

    private static long awaitToken(ConfigurableApplicationContext node) {
        await().atMost(ThreeNodes.PATIENCE).until(node.getBean(Leadership.class)::isLeader);
        return ThreeNodes.token(node);
    }

    private HttpResponse<Path> backUp(ConfigurableApplicationContext node) throws Exception {
        URI url = URI.create("http://127.0.0.1:" + node.getEnvironment().getProperty("local.server.port")
                + "/actuator/omnipaxos/backup");
        return HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(url)
                                .POST(HttpRequest.BodyPublishers.noBody())
                                .build(),
                        HttpResponse.BodyHandlers.ofFile(file()));
    }

    private Path file() {
        return directory.resolve("app.backup");
    }

    private String restoreFrom() {
        return "--omnipaxos.recovery.restore-from=" + file();
    }

    private ConfigurableApplicationContext start(String storage, String... arguments) {
        return new SpringApplicationBuilder(Application.class)
                .properties(Map.of(
                        "server.port",
                        "0",
                        "server.address",
                        "127.0.0.1",
                        "management.endpoints.web.exposure.include",
                        "omnipaxos",
                        "omnipaxos.storage.directory",
                        directory.resolve(storage).toString()))
                .run(arguments);
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {}
}
