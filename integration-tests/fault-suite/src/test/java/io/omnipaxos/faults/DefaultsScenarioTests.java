package io.omnipaxos.faults;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.omnipaxos.fixtures.PostgresServer;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Tag("long")
@Isolated("Beside another cluster, the default lease of embedded mode could run out without a fault")
class DefaultsScenarioTests {

    @Test
    void defaultClusterSurvivesEachFault() throws IOException {
        assumeTrue(new PostgresServer().isInstalled(), "PostgreSQL is not installed");
        String plan = "pause:600ms,pause:2s,follower-pause:1s,cut-off:1s,outage:8s,pause:13s,burst,empty-disk,kill";

        new FaultSuite(Settings.of(Map.of("target", "embedded", "seed", "14", "work", "defaults", "plan", plan))).run();
    }
}
