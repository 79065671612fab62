package io.omnipaxos.faults;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.omnipaxos.fixtures.PostgresServer;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("long")
@Tag("scenario")
class RetryScenarioTests {

    @ParameterizedTest
    @ValueSource(strings = {"embedded", "postgresql"})
    void jobWithRetriesCommitsEachNightOnceWithoutAnOperator(String target) throws IOException {
        assumeTrue(new PostgresServer().isInstalled(), "PostgreSQL is not installed");

        new FaultSuite(Settings.of(Map.of("target", target, "seed", "13", "work", "retries"))).run();
    }
}
