package io.omnipaxos.internal.log.embedded;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.cluster.ClusterIdentity;
import io.omnipaxos.effect.Notice;
import io.omnipaxos.internal.node.runtime.ClusterLeadership;
import io.omnipaxos.internal.node.runtime.Log;
import io.omnipaxos.internal.node.runtime.LogApplier;
import io.omnipaxos.internal.node.runtime.NodeRuntime;
import io.omnipaxos.internal.node.runtime.NodeThreads;
import io.omnipaxos.internal.node.runtime.PendingAppends;
import io.omnipaxos.internal.node.runtime.PendingReads;
import io.omnipaxos.internal.node.runtime.SessionLog;
import io.omnipaxos.internal.protocol.directory.NodeDirectory;
import io.omnipaxos.internal.protocol.identity.Clearance;
import io.omnipaxos.internal.support.concurrent.LoopThread;
import io.omnipaxos.leadership.Leader;
import io.omnipaxos.leadership.Tenure;
import io.omnipaxos.log.LogReader;
import io.omnipaxos.log.SnapshotInfo;
import io.omnipaxos.message.Envelope;
import io.omnipaxos.message.LearningMessage.Stopping;
import io.omnipaxos.message.LeaseMessage.LeaderHeartbeat;
import io.omnipaxos.message.ReplicationMessage.Accepted;
import io.omnipaxos.node.ClusterStatus;
import io.omnipaxos.node.Committed;
import io.omnipaxos.node.Elections;
import io.omnipaxos.node.Host;
import io.omnipaxos.node.NodeEvent.Kind;
import io.omnipaxos.node.NodeSettings;
import io.omnipaxos.node.ReconfigurationRequest;
import io.omnipaxos.replica.Input;
import io.omnipaxos.replica.ReplicaStatus;
import io.omnipaxos.storage.Storage;
import io.omnipaxos.storage.StorageException;
import io.omnipaxos.transport.Transport;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The log that the nodes replicate with OmniPaxos. It connects the replica to its storage, its peers and the node's runtime. */
final class EmbeddedLog implements Log {

    /** In election timeouts: for how long the state machine may be at one command before the log says so. */
    private static final int APPLY_PATIENCE = 4;

    /** In election timeouts: for how long there may be no leader before the log says why. */
    private static final int LEADERLESS_PATIENCE = 10;

    /** In election timeouts: how long after its start a node rehearses a handover. Its application starts until then. */
    private static final int REHEARSAL = 10;

    private static final Logger LOG = LoggerFactory.getLogger(EmbeddedLog.class);

    private final NodeRuntime runtime;
    private final NodeSettings settings;
    private final long electionTimeoutNanos;
    private final Host host;
    private final ReplicaView view;
    private final ClusterLeadership leadership;
    private final PendingAppends appends;
    private final PendingReads reads;
    private final Transport transport;
    private final Storage storage;
    private final UUID storageId;
    private final ScheduledExecutorService storageThread;
    private final NodeLoop loop;
    private final Restoration restoration;
    private final EmbeddedApplier applier;
    private final LeaderlessWatch leaderlessWatch;
    private final QuorumWatch quorumWatch;
    private final PersistentMessage<String> conflicts;
    private final PersistentMessage<ClusterAdvice.Advice> advice;
    private final PersistentMessage<String> storageWarning;
    private final SyncWatch syncWatch;
    private final LaggingDiskWatch diskWatch;
    private final LeaderDrainWait drainWait;
    private final Announcements announcements;
    private final NodeDirectory directory;
    private final PeerSessions sessions;
    private final Reconfigurations reconfigurations;
    private final LeaderWorkload workload;
    private final MembershipChanges changes;
    private final ConfiguredMembership membership;
    private final PersistentMessage<String> membershipWarning;

    private volatile @Nullable Probe probe;

    /** The successor of a deferred handover, and the index that it has acknowledged since the probe began. */
    private record Probe(long successor, AtomicLong stored) {}

    private volatile LeaderlessWatch.Candidacy candidacy = LeaderlessWatch.Candidacy.NOT_YET;

    /** Why the last leadership of this node ended, until the next change of leader was told. The loop's. */
    private @Nullable String whyRevoked;

