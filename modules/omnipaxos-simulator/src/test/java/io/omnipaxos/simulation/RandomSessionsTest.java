package io.omnipaxos.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.omnipaxos.QuietNodes;
import io.omnipaxos.Share;
import io.omnipaxos.internal.log.database.DatabaseSimulation;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Names and locks under random faults, on both logs. More with {@code -Dseeds=…}, others with {@code -Dfrom=…}.
 *
 * <p>Every process declares three names and uses two locks. Processes work, resign, transfer, try, wait, cancel,
 * keep, release and write under nested tokens at random. Their renewals are lost or confirmed late, and commands with
 * an unknown outcome are lost or arrive after later ones. Among peers, sessions last one to six election timeouts, so
 * that short faults expire them.
 *
 * <ul>
 *   <li>After each command, {@code SessionModel} is compared with every node's table, and with a table that was just
 *       restored from a snapshot. Each seed also applies 100 arbitrary commands.
 *   <li>Each command of a process must follow from a call, and each result from the log. A process must not leave a
 *       renewal, a timeout or a grant unhandled.
 *   <li>At the end, each name has a holder, all calls have ended, and no lock or unused session is left.
 *   <li>Among peers, most runs then have a {@link SingleFault}. A stall of three election timeouts must not interrupt
 *       the lease. A leader whose disk stays stalled must yield within ten, and a slow one within 30.
 * </ul>
 */
@Tag("long")
@QuietNodes
@Tag("seeded")
class RandomSessionsTest {

    private static final long FROM = Share.from(0);
    private static final long SEEDS = Long.getLong("seeds", 500);
    private static final int THREADS =
            Integer.getInteger("threads", Runtime.getRuntime().availableProcessors());

    @Test
    void noSeedBreaksThemAmongPeers() {
        long grants = SessionSimulation.run(FROM, SEEDS, THREADS);

        System.out.printf("%d seeds from %d: %d grants%n", SEEDS, FROM, grants);
        assertThat(grants).isGreaterThan(SEEDS);
    }

    /** Nine nodes with small messages and a round trip of 93 ms need six seconds for the commands that waited through the faults. */
    @Test
    void nodesAgreeOnceALongBacklogIsDecided() {
        assertThat(SessionSimulation.run(1_042_143_182, 1, 1)).isPositive();
    }

    @Test
    void aKeyIsNotKeptForARequestWhoseSessionEndedBeforeItsCallerGotIt() {
        assertThat(SessionSimulation.run(83_121_821, 1, 1)).isPositive();
    }

    @Test
    void followersCatchUpInSmallMessagesWithALeaderThatKeepsLongerTimeouts() {
        assertThat(SessionSimulation.run(828_203_698, 1, 1)).isPositive();
    }

    /** A tenth of the messages take up to 0.9 s, and delay all later ones. */
    @Test
    void anInterruptedExpiryCompletesOnceASlowNetworkRecovers() {
        assertThat(SessionSimulation.run(617_022_214, 1, 1)).isPositive();
    }

    @Test
    void aReplicaAppendsAgainAfterACompactionHasPassedItsInsert() {
        assertThatNoException().isThrownBy(() -> DatabaseSimulation.WithSessions.run(617_022_228, 1, 1));
    }

    @Test
    void noSeedBreaksThemInADatabase() {
        DatabaseSimulation.WithSessions.run(FROM, SEEDS, THREADS);
    }
}
