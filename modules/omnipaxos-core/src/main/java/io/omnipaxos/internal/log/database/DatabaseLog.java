package io.omnipaxos.internal.log.database;

import io.omnipaxos.backup.Backup;
import io.omnipaxos.backup.BackupHeader;
import io.omnipaxos.backup.BackupSource;
import io.omnipaxos.backup.RestoreException;
import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.cluster.ClusterIdentity;
import io.omnipaxos.effect.Lease;
import io.omnipaxos.internal.node.apply.ApplyWatch;
import io.omnipaxos.internal.node.runtime.LockDatabase;
import io.omnipaxos.internal.node.runtime.Log;
import io.omnipaxos.internal.node.runtime.LogApplier;
import io.omnipaxos.internal.node.runtime.NodeRuntime;
import io.omnipaxos.internal.node.runtime.NodeView;
import io.omnipaxos.internal.node.runtime.PendingAppends;
import io.omnipaxos.internal.node.runtime.PendingReads;
import io.omnipaxos.internal.node.runtime.Restores;
import io.omnipaxos.internal.node.runtime.SessionLog;
import io.omnipaxos.internal.node.slots.SlotViews;
import io.omnipaxos.internal.node.tickets.TicketTable;
import io.omnipaxos.internal.support.concurrent.LoopThread;
import io.omnipaxos.internal.support.prose.Sentences;
import io.omnipaxos.lease.LeaseTerms;
import io.omnipaxos.log.Command;
import io.omnipaxos.log.LogEntry;
import io.omnipaxos.node.AppendException;
import io.omnipaxos.node.ClusterStatus;
import io.omnipaxos.node.Committed;
import io.omnipaxos.node.Host;
import io.omnipaxos.node.NodeEvent;
import io.omnipaxos.node.NodeSettings;
import io.omnipaxos.node.ReconfigurationException;
import io.omnipaxos.node.ReconfigurationRequest;
import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The log in a database. Statements block only the database thread, and state machines only the applying thread,
 * so the loop always ends leases and pending calls on time.
 */
final class DatabaseLog implements Log, DatabaseReplica.Listener {

    private static final Logger LOG = LoggerFactory.getLogger(DatabaseLog.class);

    /** In leases: after a state machine has made no progress for this long, the replica lets its session expire. */
    private static final int APPLY_TIMEOUT = 4;

    private final NodeRuntime runtime;
    private final NodeView view;
    private final NodeSettings settings;
    private final Host host;
    private final PendingAppends appends;
    private final PendingReads reads;
    private final LogTables tables;
    private final DatabaseSource source;
    private final LoopThread loop;
    private final DatabaseThread database;
    private final DatabaseReplica replica;
    private final DatabaseApplier applier;
    private final DatabaseBackups backups;
    private final ApplyWatch applyWatch;
    private final DatabaseSessions sessions;
    private final DatabaseLeadership leadership;

    private volatile ClusterView cluster = ClusterView.NONE;
    private volatile long polledNanos;
    private volatile @Nullable String outage;
    private volatile boolean stands;
    private volatile boolean stalled;
    private volatile boolean hasSeenCluster;

    /** The last index that was passed to the applying thread. */
    private volatile long handedIndex;

    /** The last end of the log that was applied, or -1 until this replica has caught up. */
    private volatile long caughtUpIndex = -1;

    // the database thread's
    private long question;
    private long answered;
    private long retryAtNanos = Long.MIN_VALUE;

    // the loop's
    private boolean candidate;