    /**
     * @param storage open, with the boot counter of this start; this closes it
     * @param snapshotReader reads the storage without waiting for its writes
     */
    EmbeddedLog(
            NodeRuntime runtime,
            ReplicaView view,
            Elections elections,
            Transport transport,
            Storage storage,
            LogReader snapshotReader,
            Restoration restoration,
            Announcements announcements,
            ConfiguredMembership membership) {
        this.runtime = runtime;
        this.settings = runtime.node().settings();
        this.electionTimeoutNanos = settings.electionTimeout().toNanos();
        this.host = runtime.node().host();
        this.directory = runtime.node().directory();
        this.view = view;
        this.leadership = runtime.node().leadership();
        this.appends = runtime.appends();
        this.reads = runtime.reads();
        this.transport = transport;
        this.storage = storage;
        this.storageId = storage.identity();
        this.restoration = restoration;
        this.announcements = announcements;
        this.membership = membership;
        this.changes = new MembershipChanges(runtime.node(), membership);
        this.workload = new LeaderWorkload(runtime.node(), changes, announcements);
        this.storageThread = host.thread("omnipaxos-" + settings.pid() + "-storage");
        try {
            this.loop = new NodeLoop(
                    settings,
                    host,
                    storage,
                    elections,
                    workload,
                    restoration.rules(),
                    runtime.threads().loop(),
                    storageThread,
                    view,
                    runtime::failed);
        } catch (RuntimeException | Error failure) {
            storageThread.shutdown();
            throw failure;
        }
        Executor answers = runtime.threads().answers();
        Duration applyTimeout = settings.electionTimeout().multipliedBy(APPLY_PATIENCE);

        this.reconfigurations = new Reconfigurations(settings, loop, view, answers);
        this.applier = new EmbeddedApplier(runtime, loop, storage, snapshotReader, applyTimeout);
        this.drainWait = new LeaderDrainWait(settings, answers);
        this.syncWatch = new SyncWatch(applyTimeout);
        this.quorumWatch = new QuorumWatch(settings.pid(), settings.electionTimeout());
        this.diskWatch = new LaggingDiskWatch(settings, view);
        this.conflicts = new PersistentMessage<>(settings.electionTicks(), this::reportConflict);
        this.advice = new PersistentMessage<>(
                (long) LEADERLESS_PATIENCE * settings.electionTicks(),
                step -> LOG.atLevel(step.level()).log("Node {} has no leader. {}", settings.pid(), step.logged()));
        this.membershipWarning =
                new PersistentMessage<>((long) LEADERLESS_PATIENCE * settings.electionTicks(), LOG::warn);
        this.storageWarning = new PersistentMessage<>(1, warning -> LOG.warn("Node {}: {}", settings.pid(), warning));
        this.leaderlessWatch = new LeaderlessWatch(
                settings.pid(),
                settings.electionTimeout().multipliedBy(LEADERLESS_PATIENCE),
                node -> quorumWatch.lacksVote(
                        node, Objects.requireNonNull(view.status()).eligible(), host.nanos()));
        long owner = ClusterIdentity.deriveId(storageId, ReplicaStepper.boot(storage));
        this.sessions = new PeerSessions(
                runtime, view, loop, transport, applier::appliedIndex, this::isStalled, diskWatch, owner);
    }

    @Override
    public LoopThread loop() {
        return loop;
    }

    @Override
    public LogApplier applier() {
        return applier;
    }

    @Override
    public void start() {
        EffectRunner runner = new EffectRunner(
                leadership.admissions()::publish,
                transport,
                storage,
                write -> appends.logged(write, host.nanos()),
                applier::applyThrough,
                this::noticed,
                () -> host.nanos(),
                this::synced);
        loop.filterMessages(this::passes);
        transport.start(new Receiver());
        transport.members(loop.configuration());
        transport.contact(loop.configuration().outnumberingNodesOf(settings.configuration()));
        loop.start(
                runner,
                applier::progress,
                this::everyTick,
                command -> appends.proposed(command, leaderBallot(), host.nanos()));
        if (host.startsCold() && loop.configuration().nodes().size() > 1) {
            long delay = settings.electionTimeout().multipliedBy(REHEARSAL).toNanos();
            var _ = runtime.threads().snapshots().schedule(new Rehearsal(), delay, TimeUnit.NANOSECONDS);
        }
        ClusterConfiguration configuration = view.configuration();
        LOG.info(
                "node {} of cluster {} runs in configuration {} with nodes {}, read quorum {}, write quorum {}, priority {}, election timeout {} ms",
                directory.label(settings.pid()),
                settings.clusterId(),
                configuration.id(),
                configuration.nodes(),
                configuration.quorums().read(),
                configuration.quorums().write(),
                settings.priority(),
                settings.electionTimeout().toMillis());
        ConfigurationChecks.checkQuorums(configuration.quorums());
    }

    @Override
    public void abort(String reason) {
        drainWait.end();
        sessions.close();
        reconfigurations.close(reason);
    }

