package io.omnipaxos.sample.demo;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.junit.jupiter.api.Test;

class FreePortsTests {

    @Test
    void portsAreDifferentAndBelowThoseOfOutgoingConnections() {
        assertThat(FreePorts.find(10))
                .hasSize(10)
                .doesNotHaveDuplicates()
                .allSatisfy(port -> assertThat(port).isBetween(20_000, 30_000));
    }

    @Test
    void reservedPortIsSkippedAlthoughNothingListensOnIt() {
        int firstChoice = new Random(1).nextInt(20_000, 30_000);

        FreePorts.reserve(firstChoice);

        assertThat(FreePorts.find(3, new Random(1))).hasSize(3).doesNotContain(firstChoice);
    }
}
