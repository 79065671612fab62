package io.omnipaxos.internal.log.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.message.LeaseMessage.LeaderHeartbeat;
import io.omnipaxos.node.NodeSettings;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LeaderDrainWaitTest {

    @ParameterizedTest
    @CsvSource({"false,349,false", "false,350,true", "true,10349,false", "true,10350,true"})
    void waitsForAHeartbeatAndThenForTheDrainWithinItsTimeout(boolean draining, long millis, boolean done) {
        NodeSettings settings = NodeSettings.defaults("test", 1, ClusterConfiguration.majority(1, List.of(1L, 2L, 3L)));
        LeaderDrainWait wait = new LeaderDrainWait(settings, Runnable::run);
        CompletableFuture<Void> drained = wait.begin(0);

        wait.tick(
                new LeaderHeartbeat(new Ballot(1, 1, 0, 2), 1, true, 1, 1, 1, 1, draining),
                Duration.ofMillis(millis).toNanos());

        assertThat(drained.isDone()).isEqualTo(done);
    }
}
