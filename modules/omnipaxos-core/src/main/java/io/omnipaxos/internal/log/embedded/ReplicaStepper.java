package io.omnipaxos.internal.log.embedded;

import io.omnipaxos.effect.ClockReading;
import io.omnipaxos.internal.protocol.identity.BootstrapRules;
import io.omnipaxos.internal.protocol.wire.MessageLimits;
import io.omnipaxos.internal.protocol.workload.Workload;
import io.omnipaxos.lease.LeaseTerms;
import io.omnipaxos.log.Command;
import io.omnipaxos.log.ProposalId;
import io.omnipaxos.message.Envelope;
import io.omnipaxos.node.Elections;
import io.omnipaxos.node.Host;
import io.omnipaxos.node.NodeSettings;
import io.omnipaxos.replica.Input;
import io.omnipaxos.replica.Replica;
import io.omnipaxos.replica.ReplicaSettings;
import io.omnipaxos.storage.Storage;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Steps the replica: collects the inputs that wait, and passes the effects to the {@link EffectRunner}. It has no thread;
 * {@link NodeLoop} decides when and where a step runs. Used under the loop's lock, unless a method says otherwise.
 */
final class ReplicaStepper {

    private final NodeSettings settings;
    private final Host host;
    private final Storage storage;
    private final Supplier<Replica> replicas;
    private final ReplicaView view;

    private final Inbox inbox = new Inbox();
    /** Commands that wait until enough is decided; bounded by what may be pending. */
    private final ConcurrentLinkedQueue<Command> proposals = new ConcurrentLinkedQueue<>();

    private boolean persisted;
    private boolean tickDue;
    private boolean tickActionDue;
    private Replica replica;
    private @Nullable EffectRunner effects;
    private Supplier<@Nullable Input> applied = () -> null;
    private Runnable everyTick = () -> {};
    private Predicate<Command> proposing = command -> true;
    private Predicate<Envelope> passes = envelope -> true;

    ReplicaStepper(
            NodeSettings settings,
            Host host,
            Storage storage,
            Elections elections,
            Workload workload,
            BootstrapRules bootstrap,
            ReplicaView view) {
        this.settings = settings;
        this.host = host;
        this.storage = storage;
        this.view = view;
        this.replicas = () -> replica(settings, bootstrap, storage, elections, workload, host.now());
        this.replica = replicas.get();
        publishStatus();
    }

    /** A replica of a node with these settings that goes on with what is stored. */
    static Replica replica(
            NodeSettings settings,
            BootstrapRules bootstrap,
            Storage storage,
            Elections elections,
            Workload workload,
            ClockReading now) {
        long boot = boot(storage);
        ReplicaSettings replicaSettings = new ReplicaSettings(
                settings.clusterId(),
                settings.pid(),
                boot,
                settings.configuration(),
                settings.electionTicks(),
                settings.resendTicks(),
                settings.heartbeatTicks(),
                new LeaseTerms(settings.leaseDuration().toNanos(), settings.maxClockDrift()),
                MessageLimits.batchBytes(settings.maxMessageBytes()));
        return new Replica(
                replicaSettings,
                bootstrap,
                storage.state(),
                storage.identity(),
                storage,
                elections.of(settings, boot),
                workload,
                now);
    }

    /** Identifies the start with the stored boot counter. */
    static long boot(Storage storage) {
        return ProposalId.boot(storage.identity(), storage.state().bootCounter());
    }

    Replica replica() {
        return replica;
    }

    /** Replaces the replica with one that continues with what is stored now. */
    void reload() {
        replica = replicas.get();
        publishStatus();
    }

    void filterMessages(Predicate<Envelope> filter) {
        passes = filter;
    }

    /** See {@link NodeLoop#start}. */
    void start(
            EffectRunner runner,
            Supplier<@Nullable Input> appliedSince,
            Runnable tickAction,
            Predicate<Command> proposal) {
        effects = runner;
        applied = appliedSince;
        everyTick = tickAction;
        proposing = proposal;
    }

    EffectRunner runner() {
        return Objects.requireNonNull(effects, "stepped before the start");
    }

    /** Any thread may add to it. */
    Inbox inbox() {
        return inbox;
    }

    /** Any thread. */
    void propose(Command command) {
        proposals.add(command);
    }

    void retainProposals(Predicate<Command> open) {
        proposals.removeIf(open.negate());
    }

    boolean isWriting() {
        return runner().isWriting();
    }

    /**
     * Adds a tick to the next step. Ticks that no step has taken are collapsed into one. If a write has paused the steps since
     * the previous tick, the lease and the timeouts expire without a step.
     */
    void tick() {
        if ((tickDue || tickActionDue) && runner().isPaused()) {
            runner().run(replica.expireLease(host.now()));
            everyTick.run();
        }
        tickDue = true;
    }

    /** The oldest pending write is durable. */
    void written() {
        runner().written();
        persisted = !isWriting();
    }

    /** Steps the replica with the inputs that wait, and returns whether there were any. */
    boolean step() {
        List<Input> inputs = takeInputs();
        if (inputs.isEmpty()) {
            return false;
        }
        runner().run(replica.step(inputs));
        return true;
    }

    /** Runs the tick action if a tick was stepped since it last ran. */
    void finishTick() {
        if (tickActionDue) {
            tickActionDue = false;
            everyTick.run();
            publishStatus();
        }
    }

    /** Returns whether the last step left messages or commands that another step would take. */
    boolean hasMore() {
        boolean writing = isWriting();
        return inbox.hasMore(writing) || (!writing && !proposals.isEmpty() && replica.roomBytes() > 0);
    }

    private List<Input> takeInputs() {
        boolean writing = isWriting();
        List<Input> inputs = new ArrayList<>();
        storage.check();
        if (writing) {
            inputs.add(new Input.Writing(host.now()));
        }
        if (persisted) {
            persisted = false;
            inputs.add(new Input.Persisted(host.now()));
        }
        Input news = applied.get();
        if (news != null) {
            inputs.add(news);
        }
        if (tickDue) {
            tickDue = false;
            tickActionDue = true;
            inbox.add(new Input.Tick(host.now()));
        }
        inbox.drainTo(inputs, writing);
        inputs.removeIf(input -> input instanceof Input.Received received
                && replica.isFromOwnCluster(received.envelope())
                && !passes.test(received.envelope()));
        List<Command> commands = writing ? List.of() : takeProposals(replica.roomBytes());
        if (!commands.isEmpty()) {
            inputs.add(new Input.Proposed(commands, host.now()));
        }
        return inputs;
    }

    /** As many as there is room for, and never more than fit into one message to another leader. */
    private List<Command> takeProposals(long roomBytes) {
        List<Command> taken = new ArrayList<>();
        long room = Math.min(roomBytes, MessageLimits.proposalBytes(settings.maxMessageBytes()));
        for (Command next = proposals.peek(); next != null && room > 0; next = proposals.peek()) {
            proposals.remove();
            if (proposing.test(next)) {
                taken.add(next);
                room -= next.size();
            }
        }
        return taken;
    }

    void publishStatus() {
        view.publishCluster(replica.clusterIdentity(), replica.clearance());
        view.publish(replica.status());
        view.writingNanos(effects == null ? 0 : effects.writingNanos());
    }
}
