package io.omnipaxos.simulation;

import static io.omnipaxos.simulation.Clusters.timeouts;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.QuietNodes;
import io.omnipaxos.internal.leadership.tenure.LocalLeadership;
import io.omnipaxos.internal.node.runtime.ClusterLeadership;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The drain timeout is 20 election timeouts. */
@QuietNodes
@Tag("component")
class FailbackHandoverTest {

    private final CoordinatedCluster cluster = new CoordinatedCluster(1);
    private final Simulation simulation = cluster.simulation;
    private final List<String> records = new ArrayList<>();
    private CompletableFuture<?> written = CompletableFuture.completedFuture(null);
    private SimulatedNode leader;
    private SimulatedNode preferred;
    private LocalLeadership local;
    private ClusterLeadership leadership;

    @BeforeEach
    void start() {
        cluster.start();
        leader = Clusters.leader(simulation);
        preferred = Clusters.others(simulation, leader).get(0);
        local = (LocalLeadership) leader.node().leadership();
        leadership = (ClusterLeadership) local.grantor();
        leadership.setChoiceRecorder((ending, successor) -> write("choice " + successor));
    }

    @Test
    void failbackWaitsForARunBeyondTheDrainTimeout() {
        LongRun run = new LongRun(local);

        failBack();
        simulation.runWhile(run::isIntact, timeouts(100));
        run.end();

        simulation.runUntil(preferred::isLeader, timeouts(1));
        assertThat(records).containsExactly("failback");
    }

    @ParameterizedTest
    @CsvSource({"transfer, 0", "transfer, 30", "resign, 30", "shutdown, 0", "shutdown, 30", "step-aside, 30"})
    void otherHandoverStartsTheDrainTimeout(String cause, int after) {
        LongRun run = new LongRun(local);
        failBack();
        simulation.run(timeouts(after));

        handOver(cause);
        simulation.runWhile(run::isIntact, timeouts(19));
        simulation.run(timeouts(3));

        assertThat(run.wasInterrupted()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"transfer, true", "resign, true", "shutdown, false", "step-aside, false"})
    void onlyATransferOrResignationIsAChoice(String cause, boolean choice) {
        handOver(cause);
        simulation.run(timeouts(3));

        SimulatedNode next = Clusters.leader(simulation);
        assertThat(next).isNotSameAs(leader);
        assertThat(records).isEqualTo(choice ? List.of("choice " + next.pid()) : List.of());
        assertThat(leadership.eligibility().mayTakeOverFrom(next.pid())).isEqualTo(choice);
    }

    @Test
    void pauseDuringTheDrainInterruptsNoRun() {
        LongRun run = new LongRun(local);
        failBack();
        simulation.run(timeouts(2));

        cluster.perform(ActionKind.PAUSE, leader.pid());
        simulation.run(timeouts(2));
        cluster.perform(ActionKind.RESUME, leader.pid());
        simulation.run(timeouts(30));

        assertThat(run.wasInterrupted()).isFalse();
        assertThat(run.isIntact()).isTrue();
    }

    @Test
    void refusedRequestsAreNotRecorded() {
        preferred.node().withdraw();
        simulation.run(timeouts(2));

        failBack();
        handOver("transfer");
        simulation.runWhile(leader::isLeader, timeouts(3));

        assertThat(records).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void releaseWaitsForTheRecordUntilItFailsOrTimesOut(boolean fails) {
        written = new CompletableFuture<>();

        handOver("transfer");
        simulation.runWhile(() -> !preferred.isLeader(), timeouts(1));
        if (fails) {
            written.completeExceptionally(new IllegalStateException("the map is full"));
        }

        simulation.runUntil(preferred::isLeader, timeouts(fails ? 0.5 : 2));
    }

    private void failBack() {
        CompletableFuture<?> unused = leadership.failBack(preferred.pid(), () -> write("failback"));
    }

    private void handOver(String cause) {
        CompletableFuture<?> unused = switch (cause) {
            case "transfer" -> local.transferTo(preferred.pid());
            case "resign" -> local.resign();
            case "shutdown" -> leader.node().handOver();
            default -> {
                leader.node().stepAsideFromNames(true);
                yield leader.node().offerLeadership();
            }
        };
    }

    private CompletableFuture<?> write(String record) {
        records.add(record);
        return written;
    }
}