    DatabaseLog(NodeRuntime runtime, LogTables tables, Participant self, LongSupplier ids, DatabaseSource source) {
        this.runtime = runtime;
        this.view = runtime.node().view();
        this.settings = runtime.node().settings();
        this.host = runtime.node().host();
        this.appends = runtime.appends();
        this.reads = runtime.reads();
        this.tables = tables;
        this.source = source;
        this.loop = new LoopThread(runtime.threads().loop(), runtime::failed);
        this.database = new DatabaseThread(
                host.thread("omnipaxos-" + settings.pid() + "-database"), host::nanos, this::step, loop::fail);
        this.replica = new DatabaseReplica(
                tables,
                host,
                runtime.node().directory(),
                new LeaseTerms(settings.leaseDuration().toNanos(), settings.maxClockDrift()),
                self,
                ids,
                this);
        this.backups = new DatabaseBackups(
                runtime.threads().snapshots(), runtime.threads().answers());
        this.applier = new DatabaseApplier(runtime, replica, backups, loop::fail);
        this.applyWatch =
                new ApplyWatch(settings.pid(), settings.leaseDuration().multipliedBy(APPLY_TIMEOUT));
        this.sessions = new DatabaseSessions(runtime, () -> cluster, database::wakeIfRested, new ForLocks());
        this.leadership = new DatabaseLeadership(runtime, loop, (token, successor) -> {
            replica.release(token, successor);
            database.wake();
        });
        tables.onPollRequest(database::wake);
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
        bootstrap();
        polledNanos = host.nanos();
        loop.start();
        host.onFatalError(loop::fail);
        loop.repeat(settings.tickInterval(), this::tick);
        database.start();
        LOG.info("Node {} of cluster {} runs in database mode", label(), settings.clusterId());
    }

    private void bootstrap() {
        BackupSource file = settings.bootstrap().restoreFrom();
        if (tables.readCluster() != null) {
            hasSeenCluster = true;
            if (file != null) {
                requireRestored(file);
            }
        } else if (file != null) {
            restore(file);
        } else if (!settings.bootstrap().allowed()) {
            throw new RestoreException(
                    "The database has no cluster '" + settings.clusterId() + "', and this replica may not create one.",
                    "Check the data source and omnipaxos.cluster-id, or set omnipaxos.recovery.restore-from. For a first start, remove"
                            + " omnipaxos.bootstrap=never, and omnipaxos.peers, cluster-size and join. The nodes of embedded mode must have stopped.");
        }
    }

    private void requireRestored(BackupSource file) {
        long identity = Objects.requireNonNull(tables.readCluster()).identity();
        Restores.requireRestored(
                file,
                header -> identity >>> Integer.SIZE == originOf(header),
                "cluster '" + settings.clusterId() + "' in the database",
                "stop all replicas, and delete the cluster's rows");
    }

    /** The upper half of a restored cluster's identity. The lower one is random. */
    private static long originOf(BackupHeader header) {
        return Restores.fingerprint(header) >>> Integer.SIZE;
    }

    private void restore(BackupSource file) {
        Backup backup = Restores.verify(file, settings, host);
        long base = Restores.baseIndex(
                settings,
                host,
                backup.header().index(),
                backup.header().created().toEpochMilli());
        try (InputStream state = backup.state().open()) {
            applier.verify(backup);
            if (replica.create(state, base, originOf(backup.header()))) {
                LOG.info("Node {} restored the backup. Fencing tokens continue above {}", label(), base);
            } else {
                // Another replica was faster.
                requireRestored(file);
            }
        } catch (IOException failure) {
            throw new RestoreException(
                    "The backup cannot be restored: " + Sentences.clause(failure) + ".",
                    "Check that the backup belongs to this application.");
        }
    }

    // the database thread

    private long step() {
        long now = host.nanos();
        if (stalled || now < retryAtNanos) {
            return stalled ? replica.pollNanos() : retryAtNanos - now;
        }
        // Before the statements that answer it (rule 7).
        question = Math.max(question, reads.ask(now));
        if (question > answered) {
            replica.requestReadIndex();
        }
        try {
            long delay = replica.step();
            if (outage != null) {
                outage = null;
                LOG.info("Node {} can use the database again", label());
            }
            return delay;
        } catch (DatabaseException failure) {
            String reason = "A database statement failed and is being retried: " + failure.getMessage();
            if (outage == null) {
                LOG.warn("{}", reason);
                view.happened(NodeEvent.Kind.ELIGIBILITY, reason);
            }
            outage = reason;
            retryAtNanos = now + replica.pollNanos();
            return 0;
        }
    }

