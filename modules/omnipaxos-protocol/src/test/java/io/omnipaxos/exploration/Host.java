package io.omnipaxos.exploration;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.effect.ClockReading;
import io.omnipaxos.effect.Effects;
import io.omnipaxos.effect.Lease;
import io.omnipaxos.effect.Notice;
import io.omnipaxos.effect.WriteBatch;
import io.omnipaxos.internal.protocol.identity.BootstrapRules;
import io.omnipaxos.log.Command;
import io.omnipaxos.log.ProposalId;
import io.omnipaxos.message.Envelope;
import io.omnipaxos.message.LearningMessage;
import io.omnipaxos.message.Message;
import io.omnipaxos.message.ReplicationMessage;
import io.omnipaxos.replica.Input;
import io.omnipaxos.replica.Replica;
import io.omnipaxos.replica.ReplicaSettings;
import io.omnipaxos.replica.ReplicaStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One process: a real replica, and the execution of its effects in the order that {@link Effects} prescribes.
 *
 * <p>A write takes no time unless the disk is stalled. During a stall the host behaves like the embedded runtime: it postpones the
 * messages that need the log, and steps nothing at all if a promise or a second write is pending.
 */
final class Host {

    private static final int ENTRIES_PER_SNAPSHOT = 5;

    private static final Set<Class<? extends Message>> NEED_THE_LOG = Set.of(
            ReplicationMessage.Prepare.class,
            ReplicationMessage.Promise.class,
            ReplicationMessage.AcceptSync.class,
            ReplicationMessage.AcceptDecide.class,
            ReplicationMessage.Accepted.class,
            ReplicationMessage.Decide.class,
            ReplicationMessage.ForwardedAppend.class,
            LearningMessage.Fetch.class,
            LearningMessage.Decided.class,
            LearningMessage.SnapshotPiece.class);

    private final Cluster cluster;
    private final Node node;
    private final long boot;
    private final Ballot promiseAtStart;
    private final Application application;
    private final Replica replica;
    private final List<Envelope> inbox = new ArrayList<>();

    /** The effects whose write or messages wait for the disk, oldest first. */
    private final List<Effects> unsynced = new ArrayList<>();

    private int ticksUntilCandidacy;
    private boolean withdrawn;
    private boolean paused;
    private boolean stalled;
    private @Nullable Lease lease;
    private boolean hasLed;
    private long appliedIndex;
    private long commands;

    /** The leadership whose work is draining. That takes until the next tick. */
    private Notice.@Nullable Ending draining;

    Host(Cluster cluster, Node node) {
        Disk disk = node.disk();
        disk.write(WriteBatch.bootCounter(disk.state().bootCounter() + 1));
        this.cluster = cluster;
        this.node = node;
        this.boot = ProposalId.boot(disk.identity(), disk.state().bootCounter());
        this.promiseAtStart = disk.state().promise();
        this.ticksUntilCandidacy = cluster.setup().ticksUntilCandidacy();
        this.application = new Application(cluster, node.pid(), boot);
        ReplicaSettings settings = cluster.setup().replicaSettings(node.pid(), boot);
        this.replica = new Replica(
                settings,
                BootstrapRules.IMMEDIATE,
                disk.state(),
                disk.identity(),
                disk,
                application,
                application,
                node.now());
    }

    void begin() {
        submit(new Input.Stand(ticksUntilCandidacy == 0, node.now()));
    }

    ReplicaStatus status() {
        return replica.status();
    }

    @Nullable
    Lease lease() {
        return lease;
    }

    Ballot promiseAtStart() {
        return promiseAtStart;
    }

    long appliedIndex() {
        return appliedIndex;
    }

    boolean isHealthy() {
        return !paused && !stalled;
    }

    boolean isWithdrawn() {
        return withdrawn;
    }

    /** Returns whether the replica is stepped at present. */
    boolean isStepping() {
        return !paused && !waitsForDisk();
    }

    private boolean waitsForDisk() {
        return isWriting()
                && (unsynced.get(0).persist().changesPromises()
                        || unsynced.stream().filter(Host::writes).count() > 1);
    }

    private boolean isWriting() {
        return !unsynced.isEmpty();
    }

    private static boolean writes(Effects effects) {
        return !effects.persist().isEmpty() || !effects.snapshotParts().isEmpty();
    }

    // Disturbances return whether they changed anything.

    boolean pause() {
        boolean changes = !paused;
        paused = true;
        return changes;
    }

    boolean stall() {
        boolean changes = isHealthy();
        stalled |= changes;
        return changes;
    }

    /** Lets the election propose a ballot regardless of the present leader. */
    boolean campaign() {
        Ballot before = status().promise();
        application.campaignDuring(() -> submit(new Input.Woken(node.now())));
        return !status().promise().equals(before);
    }

    boolean withdraw() {
        boolean changes = !withdrawn && submit(new Input.Stand(false, node.now()));
        withdrawn |= changes;
        return changes;
    }

