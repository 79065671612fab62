package io.omnipaxos.node;

import io.omnipaxos.apply.AppliedState;
import io.omnipaxos.apply.Applier;
import io.omnipaxos.apply.ApplyWatch;
import io.omnipaxos.backup.Backup;
import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.effect.Failover;
import io.omnipaxos.effect.Notice;
import io.omnipaxos.internal.tenure.LeadershipContext;
import io.omnipaxos.internal.tenure.Observations;
import io.omnipaxos.leadership.Leader;
import io.omnipaxos.leadership.Tenure;
import io.omnipaxos.log.Command;
import io.omnipaxos.log.Fingerprint;
import io.omnipaxos.log.ProposalId;
import io.omnipaxos.log.SnapshotInfo;
import io.omnipaxos.message.Envelope;
import io.omnipaxos.message.LeaseMessage.LeaderHeartbeat;
import io.omnipaxos.message.MessageLimits;
import io.omnipaxos.node.NodeEvent.Kind;
import io.omnipaxos.replica.Clearance;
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
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What exists between start and end of a node: its threads and what they own. */
final class RunningNode implements RunningLog, Notice.Visitor, Applier.Outcomes {

    /**
     * In election timeouts: for how long commands and reads wait for a leader. A node whose server takes no more requests,
     * as it is being ended, hears of the next leader with the answers of its next heartbeat round.
     */
    private static final int GRACE = 2;

    /** In election timeouts: for how long the state machine may be at one command before the log says so. */
    private static final int APPLY_PATIENCE = 4;

    /** In election timeouts: for how long there may be no leader before the log says why. */
    private static final int LEADERLESS_PATIENCE = 10;

    /** In election timeouts: how long after its start a node rehearses a handover. Its application starts until then. */
    private static final int REHEARSAL = 10;

    private static final Logger LOG = LoggerFactory.getLogger(OmniPaxosNode.class);

    /** How many appends, and how many reads, of this node may wait at once. */
    static final int MAX_PENDING = 10_000;

    private final NodeSettings settings;
    private final Host host;
    private final NodeView view;
    private final ClusterLeadership leadership;
    private final Transport transport;
    private final Storage storage;
    private final UUID storageId;
    private final NodeThreads threads;
    private final ScheduledExecutorService storageThread;
    private final boolean startedEmpty;
    private final NodeLoop loop;
    private final Restoration restoration;
    private final Backups backups;
    private final SnapshotTaker snapshots;
    private final Applier applier;
    private final ApplyWatch applyWatch;
    private final LeaderlessWatch leaderlessWatch;
    private final PersistentMessage conflicts;
    private final PersistentMessage advice;
    private final PersistentMessage storageWarning;
    private final SyncWatch syncWatch;
    private final LeaderDrainWait drainWait;
    private final CommitStream commits;
    private final PendingAppends appends;
    private final PendingReads reads;
    private final Announcements announcements;
    private final FeatureLevels features;
    private final PeerSessions sessions;
    private final Reconfigurations reconfigurations;
    private final Observations observations;

    private volatile LeaderlessWatch.Candidacy candidacy = LeaderlessWatch.Candidacy.NOT_YET;

    /** What was applied when the loop last asked. The loop's. */
    private long appliedBefore;

    /** Why the last leadership of this node ended, until the next change of leader was told. The loop's. */
    private @Nullable String whyRevoked;

