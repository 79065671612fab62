package io.omnipaxos.replica;

import static io.omnipaxos.replica.ReplicaFixture.HEARTBEAT_TICKS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnipaxos.effect.Notice;
import io.omnipaxos.internal.protocol.identity.DivergedException;
import io.omnipaxos.log.Fingerprint;
import io.omnipaxos.message.LearningMessage.Fingerprints;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a node does when others have applied something else: node 1 of three. */
class ComparisonTest {

    private final ReplicaFixture node = ReplicaFixture.of(1, 3).start();

    @Test
    void itTellsTheOthersWhatItApplied() {
        apply(256, 0xa, 0xb);
        node.ticks(HEARTBEAT_TICKS);

        Fingerprints told = new Fingerprints(List.of(new Fingerprint(256, 0xa, 0xb)));
        assertThat(node.sentTo(2, Fingerprints.class)).containsExactly(told);
        assertThat(node.sentTo(3, Fingerprints.class)).containsExactly(told);
    }

    @Test
    void itStopsIfMostMembersDifferAndNamesTheIndexAndBothSides() {
        apply(256, 0xa, 0xb);
        hear(2, 256, 0xc, 0xb);

        assertThatThrownBy(() -> hear(3, 256, 0xc, 0xb))
                .isInstanceOf(DivergedException.class)
                .hasMessageContaining("index 256")
                .hasMessageContaining("node 1 has applied a/b")
                .hasMessageContaining("nodes [2, 3] c/b");
    }

    @Test
    void itAlsoStopsIfItGetsThereLast() {
        hear(2, 256, 0xa, 0xc);
        hear(3, 256, 0xa, 0xc);

        assertThatThrownBy(() -> apply(256, 0xa, 0xb)).isInstanceOf(DivergedException.class);
    }

    @Test
    void itGoesOnAndSaysSoOnceIfOnlyOneDiffers() {
        apply(256, 0xa, 0xb);
        hear(2, 256, 0xa, 0xb);
        hear(3, 256, 0xa, 0xd);
        apply(512, 0xe, 0xb);
        hear(3, 512, 0xe, 0xd);

        assertThat(node.notices(Notice.Difference.class))
                .singleElement()
                .extracting(Notice.Difference::what)
                .asString()
                .contains("index 256", "a/b", "node [3] a/d");
    }

    @Test
    void whatANodeDidNotSeeIsNotCompared() {
        apply(256, 0, 0xb);
        hear(2, 256, 0xa, 0xb);
        hear(3, 256, 0xa, 0);

        assertThat(node.notices(Notice.Difference.class)).isEmpty();
    }

    @Test
    void twoThatDifferFromOneAnotherProveNothing() {
        apply(256, 0xa, 0xb);
        hear(2, 256, 0xa, 0xc);
        hear(3, 256, 0xa, 0xd);

        assertThat(node.notices(Notice.Difference.class)).hasSize(1);
    }

    private void apply(long index, long entries, long state) {
        node.step(new Input.Compared(new Fingerprint(index, entries, state), node.now()));
    }

    private void hear(long from, long index, long entries, long state) {
        node.receive(from, new Fingerprints(List.of(new Fingerprint(index, entries, state))));
    }
}
