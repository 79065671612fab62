package io.omnipaxos.internal.operations.actuate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;

import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.internal.spring.node.LifeCycles;
import io.omnipaxos.internal.spring.node.RestartableNode;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.node.OmniPaxosNode;
import io.omnipaxos.node.ReconfigurationException;
import io.omnipaxos.node.SnapshotException;
import io.omnipaxos.spring.FakeLeadership;
import io.omnipaxos.spring.actuate.ActionDescription;
import io.omnipaxos.spring.node.ClusterReconfiguration;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;

/** Actions that take longer than a request may, or end in a way of their own. */
class NodeActionsTests {

    private static final ActionParameters NONE = new ActionParameters(null, null, null, null, null, null, null);
    private static final ActionParameters TO_2 = new ActionParameters(null, "2", null, null, null, null, null);
    private static final ActionParameters ONE_AND_2 = new ActionParameters(null, null, "1,2", null, null, null, null);

    private final FakeLeadership leadership = new FakeLeadership().lead(42);
    private final OmniPaxosNode running = mock(OmniPaxosNode.class);
    private final CompletableFuture<ClusterConfiguration> reconfigured = new CompletableFuture<>();

    @Test
    void sayThatTheyGoOnWhenTheyTakeLongerThanTheRequest() {
        leadership.handsOver(new CompletableFuture<>());

        assertThat(act("resign", NONE).getStatus()).isEqualTo(202);
        assertThat(act("transfer", TO_2).getStatus()).isEqualTo(202);
        WebEndpointResponse<ActionDescription> reconfiguring = act("reconfigure", ONE_AND_2);
        assertThat(reconfiguring.getStatus()).isEqualTo(202);
        assertThat(reconfiguring.getBody())
                .isEqualTo(ActionDescription.continues(
                        "reconfigure",
                        "still in progress: new members are brought up to date first; GET shows the configuration in"
                                + " force"));
        assertThat(reconfigured).isNotDone();
    }

    @Test
    void sayThatNobodyTookOver() {
        leadership.handsOver(CompletableFuture.completedFuture(false));

        assertRefused(act("resign", NONE), 409, "leadership was not handed over");
        assertRefused(act("transfer", TO_2), 409, "leadership was not handed over");
    }

    @Test
    void reachALeaderThatIsAlreadyDraining() {
        leadership.drain();

        assertRefused(act("resign", NONE), 503, "node 1 does not lead");
        assertRefused(act("transfer", TO_2), 503, "node 1 does not lead");
        assertThat(leadership.resignations).hasValue(2);
    }

    @Test
    void deposeOnlyTheExpectedLeader() {
        leadership.handsOver(CompletableFuture.completedFuture(true));

        assertRefused(act("resign", from("3")), 409, "node 1 leads now, not node 3");
        assertRefused(act("transfer", from("3")), 409, "node 1 leads now, not node 3");
        assertRefused(act("resign", from("")), 400, "from is missing");
        assertThat(leadership.resignations).hasValue(0);

        assertThat(act("resign", from("1")).getStatus()).isEqualTo(200);
    }

    @Test
    void referToTheLeaderOnlyIfItIsTheExpectedOne() {
        leadership.follow(3);

        assertThat(act("resign", from("3")).getBody().leader().pid()).isEqualTo(3);
        assertThat(act("resign", from("1")).getBody())
                .isEqualTo(
                        ActionDescription.refused("resign", "node 3 leads now, not node 1; nothing was changed", null));
    }

    @Test
    void doNotLimitTheDrainOfAnotherLeaderThanTheExpectedOne() {
        leadership.drain();

        assertRefused(act("resign", from("3")), 503, "node 1 does not lead");
        assertThat(leadership.resignations).hasValue(0);
    }

    @Test
    void sayWhoLeadsAfterATransfer() {
        assertThat(transferWithNextLeader(2).getBody())
                .isEqualTo(ActionDescription.done("transfer", "node 2 leads now"));
        assertRefused(transferWithNextLeader(3), 409, "node 2 did not take over; node 3 leads now");
    }