    /**
     * @param openStorage open; this closes it
     * @param broken told once, on the loop's thread, why the loop has stopped itself
     */
    RunningNode(
            NodeSettings settings,
            Host host,
            Elections elections,
            NodeView view,
            ClusterLeadership leadership,
            Transport transport,
            Storage openStorage,
            AppliedState state,
            List<NodeObserver> observers,
            BiConsumer<RunningLog, Throwable> broken) {
        this.settings = settings;
        this.host = host;
        this.view = view;
        this.leadership = leadership;
        this.transport = transport;
        this.storage = new SerializedStorage(openStorage);
        this.storageId = openStorage.identity();
        this.restoration = new Restoration(settings, storage, host);
        this.backups = new Backups(settings.clusterId(), () -> openStorage, view, host, this::snapshot);
        this.threads = NodeThreads.start(host, settings.pid());
        this.storageThread = host.thread("omnipaxos-" + settings.pid() + "-storage");
        ExecutorService answerThreads = threads.answers();
        this.observations = new Observations(observers, answerThreads);
        try {
            this.loop = new NodeLoop(
                    settings,
                    host,
                    storage,
                    elections,
                    restoration.rules(),
                    threads.loop(),
                    storageThread,
                    view,
                    failure -> broken.accept(this, failure));
        } catch (RuntimeException | Error failure) {
            List.of(
                            threads.loop(),
                            storageThread,
                            threads.apply(),
                            threads.snapshots(),
                            threads.callbacks(),
                            answerThreads)
                    .forEach(ExecutorService::shutdown);
            throw failure;
        }
        long timeout = settings.appendTimeout().toNanos();
        long grace = settings.electionTimeout().multipliedBy(GRACE).toNanos();
        long resend = settings.tickInterval().toNanos() * settings.resendTicks();
        long maxPendingBytes = MessageLimits.pendingBytes(settings.maxMessageBytes());
        this.appends = new PendingAppends(
                settings.pid(),
                loop.boot(),
                MAX_PENDING,
                maxPendingBytes,
                timeout,
                resend,
                // Where a leader has its lease, a message and what repairs its loss take less.
                settings.leaseDuration().multipliedBy(2).toNanos(),
                grace,
                answerThreads);
        this.reads = new PendingReads(MAX_PENDING, timeout, resend, grace, answerThreads);
        this.announcements = new Announcements(settings, state.services(), loop.boot());
        this.startedEmpty = Objects.requireNonNull(view.status()).acceptedIndex() == 0;
        this.features = new FeatureLevels(
                settings, host, view, state, announcements, this::isFounder, this::append, answerThreads);
        this.reconfigurations = new Reconfigurations(settings, loop, view, answerThreads);

        this.snapshots = new SnapshotTaker(
                settings,
                storage,
                threads.snapshots(),
                answerThreads,
                index -> loop.own(at -> new Input.SnapshotTaken(index, at)),
                reason -> view.happened(Kind.SNAPSHOT_FAILURE, reason));
        // Only the first configuration of a cluster knows no storages; a later one was not in force at the first entry.
        ClusterConfiguration known = loop.configuration();
        ClusterConfiguration first = known.initial() ? known : null;
        this.applier = new Applier(storage, state, first, snapshots, this, threads.apply());
        this.applyWatch =
                new ApplyWatch(settings.pid(), settings.electionTimeout().multipliedBy(APPLY_PATIENCE));
        this.drainWait = new LeaderDrainWait(settings, answerThreads);
        this.syncWatch = new SyncWatch(settings.electionTimeout().multipliedBy(APPLY_PATIENCE));
        this.conflicts = new PersistentMessage(settings.electionTicks(), this::reportConflict);
        this.advice = new PersistentMessage(
                (long) LEADERLESS_PATIENCE * settings.electionTicks(),
                step -> LOG.warn("Node {} has no leader. {}", settings.pid(), step));
        this.storageWarning = new PersistentMessage(1, warning -> LOG.warn("Node {}: {}", settings.pid(), warning));
        this.leaderlessWatch =
                new LeaderlessWatch(settings.pid(), settings.electionTimeout().multipliedBy(LEADERLESS_PATIENCE));
        this.commits = new CommitStream(
                storage,
                this::compactedIndex,
                state::replay,
                loop::executeBetweenWrites,
                loop::stepSoon,
                answerThreads);
        this.sessions = new PeerSessions(
                settings,
                host,
                view,
                leadership.admissions(),
                loop,
                transport,
                features,
                state,
                applier::appliedIndex,
                this::isStalled,
                observations,
                storageId,
                answerThreads);
    }

