package io.omnipaxos.internal.service.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.internal.node.apply.FeatureLevelAware;
import io.omnipaxos.internal.node.apply.Services;
import io.omnipaxos.internal.node.runtime.ServiceLog;
import io.omnipaxos.internal.service.job.JobCommand.Adopt;
import io.omnipaxos.internal.service.job.JobCommand.Declared;
import io.omnipaxos.internal.service.job.JobCommand.Finish;
import io.omnipaxos.internal.service.job.JobCommand.Start;
import io.omnipaxos.log.Command;
import io.omnipaxos.log.ProposalId;
import io.omnipaxos.node.Committed;
import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.service.job.RunRecord.Claim;
import io.omnipaxos.service.job.RunRecord.Outcome;
import io.omnipaxos.service.job.RunRecord.Trigger;
import io.omnipaxos.service.job.Turn;
import io.omnipaxos.statemachine.StateMachine;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The unfinished times on nodes that share a log, some of which lack the table or a part of it. */
class OpenTimesTest {

    private static final String JOB = "job";
    private static final String CRON = "cron * * * * * * (UTC)";

    private final List<Node> nodes = new ArrayList<>();
    private final Node first = new Node();
    private long index;
    private long sequence;
    private long token;
    private long time;

    OpenTimesTest() {
        adopt();
    }

    @Test
    void aSnapshotWithoutTheTableYieldsTheTimesOfItsHistory() throws IOException {
        runs(first, Outcome.FAILED, 5);
        runs(first, Outcome.SUCCEEDED, 10);

        assertThat(first.seconds()).containsExactly(1L, 2L, 3L, 4L, 5L);
        assertThat(updatedNode().seconds()).containsExactly(3L, 4L, 5L);
    }

    @Test
    void aRunOfANodeWithoutTheTableDropsTheTimesWhoseCommitsItMayDelete() {
        runs(first, Outcome.INTERRUPTED, 5);
        runs(first, Outcome.SUCCEEDED, 10);

        assertThat(JobService.append(first, JOB, nextStart()).join()).isTrue();

        assertThat(first.seconds()).containsExactly(3L, 4L, 5L);
        assertThat(first.service.openTimes(JOB).dropped()).isEqualTo(2);
    }

    @Test
    void theNodesAgreeOnceTheLastUpdatedOneHasRunTheJob() throws IOException {
        runs(first, Outcome.INTERRUPTED, 5);
        runs(first, Outcome.SUCCEEDED, 10);
        Node updated = updatedNode();

        runs(updated, Outcome.FAILED, 4);
        runs(updated, Outcome.SUCCEEDED, 10);

        assertThat(first.seconds()).isEqualTo(updated.seconds()).containsExactly(16L, 17L, 18L, 19L);
    }

    @Test
    void aLateResultClosesAnInterruptedTimeButDoesNotUndoADismissal() {
        Start succeeds = nextStart();
        first.write(succeeds);
        Start fails = nextStart();
        first.write(fails);
        adopt();
        assertThat(first.seconds()).containsExactly(1L, 2L);

        first.write(new JobCommand.Dismiss(2000L));
        first.write(new Finish(succeeds.turn(), Outcome.SUCCEEDED, 1, null, false));
        first.write(new Finish(fails.turn(), Outcome.FAILED, 1, "late", false));

        assertThat(first.seconds()).isEmpty();
    }

    @Test
    void theOperatorsCommandsChangeNoRecord() {
        runs(first, Outcome.FAILED, 2);
        JobRecord before = first.service.record(JOB);

        first.write(new JobCommand.Recall(1000));
        first.write(new JobCommand.Dismiss(1000L));
        first.write(new JobCommand.Dismiss(null));

        assertThat(first.service.record(JOB)).isEqualTo(before);
        assertThat(first.seconds()).isEmpty();
    }

    @Test
    void aCancelledRunIsNotListedAndARemovedRecordLeavesNothing() {
        runs(first, Outcome.CANCELLED, 1);
        runs(first, Outcome.TIMED_OUT, 1);
        assertThat(first.seconds()).containsExactly(2L);

        first.write(new JobCommand.Remove(first.service.record(JOB).lastSeen()));

        assertThat(first.service.openTimes(JOB)).isEqualTo(OpenTimes.NONE);
    }

    private Node updatedNode() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        JobCodec.writeSnapshot(first.service.records(), Services.OPERATIONS_LEVEL, new DataOutputStream(bytes));
        Node node = new Node();
        node.machine.restore(new ByteArrayInputStream(bytes.toByteArray()));
        return node;
    }

    private void adopt() {
        Turn seen = first.service.record(JOB).turn();
        first.write(
                new Adopt(new Turn(++token, ++sequence), seen, 1, false, List.of(new Declared(CRON, true, 0, false))));
    }

    private void runs(Node leader, Outcome outcome, int count) {
        for (int run = 0; run < count; run++) {
            Start start = nextStart();
            leader.write(start);
            leader.write(new Finish(start.turn(), outcome, 1, null, false));
        }
    }

    private Start nextStart() {
        time += 1000;
        Claim claim = new Claim(CRON, Trigger.SCHEDULE, time, time, 1, 1);
        return new Start(new Turn(token, ++sequence), claim, time - 1000, time);
    }

    private final class Node implements ServiceLog {

        Retries retries = Retries.NONE;
        final JobService service = new JobService();
        final StateMachine machine = service.start();

        Node() {
            ((FeatureLevelAware) machine).setFeatureLevel(Services.OPERATIONS_LEVEL);
            nodes.add(this);
        }

        void write(JobCommand command) {
            service.appendOwn(this, JOB, command, retries).join();
        }

        List<Long> seconds() {
            return service.openTimes(JOB).ranges().stream()
                    .map(range -> range.first() / 1000)
                    .toList();
        }

        @Override
        public CompletableFuture<Committed> append(int id, byte[] payload) {
            Command command = new Command(new ProposalId(1, 1, ++index), index, 0, payload);
            List<byte[]> results = nodes.stream()
                    .map(node -> node.machine.apply(index, command))
                    .toList();
            return CompletableFuture.completedFuture(new Committed(index, results.get(nodes.indexOf(this))));
        }

        @Override
        public CompletableFuture<Long> readBarrier() {
            return CompletableFuture.completedFuture(index);
        }

        @Override
        public CompletableFuture<Long> snapshot() {
            return readBarrier();
        }
    }
}
