package io.omnipaxos.internal.autoconfigure.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.fixtures.FreePorts;
import io.omnipaxos.internal.integration.redis.TestRedis;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.util.FileSystemUtils;

/** Follows the advice about the most common mistakes. */
@Tag("long")
class FollowedAdviceTests extends AdviceScenarios {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            -pid                     | set omnipaxos.pid to a positive number unique | pid=3
            pid=0                    | write 1 or more                               | pid=3
            pid-from-hostname=true   | remove one of the two                         | -pid-from-hostname
            pid=4                    | restore the former pid                        | pid=3
            cluster-id=shop          | restore the former cluster id                 | -cluster-id
            -peers peers.0=@1 peers.1=@2 | each URL needs the pid of its node        | -peers peers.1=@1 peers.2=@2
            peers.1= peers.2=        | write the URLs                                | peers.1=@1 peers.2=@2
            peers.1=                 | write that of this node too                   | peers.1=@1
            peers.1=                 | or remove its entry                           | -peers.1
            -peers.1 peers.one=@1    | omnipaxos.peers.2                             | -peers.one peers.1=@1
            peers.01=@1              | is the same pid as omnipaxos.peers.1          | -peers.01
            -peers peers=@1,@2       | write the URL of each node after its pid      | -peers peers.1=@1 peers.2=@2
            join=@1                  | omnipaxos.join alone on a node that joins     | -peers
            -peers -pid join=@1      | but this node joins a cluster                 | pid=3
            -peers single-node=false | omnipaxos.peers or omnipaxos.join             | peers.1=@1 peers.2=@2
            -peers                   | set omnipaxos.peers, and keep the files       | peers.1=@1 peers.2=@2
            peers.1=@2 peers.2=@1    | compare pid and peers                         | peers.1=@1 peers.2=@2
            storage.type=redis       | if the log was never stored in Redis          | -storage.type
            recovery.survivor=3-00000000 | Remove the setting if the recovery is     | -recovery
            recovery.restore-from=a  | Remove the setting if the restore is complete | -recovery
            """)
    void memberRestartsWithAMistake(String mistake, String advice, String fix) {
        createCluster(MEMBER, 1, 2, 3);

        cause(3, mistake, advice);
        app(3).start(fix);

        assertOneCluster();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            cluster-size=three | to the number of members | cluster-size=3
            join=@1            | Remove omnipaxos.join    | -join
            pid=2              | Remove omnipaxos.pid     | -pid
            peers.4=@3         | Remove omnipaxos.peers   | -peers
            peer-url-pattern=http://app-{n}   | {ordinal} if they start at 0 | peer-url-pattern=http://app-{ordinal}
            peer-url-pattern=http://app-{pid} | or the peer-url-pattern      | -peer-url-pattern
            """)
    void podRestartsWithAMistake(String mistake, String advice, String fix) {
        createCluster("cluster-size=3", 0, 1, 2);

        cause(2, mistake, advice);
        app(2).start(fix);

        assertOneCluster();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            peers.4=@4              | Configure the same omnipaxos.peers                 | -peers.4
            recovery.restore-from=a | To join a running cluster, remove omnipaxos.recovery | -recovery
            """)
    void lastMemberStartsWithAMistake(String mistake, String advice, String fix) {
        createCluster(MEMBER, 1, 2);

        cause(3, MEMBER + mistake, advice);
        app(3).start(fix);

        assertOneCluster();
    }

    @ParameterizedTest
    @CsvSource({
        "pid=4, 'If those are all members, correct the pid', pid=3",
        "cluster-id=shop, compare cluster-id, -cluster-id"
    })
    void directoryWasCreatedWithAMistake(String mistake, String advice, String fix) {
        createCluster(MEMBER, 1, 2);

        cause(3, MEMBER + mistake, advice);
        cause(3, fix, "use an empty directory");
        app(3).wipe().start("");

        assertOneCluster();
    }

    @ParameterizedTest
    @CsvSource({
        "'', 3, 'has ordinals.start, set it to 0', 0",
        "peer-url-pattern=http://app-{pid}, 0, Name each host as in its URL, 3"
    })
    void hostsAreNumberedDifferently(String pattern, int refused, String advice, int renamed) {
        String properties = "cluster-size=3 " + pattern;
        createCluster(properties, 1, 2);

        cause(refused, properties, advice, "Only if the cluster has no data to keep");
        app(renamed).start(properties);

        assertOneCluster();
    }

    @Test
    void statefulSetIsScaledWithoutItsSize() {
        createCluster("cluster-size=2", 0, 1);
        assertThat(output.getAll()).contains("Add a third node");

        cause(2, "cluster-size=2", "raise omnipaxos.cluster-size and omnipaxos.configuration-id on all nodes");
        start("cluster-size=3 configuration-id=2", 2, 1, 0);

        assertOneCluster();
    }

    @Test
    void podWithTheDefaultIdGrows() {
        createCluster(SECRET + "cluster-size=1 cluster-id=omnipaxos", 0);

        cause(
                0,
                "cluster-size=3 -cluster-id",
                "Set omnipaxos.cluster-id=omnipaxos, so",
                "Set omnipaxos.cluster-id=omnipaxos on all pods");
        start(SECRET + "cluster-size=3 cluster-id=omnipaxos", 0, 1, 2);

        assertOneCluster();
    }

    @Test
    void peerPortIsMissingOrTaken() {
        createCluster(MEMBER, 1, 2, 3);
        String taken = app(1).bean(Environment.class).getRequiredProperty("omnipaxos.transport.port");
        int free = FreePorts.one();

        cause(3, "-transport.port", "to a port for peers, and name that port");
        cause(3, "transport.port=" + taken, "to a free port and name that port");
        app(3).set("transport.port", free);
        start("peers.3=http://127.0.0.1:" + free, 3, 2, 1);

        assertOneCluster();
    }

    @Test
    void variableOfAPeerIsMisspelt() {
        createCluster(MEMBER, 1, 2);

        TestPropertyValues.of("OMNIPAXOS_PEER_1=http://127.0.0.1")
                .applyToSystemProperties(
                        () -> cause(3, "pid=3", "Name each peer by its pid", "only if a single instance runs"));
        app(3).start(MEMBER);

        assertOneCluster();
    }

    @Test
    void secondCopyInADirectoryGetsPeers() {
        createCluster("", 1);
        app(2).useDirectory(app(1).directory);

        cause(2, "", "the same omnipaxos.peers", "omnipaxos.mode=database", "Only if this is another application");
        app(2).useDirectory(app(2).directory);
        start(MEMBER, 1, 2, 3);

        assertOneCluster();
    }

    @Test
    void secondCopyInADirectoryMovesToTheDatabase() throws IOException {
        createCluster("", 1);
        app(2).useDirectory(app(1).directory);

        cause(2, "", "omnipaxos.mode=database on all, and move the data with a backup");
        app(1).set("recovery.restore-from", app(1).backUp());
        start(inDatabase, 1, 2);

        assertOneCluster();
    }

    @Test
    void secondCopyInRedisGetsPeers(@TempDir Path files) {
        try (TestRedis redis = TestRedis.durable(files)) {
            String inRedis =
                    "storage.type=redis spring.autoconfigure.exclude= spring.data.redis.host=127.0.0.1 spring.data.redis.port="
                            + redis.port();
            createCluster(inRedis, 1);

            cause(2, inRedis, "set the same omnipaxos.peers on all", "Only if this is another application");
            start(MEMBER + inRedis, 1, 2, 3);

            assertOneCluster();
            stopAll();
        }
    }

    @Test
    void replicasRanWithoutPeers() {
        createCluster("pid=1", 1);

        cause(2, "pid=2", "SINGLE-NODE CLUSTER", "Set omnipaxos.peers");
        await().until(() -> app(2).status().leader() != null);
        app(1).start(MEMBER);
        cause(2, MEMBER, "Choose the one to keep", "start them empty", "omnipaxos.bootstrap=never");
        app(2).wipe();
        start(MEMBER + "bootstrap=never", 2, 3);

        assertOneCluster();
    }

    @ParameterizedTest
    @CsvSource({"true, ''", "false, ''", "true, " + SECRET})
    void machineIsCloned(boolean withDirectory, String secret) throws IOException {
        createCluster(MEMBER + secret, 1, 2, 3);
        if (withDirectory) {
            FileSystemUtils.copyRecursively(app(1).stop().directory, app(4).directory);
            app(1).start("");
            assertOneCluster();
        }

        cause(4, MEMBER + secret + " pid=1", "two processes run with the same pid 1. Stop the duplicate");
        // An empty clone may never receive a message, and then waits as at a first start.
        await().untilAsserted(() -> assertThat(sinceMistake())
                .containsPattern("Node 1 has no leader. (A quorum responds|In a new cluster)"));
        assertThat(sinceMistake()).doesNotContain("omnipaxos.recovery", "Start it with release");
        app(4).stop();

        assertOneCluster();
    }

    @Test
    void filesMoveOutOfTheTemporaryDirectory() throws IOException {
        createCluster("", 1);

        cause(1, "", "stop the node, move the files");
        app(1).stop()
                .useDirectory(Files.move(app(1).directory, app(2).directory))
                .start("");

        assertOneCluster();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void podsGetVolumesOneAtATime() throws IOException {
        Path memory = Files.createTempDirectory(Path.of("/dev/shm"), "pods");
        try {
            machines.forEach(pod -> pod.useDirectory(memory.resolve(pod.directory.getFileName())));
            createCluster("cluster-size=3 spring.main.cloud-platform=kubernetes", 0, 1, 2);

            for (Machine pod : running()) {
                pod.useDirectory(pod.directory).start("");
                assertOneCluster();
            }
        } finally {
            stopAll();
            FileSystemUtils.deleteRecursively(memory);
        }
    }

    @ParameterizedTest
    @CsvSource({"diverged.txt, Move the directory away", "segment, 'the other nodes have a leader, delete'"})
    void storageIsDamaged(String file, String advice) throws IOException {
        createCluster(MEMBER, 1, 2, 3);
        try (Stream<Path> files = Files.list(app(3).stop().directory)) {
            Path damaged = files.filter(path -> path.toString().endsWith(file))
                    .findFirst()
                    .orElse(app(3).directory.resolve(file));
            Files.writeString(damaged, "damage".repeat(1000));
        }

        cause(3, "", advice);
        app(3).wipe().start("");

        assertOneCluster();
    }

    @ParameterizedTest
    @CsvSource({"false, Mount this node's volume", "true, 'mount it, or let this process write'"})
    void volumeIsNotMounted(boolean unusable, String advice) throws IOException {
        createCluster("", 1);
        Files.move(app(1).stop().directory, app(2).directory);
        if (unusable) {
            Files.createFile(app(1).directory);
        }

        cause(1, "bootstrap=never", advice);
        Files.move(app(2).directory, app(1).wipe().directory);
        app(1).start("");

        assertOneCluster();
    }

    @Test
    void mostNodesAreDown() {
        createCluster(MEMBER, 1, 2, 3);
        stopAll();

        cause(1, "", "start any that are down", "If the quorum is lost permanently");
        start("", 2, 3);

        assertOneCluster();
    }

    @Test
    void mostDisksAreLostAndOneReturnsAfterTheRecovery() throws IOException {
        createCluster(MEMBER, 1, 2, 3);
        String survivor = "recovery.survivor=" + app(1).status().cluster().survivorId();
        stopAll();
        Files.move(app(3).directory, app(4).directory);
        app(2).wipe();
        start("", 1, 2);

        cause(3, "", "as advised by a node that kept its storage");
        await().untilAsserted(
                        () -> assertThat(app(1).status().cluster().advice()).endsWith(survivor));
        app(1).start(survivor);
        assertOneCluster();

        Files.move(app(4).directory, app(3).wipe().directory);
        cause(3, "", "move its storage aside, and start it empty");
        app(3).wipe().start("");
        assertOneCluster();
    }

    @Test
    void allDisksAreLost() throws IOException {
        createCluster(MEMBER + "cluster-id=shop", 1, 2, 3);
        Path backup = app(1).backUp();
        machines.forEach(Machine::wipe);

        cause(2, "bootstrap=never", "If all data is lost, set omnipaxos.recovery.restore-from");
        app(1).set("recovery.restore-from", backup);
        cause(1, "-cluster-id", "set omnipaxos.cluster-id to the value of the backup");
        cause(1, "cluster-id=shop", "use an empty directory");
        app(1).wipe();
        cause(1, "", "Start them with the same peers");
        app(3).start("");

        assertOneCluster();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void applicationIsRenamed(boolean database) {
        createCluster((database ? inDatabase : "") + "spring.application.name=shop", 1);

        cause(
                1,
                "spring.application.name=store",
                "renamed, set omnipaxos.cluster-id=omnipaxos",
                "Only if it is another application");
        app(1).start("cluster-id=omnipaxos");

        assertOneCluster();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            test.database=false             | @Bean(defaultCandidate = false) @OmniPaxosDataSource | ''
            test.database=jdbc:h2:mem:wrong | If this cluster has run before, check the data source | ''
            database.table-prefix=shop_     | table-prefix=PUBLIC.OMNIPAXOS_       | database.table-prefix=PUBLIC.OMNIPAXOS_
            cluster-id=shop                 | Set omnipaxos.cluster-id=omnipaxos | -cluster-id
            recovery.restore-from=a         | Remove the setting if the restore is complete | -recovery
            """)
    void replicaStartsWithAMistake(String mistake, String advice, String fix) {
        createCluster(inDatabase, 1);

        cause(2, inDatabase + "database.initialize-schema=never " + mistake, advice);
        app(2).start(inDatabase + fix);

        assertOneCluster();
    }

    @Test
    void rowsAreCorrupt() throws IOException {
        createCluster(inDatabase, 1);
        Path backup = app(1).backUp();
        stopAll();
        JdbcTemplate jdbc = new JdbcTemplate(new DriverManagerDataSource(url));
        jdbc.update("UPDATE omnipaxos_log SET row_checksum = 0");

        cause(1, "", "delete the cluster's rows from all its tables, and restore a backup");
        stopAll();
        Stream.of("cluster", "log", "session", "snapshot", "ticket")
                .forEach(table -> jdbc.update("DELETE FROM omnipaxos_" + table));
        app(1).set("recovery.restore-from", backup).start("");

        assertOneCluster();
    }
}
