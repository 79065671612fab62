package io.omnipaxos.internal.operations.actuate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;

import io.omnipaxos.internal.spring.node.RestartableNode;
import io.omnipaxos.node.NodeStatus;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.mockito.Mockito;

class OmniPaxosSyncHealthIndicatorTests {

    private final RestartableNode node = mock(RestartableNode.class);
    private final OmniPaxosSyncHealthIndicator indicator = new OmniPaxosSyncHealthIndicator(node);

    @ParameterizedTest
    @CsvSource({
        "unknown host: a,UNKNOWN",
        "timed out: a,UNKNOWN",
        "503: a proxy cannot reach the node,UNKNOWN",
        "401: the signature does not match,OUT_OF_SERVICE",
        "403: this node belongs to the cluster b,OUT_OF_SERVICE",
        "429: too many requests,OUT_OF_SERVICE",
        "TLS failed (PKIX),OUT_OF_SERVICE"
    })
    void theFirstNodeIsNotReadyIfALaterOneRefusesIt(String error, String expected) {
        assertThat(health(leaderless(1, "", error))).isEqualTo(expected);
    }

    @Test
    void isOutOfServiceUntilTheNodeHasCaughtUpAndStaysReadyWithoutALeader() {
        assertThat(health(TestStatus.following(2))).isEqualTo("OUT_OF_SERVICE");
        given(node.isInSync()).willReturn(true);
        assertThat(health(TestStatus.following(2))).isEqualTo("UP");
        given(node.isInSync()).willReturn(false);
        assertThat(health(leaderless(3, ""))).isEqualTo("UNKNOWN");
    }

    @ParameterizedTest
    @CsvSource({"1,'',UNKNOWN", "2,1,UNKNOWN", "2,'',OUT_OF_SERVICE", "3,'',OUT_OF_SERVICE", "1,2 3,OUT_OF_SERVICE"})
    void withoutALeaderOnlyWaitingForLaterNodesIsReady(long pid, String reachable, String expected) {
        assertThat(health(leaderless(pid, reachable))).isEqualTo(expected);
    }

    @Test
    void aNodeThatIsNotAMemberDoesNotBlockScaling() {
        assertThat(health(TestStatus.following(2, TestStatus.without1(2)))).isEqualTo("UNKNOWN");
    }

    @Test
    void aFailedNodeIsDown() {
        assertThat(health(TestStatus.in(NodeStatus.State.FAILED, "disk full"))).isEqualTo("DOWN");
    }

    private static NodeStatus leaderless(long pid, String reachable) {
        return leaderless(pid, reachable, "connection refused");
    }

    private static NodeStatus leaderless(long pid, String reachable, String error) {
        NodeStatus status = Mockito.spy(TestStatus.leaderless(Duration.ZERO, false));
        given(status.pid()).willReturn(pid);
        given(status.peers())
                .willReturn(Stream.of(1L, 2L, 3L)
                        .filter(peer -> peer != pid)
                        .map(peer -> {
                            boolean up = reachable.contains(peer.toString());
                            return new NodeStatus.PeerStatus(
                                    peer, up, null, null, null, null, up ? null : error, false);
                        })
                        .toList());
        return status;
    }

    private String health(NodeStatus status) {
        given(node.status()).willReturn(Optional.of(status));
        return indicator.health().getStatus().getCode();
    }
}
