package io.omnipaxos.internal.node.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.log.Command;
import io.omnipaxos.log.Fingerprint;
import io.omnipaxos.log.LeadershipEntry;
import io.omnipaxos.log.LogEntry;
import io.omnipaxos.log.ProposalId;
import io.omnipaxos.statemachine.StateMachine;
import org.junit.jupiter.api.Test;

class FingerprintsTest {

    private static final int WINDOW = Fingerprints.WINDOW;

    @Test
    void nodesThatAppliedTheSameHaveTheSame() {
        assertThat(after(1, 3 * WINDOW, 0)).isEqualTo(after(1, 3 * WINDOW, 0));
    }

    @Test
    void oneOtherEntryIsSeenAtTheNextComparison() {
        assertThat(after(1, WINDOW, 17).agreesWith(after(1, WINDOW, 0))).isFalse();
    }

    @Test
    void whoBeginsInTheMiddleComparesEntriesFromTheNextWindowOn() {
        assertThat(after(17, WINDOW, 0).entries()).isZero();
        assertThat(after(17, 2 * WINDOW, 0)).isEqualTo(after(1, 2 * WINDOW, 0));
    }

    @Test
    void nodesCompareAtEachLeadershipAsWell() {
        Fingerprints fingerprints = new Fingerprints(new AppliedState(Services.of(StateMachine.NONE)));

        assertThat(fingerprints.applied(1, new LeadershipEntry(new Ballot(1, 1, 0, 1))))
                .isNotNull()
                .extracting(Fingerprint::entries)
                .isNotEqualTo(0L);
        assertThat(fingerprints.applied(2, command(2, 0))).isNull();
    }

    private static Fingerprint after(int first, int last, int changed) {
        Fingerprints fingerprints = new Fingerprints(new AppliedState(Services.of(StateMachine.NONE)));
        Fingerprint newest = null;
        for (int index = first; index <= last; index++) {
            Fingerprint reached = fingerprints.applied(index, command(index, changed));
            newest = reached == null ? newest : reached;
        }
        assertThat(newest).isNotNull();
        assertThat(newest.index()).isEqualTo(last);
        return newest;
    }

    private static LogEntry command(int index, int changed) {
        byte[] payload = new byte[index % 700];
        payload = payload.length == 0 ? new byte[1] : payload;
        payload[0] = (byte) (index == changed ? 1 : 0);
        return new Command(new ProposalId(1, 1, index), 1, 0, payload);
    }
}
