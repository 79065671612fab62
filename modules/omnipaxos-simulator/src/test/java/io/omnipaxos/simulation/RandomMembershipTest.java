package io.omnipaxos.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.QuietNodes;
import io.omnipaxos.Share;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Random rollouts of edited peers. More with {@code -Dseeds=…}, others with {@code -Dfrom=…}. */
@QuietNodes
@Tag("seeded")
@Tag("share")
class RandomMembershipTest {

    @Test
    void onlyCorrectRolloutsChangeTheMembership() {
        long seeds = Share.of(400);

        assertThat(MembershipSimulation.run(Share.from(0), seeds, 1)).isGreaterThanOrEqualTo(seeds);
    }
}