    /** A session that is not closed expires by itself. */
    @Override
    public void disconnect(boolean leaseNeeded) {
        transport.close();
    }

    @Override
    public void close() {
        // The last task of its thread: a write that is still running must not lose its file.
        storageThread.execute(storage::close);
        runtime.threads().stop(storageThread, NodeThreads.END_TIMEOUT, false);
    }

    @Override
    public synchronized void setCandidate(boolean candidate) {
        candidacy = candidate ? LeaderlessWatch.Candidacy.STANDS : LeaderlessWatch.Candidacy.ENDED;
        loop.own(at -> new Input.Stand(candidate, at));
    }

    @Override
    public void endLeadership(long successor, boolean evenIfNobodyFollows) {
        loop.own(at -> new Input.EndLeadership(successor, evenIfNobodyFollows, at));
    }

    @Override
    public void release(Ballot ballot, long successor) {
        loop.own(at -> new Input.Release(ballot, successor, at));
    }

    @Override
    public void extendLease() {
        loop.execute(this::refreshWorkload);
    }

    /** The entry is applied once this node and a write quorum have stored it. */
    @Override
    public BooleanSupplier probeDisks(long successor) {
        Probe begun = new Probe(successor, new AtomicLong(successor == 0 ? Long.MAX_VALUE : 0));
        probe = begun;
        CompletableFuture<Long> applied = runtime.features().appendNoOp().exceptionally(failure -> -1L);
        return () ->
                applied.getNow(-1L) >= 0 && applied.join() <= begun.stored().get();
    }

    private void refreshWorkload() {
        if (workload.refresh(host.nanos())) {
            loop.own(Input.Woken::new);
        }
    }

    @Override
    public boolean isTakingOver() {
        return loop.isTakingOver();
    }

    @Override
    public SessionLog sessions() {
        return sessions;
    }

    @Override
    public CompletableFuture<Committed> propose(byte[] payload, long token) {
        PendingAppends.Registered registered = appends.register(payload, token, host.nanos());
        loop.propose(registered.command());
        return registered.future();
    }

    @Override
    public CompletableFuture<ClusterConfiguration> reconfigure(ReconfigurationRequest request) {
        return reconfigurations.request(request);
    }

    @Override
    public CompletableFuture<Long> requestRead() {
        PendingReads.Registered registered = reads.register(host.nanos());
        if (registered.isFirst()) {
            // Whatever is registered until the loop comes to it needs no question of its own.
            // One that is not running yet asks again later.
            loop.execute(() -> askLeader(reads.ask(host.nanos())), () -> reads.ask(host.nanos()));
        }
        return registered.future();
    }

    @Override
    public CompletableFuture<Void> leaderDrained() {
        CompletableFuture<Void> drained = drainWait.begin(host.nanos());
        loop.execute(() -> drainWait.tick(view.leaderHeartbeat(), host.nanos()), drainWait::end);
        return drained.thenCompose(over -> sessions.drained());
    }

    @Override
    public CompletableFuture<Void> sessionsDrained() {
        return sessions.drained();
    }

    @Override
    public boolean isInSync() {
        return syncWatch.isInSync();
    }

    @Override
    public ClusterStatus clusterStatus() {
        return ClusterAdvice.status(
                settings.pid(), storageId, view, storageHangs(), this::quorumResponds, changes.advice());
    }

    private boolean quorumResponds(ReplicaStatus replica) {
        return quorumWatch.responds(replica, transport.connections(), host.nanos());
    }

    private boolean passes(Envelope envelope) {
        quorumWatch.received(envelope.from(), envelope.message(), host.nanos());
        boolean passes = announcements.passes(envelope);
        if (passes && envelope.message() instanceof LeaderHeartbeat heartbeat) {
            view.received(heartbeat);
        }
        Probe current = probe;
        if (current != null
                && current.successor() == envelope.from()
                && envelope.message() instanceof Accepted accepted) {
            current.stored().set(accepted.acceptedIndex());
        }
        if (passes && PeerSessions.handles(envelope.message())) {
            if (envelope.to() == settings.pid() && envelope.clusterId().equals(settings.clusterId())) {
                sessions.received(envelope.from(), envelope.message());
                if (envelope.message() instanceof Stopping) {
                    changes.stopping(envelope.from());
                }
            }
            return false;
        }
        return passes;
    }

