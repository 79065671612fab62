package io.omnipaxos.spring.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.internal.integration.redis.RedisContent;
import io.omnipaxos.internal.integration.redis.RedisStorage;
import io.omnipaxos.internal.integration.redis.RedisStorageSettings;
import io.omnipaxos.internal.integration.redis.TestRedis;
import io.omnipaxos.internal.log.contract.StorageText;
import io.omnipaxos.internal.spring.node.RestartableNode;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.spring.FakeLeadership;
import io.omnipaxos.spring.StaleTokenException;
import io.omnipaxos.spring.redis.FencedRedisOperations;
import io.omnipaxos.spring.state.ReplicatedMap;
import io.omnipaxos.spring.state.ReplicatedMaps;
import io.omnipaxos.storage.Storage;
import io.omnipaxos.storage.file.FileStorage;
import io.omnipaxos.storage.file.FileStorageSettings;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.util.FileSystemUtils;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * What an application with each release left in its directory and in Redis, with replicated maps, snapshots and fenced
 * writes, is whole with this version. Never change these files: what lies in production is as it is. {@link #main} records
 * what the present version leaves.
 */
@ParameterizedClass
@ValueSource(strings = {"0.1.0", "0.2.0", "0.3.0", "0.4.0", "0.5.0", "0.6.0", "0.7.0", "0.8.0", "0.9.0", "0.10.0"})
class RecordedApplicationTests {

    private static final String CLUSTER = "recorded";
    private static final String LEADER_KEY = "omnipaxos:recorded:leader";
    private static final Quota QUOTA = new Quota(1L << 60, Instant.parse("2026-01-02T03:04:05.678Z"), List.of("größe"));

    record Quota(long used, Instant since, List<String> customers) {}

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {}

    private final Path files;

    RecordedApplicationTests(String release) {
        files = Path.of("src", "test", "resources", "recorded", release);
    }

    @Test
    void aDirectoryIsWhole() throws IOException {
        // Not in a temporary directory, where an application refuses to keep its log.
        Path directory = Path.of("target", "recorded-application");
        FileSystemUtils.deleteRecursively(directory);
        Files.createDirectories(directory);
        try (FileSystem zip = FileSystems.newFileSystem(files.resolve("disk-1/application.zip"))) {
            copy(zip.getPath("/"), directory);
        }
        try (Storage storage = FileStorage.open(FileStorageSettings.of(directory, CLUSTER, 1))) {
            assertThat(StorageText.of(storage)).isEqualTo(Files.readString(files.resolve("disk-1/application.txt")));
        }

        for (int start = 1; start <= 2; start++) {
            try (ConfigurableApplicationContext context = start("--omnipaxos.storage.directory=" + directory)) {
                assertMapsAreWhole(context, start);
                assertThat(tokenOf(context)).isGreaterThan(lastToken(files.resolve("disk-1/application.txt")));
            }
        }
    }

    @Test
    @Tag("long")
    @Tag("gate")
    void keysInRedisAreWhole(@TempDir Path directory) throws IOException {
        try (TestRedis server = TestRedis.durable(directory)) {
            RedisContent.write(server, Files.readAllLines(files.resolve("redis-1/keys.txt")));
            try (Storage storage = openStorage(server)) {
                assertThat(StorageText.of(storage)).isEqualTo(Files.readString(files.resolve("redis-1/storage.txt")));
            }

            for (int start = 1; start <= 2; start++) {
                try (ConfigurableApplicationContext context = start(inRedis(server))) {
                    assertMapsAreWhole(context, start);
                    assertThat(tokenOf(context)).isGreaterThan(lastToken(files.resolve("redis-1/storage.txt")));
                }
            }
        }
    }

    /** Nodes of both versions write to the same resources while one is updated after the other. */
    @Test
    @Tag("long")
    @Tag("gate")
    void tokensThatResourcesHaveSeenCount(@TempDir Path directory) throws IOException {
        try (TestRedis server = TestRedis.volatileOne(directory)) {
            RedisContent.write(server, Files.readAllLines(files.resolve("redis-1/keys.txt")));
            long token = lastToken(files.resolve("redis-1/storage.txt"));
            FakeLeadership leadership = new FakeLeadership();
            FencedRedisOperations fenced = new FencedRedisOperations(server.connections(), leadership, CLUSTER);

            leadership.lead(token - 1);
            assertThatExceptionOfType(StaleTokenException.class).isThrownBy(() -> write(leadership, fenced));
            leadership.lead(token);
            write(leadership, fenced);
            leadership.lead(token + 1);
            write(leadership, fenced);

            assertThat(server.template().opsForValue().get("omnipaxos:recorded:token:{billing}"))
                    .isEqualTo(String.valueOf(token + 1));
        }
    }

    private static void write(Leadership leadership, FencedRedisOperations fenced) {
        leadership.run(token -> fenced.on("billing").set("{billing}:last", "7"));
    }

    /** Readers outside of the cluster find the fields that they know. */
    @Test
    @Tag("long")
    @Tag("gate")
    void theLeaderIsPublishedAsBefore(@TempDir Path directory) throws IOException {
        JsonNode recorded = new JsonMapper().readTree(Files.readString(files.resolve("redis-1/leader.json")));
        try (TestRedis server = TestRedis.durable(directory);
                ConfigurableApplicationContext context = start(inRedis(server))) {
            JsonNode leader = new JsonMapper().readTree(awaitPublished(server));

            for (Map.Entry<String, JsonNode> field : recorded.properties()) {
                assertThat(leader.path(field.getKey()).getNodeType())
                        .as(field.getKey())
                        .isEqualTo(field.getValue().getNodeType());
            }
            assertThat(leader.get("fencingToken").asLong()).isEqualTo(tokenOf(context));
            assertThat(leader.get("pid")).isEqualTo(recorded.get("pid"));
            assertThat(leader.get("url")).isEqualTo(recorded.get("url"));
        }
    }

    private static ConfigurableApplicationContext start(String... arguments) {
        List<String> all = new ArrayList<>(List.of(
                "--omnipaxos.pid=1",
                "--omnipaxos.cluster-id=" + CLUSTER,
                "--omnipaxos.storage.snapshot-after-entries=20",
                "--management.metrics.use-global-registry=false",
                "--spring.main.banner-mode=off"));
        all.addAll(List.of(arguments));
        ConfigurableApplicationContext context = new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .run(all.toArray(String[]::new));
        await().atMost(ThreeNodes.PATIENCE)
                .until(() -> context.getBean(Leadership.class).isLeader());
        return context;
    }

    private static String[] inRedis(TestRedis server) {
        return new String[] {
            "--omnipaxos.storage.type=redis",
            "--omnipaxos.redis.publish-leader=true",
            "--omnipaxos.advertised-url=http://node-1.example",
            "--spring.data.redis.host=127.0.0.1",
            "--spring.data.redis.port=" + server.port(),
            "--spring.autoconfigure.exclude="
        };
    }

    private static Storage openStorage(TestRedis server) {
        Duration patience = Duration.ofSeconds(10);
        return RedisStorage.open(
                server.connections(),
                new RedisStorageSettings("omnipaxos", CLUSTER, 1, Duration.ofMillis(500), patience, patience, false));
    }

    private static long tokenOf(ConfigurableApplicationContext context) {
        return context.getBean(Leadership.class).call(token -> token);
    }

    private static String awaitPublished(TestRedis server) {
        return await().atMost(ThreeNodes.PATIENCE)
                .until(() -> server.template().opsForValue().get(LEADER_KEY), published -> published != null);
    }

    private static ReplicatedMap<String> notes(ConfigurableApplicationContext context) {
        return context.getBean(ReplicatedMaps.class).get("notes");
    }

    private static ReplicatedMap<Quota> quotas(ConfigurableApplicationContext context) {
        return context.getBean(ReplicatedMaps.class).get("quotas", Quota.class);
    }

    private static Map<String, String> notesThatRemain() {
        Map<String, String> notes = new TreeMap<>(Map.of("", "", "größe", "über 1\n", "replaced", "second"));
        for (int i = 1; i <= 60; i++) {
            notes.put("note " + i, "text " + i);
        }
        return notes;
    }

    private static void fillMaps(ConfigurableApplicationContext context) {
        notes(context).put("replaced", "first");
        notes(context).put("removed", "soon");
        quotas(context).put("first", QUOTA);
        context.getBean(Leadership.class).run(token -> notesThatRemain().forEach(notes(context)::put));
        await().atMost(ThreeNodes.PATIENCE)
                .until(() -> context.getBean(RestartableNode.class)
                                .status()
                                .orElseThrow()
                                .compactedIndex()
                        > 0);
        notes(context).remove("removed");
        context.getBean(Leadership.class).run(token -> quotas(context).put("last", QUOTA));
    }

    private static void assertMapsAreWhole(ConfigurableApplicationContext context, int start) {
        Map<String, String> expected = notesThatRemain();
        if (start > 1) {
            expected.put("goes on", "start 1");
        }
        assertThat(notes(context).entries().values()).isEqualTo(expected);
        assertThat(quotas(context).entries().values()).isEqualTo(Map.of("first", QUOTA, "last", QUOTA));
        assertThat(quotas(context).replace("last", QUOTA, QUOTA).applied()).isTrue();
        notes(context).put("goes on", "start " + start);
    }

    /** The newest one with which something was written. */
    private static long lastToken(Path text) throws IOException {
        return Files.readAllLines(text).stream()
                .filter(line -> line.matches("\\d+ command .*, token [1-9].*"))
                .mapToLong(line -> Long.parseLong(line.replaceAll(".*, token (\\d+):.*", "$1")))
                .max()
                .orElseThrow();
    }

    static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.list(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(file.getFileName().toString()));
            }
        }
    }

    /** Records what the present version leaves, in a new directory, the argument. */
    public static void main(String[] arguments) throws IOException {
        Path target = Path.of(arguments[0]);
        recordDirectory(target);
        recordKeys(target);
    }

    private static void recordDirectory(Path target) throws IOException {
        Path directory = Files.createTempDirectory(Path.of("target"), "recorded");
        String argument = "--omnipaxos.storage.directory=" + directory;
        start(argument).close();
        try (ConfigurableApplicationContext context = start(argument)) {
            fillMaps(context);
        }
        Path disk = Files.createDirectories(target.resolve("disk-1"));
        try (FileSystem zip = FileSystems.newFileSystem(disk.resolve("application.zip"), Map.of("create", "true"))) {
            copy(directory, zip.getPath("/"));
        }
        try (Storage storage = FileStorage.open(FileStorageSettings.of(directory, CLUSTER, 1))) {
            Files.writeString(disk.resolve("application.txt"), StorageText.of(storage));
        }
    }

    private static void recordKeys(Path target) throws IOException {
        Path redis = Files.createDirectories(target.resolve("redis-1"));
        try (TestRedis server = TestRedis.durable(Files.createTempDirectory("redis"))) {
            start(inRedis(server)).close();
            try (ConfigurableApplicationContext context = start(inRedis(server))) {
                fillMaps(context);
                write(context.getBean(Leadership.class), context.getBean(FencedRedisOperations.class));
                Files.writeString(redis.resolve("leader.json"), awaitPublished(server) + "\n");
            }
            Files.write(redis.resolve("keys.txt"), RedisContent.read(server, ""));
            try (Storage storage = openStorage(server)) {
                Files.writeString(redis.resolve("storage.txt"), StorageText.of(storage));
            }
        }
    }
}