    /** Lets everything run. */
    @Override
    public void begin() {
        leadership.start(
                loop,
                new LeadershipContext(
                        settings, loop, threads.callbacks(), threads.answers(), observations, view::happened));
        EffectRunner runner = new EffectRunner(
                leadership.admissions()::publish,
                transport,
                storage,
                write -> appends.logged(write, host.nanos()),
                this::applyThrough,
                this,
                () -> host.nanos(),
                nanos -> observations.synced(Duration.ofNanos(nanos)));
        loop.filterMessages(this::passes);
        transport.start(new Transport.Receiver() {
            @Override
            public boolean received(Envelope envelope) {
                return loop.received(envelope);
            }

            @Override
            public void reconnected(long pid) {
                appends.reconnected(pid);
                announcements.reconnected(pid);
                loop.reconnected(pid);
            }

            @Override
            public void gone(long pid) {
                loop.gone(pid);
            }
        });
        transport.members(loop.configuration());
        transport.contact(loop.configuration().outnumberingNodesOf(settings.configuration()));
        loop.start(
                runner,
                this::applyOn,
                this::everyTick,
                command -> appends.proposed(command, leaderBallot(), host.nanos()));
        if (host.startsCold() && loop.configuration().nodes().size() > 1) {
            long delay = settings.electionTimeout().multipliedBy(REHEARSAL).toNanos();
            ScheduledFuture<?> unused = threads.snapshots().schedule(new Rehearsal(), delay, TimeUnit.NANOSECONDS);
        }
        ClusterConfiguration configuration = view.configuration(settings);
        LOG.info(
                "node {} of cluster {} runs in configuration {} with nodes {}, read quorum {}, write quorum {}",
                settings.pid(),
                settings.clusterId(),
                configuration.id(),
                configuration.nodes(),
                configuration.quorums().read(),
                configuration.quorums().write());
        ConfigurationChecks.checkQuorums(configuration.quorums());
    }

    /** Ends everything, in order. */
    @Override
    public void end(boolean leaseNeeded) {
        loop.stop();
        leadership.admissions().publish(null);
        transport.close();
        String reason = "this node was stopped";
        applier.stop();
        snapshots.close(reason);
        commits.close(reason);
        threads.stop(threads.snapshots(), NodeThreads.END_TIMEOUT, true);
        threads.stop(threads.loop(), NodeThreads.END_TIMEOUT, false);
        // The last task of its thread: a write that is still running must not lose its file.
        storageThread.execute(storage::close);
        threads.stop(storageThread, NodeThreads.END_TIMEOUT, false);
        leadership.stop(reason);
        drainWait.end();
        sessions.close();
        threads.stop(threads.apply(), NodeThreads.END_TIMEOUT, true);
        appends.close(reason);
        reads.close(reason);
        features.close(reason);
        reconfigurations.close(reason);
        threads.answers().shutdown();
        threads.stop(threads.callbacks(), settings.revokeTimeout(), true);
    }

    @Override
    public synchronized void stand(boolean stands) {
        candidacy = stands ? LeaderlessWatch.Candidacy.STANDS : LeaderlessWatch.Candidacy.ENDED;
        loop.own(at -> new Input.Stand(stands, at));
    }

    @Override
    public Observations observations() {
        return observations;
    }

    @Override
    public SessionLog sessions() {
        return sessions;
    }

    @Override
    public FeatureLevels features() {
        return features;
    }

    private CompletableFuture<Committed> append(byte[] payload, long token) {
        PendingAppends.Registered registered;
        try {
            registered = appends.register(payload, token, host.nanos());
        } catch (AppendException refused) {
            return CompletableFuture.failedFuture(refused);
        }
        loop.propose(registered.command());
        return registered.future();
    }

    @Override
    public CompletableFuture<ClusterConfiguration> reconfigure(ReconfigurationRequest request) {
        return reconfigurations.request(request);
    }

    @Override
    public CompletableFuture<Long> readBarrier() {
        PendingReads.Registered registered;
        try {
            registered = reads.register(host.nanos());
        } catch (AppendException refused) {
            return CompletableFuture.failedFuture(refused);
        }
        if (registered.isFirst()) {
            // Whatever is registered until the loop comes to it needs no question of its own.
            // One that is not running yet asks again later.
            loop.execute(() -> askLeader(reads.ask(host.nanos())), () -> reads.ask(host.nanos()));
        }
        return registered.future();
    }

