package io.omnipaxos.internal.log.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RehearsalTest {

    @Test
    void leadershipIsHandedOverAgainAndAgain() {
        Rehearsal rehearsal = new Rehearsal();

        rehearsal.run();

        assertThat(rehearsal.leaderships()).isGreaterThanOrEqualTo(20);
    }
}