    @Override
    public void restart(@Nullable StoredSnapshot snapshot) {
        hasSeenCluster = true;
        handedIndex = 0;
        caughtUpIndex = -1;
        applier.restart(snapshot);
    }

    @Override
    public void committed(SortedMap<Long, LogEntry> entries, Checkpoint after) {
        handedIndex = after.index();
        applier.apply(entries, after);
    }

    /** If a known cluster is missing, these are other tables or a restore is running. A new cluster would be a split brain. */
    @Override
    public boolean mayCreateCluster() {
        return settings.bootstrap().allowed() && !hasSeenCluster;
    }

    @Override
    public void whenApplied(Runnable task) {
        applier.whenApplied(task);
    }

    /** The index is read first, because it follows the state. */
    @Override
    public boolean isClosed(long session) {
        return session <= applier.appliedIndex() && !sessions.isOpen(session);
    }

    @Override
    public boolean hasRoom() {
        return applier.hasRoom();
    }

    @Override
    public boolean sending(Command command) {
        return appends.proposed(command, null, host.nanos());
    }

    @Override
    public void polled(ClusterView latest) {
        cluster = latest;
        view.clusterIdentity(ClusterIdentity.of(latest.identity()));
        polledNanos = host.nanos();
        loop.execute(this::update);
        if (latest.complete()) {
            applier.whenApplied(() -> caughtUp(latest));
        }
    }

    @Override
    public void readIndex(long index) {
        answered = question;
        reads.answered(answered, index, host.nanos());
    }

    /** Called on the applying thread. */
    private void caughtUp(ClusterView end) {
        long before = caughtUpIndex;
        caughtUpIndex = end.index();
        reads.appliedThrough(end.index());
        Lease lease = end.lease();
        if (before < (lease == null ? 0 : lease.fencingToken())) {
            loop.execute(this::update);
        }
        if (end.oldest()) {
            applier.offerSnapshot();
        }
    }

    @Override
    public void lost(long index) {
        cluster = ClusterView.NONE;
        loop.execute(this::update);
        String reason = "The database lost committed entries at or before index " + index
                + ", as after an asynchronous failover or a restore. This replica reloads the state and continues with higher fencing tokens. Acknowledged writes may be missing";
        LOG.error("{}", reason);
        view.happened(NodeEvent.Kind.DIFFERENCE, reason);
    }

    // the loop

    private void tick() {
        long now = host.nanos();
        boolean _ = applyWatch.tick(applier.appliedIndex(), handedIndex, now);
        // A snapshot that failed to load is retried by the database thread, which must therefore keep running.
        stalled = applyWatch.isStalled() && applier.appliedIndex() > 0;
        if (!isConnected()) {
            backups.failRequestedUntil(now - settings.leaseDuration().toNanos(), whyDisconnected());
        }
        update();
        var _ = runtime.tick(now);
    }

    private String label() {
        return runtime.node().directory().label(settings.pid());
    }

    private void update() {
        ClusterView latest = cluster;
        source.publish(latest, isInSync(), runtime.snapshots().status().index());
        if (isConnected() && isCaughtUp()) {
            sessions.expire();
            runtime.features().upgrade();
        }
        boolean able = stands && isCaughtUp();
        leadership.update(latest, isConnected(), caughtUpIndex, able);
        if (candidate != able) {
            candidate = able;

            replica.candidate(candidate);
            database.wake();
        }
    }

    // any thread

    private boolean isCaughtUp() {
        long index = caughtUpIndex;
        return index >= 0 && applier.appliedIndex() >= index;
    }

    private boolean isConnected() {
        return host.nanos() - polledNanos < settings.leaseDuration().toNanos();
    }