    private void everyTick() {
        long now = host.nanos();
        if (runtime.tick(now)) {
            loop.retainProposals(appends::isOpen);
        }
        sessions.tick();
        changes.tick(now);
        workload.tick(now, appends.oldest(), reads.oldest());
        if (view.configuration().nodes().size() > 1) {
            workload.watchForPauses(now);
        }
        refreshWorkload();
        membership.tick(announcements.recentReports());
        membershipWarning.tick(membership.advice());
        List<Envelope> announced = announcements.tick(view.configuration(), loop.origin());
        if (!announced.isEmpty()) {
            transport.send(announced);
        }
        reconfigurations.tick(now);
        askAgain(now);
        applier.tick(now);
        boolean hangs = loop.isWriting() && storageHangs();
        storageWarning.tick(hangs ? ClusterAdvice.STORAGE_HANGS : null);
        if (!hangs) {
            watchForLeader();
        }
        drainWait.tick(view.leaderHeartbeat(), now);
        syncWatch.tick(view.leaderDecidedIndex(), applier.appliedIndex(), now);
        diskWatch.tick(now);
        conflicts.tick(loop.clearance().conflict());
        if (!loop.isWriting()) {
            restoration.tick(loop, applier.applier(), runtime.backups()::snapshotIncluding, this::continueAfter);
        }
    }

    private void synced(long nanos) {
        diskWatch.written(nanos, host.nanos());
        if (nanos > electionTimeoutNanos) {
            leaderlessWatch.writeWasSlow();
        }
        runtime.observer().synced(Duration.ofNanos(nanos));
    }

    private boolean isStalled() {
        return applier.isStalled() || storageHangs();
    }

    private boolean storageHangs() {
        return view.storageHang() != null;
    }

    private void continueAfter(SnapshotInfo restored) {
        applier.applier().continueAfter(restored);
        loop.reload();
        transport.members(loop.configuration());
        synchronized (this) {
            loop.own(at -> new Input.Stand(candidacy == LeaderlessWatch.Candidacy.STANDS, at));
        }
    }

    private void reportConflict(String conflict) {
        LOG.error("{}", conflict);
        view.node().happened(Kind.CONFIGURATION, conflict);
    }

    private void watchForLeader() {
        Clearance clearance = view.clearance();
        boolean restricted = clearance != null
                && clearance.level() != Clearance.Level.FULL
                && candidacy != LeaderlessWatch.Candidacy.ENDED;
        String news = leaderlessWatch.news(
                view.node().leaderless(),
                restricted ? LeaderlessWatch.Candidacy.RESTRICTED : candidacy,
                view.configuration(),
                transport::connections);
        if (news != null) {
            LOG.atLevel(leaderlessWatch.level()).log(directory.withNames(news));
        }
        advice.tick(
                view.leader() == null && candidacy != LeaderlessWatch.Candidacy.ENDED
                        ? ClusterAdvice.ofLeaderless(
                                settings.pid(), storageId, view, storageHangs(), this::quorumResponds)
                        : null);
    }

    private void askAgain(long now) {
        appends.due(leaderBallot(), now).forEach(loop::propose);
        askLeader(reads.due(now));
    }

    private void askLeader(long readsUpTo) {
        if (readsUpTo != 0) {
            loop.own(at -> new Input.ReadIndexWanted(readsUpTo, at));
        }
    }

    private @Nullable Ballot leaderBallot() {
        Leader leader = view.leader();
        return leader == null ? null : leader.ballot();
    }

    // what the replica tells, on the loop's thread

    private void noticed(Notice notice) {
        switch (notice) {
            case Notice.Granted granted -> granted(granted);
            case Notice.Ending ending -> ending(ending);
            case Notice.EndingRefused refused -> endingRefused(refused);
            case Notice.Revoked revoked -> revoked(revoked);
            case Notice.LeaderChanged changed -> leaderChanged(changed);
            case Notice.Refused refused -> refused(refused);
            case Notice.ReconfigurationRefused refused -> reconfigurationRefused(refused);
            case Notice.Configured configured -> configured(configured);
            case Notice.Eligibility eligibility -> eligibility(eligibility);
            case Notice.Difference difference -> difference(difference);
            case Notice.ReadIndex readIndex -> readIndex(readIndex);
        }
    }

    private void granted(Notice.Granted granted) {
        LOG.debug("node {} leads with token {} in ballot {}", settings.pid(), granted.fencingToken(), granted.ballot());
        workload.granted(granted.fencingToken());
        changes.granted(granted.fencingToken());
        runtime.features().upgrade();
        sessions.tick();
        leadership.elected(new Tenure(granted.ballot(), granted.fencingToken()));
    }

    private void ending(Notice.Ending ending) {
        LOG.info("node {} gives leadership up: {}", settings.pid(), directory.withNames(ending.reason()));
        leadership.beginHandover(ending.ballot(), ending.successor(), ending.reason());
    }

