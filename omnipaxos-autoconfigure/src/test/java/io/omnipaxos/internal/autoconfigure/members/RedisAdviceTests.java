package io.omnipaxos.internal.autoconfigure.members;

import static org.awaitility.Awaitility.await;

import io.omnipaxos.internal.integration.redis.TestRedis;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.data.redis.core.StringRedisTemplate;
import org.springframework.data.redis.core.script.RedisScript;
import org.springframework.util.ClassUtils;

/** Follows the advice about a log in Redis. */
@Tag("long")
class RedisAdviceTests extends AdviceScenarios {

    private TestRedis redis;
    private StringRedisTemplate template;

    @BeforeEach
    void startRedis(@TempDir Path files) {
        redis = TestRedis.durable(files);
        template = redis.template();
        machines.forEach(machine -> machine.set("storage.type=redis storage.redis.key-prefix=log")
                .set("spring.autoconfigure.exclude= spring.data.redis.host=127.0.0.1")
                .set("spring.data.redis.port", redis.port()));
    }

    @AfterEach
    void stopRedis() {
        stopAll();
        redis.close();
    }

    @Test
    void keysAreRenamedForANewClusterId() {
        createCluster("", 1);
        stopAll();
        rename("omnipaxos:1", "shop:1");

        cause(1, "cluster-id=shop", "If the keys were renamed, undo that");
        rename("shop:1", "omnipaxos:1");
        app(1).start("-cluster-id");

        assertOneCluster();
    }

    @Test
    void keysAreCopiedToANewPeer() {
        createCluster("", 1);
        stopAll();
        keys("omnipaxos:1").forEach(key -> template.copy(key, key.replace(":1}", ":2}"), false));

        cause(2, MEMBER, "delete the copy", "omnipaxos.bootstrap=never");
        template.delete(keys("omnipaxos:2"));
        start(MEMBER + "bootstrap=never", 2, 3, 1);

        assertOneCluster();
    }

    @ParameterizedTest
    @CsvSource({"diverged, Delete the keys log:{omnipaxos:3}:*", "identity, delete all keys with this prefix"})
    void keysAreDamaged(String field, String advice) {
        createCluster(MEMBER, 1, 2, 3);
        app(3).stop();
        template.opsForHash().put("log:{omnipaxos:3}:meta", field, "damage");

        cause(3, "", advice);
        template.delete(keys("omnipaxos:3"));
        app(3).start("");

        assertOneCluster();
    }

    @Test
    void keysAreTakenOver() {
        createCluster("", 1);

        cause(
                () -> template.opsForHash().putAll("log:{omnipaxos:1}:meta", Map.of("owner", "other", "released", "1")),
                "Several replicas need the same omnipaxos.peers");
        start(MEMBER, 1, 2, 3);

        assertOneCluster();
    }

    @Test
    void allKeysAreFlushed() throws IOException {
        createCluster("", 1);
        Path backup = app(1).backUp();

        cause(() -> redis.ask(connection -> connection.execute("FLUSHALL")), "is gone from Redis", "restore a backup");
        app(1).set("recovery.restore-from", backup).start("storage.redis.key-prefix=restored");

        assertOneCluster();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void serverIsRestartedAndReconfigured(boolean knownToBeDurable) throws Exception {
        createCluster("", 1);
        Path backup = app(1).backUp();
        stopAll();
        restartRedis();
        redis.ask(connection -> {
            connection.serverCommands().setConfig("appendonly", "no");
            connection.serverCommands().setConfig("appendonly", "yes");
            return true;
        });
        await().until(() -> "0"
                .equals(redis.ask(connection -> connection.serverCommands().info("persistence"))
                        .getProperty("aof_rewrite_in_progress")));

        cause(1, "", "restart Redis, then this node", "the other nodes have a leader, delete", "restore a backup");
        if (knownToBeDurable) {
            restartRedis();
        } else {
            app(1).set("recovery.restore-from", backup).set("storage.redis.key-prefix=restored");
        }
        app(1).start("");

        assertOneCluster();
    }

    @Test
    void memberLosesItsLastWrites() {
        createCluster(MEMBER, 1, 2, 3);

        cause(
                () -> loseLastWrites(3),
                "holds less than Redis had acknowledged",
                "If other nodes have kept their data, start the node again");
        app(3).start("");

        assertOneCluster();
    }

    @Test
    void allMembersLoseTheirLastWrites() throws IOException {
        createCluster(MEMBER, 1, 2, 3);
        Path backup = app(1).backUp();

        cause(
                () -> loseLastWrites(1, 2, 3),
                "holds less than Redis had acknowledged",
                "restore a backup, with a new omnipaxos.storage.redis.key-prefix on all nodes");
        await().until(() ->
                running().stream().allMatch(machine -> machine.status().failure() != null));
        app(1).set("recovery.restore-from", backup);
        start("storage.redis.key-prefix=restored", 1, 2, 3);

        assertOneCluster();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void libraryIsMissing(boolean storedInRedis) {
        createCluster(storedInRedis ? "" : "-storage.type", 1);

        cause(
                () -> startWithoutLibrary("storage.type=redis"),
                "Add org.springframework.boot:spring-boot-starter-data-redis",
                "remove omnipaxos.storage.type if the log was never stored in Redis");
        if (storedInRedis) {
            app(1).start("");
        } else {
            startWithoutLibrary("-storage.type");
        }

        assertOneCluster();
    }

    @Test
    void keyPrefixIsInvalid() {
        createCluster("", 1);

        cause(1, "storage.redis.key-prefix=shop/log", "must be 1 to 100 characters", "keep the former prefix");
        app(1).start("storage.redis.key-prefix=log");

        assertOneCluster();
    }

    private void startWithoutLibrary(String changes) {
        ClassLoader complete =
                ClassUtils.overrideThreadContextClassLoader(new FilteredClassLoader("org.springframework.data.redis"));
        try {
            app(1).start(changes);
        } finally {
            Thread.currentThread().setContextClassLoader(complete);
        }
    }

    /** Puts older keys in place at once, as a failover to a lagging replica does. */
    private void loseLastWrites(int... pids) {
        List<String> keys = Arrays.stream(pids)
                .mapToObj(pid -> keys("omnipaxos:" + pid))
                .flatMap(Set::stream)
                .toList();
        template.execute(
                RedisScript.of("for _, key in ipairs(KEYS) do redis.call('COPY', key, 'old:' .. key) end"), keys);
        assertOneCluster();
        template.execute(
                RedisScript.of("for _, key in ipairs(KEYS) do redis.call('RENAME', 'old:' .. key, key) end"), keys);
    }

    private void restartRedis() throws Exception {
        redis.kill();
        redis.start();
    }

    private Set<String> keys(String node) {
        return template.keys("log:{" + node + "}:*");
    }

    private void rename(String from, String to) {
        keys(from).forEach(key -> template.rename(key, key.replace(from, to)));
    }
}
