package io.omnipaxos.spring.scheduling;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.service.job.PassedTimes;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("component")
class PausedPeriodTests {

    @Test
    void periodsOfAPauseAreNotMissedIfItEndsWithoutALeader() {
        SimulatedCluster cluster = new SimulatedCluster("2027-01-01T00:00:00Z", Duration.ofSeconds(1));
        SimulatedNode node = cluster.node().fixedRate(Duration.ofSeconds(10), Duration.ZERO);
        cluster.elect(node);
        cluster.pass("3s");
        node.jobs.pause(SimulatedCluster.JOB).join();
        cluster.loseLeader();
        cluster.pass("45s");

        node.jobs.resume(SimulatedCluster.JOB).join();
        cluster.elect(node);
        cluster.pass("2s");

        assertThat(cluster.record().passedTimes())
                .extracting(PassedTimes::reason)
                .containsOnly(PassedTimes.Reason.PAUSED);
    }
}
