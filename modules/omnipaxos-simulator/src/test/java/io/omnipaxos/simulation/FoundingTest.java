package io.omnipaxos.simulation;

import static io.omnipaxos.internal.node.apply.Journal.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.QuietNodes;
import io.omnipaxos.Share;
import io.omnipaxos.message.LearningMessage.Announcement;
import io.omnipaxos.message.ReplicationMessage.Prepare;
import io.omnipaxos.node.BootstrapSettings;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.Future;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Every leader of a new cluster has the newest feature level, and can therefore record its first run. */
@QuietNodes
@Tag("component")
class FoundingTest {

    private static final int NEWEST = 3;
    private static final int RECORDS = 2;

    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    @Tag("share")
    @Tag("seeded")
    void foundingUnderFaults(int nodes) {
        Share.forEachSeed(Share.of(400), seed -> new Founding(seed, nodes).run());
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    @Tag("share")
    @Tag("seeded")
    void emptyNodesCreateNoClusterWhileAMemberIsSilent(int nodes) {
        Share.forEachSeed(Share.of(200), seed -> {
            Random random = new Random(new SplittableRandom(seed).nextLong());
            List<Long> members =
                    new ArrayList<>(LongStream.rangeClosed(1, nodes).boxed().toList());
            MixedCluster cluster = new MixedCluster(seed, members);
            cluster.bootstrap = BootstrapSettings.DEFAULT;
            List<Long> leaders = new ArrayList<>();
            cluster.elected = node -> leaders.add(node.status().pid());
            Collections.shuffle(members, random);
            for (long pid : members) {
                assertThat(leaders)
                        .as("leaders before all members have started")
                        .isEmpty();
                cluster.start(pid, NEWEST, null);
                cluster.run(random.nextInt(8000));
            }
            cluster.run(5000);
            assertThat(leaders).isNotEmpty();

            members.forEach(cluster::kill);
            leaders.clear();
            Collections.shuffle(members, random);
            List<Long> emptied = members.subList(1 + random.nextInt(nodes / 2), nodes);
            cluster.loseMessages(0.1 * random.nextInt(3));
            for (long pid : emptied) {
                cluster.loseDisk(pid);
                cluster.start(pid, NEWEST, null);
                cluster.run(random.nextInt(3000));
            }
            cluster.run(15_000);

            assertThat(leaders).as("leaders of a second cluster").isEmpty();
            assertThat(cluster.node(emptied.get(0)).clusterStatus().advice())
                    .containsPattern("nodes \\[.*" + members.get(0) + ".*] belong to an existing cluster");
        });
    }

    @Test
    void memberThatFailsBeforeItsAnnouncementDoesNotLowerTheLevel() {
        MixedCluster cluster = new MixedCluster(1);
        cluster.isLost = sent -> sent.from() == 3 && sent.message() instanceof Announcement;
        cluster.start(1, NEWEST, null);
        cluster.start(3, NEWEST, null);
        cluster.run(20);
        cluster.kill(3);

        cluster.start(2, NEWEST, null);
        cluster.run(10_000);

        assertThat(cluster.levels()).containsOnly(NEWEST);
    }

    /** A bare quorum starts and stays. The other members start with it, fail at their start, or come after the first run. */
    private static final class Founding {

        private final Random random;
        private final MixedCluster cluster;
        private final List<Long> members;
        private final List<Long> quorum;
        private final List<Long> absent = new ArrayList<>();
        private final List<Integer> levelsOfLeaders = new ArrayList<>();
        private boolean campaigned;

        Founding(long seed, int nodes) {
            random = new Random(new SplittableRandom(seed).nextLong());
            members = new ArrayList<>(LongStream.rangeClosed(1, nodes).boxed().toList());
            cluster = new MixedCluster(seed, members);
            Collections.shuffle(members, random);
            quorum = List.copyOf(members.subList(0, nodes / 2 + 1));
            Collections.shuffle(members, random);

            cluster.elected = node -> {
                levelsOfLeaders.add(node.featureLevel());
                Future<?> unused = node.append(RECORDS, bytes("run"));
            };
            cluster.isLost = sent -> {
                campaigned |= sent.message() instanceof Prepare;
                return false;
            };
        }

        void run() {
            cluster.loseMessages(0.1 * random.nextInt(3));
            members.forEach(this::startWithFault);
            for (int restarts = random.nextInt(4); restarts > 0; restarts--) {
                restartDuringElection();
            }
            cluster.run(2000);
            cluster.loseMessages(0);
            cluster.run(10_000);
            assertRecorded(quorum);

            absent.forEach(this::start);
            cluster.run(5000);
            assertRecorded(members);
        }

        private void startWithFault(long pid) {
            cluster.run(random.nextInt(4) == 0 ? random.nextInt(3000) : random.nextInt(20));

            if (quorum.contains(pid) || random.nextInt(3) == 0) {
                start(pid);
                return;
            }
            absent.add(pid);
            if (random.nextBoolean()) {
                start(pid);
                cluster.runSteps(random.nextInt(30));
                cluster.kill(pid);
            }
        }

        private void restartDuringElection() {
            campaigned = false;
            for (int step = 0; step < 50_000 && !campaigned && levelsOfLeaders.isEmpty(); step++) {
                cluster.runSteps(1);
            }
            cluster.runSteps(random.nextInt(20 * members.size()));
            start(quorum.get(random.nextInt(quorum.size())));
        }

        private void start(long pid) {
            cluster.start(pid, NEWEST, null);
        }

        private void assertRecorded(List<Long> pids) {
            assertThat(levelsOfLeaders).as("the level at each election").containsOnly(NEWEST);
            assertThat(cluster.levels()).containsOnly(NEWEST);
            assertThat(pids)
                    .allSatisfy(pid -> assertThat(cluster.text(pid, RECORDS)).startsWith("run"));
        }
    }
}
