package io.omnipaxos.internal.log.embedded;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.cluster.Quorums;
import io.omnipaxos.effect.ClockReading;
import io.omnipaxos.effect.Effects;
import io.omnipaxos.effect.Notice;
import io.omnipaxos.effect.WriteBatch;
import io.omnipaxos.internal.leadership.tenure.Grantor;
import io.omnipaxos.internal.leadership.tenure.LeadershipContext;
import io.omnipaxos.internal.leadership.tenure.LocalLeadership;
import io.omnipaxos.internal.leadership.tenure.Observations;
import io.omnipaxos.internal.protocol.cbor.CborWriter;
import io.omnipaxos.internal.protocol.directory.NodeDirectory;
import io.omnipaxos.internal.protocol.identity.BootstrapRules;
import io.omnipaxos.internal.protocol.wire.MessageReader;
import io.omnipaxos.internal.protocol.wire.MessageWriter;
import io.omnipaxos.internal.protocol.workload.Workload;
import io.omnipaxos.internal.support.concurrent.SerialExecutor;
import io.omnipaxos.leadership.Leader;
import io.omnipaxos.leadership.LeadershipListener;
import io.omnipaxos.leadership.Tenure;
import io.omnipaxos.log.Command;
import io.omnipaxos.log.ProposalId;
import io.omnipaxos.message.Envelope;
import io.omnipaxos.message.Message;
import io.omnipaxos.node.ElectionAlgorithm;
import io.omnipaxos.node.NodeObserver;
import io.omnipaxos.node.NodeSettings;
import io.omnipaxos.replica.Input;
import io.omnipaxos.replica.Replica;
import io.omnipaxos.storage.memory.MemoryStorage;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * JVM warm-up for leader changes. The first handover of a process takes about ten times as long as later ones, because it
 * loads classes while no node leads. This task runs twenty handovers among three replicas in memory, once after startup.
 * They include the steps of {@link LocalLeadership}, which hold up commits because they run on the loop.
 * The task shares no state with the real node, calls no application code, and uses neither disk nor network.
 */
final class Rehearsal implements Runnable {

    private static final List<Long> PIDS = List.of(1L, 2L, 3L);
    private static final int HANDOVERS = 20;
    private static final int MOMENTS_OF_A_TICK = 500;
    /** Far more than it takes; a rehearsal that went wrong must end. */
    private static final int MOMENTS = 200_000;

    private final Queue<Envelope> underWay = new ArrayDeque<>();
    private final List<Actor> actors;
    private ClockReading now = new ClockReading(1, 1);
    private int leaderships;

    Rehearsal() {
        ClusterConfiguration configuration = new ClusterConfiguration(1, PIDS, Quorums.majority(PIDS.size()));
        this.actors = PIDS.stream()
                .map(pid -> new Actor(NodeSettings.defaults("rehearsal", pid, configuration)))
                .toList();
    }

    @Override
    public void run() {
        actors.forEach(actor -> actor.step(new Input.Stand(true, now)));
        for (int moment = 0; moment < MOMENTS && leaderships < HANDOVERS; moment++) {
            now = new ClockReading(now.nanos() + 100_000, now.wallMillis());
            if (moment % MOMENTS_OF_A_TICK == 0) {
                actors.forEach(actor -> actor.step(new Input.Tick(now)));
            }
            Envelope next = underWay.poll();
            if (next != null) {
                deliver(next);
            }
        }
    }

    /** How often one of them has led. */
    int leaderships() {
        return leaderships;
    }

    private void deliver(Envelope envelope) {
        CborWriter out = new CborWriter();
        MessageWriter.writePacked(out, envelope.message());
        Message read = MessageReader.read(out.toByteArray());
        Envelope received = new Envelope(
                envelope.clusterId(),
                envelope.configurationId(),
                envelope.from(),
                envelope.to(),
                read,
                envelope.origin());
        actors.get((int) envelope.to() - 1).step(new Input.Received(received, now));
    }

    private final class Actor implements Grantor, SerialExecutor {
        private final long pid;
        private final MemoryStorage storage = new MemoryStorage();
        private final Replica replica;
        private final LocalLeadership leadership = new LocalLeadership("", () -> now, this);
        private long applied;

        Actor(NodeSettings settings) {
            pid = settings.pid();
            storage.write(WriteBatch.bootCounter(1));
            replica = ReplicaStepper.replica(
                    settings, BootstrapRules.IMMEDIATE, storage, ElectionAlgorithm.BALLOT, Workload.NONE, now);
            Executor inline = Runnable::run;
            NodeObserver observer = new Observations(List.of(new NodeObserver() {}), inline);
            leadership.start(new LeadershipContext(
                    settings, this, inline, inline, observer, (_, _) -> {}, NodeDirectory.NONE, () -> true));
            var _ = leadership.addListener(LeadershipListener.NONE);
        }

        void step(Input input) {
            Effects effects = replica.step(input);
            underWay.addAll(effects.sendNow());
            boolean writes = !effects.persist().isEmpty();
            if (writes) {
                storage.write(effects.persist());
            }
            underWay.addAll(effects.sendAfterSync());
            if (writes) {
                step(new Input.Persisted(now));
            }
            if (effects.applyThrough() > applied) {
                applied = effects.applyThrough();
                step(new Input.Applied(applied, now));
            }
            effects.notices().forEach(this::act);
        }

        private void act(Notice notice) {
            if (notice instanceof Notice.Granted(Ballot ballot, long token)) {
                leaderships++;
                SessionTimers timers = new SessionTimers(token, token, 0);
                timers.inherit(timers.end(now.nanos()), now.nanos());
                leadership.elected(new Tenure(ballot, token));
                ProposalId id = new ProposalId(pid, 1, leaderships);
                step(new Input.Proposed(List.of(new Command(id, leaderships, 0, new byte[1])), now));
                var _ = leadership.leave();
            } else if (notice instanceof Notice.Ending ending) {
                leadership.beginHandover(ending.ballot(), ending.successor(), ending.reason());
                leadership.limitHandover();
            } else if (notice instanceof Notice.Revoked revoked) {
                leadership.revoked(new Tenure(revoked.ballot(), revoked.fencingToken()), revoked.reason());
            }
        }

        @Override
        public long pid() {
            return pid;
        }

        @Override
        public @Nullable Leader knownLeader() {
            return null;
        }

        @Override
        public void endLeadership(long successor, boolean evenIfNobodyFollows) {
            step(new Input.EndLeadership(successor, false, now));
        }

        @Override
        public void release(Ballot ballot, long successor) {
            step(new Input.Release(ballot, successor, now));
        }

        @Override
        public void execute(Runnable task, Runnable otherwise) {
            task.run();
        }

        /** No timeout expires, because nothing is waited for. */
        @Override
        public Future<?> later(Duration delay, Runnable task) {
            return new CompletableFuture<>();
        }

        /** A failed rehearsal does not concern the node. */
        @Override
        public void fail(Throwable failure) {}
    }
}