    private String whyDisconnected() {
        return stalled
                ? "The state machine makes no progress"
                : Objects.requireNonNullElse(
                        outage, "The database or its connection pool does not respond, or this process was paused");
    }

    private void requireConnection() {
        if (!isConnected()) {
            throw new AppendException(AppendException.Outcome.NO_LEADER, "Nothing was sent. " + whyDisconnected());
        }
    }

    /** Synchronized, so that commands enter the log in the order of their sequence numbers. */
    @Override
    public synchronized CompletableFuture<Committed> propose(byte[] payload, long token) {
        requireConnection();
        if (!applier.hasRoom()) {
            throw new AppendException(
                    AppendException.Outcome.OVERLOADED, "The state machine is far behind; try again later");
        }
        PendingAppends.Registered registered = appends.register(payload, token, host.nanos());
        replica.append(registered.command());
        database.wake();
        return registered.future();
    }

    @Override
    public CompletableFuture<Long> requestRead() {
        requireConnection();
        CompletableFuture<Long> result = reads.register(host.nanos()).future();
        database.wake();
        return result;
    }

    @Override
    public void setCandidate(boolean isCandidate) {
        stands = isCandidate;
        loop.execute(this::update);
    }

    @Override
    public void endLeadership(long successor, boolean evenIfNobodyFollows) {
        leadership.endLeadership(successor, evenIfNobodyFollows);
    }

    @Override
    public void release(Ballot ballot, long successor) {
        leadership.release(ballot, successor);
    }

    @Override
    public boolean needsLeader() {
        return false;
    }

    @Override
    public SessionLog sessions() {
        return sessions;
    }

    @Override
    public CompletableFuture<ClusterConfiguration> reconfigure(ReconfigurationRequest request) {
        return CompletableFuture.failedFuture(new ReconfigurationException(
                "Database mode has no membership to change: start or stop replicas instead"));
    }

    @Override
    public boolean isInSync() {
        return isCaughtUp() && isConnected();
    }

    @Override
    public ClusterStatus clusterStatus() {
        String advice = outage != null || !isConnected()
                ? whyDisconnected()
                : "A replica with omnipaxos.participate=true takes over once the former leader's session has expired";
        return new ClusterStatus(view.clusterIdentity(), null, null, view.leader() == null ? advice : null);
    }

    @Override
    public void abort(String reason) {
        database.stop();
        backups.failRequestedUntil(Long.MAX_VALUE, reason);
    }

    @Override
    public void disconnect(boolean leaseNeeded) {
        // Work that was not drained keeps the protection of the lease until the session expires.
        boolean mayLeave = !leadership.isLeading() && !leaseNeeded;
        runtime.threads().stop(database.shutdown(() -> leave(mayLeave)), settings.leaseDuration(), true);
    }

    @Override
    public void close() {
        tables.close();
    }

    private void leave(boolean mayLeave) {
        try {
            if (mayLeave && outage == null) {
                replica.leave();
            }
        } catch (DatabaseException failure) {
            LOG.info("The session of node {} will expire by itself: {}", label(), failure.getMessage());
        }
    }

    private final class ForLocks implements LockDatabase {

        @Override
        public @Nullable TicketTable tickets() {
            return tables.tickets();
        }

        @Override
        public CompletableFuture<SlotViews.View> viewSlots() {
            CompletableFuture<SlotViews.View> view = replica.viewSlots();
            database.wake();
            return view;
        }

        @Override
        public boolean isConnected() {
            return DatabaseLog.this.isConnected();
        }

        @Override
        public long appliedIndex() {
            return applier.appliedIndex();
        }

        @Override
        public boolean isClosed(long session) {
            return DatabaseLog.this.isClosed(session);
        }

        @Override
        public long epoch() {
            return cluster.recoveredAt();
        }

        @Override
        public void noteToken(long token) {
            replica.noteToken(token);
        }

        @Override
        public void reportLoss() {
            replica.reportLoss();
            database.wake();
        }
    }
}
