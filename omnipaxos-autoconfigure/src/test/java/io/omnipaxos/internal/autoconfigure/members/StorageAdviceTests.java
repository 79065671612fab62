package io.omnipaxos.internal.autoconfigure.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.effect.SnapshotPart;
import io.omnipaxos.internal.spring.node.RestartableNode;
import io.omnipaxos.spring.node.StorageFactory;
import io.omnipaxos.statemachine.StateMachine;
import io.omnipaxos.storage.Storage;
import io.omnipaxos.storage.StorageException;
import io.omnipaxos.storage.file.FileStorage;
import io.omnipaxos.storage.file.FileStorageSettings;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.util.FileSystemUtils;

/** Follows the advice about directories and restores. */
@Tag("long")
class StorageAdviceTests extends AdviceScenarios {

    @Test
    void directoryOfASingleNodeIsCopiedToItsNewPeers() throws IOException {
        createCluster("", 1);
        stopAll();

        for (int copy : List.of(2, 3)) {
            FileSystemUtils.copyRecursively(app(1).directory, app(copy).directory);
            cause(
                    copy,
                    MEMBER,
                    "move the copy aside",
                    "omnipaxos.bootstrap=never",
                    "restore the former pid",
                    "only if no other node then has pid 1");
            app(copy).wipe().start("bootstrap=never");
        }
        app(1).start(MEMBER);

        assertOneCluster();
    }

    @Test
    void directoriesAreSwapped() {
        createCluster(MEMBER, 1, 2, 3);
        stopAll();
        app(2).useDirectory(app(3).directory);
        app(3).useDirectory(app(2).directory);

        for (int swapped : List.of(2, 3)) {
            cause(swapped, "", "swapped, give each node its own", "restore the former pid");
        }
        machines.forEach(machine -> machine.useDirectory(machine.directory));
        start("", 1, 2, 3);

        assertOneCluster();
    }

    @Test
    void directoryIsCopiedFromAnotherCluster() throws IOException {
        createCluster("pid=3 cluster-id=staging", 4);
        FileSystemUtils.copyRecursively(app(4).stop().directory, app(3).directory);
        createCluster(MEMBER, 1, 2);

        cause(3, MEMBER, "move the copy aside", "restore the former cluster id", "only if no other node");
        app(3).wipe().start("");

        assertOneCluster();
    }

    @ParameterizedTest
    @CsvSource({"$DATA/log, or the whole path", "${UNSET_DATA}/log, write the whole path", "classpath:log, write a path"
    })
    void directoryIsNotAPath(String written, String advice) {
        createCluster("", 1);

        cause(1, "storage.directory=" + written, advice);
        app(1).useDirectory(app(1).directory).start("");

        assertOneCluster();
    }

    @Test
    void mostVolumesAreNotMounted() {
        createCluster(MEMBER, 1, 2, 3);
        stopAll();
        app(2).useDirectory(app(0).directory);
        app(3).useDirectory(app(4).directory);
        start("bootstrap=never", 1, 2);

        cause(3, "bootstrap=never", "Check that all nodes have their volumes");
        for (Machine machine : List.of(app(2), app(3))) {
            machine.useDirectory(machine.directory).start("");
        }

        assertOneCluster();
    }

    @Test
    void restoreIsInterrupted() throws IOException {
        createCluster("", 1);
        Path backup = app(1).backUp();
        app(1).wipe().set("recovery.restore-from", backup);
        cause(() -> startWithFullDisk(1), "No space left");

        cause(1, "-recovery", "with the same omnipaxos.recovery.restore-from again");
        app(1).set("recovery.restore-from", backup).start("");

        assertOneCluster();
    }

    @Test
    void tokensOfTheBackupAreAheadOfTheClock() throws IOException {
        createCluster("", 1);
        app(1).set("recovery.restore-from", app(1).backUp()).wipe().start("recovery.minimum-token=8000000000000000");
        assertOneCluster();
        app(1).set("recovery.restore-from", app(1).backUp()).wipe();

        cause(1, "-recovery.minimum-token", "set omnipaxos.recovery.minimum-token above every token");
        app(1).start("recovery.minimum-token=8100000000000000");

        assertOneCluster();
    }

    @Test
    void restoreWaitsForTheLastNode() throws IOException {
        createCluster("", 1);
        app(1).set("recovery.restore-from", app(1).backUp()).wipe().start(MEMBER);

        cause(2, MEMBER, "to restore a backup, which requires all of the nodes");
        app(3).start(MEMBER);

        assertOneCluster();
    }

