package io.omnipaxos.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.internal.node.apply.FeatureLevelAware;
import io.omnipaxos.internal.node.apply.Journal;
import io.omnipaxos.internal.node.apply.Service;
import io.omnipaxos.internal.node.apply.Services;
import io.omnipaxos.internal.node.runtime.NodeEnvironment;
import io.omnipaxos.leadership.LeadershipListener;
import io.omnipaxos.leadership.Tenure;
import io.omnipaxos.log.Command;
import io.omnipaxos.statemachine.StateMachine;
import io.omnipaxos.storage.memory.MemoryStorage;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node on real threads, because the simulator applies the entries of one write in a single step. */
@Tag("component")
class NewClusterLevelTest {

    private final CompletableFuture<Tenure> elected = new CompletableFuture<Tenure>().orTimeout(60, TimeUnit.SECONDS);

    @Test
    void aLeaderThatHasNotAppliedItsFirstLevelYetDoesNotWriteItAgain() {
        LeadershipListener listener = new LeadershipListener() {
            @Override
            public void elected(Tenure tenure) {
                elected.complete(tenure);
            }
        };
        try (OmniPaxosNode node = new OmniPaxosNode(
                NodeSettings.defaults("test", 1, ClusterConfiguration.majority(1, List.of(1L))).toBuilder()
                        // A lease that outlasts a pause, because a second election would add an entry.
                        .ticks(Duration.ofMillis(50), 600, 5)
                        .lease(Duration.ofSeconds(20), 0.01)
                        .build(),
                MemoryStorage::new,
                new InMemoryNetwork().transportOf(1),
                listener,
                List.of(),
                NodeEnvironment.of(Host.machine()),
                ElectionAlgorithm.BALLOT,
                new Services(new Journal(1, 1), List.of(new SlowToRise()), null))) {
            node.start();
            node.stand();
            elected.join();

            assertThat(node.append(Journal.bytes("command")).join().index())
                    .as("after the leadership entry and the level")
                    .isEqualTo(3);
            assertThat(node.featureLevel()).isEqualTo(2);
        }
    }

    /** Holds the applying thread in the entry with the level until the node leads. */
    private final class SlowToRise implements Service, StateMachine, FeatureLevelAware {

        @Override
        public void setFeatureLevel(int level) {
            if (level == supportedLevel()) {
                elected.join();
            }
        }

        @Override
        public int id() {
            return 2;
        }

        @Override
        public StateMachine start() {
            return this;
        }

        @Override
        public byte[] apply(long index, Command command) {
            return new byte[0];
        }

        @Override
        public Snapshot snapshot() {
            return target -> {};
        }

        @Override
        public void restore(InputStream source) {}
    }
}