    @Override
    public CompletableFuture<Long> snapshot() {
        CompletableFuture<Long> covered = snapshots.wanted();
        try {
            applier.offerSoon();
        } catch (RejectedExecutionException stopped) {
            // The end of the node has ended what is wanted.
        }
        return covered;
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
    public CompletableFuture<Backup> backup() {
        return backups.take(readBarrier(), applier::appliedIndex);
    }

    @Override
    public ClusterStatus clusterStatus() {
        return ClusterStatus.of(settings.pid(), storageId, view, storageHangs());
    }

    @Override
    public SnapshotStatus snapshotStatus() {
        return snapshots.status();
    }

    @Override
    public CommitStream commits() {
        return commits;
    }

    private boolean passes(Envelope envelope) {
        boolean passes = announcements.passes(envelope);
        if (passes && envelope.message() instanceof LeaderHeartbeat heartbeat) {
            view.received(heartbeat);
        }
        if (passes && PeerSessions.handles(envelope.message())) {
            if (envelope.to() == settings.pid() && envelope.clusterId().equals(settings.clusterId())) {
                sessions.received(envelope.from(), envelope.message());
            }
            return false;
        }
        return passes;
    }

    private void everyTick() {
        long now = host.nanos();
        if (appends.expire(now)) {
            loop.retainProposals(appends::isOpen);
        }
        reads.expire(now);
        features.tick();
        sessions.tick();
        List<Envelope> announced =
                announcements.tick(view.configuration(settings), features.level(), isFounder(), loop.origin());
        if (!announced.isEmpty()) {
            transport.send(announced);
        }
        reconfigurations.tick(now);
        askAgain(now);
        watchApplying(now);
        boolean hangs = loop.isWriting() && storageHangs();
        storageWarning.tick(hangs ? ClusterStatus.STORAGE_HANGS : null);
        if (!hangs) {
            watchForLeader();
        }
        drainWait.tick(view.leaderHeartbeat(), now);
        syncWatch.tick(view.leaderDecidedIndex(), applier.appliedIndex(), now);
        conflicts.tick(loop.clearance().conflict());
        if (!loop.isWriting()) {
            restoration.tick(loop, applier, backups::snapshotIncluding, this::continueAfter);
        }
    }

    private long compactedIndex() {
        return storage.state().compactedIndex();
    }

    private boolean isStalled() {
        return applyWatch.isStalled() || storageHangs();
    }

    private boolean storageHangs() {
        return view.storageHang(settings.electionTimeout()) != null;
    }

    /** A replaced disk is empty too, but it votes only after a membership change, which names the storages. */
    private boolean isFounder() {
        ReplicaStatus status = view.status();
        return startedEmpty
                && status != null
                && status.eligible()
                && status.configuration().initial();
    }

    private void continueAfter(SnapshotInfo restored) {
        applier.continueAfter(restored);
        loop.reload();
        transport.members(loop.configuration());
        synchronized (this) {
            loop.own(at -> new Input.Stand(candidacy == LeaderlessWatch.Candidacy.STANDS, at));
        }
    }

    private void reportConflict(String conflict) {
        LOG.error("{}", conflict);
        view.happened(Kind.CONFIGURATION, conflict);
    }

    private void watchForLeader() {
        Clearance clearance = view.clearance();
        boolean restricted = clearance != null && !clearance.mayVote() && candidacy != LeaderlessWatch.Candidacy.ENDED;
        String news = leaderlessWatch.news(
                view.leaderless(),
                restricted ? LeaderlessWatch.Candidacy.RESTRICTED : candidacy,
                view.configuration(settings),
                transport::connections);
        if (news != null) {
            LOG.warn(news);
        }
        advice.tick(
                view.leader() == null && candidacy != LeaderlessWatch.Candidacy.ENDED
                        ? clusterStatus().advice()
                        : null);
    }

    /** The replica hears of what was applied of a long task as well, so that slow does not look like hanging. */
    private void watchApplying(long now) {
        long applied = applier.appliedIndex();
        if (applyWatch.tick(applied, loop.isWriting() ? applier.handedThrough() : applier.wantedThrough(), now)) {
            loop.own(at -> new Input.Applied(applied, at));
        }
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

    private void applyThrough(long index) {
        applier.applyThrough(index);
        commits.moreIsReadable(applier.readableThrough());
    }

    /** Takes note of what was applied since the last time. The loop's, before each step. */
    private @Nullable Input applyOn() {
        long applied = applier.appliedIndex();
        if (!loop.isWriting()) {
            applier.goOn();
        }
        commits.moreIsReadable(applier.readableThrough());
        if (applied == appliedBefore) {
            return null;
        }
        appliedBefore = applied;
        return new Input.Applied(applied, host.now());
    }

    // what the applying thread tells

    @Override
    public void committed(Command command, long index, byte[] result) {
        appends.committed(command.id(), new Committed(index, result));
    }

    @Override
    public void reached(Fingerprint fingerprint) {
        loop.own(at -> new Input.Compared(fingerprint, at));
    }

    @Override
    public void stale(Command command, long newestToken) {
        appends.stale(command.id(), newestToken);
    }

    @Override
    public void restored(Predicate<ProposalId> covered) {
        appends.restored(covered, applier.appliedIndex());
    }

    @Override
    public void appliedThrough(long index) {
        reads.appliedThrough(index);
        // Nobody else needs to know before the next step: each wake of the loop delays what it waits for.
        if (applier.isFull() || commits.isFollowed() || loop.waitsToLead()) {
            loop.stepSoon();
        }
    }

    @Override
    public void failed(IllegalStateException failure) {
        loop.execute(() -> {
            throw failure;
        });
    }

    // what the replica tells, on the loop's thread

    @Override
    public void granted(Notice.Granted granted) {
        LOG.debug("node {} leads with token {} in ballot {}", settings.pid(), granted.fencingToken(), granted.ballot());
        features.raiseIfAgreed(true);
        sessions.tick();
        if (!sessions.isStopping()) {
            leadership.local().elected(new Tenure(granted.ballot(), granted.fencingToken()));
        }
    }

    @Override
    public void ending(Notice.Ending ending) {
        LOG.info("node {} gives leadership up: {}", settings.pid(), ending.reason());
        leadership.beginHandover(ending.ballot(), ending.successor(), ending.reason());
    }

    @Override
    public void endingRefused(Notice.EndingRefused refused) {
        leadership.local().handoverRefused(refused.reason());
    }

    @Override
    public void revoked(Notice.Revoked revoked) {
        LOG.debug("node {} no longer leads: {}", settings.pid(), revoked.reason());
        whyRevoked = revoked.reason();
        leadership.local().revoked(new Tenure(revoked.ballot(), revoked.fencingToken()), revoked.reason());
    }

    @Override
    public void leaderChanged(Notice.LeaderChanged changed) {
        Ballot leader = changed.leader();
        String reason = reasonOf(changed);
        LOG.info(
                "node {} sees {}: {}", settings.pid(), leader == null ? "no leader" : "leader " + leader.pid(), reason);
        loop.publishStatus();
        leadership.leaderChanged(leader, reason);
        Failover failover = changed.failover();
        if (failover != null) {
            observations.failedOver(failover.noticed(), failover.elected(), failover.able());
        }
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

    @Override
    public void refused(Notice.Refused refused) {
        appends.refused(refused.id(), refused.overloaded(), refused.byOther(), host.nanos());
    }

    @Override
    public void reconfigurationRefused(Notice.ReconfigurationRefused refused) {
        LOG.info("the membership is unchanged: {}", refused.reason());
        view.happened(Kind.CONFIGURATION, "the membership is unchanged: " + refused.reason());
        reconfigurations.refused(refused);
    }

    @Override
    public void configured(Notice.Configured configured) {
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
        view.happened(
                Kind.CONFIGURATION, "configuration " + configuration.id() + " of the nodes " + configuration.nodes());
        ConfigurationChecks.checkQuorums(configuration.quorums());
        view.eligibility(null);
        loop.publishStatus();
        if (configuration.contains(settings.pid())) {
            view.member();
        }
        transport.members(configuration);
        reconfigurations.configured(configured, host.nanos());
    }

    @Override
    public void eligibility(Notice.Eligibility eligibility) {
        if (eligibility.eligible()) {
            LOG.debug("{}", eligibility.reason());
        } else {
            LOG.warn("{}", eligibility.reason());
        }
        view.happened(Kind.ELIGIBILITY, eligibility.reason());
        view.eligibility(eligibility);
    }

    @Override
    public void difference(Notice.Difference difference) {
        LOG.error(
                "Nodes differ, and it is not known which of them is right: {}. Compare their data, then rebuild the"
                        + " wrong one: stop it, move its storage away, and start it again",
                difference.what());
        view.happened(Kind.DIFFERENCE, difference.what());
    }

    @Override
    public void readIndex(Notice.ReadIndex readIndex) {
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

    /** On the loop's thread, which will step no more. */
    @Override
    public void failed(String reason, Throwable cause) {
        leadership.failed(reason);
        drainWait.end();
        sessions.close();
        reconfigurations.close(reason);
        applier.stop();
        snapshots.close(reason);
        commits.close(reason);
        appends.close(reason);
        reads.close(reason);
        features.close(reason);
        observations.failed(cause);
    }
}