    /** Ends a pause, a stall and a withdrawal. */
    void resume() {
        paused = false;
        stalled = false;
        if (isWriting()) {
            sync();
            submit(new Input.Persisted(node.now()));
        }
        if (withdrawn) {
            withdrawn = false;
            submit(new Input.Stand(ticksUntilCandidacy == 0, node.now()));
        }
        readInbox();
    }

    // inputs

    /** Steps an input of this node, unless the process stands still. Returns whether it did. */
    boolean submit(Input input) {
        boolean stepping = isStepping();
        if (stepping) {
            step(List.of(input));
        }
        return stepping;
    }

    void receive(Envelope envelope) {
        inbox.add(envelope);
    }

    /** Steps all messages that can be handled now, together. */
    void readInbox() {
        if (inbox.isEmpty() || !isStepping()) {
            return;
        }
        ClockReading now = node.now();
        List<Input> inputs = new ArrayList<>(inbox.size());
        inbox.removeIf(envelope -> !isPostponed(envelope) && inputs.add(new Input.Received(envelope, now)));
        if (!inputs.isEmpty()) {
            step(inputs);
        }
    }

    private boolean isPostponed(Envelope envelope) {
        return isWriting() && NEED_THE_LOG.contains(envelope.message().getClass());
    }

    /** @param withClient whether a client appends and reads. It uses every process that leads or has led */
    void tick(boolean withClient) {
        if (paused) {
            return;
        }
        ClockReading now = node.now();
        if (waitsForDisk()) {
            publish(replica.expireLease(now));
            return;
        }
        List<Input> inputs = new ArrayList<>(List.of(new Input.Tick(now)));
        if (ticksUntilCandidacy > 0 && --ticksUntilCandidacy == 0) {
            inputs.add(new Input.Stand(!withdrawn, now));
        }
        if (draining != null) {
            inputs.add(new Input.Release(draining.ballot(), draining.successor(), now));
            draining = null;
        }
        if (withClient && hasLed && !isWriting()) {
            commands++;
            Command command = new Command(new ProposalId(node.pid(), boot, commands), commands, 0, new byte[0]);
            inputs.add(new Input.Proposed(List.of(command), now));
            inputs.add(new Input.ReadIndexWanted(cluster.log().size(), now));
        }
        step(inputs);
    }

    /** Returns the true time at which the replica wants to be woken, or {@link Long#MAX_VALUE}. */
    long wakeTime() {
        return isStepping() ? node.clock().whenItShows(replica.wakeAtNanos()) : Long.MAX_VALUE;
    }

    // effects

    private void step(List<Input> inputs) {
        List<Input> all = inputs;
        if (isWriting()) {
            all = new ArrayList<>(inputs);
            all.add(0, new Input.Writing(node.now()));
        }
        cluster.observers().stepping(node, inputs);
        Effects effects = cluster.defect().distort(node, replica.step(all));
        publish(effects);
        if (writes(effects) || isWriting()) {
            unsynced.add(effects);
        } else {
            send(effects.sendAfterSync());
        }
        List<Input> completions = new ArrayList<>();
        if (isWriting() && !stalled) {
            sync();
            completions.add(new Input.Persisted(node.now()));
        }
        if (!isWriting() && effects.applyThrough() > appliedIndex) {
            apply(effects.applyThrough(), completions);
        }
        if (!completions.isEmpty()) {
            step(completions);
        }
    }

    private void publish(Effects effects) {
        lease = effects.lease();
        hasLed |= lease != null;
        cluster.observers().stepped(node, effects);
        send(effects.sendNow());
        for (Notice notice : effects.notices()) {
            if (notice instanceof Notice.Ending ending) {
                draining = ending;
            }
        }
    }

    private void sync() {
        for (Effects effects : unsynced) {
            effects.snapshotParts().forEach(node.disk()::write);
            if (!effects.persist().isEmpty()) {
                node.disk().write(effects.persist());
                cluster.observers().written(node, effects.persist());
            }
            send(effects.sendAfterSync());
        }
        unsynced.clear();
    }

    private void send(List<Envelope> envelopes) {
        for (Envelope envelope : envelopes) {
            cluster.send(node, envelope);
        }
    }

    private void apply(long through, List<Input> completions) {
        Disk disk = node.disk();
        for (long index = Math.max(appliedIndex, disk.state().compactedIndex()) + 1; index <= through; index++) {
            cluster.observers().applied(node, index, disk.read(index, index, 1).get(0));
        }
        appliedIndex = through;
        completions.add(new Input.Applied(through, node.now()));
        if (!stalled && through >= disk.newestSnapshotIndex() + ENTRIES_PER_SNAPSHOT) {
            disk.takeSnapshot(through, cluster.log().configurationAfter(through));
            completions.add(new Input.SnapshotTaken(through, node.now()));
        }
    }
}