    @Test
    void twoNodesDiffer() {
        for (int number : List.of(1, 2)) {
            app(number).start("pid=# peers.1=@1 peers.2=@2", withFingerprint(number));
        }
        await().ignoreExceptions().untilAsserted(() -> app(1).orders().put("first", "paid"));
        await().untilAsserted(() -> {
            for (int i = 0; i < 100; i++) {
                var unused = app(1).bean(RestartableNode.class).append(new byte[1]);
            }
            assertThat(output.getAll())
                    .containsSubsequence("Nodes differ", "move its storage away", "follow the advice");
        });
        String survivor = "recovery.survivor=" + app(1).status().cluster().survivorId();

        cause(() -> app(2).wipe().start("", withFingerprint(1)), survivor);
        app(1).start(survivor, withFingerprint(1));

        assertOneCluster();
    }

    @Test
    void restoreSettingRemainsWhileTheNodesWithDataAreDown() throws IOException {
        createCluster(MEMBER, 1, 2, 3);
        app(1).set("recovery.restore-from", app(1).backUp());
        await().ignoreExceptions().untilAsserted(() -> app(1).orders().put("second", "paid"));
        stopAll();
        app(1).wipe();

        cause(1, "", "before restoring the backup", "Start them", "only if the backup is to replace its data");
        start("", 2, 3);

        assertOneCluster();
        await().ignoreExceptions()
                .untilAsserted(() -> assertThat(app(1).orders().get("second")).contains("paid"));
    }

    @Test
    void restoredStateHasNotReachedTheOthers() throws IOException {
        restoreOnlyOnFirstNode();

        cause(1, "", "The state is restored", "start the others", "only if it predates");
        start("", 2, 3);

        assertOneCluster();
    }

    @Test
    void othersHaveContinuedWithTheRestoredState() throws IOException {
        restoreOnlyOnFirstNode();
        // The copy stands for a node that stopped before it accepted the first entry.
        FileSystemUtils.copyRecursively(app(1).directory, app(4).directory);
        start("", 1, 2, 3);
        assertOneCluster();
        app(1).stop().useDirectory(app(4).directory);
        await().ignoreExceptions().untilAsserted(() -> app(2).orders().put("second", "paid"));
        stopAll();

        cause(1, "", "The state is restored", "start the others", "only if it predates");
        start("", 2, 3);

        assertOneCluster();
        await().ignoreExceptions()
                .untilAsserted(() -> assertThat(app(1).orders().get("second")).contains("paid"));
    }

    @Test
    void onlyNodeWithTheRestoredStateLosesItsDisk() throws IOException {
        restoreOnlyOnFirstNode();
        app(1).wipe();

        cause(
                2,
                "",
                "Waiting for the restored state",
                "If no node has it any more, move the storage of all nodes aside");
        machines.forEach(Machine::wipe);
        start("", 1, 2, 3);

        assertOneCluster();
    }

    private void restoreOnlyOnFirstNode() throws IOException {
        createCluster("", 1);
        machines.forEach(machine -> machine.set(MEMBER));
        app(1).set("recovery.restore-from", app(1).backUp()).wipe();
        app(1).start("");
        for (int pid : List.of(2, 3)) {
            app(pid).set("bootstrap=never");
            startWithFullDisk(pid);
        }
        await().until(() -> app(2).status().failure() != null);
        stopAll();
    }

    private void startWithFullDisk(int pid) {
        StorageFactory full = () -> storageWithoutRoomForSnapshots(pid);
        app(pid).start("", context -> context.registerBean(StorageFactory.class, () -> full));
    }

    private ApplicationContextInitializer<GenericApplicationContext> withFingerprint(long fingerprint) {
        StateMachine machine = (StateMachine) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {StateMachine.class},
                (proxy, method, arguments) -> method.getName().equals("fingerprint")
                        ? fingerprint
                        : method.invoke(StateMachine.NONE, arguments));
        return context -> context.registerBean(StateMachine.class, () -> machine);
    }

    private Storage storageWithoutRoomForSnapshots(int pid) {
        Storage files = FileStorage.open(FileStorageSettings.of(app(pid).directory, "omnipaxos", pid));
        return (Storage) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Storage.class}, (proxy, method, arguments) -> {
                    if (arguments != null && arguments[0] instanceof SnapshotPart) {
                        throw new StorageException("No space left");
                    }
                    return method.invoke(files, arguments);
                });
    }
}
