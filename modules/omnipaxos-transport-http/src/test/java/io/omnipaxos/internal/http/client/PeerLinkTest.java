package io.omnipaxos.internal.http.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.http.LogCapture;
import io.omnipaxos.http.Nodes;
import io.omnipaxos.internal.http.protocol.Batch;
import io.omnipaxos.internal.http.protocol.Lane;
import io.omnipaxos.message.Envelope;
import io.omnipaxos.message.ReplicationMessage.Accepted;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class PeerLinkTest {

    @RegisterExtension
    private final LogCapture output = new LogCapture();

    private final AtomicLong now = new AtomicLong();
    private final PeerLink link = new PeerLink(Nodes.settings(1, null), 2, now::get, new Counters());

    @Test
    void aPeerThatIsNotReachedGetsLogMessagesBesideHeartbeatsAsFarAsTheyFit() {
        link.failed(Lane.HEARTBEAT, PeerFailure.unreachable("no address of node 2 is known"));
        Envelope heartbeat = Nodes.heartbeat(1, 2, 1);
        Envelope fetch = Nodes.envelope(1, 2, Nodes.fetch(1));
        Envelope large = Nodes.entries(1, 2, 8, Nodes.MAX_BYTES - 1000);
        Batch request = batch(Nodes.heartbeat(2, 1, 1));

        link.offer(fetch);
        assertThat(link.exchange(request, Lane.HEARTBEAT, () -> link.offer(heartbeat)))
                .containsExactly(heartbeat, fetch);
        link.offer(large);
        assertThat(link.exchange(request, Lane.HEARTBEAT, () -> link.offer(heartbeat)))
                .containsExactly(heartbeat);
        assertThat(link.exchange(request, Lane.HEARTBEAT, () -> {})).containsExactly(large);
    }

    @Test
    void aSecondProcessWithThePidOfAPeerIsReportedButRestartsAreNot() {
        for (int boot = 1; boot < 20; boot++) {
            link.requestedBy("boot " + boot);
            link.answered(Lane.HEARTBEAT, "boot " + boot, 1);
            link.requestedBy("boot " + (boot - 1));
            link.answered(Lane.HEARTBEAT, "boot " + boot, 1);
        }
        assertThat(output.text()).doesNotContain("same pid");

        for (int round = 0; round < 20; round++) {
            link.requestedBy("clone");
            link.answered(Lane.HEARTBEAT, "original", 1);
        }
        assertThat(output.text()).containsOnlyOnce("two processes run with the same pid 2");
    }

    @Test
    void aTlsAlertInsteadOfAResponseIsNamedWithTheFix() {
        IOException alert =
                new IOException("Invalid protocol version; error at offset 0: <[0x15][0x03][0x03][0x00][0x02][0x02]P>");
        link.failed(Lane.HEARTBEAT, PeerFailure.of(alert, URI.create("http://two.example"), true));

        assertThat(output.text()).contains("requires TLS", "omnipaxos.transport.ssl-bundle");
    }

    @Test
    void theFirstWarningAboutAPeerThatStopsRespondingNamesTheDedicatedPort() {
        link.answered(Lane.HEARTBEAT, "boot", 1);
        link.failed(Lane.HEARTBEAT, PeerFailure.timedOut(Duration.ofMillis(250), URI.create("http://two.example")));

        assertThat(output.text().lines().filter(line -> line.contains("cannot reach")))
                .singleElement()
                .asString()
                .contains("omnipaxos.transport.port");
    }

    @Test
    void refusalsThatTakeTurnsAreEachLoggedOnceInAMinute() {
        for (int turn = 0; turn < 10; turn++) {
            link.failed(Lane.HEARTBEAT, PeerFailure.batchRefused("403: another cluster"));
            link.failed(Lane.LOG, PeerFailure.batchRefused("413: too large"));
            now.addAndGet(Duration.ofSeconds(1).toNanos());
        }

        assertThat(output.text()
                        .lines()
                        .filter(line -> line.contains("403: another cluster"))
                        .count())
                .isEqualTo(1);
        assertThat(output.text()
                        .lines()
                        .filter(line -> line.contains("413: too large"))
                        .count())
                .isEqualTo(1);

        now.addAndGet(Duration.ofMinutes(1).toNanos());
        link.failed(Lane.HEARTBEAT, PeerFailure.batchRefused("403: another cluster"));
        assertThat(output.text()
                        .lines()
                        .filter(line -> line.contains("403: another cluster"))
                        .count())
                .isEqualTo(2);
    }

    /** The first reason is often that the peer has not started; what keeps it away afterwards has to be told too. */
    @Test
    void eachNewReasonWhyAPeerIsNotReachedIsLoggedOnce() {
        for (String reason : List.of("connection refused: a", "timed out: b", "404: c", "404: c", "404: c")) {
            link.failed(Lane.HEARTBEAT, PeerFailure.unreachable(reason));
            link.failed(Lane.LOG, PeerFailure.unreachable(reason));
            now.addAndGet(Duration.ofMinutes(2).toNanos());
        }

        assertThat(output.text().lines().filter(line -> line.contains("Node 1 cannot reach node 2: ")))
                .hasSize(2)
                .last()
                .asString()
                .endsWith("404: c");
    }

    @Test
    void aPeerThatKeepsTakingThisNodeForAStrangerIsLoggedOnce() {
        for (int change = 0; change < 2; change++) {
            link.counted(false);
            link.counted(true);
            now.addAndGet(Duration.ofMinutes(1).toNanos());
        }
        assertThat(output.text()).doesNotContain("does not count this node as a member");

        for (int answer = 0; answer < 100; answer++) {
            link.counted(false);
            now.addAndGet(Duration.ofSeconds(1).toNanos());
        }
        assertThat(output.text()
                        .lines()
                        .filter(line -> line.contains("Node 1: node 2 does not count this node as a member"))
                        .count())
                .isEqualTo(1);
    }

    @Test
    void moreKindsOfRefusalsThanAreRememberedDoNoHarm() {
        for (int kind = 0; kind < 100; kind++) {
            link.failed(Lane.LOG, PeerFailure.batchRefused("kind " + kind + "."));
        }

        assertThat(output.text()).contains("kind 0.", "kind 99.");
    }

    @Test
    void whatAnswersARequestTravelsWithIt() {
        Envelope accepted = Nodes.envelope(1, 2, new Accepted(new Ballot(1, 1, 0, 2), 7));

        List<Envelope> taken = link.exchange(batch(Nodes.entries(2, 1, 7, 10)), Lane.LOG, () -> link.offer(accepted));

        assertThat(taken).containsExactly(accepted);
        assertThat(link.queue(Lane.LOG).take(1 << 20)).isEmpty();
    }

    @Test
    void whatIsSaidLaterOrToNobodysRequestIsSentByItself() {
        Envelope accepted = Nodes.envelope(1, 2, new Accepted(new Ballot(1, 1, 0, 2), 7));
        Envelope entries = Nodes.entries(1, 2, 8, 10);

        List<Envelope> taken = link.exchange(batch(Nodes.entries(2, 1, 7, 10)), Lane.LOG, () -> link.offer(entries));
        link.offer(accepted);

        assertThat(taken).isEmpty();
        assertThat(link.queue(Lane.LOG).take(1 << 20)).containsExactly(entries, accepted);
    }

    private static Batch batch(Envelope envelope) {
        return new Batch(envelope.clusterId(), envelope.from(), envelope.to(), "boot", List.of(envelope));
    }
}
