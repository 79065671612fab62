package io.omnipaxos.internal.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.effect.LogWrite;
import io.omnipaxos.log.Command;
import io.omnipaxos.node.AppendException;
import io.omnipaxos.node.AppendException.Outcome;
import java.util.List;
import org.junit.jupiter.api.Test;

class PendingAppendsTest {

    private static final long OWN_PID = 1;
    private static final Ballot OWN = new Ballot(1, 3, 0, OWN_PID);
    private static final long TIMEOUT = 1000;
    private static final long GRACE = 1200;

    private static final Ballot OTHER = new Ballot(1, 3, 0, 2);
    private static final Ballot NEXT = new Ballot(1, 4, 0, 3);
    private static final long RESEND = 100;
    private static final long SILENCE = 200;

    private final PendingAppends appends =
            new PendingAppends(OWN_PID, 7, 10, 1000, TIMEOUT, RESEND, SILENCE, GRACE, Runnable::run);

    @Test
    void whatTheLeaderRefusedWithoutALeaseIsProposedAgainUnderTheSameBallot() {
        Command command = appends.register(new byte[1], 0, 0).command();
        appends.proposed(command, OWN, 1);

        appends.refused(command.id(), false, false, 2);

        assertThat(appends.due(OWN, 3)).containsExactly(command);
    }

    @Test
    void whatIsInThisNodesLogNeedsOnlyPatience() {
        Command command = proposedTo(OTHER);

        appends.logged(new LogWrite(5, List.of(command)), 300);

        assertThat(appends.due(OTHER, 900)).isEmpty();
        assertThat(appends.due(NEXT, 900)).isEmpty();
    }

    @Test
    void whatIsCutOffTheLogIsProposedAgain() {
        Command command = proposedTo(OTHER);
        appends.logged(new LogWrite(5, List.of(command)), 10);

        appends.logged(new LogWrite(5, List.of()), 20);

        assertThat(appends.due(NEXT, RESEND)).containsExactly(command);
    }

    @Test
    void whatASnapshotWithoutItReplacedIsProposedAgain() {
        Command lost = proposedTo(OTHER);
        appends.logged(new LogWrite(5, List.of(lost)), 10);
        Command later = proposedTo(OTHER);
        appends.logged(new LogWrite(9, List.of(later)), 20);

        appends.restored(id -> false, 8);

        assertThat(appends.due(NEXT, RESEND)).containsExactly(lost);
    }

    @Test
    void whatIsReplacedByItselfStaysInTheLog() {
        Command command = proposedTo(OTHER);
        appends.logged(new LogWrite(5, List.of(command)), 10);

        appends.logged(new LogWrite(4, List.of(command)), 20);

        assertThat(appends.due(NEXT, 900)).isEmpty();
    }

    @Test
    void whatWasSentToAFormerLeaderIsProposedToTheNextAtOnce() {
        Command command = proposedTo(OTHER);

        assertThat(appends.due(OTHER, 1)).isEmpty();
        assertThat(appends.due(NEXT, 1)).containsExactly(command);
    }

    @Test
    void whatAnotherNodeRefusedIsProposedToTheNextLeaderAtOnceAndToTheSameOneLater() {
        Command command = proposedTo(OTHER);

        appends.refused(command.id(), false, true, 1);

        assertThat(appends.due(OTHER, RESEND - 1)).isEmpty();
        assertThat(appends.due(NEXT, 2)).containsExactly(command);
    }

    @Test
    void silenceMeansThatItWasLostAndEachTimeItLastsTwiceAsLong() {
        Command command = proposedTo(OTHER);

        assertThat(appends.due(OTHER, SILENCE - 1)).isEmpty();
        assertThat(appends.due(OTHER, SILENCE)).containsExactly(command);
        appends.proposed(command, OTHER, SILENCE);
        assertThat(appends.due(OTHER, 3 * SILENCE - 1)).isEmpty();
        assertThat(appends.due(OTHER, 3 * SILENCE)).containsExactly(command);
    }

    @Test
    void whereMessagesAreSlowSilenceLastsLonger() {
        appends.logged(new LogWrite(5, List.of(proposedTo(OTHER))), 2 * SILENCE);
        Command command = proposedTo(OTHER);

        assertThat(appends.due(OTHER, 6 * SILENCE - 1)).isEmpty();
        assertThat(appends.due(OTHER, 6 * SILENCE)).containsExactly(command);
    }

    @Test
    void whatWasSentOverABrokenConnectionIsProposedAgain() {
        Command command = proposedTo(OTHER);

        appends.reconnected(NEXT.pid());
        assertThat(appends.due(OTHER, RESEND)).isEmpty();

        appends.reconnected(OTHER.pid());
        assertThat(appends.due(OTHER, RESEND)).containsExactly(command);
    }

    @Test
    void whatALaterOneHasOvertakenWasLost() {
        Command command = proposedTo(OTHER);
        Command later = appends.register(new byte[1], 0, 0).command();
        appends.proposed(later, OTHER, 1);

        appends.logged(new LogWrite(5, List.of(later)), 2);

        assertThat(appends.due(OTHER, RESEND - 1)).isEmpty();
        assertThat(appends.due(OTHER, RESEND)).containsExactly(command);
    }

    private Command proposedTo(Ballot leader) {
        Command command = appends.register(new byte[1], 0, 0).command();
        appends.proposed(command, leader, 0);
        return command;
    }

    @Test
    void whoWaitsForALeaderToTheEndIsToldThatThereWasNone() {
        PendingAppends.Registered registered = appends.register(new byte[1], 0, 0);
        appends.proposed(registered.command(), null, 1);
        appends.refused(registered.command().id(), false, false, 2);

        appends.expire(TIMEOUT);

        assertThatThrownBy(registered.future()::join)
                .cause()
                .isInstanceOfSatisfying(
                        AppendException.class,
                        failure -> assertThat(failure.outcome()).isEqualTo(Outcome.NO_LEADER));
    }
}