    @Test
    void continueWhileNoNodeLeadsAfterATransfer() {
        Leadership handingOver = handingOver();
        given(handingOver.leader()).willReturn(Optional.empty());

        assertThat(actions(handingOver, Duration.ofMillis(1))
                        .act("transfer", TO_2)
                        .getStatus())
                .isEqualTo(202);
    }

    @Test
    void sayWhyTheyFailed() {
        leadership.handsOver(CompletableFuture.failedFuture(new IllegalArgumentException("node 2 is not a member")));
        reconfigured.completeExceptionally(new ReconfigurationException("node 2 is not up to date; nothing changed"));

        assertRefused(act("transfer", TO_2), 409, "node 2 is not a member");
        assertRefused(act("reconfigure", ONE_AND_2), 409, "node 2 is not up to date; nothing changed");
    }

    @Test
    void storeASnapshotOnAnyNode() {
        leadership.follow(2);
        given(running.snapshot()).willReturn(CompletableFuture.completedFuture(42L));

        assertThat(act("snapshot", NONE).getBody())
                .isEqualTo(ActionDescription.done(
                        "snapshot", "a snapshot of everything up to index 42 is stored on this node", 42L));
    }

    @Test
    void sayThatThereWasNothingToStoreASnapshotOf() {
        given(running.snapshot()).willReturn(CompletableFuture.completedFuture(0L));

        WebEndpointResponse<ActionDescription> response = act("snapshot", NONE);

        assertThat(response.getStatus()).isEqualTo(200);
        assertThat(response.getBody().message()).startsWith("nothing was applied on this node yet");
    }

    @Test
    void sayWhyNoSnapshotWasStored() {
        given(running.snapshot()).willReturn(CompletableFuture.failedFuture(new SnapshotException("the disk is full")));

        assertRefused(act("snapshot", NONE), 503, "the disk is full");
    }

    @Test
    void sayWhereToLookAfterAFaultOfTheNodeItself() {
        leadership.handsOver(CompletableFuture.failedFuture(new IllegalStateException("broken")));

        assertRefused(act("resign", NONE), 503, "it failed, see the log of this node: broken");
    }

    @Test
    void areRefusedBeforeTheStart() {
        NodeActions beforeTheStart = new NodeActions(
                Optional::empty,
                leadership,
                new ClusterReconfiguration(() -> null, pid -> null),
                running::snapshot,
                pid -> null,
                Duration.ZERO);

        assertRefused(beforeTheStart.act("resign", NONE), 503, "this node has not started yet");
        assertRefused(beforeTheStart.act("snapshot", NONE), 503, "this node has not started yet");
    }

    private static void assertRefused(WebEndpointResponse<ActionDescription> response, int status, String message) {
        assertThat(response.getStatus()).isEqualTo(status);
        assertThat(response.getBody().message()).startsWith(message);
        assertThat(response.getBody().outcome()).isIn("REFUSED", "FAILED");
    }

    private static ActionParameters from(String leader) {
        return new ActionParameters(leader, "2", null, null, null, null, null);
    }

    /** No leader is known at first. */
    private WebEndpointResponse<ActionDescription> transferWithNextLeader(long pid) {
        Leadership handingOver = handingOver();
        given(handingOver.leader()).willReturn(Optional.empty()).willReturn(Optional.of(FakeLeadership.leader(pid)));
        return actions(handingOver, Duration.ofMinutes(1)).act("transfer", TO_2);
    }

    private static Leadership handingOver() {
        Leadership handingOver = mock();
        given(handingOver.isLeader()).willReturn(true);
        given(handingOver.transferTo(2)).willReturn(CompletableFuture.completedFuture(true));
        return handingOver;
    }

    private WebEndpointResponse<ActionDescription> act(String action, ActionParameters parameters) {
        return actions(leadership, Duration.ofMillis(1)).act(action, parameters);
    }

    private NodeActions actions(Leadership of, Duration patience) {
        given(running.status()).willReturn(TestStatus.leading());
        given(running.reconfigure(any())).willReturn(reconfigured);
        RestartableNode node = LifeCycles.standing(running);
        return new NodeActions(
                node::status,
                of,
                new ClusterReconfiguration(() -> running, pid -> URI.create("http://node-" + pid)),
                node::snapshot,
                pid -> null,
                patience);
    }
}
