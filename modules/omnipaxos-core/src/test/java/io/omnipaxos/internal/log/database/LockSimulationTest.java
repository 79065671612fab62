package io.omnipaxos.internal.log.database;

import static org.assertj.core.api.Assertions.assertThatNoException;

import io.omnipaxos.QuietNodes;
import io.omnipaxos.Share;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs {@link LockSimulation}. More with {@code -Dseeds=…}, others with {@code -Dfrom=…}. */
@QuietNodes
class LockSimulationTest {

    @Test
    @Tag("share")
    @Tag("seeded")
    void randomScenariosAreSafeAndLeaveNothing() {
        assertThatNoException()
                .isThrownBy(() -> LockSimulation.run(Share.from(0), Share.of(600), Integer.getInteger("threads", 1)));
    }
}