    private void endingRefused(Notice.EndingRefused refused) {
        leadership.local().handoverRefused(refused.reason());
    }

    private void revoked(Notice.Revoked revoked) {
        LOG.debug("node {} no longer leads: {}", settings.pid(), revoked.reason());
        whyRevoked = revoked.reason();
        leadership.lapsed(new Tenure(revoked.ballot(), revoked.fencingToken()), revoked.reason());
    }

    private void leaderChanged(Notice.LeaderChanged changed) {
        Ballot leader = changed.leader();
        String reason = reasonOf(changed);
        LOG.info(
                "node {} sees {}: {}",
                settings.pid(),
                leader == null ? "no leader" : "leader " + directory.label(leader.pid()),
                leader == null ? directory.withNames(reason) : reason);
        loop.publishStatus();
        runtime.leaderChanged(leader, reason, changed.failover());
        if (leader != null) {
            sessions.leaderKnown(leader);
            askAgain(host.nanos());
        }
    }

    /** That this node leads no more says nothing without the reason of its own leadership's end. */
    private String reasonOf(Notice.LeaderChanged changed) {
        String own = whyRevoked;
        whyRevoked = null;
        return changed.leader() == null && own != null && !own.equals(changed.reason())
                ? changed.reason() + ": " + own
                : changed.reason();
    }

    private void refused(Notice.Refused refused) {
        appends.refused(refused.id(), refused.overloaded(), refused.byOther(), host.nanos());
    }

    private void reconfigurationRefused(Notice.ReconfigurationRefused refused) {
        LOG.info("the membership is unchanged: {}", refused.reason());
        view.node().happened(Kind.CONFIGURATION, "the membership is unchanged: " + refused.reason());
        reconfigurations.refused(refused);
    }

    private void configured(Notice.Configured configured) {
        ClusterConfiguration configuration = configured.configuration();
        LOG.info(
                "node {} is in configuration {} after index {}: nodes {}, read quorum {}, write quorum {}{}",
                settings.pid(),
                configuration.id(),
                configured.index(),
                configuration.nodes(),
                configuration.quorums().read(),
                configuration.quorums().write(),
                configuration.contains(settings.pid()) ? "" : "; this node is not a member of it");
        view.node()
                .happened(
                        Kind.CONFIGURATION,
                        "configuration " + configuration.id() + " of the nodes " + configuration.nodes());
        ConfigurationChecks.checkQuorums(configuration.quorums());
        view.eligibility(null);
        loop.publishStatus();
        if (configuration.contains(settings.pid())) {
            view.member();
        }
        transport.members(configuration);
        reconfigurations.configured(configured, host.nanos());
    }

    private void eligibility(Notice.Eligibility eligibility) {
        if (eligibility.eligible()) {
            LOG.debug("{}", eligibility.reason());
        } else {
            LOG.warn("{}", eligibility.reason());
        }
        view.node().happened(Kind.ELIGIBILITY, eligibility.reason());
        view.eligibility(eligibility);
    }

    private void difference(Notice.Difference difference) {
        LOG.error(
                "Nodes differ, and it is not known which of them is right: {}. Compare their data, then rebuild the"
                        + " wrong one: stop it, move its storage away, and start it again. Start any missing nodes first."
                        + " If the others are not a quorum without it, follow the advice in their logs afterwards",
                difference.what());
        view.node().happened(Kind.DIFFERENCE, difference.what());
    }

    private void readIndex(Notice.ReadIndex readIndex) {
        if (readIndex.index() < 0 && view.leader() != null) {
            reads.deferred(readIndex.number());
            return;
        }
        reads.answered(readIndex.number(), readIndex.index(), host.nanos());
        reads.appliedThrough(applier.appliedIndex());
    }

    /** On the loop's thread: nobody may lead with what this node has stored, be it after a restart. */
    @Override
    public void condemnStorage(String reason) {
        try {
            storage.condemn(reason);
        } catch (StorageException failure) {
            LOG.error("the storage of node {} must not be used again, but cannot be marked", settings.pid(), failure);
        }
    }

    private final class Receiver implements Transport.Receiver {

        @Override
        public boolean received(Envelope envelope) {
            return loop.received(envelope);
        }

        @Override
        public void reconnected(long pid) {
            appends.reconnected(pid);
            announcements.reconnected(pid);
            membership.reached(pid);
            loop.reconnected(pid);
        }

        @Override
        public void gone(long pid) {
            loop.gone(pid);
        }

        @Override
        public String label(long pid) {
            return runtime.node().directory().label(pid);
        }
    }
}
