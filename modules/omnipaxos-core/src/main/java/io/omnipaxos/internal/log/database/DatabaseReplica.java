package io.omnipaxos.internal.log.database;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.effect.Lease;
import io.omnipaxos.internal.leadership.admission.LeaseClock;
import io.omnipaxos.internal.log.database.LogTables.ClusterRow;
import io.omnipaxos.internal.log.database.LogTables.LogRow;
import io.omnipaxos.internal.log.database.LogTables.Poll;
import io.omnipaxos.internal.log.database.LogTables.SessionRow;
import io.omnipaxos.internal.log.database.LogTables.SnapshotKey;
import io.omnipaxos.internal.node.apply.Services;
import io.omnipaxos.internal.node.slots.SlotViews;
import io.omnipaxos.internal.protocol.directory.NodeDirectory;
import io.omnipaxos.lease.LeaseTerms;
import io.omnipaxos.log.Command;
import io.omnipaxos.log.LogEntry;
import io.omnipaxos.storage.SnapshotWriter;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One replica's use of the tables. Each {@link #step} renews the session, appends at most one row, polls, and expires other
 * sessions. Any statement may fail or take arbitrarily long. Used by one thread, except where noted.
 *
 * <p>What a poll shows may still be lost in a failover. It takes effect only after a later write of this replica has succeeded
 * and has been read back (rule 8). A replica without a row to append renews its session for that purpose.
 *
 * <h2>Why it is safe</h2>
 *
 * <p>State that outlives all replicas must reach the database with every write, so votes among replicas would add
 * nothing. The argument assumes a database that keeps confirmed commits, and clock rates within the configured drift. A
 * process may pause at any time, a failed statement may take effect later, and consecutive statements may reach
 * different servers. Wall clocks are never compared.
 *
 * <ol>
 *   <li><b>One row per position.</b> A writer inserts at the position after the last row it has read, and the primary
 *       key admits one row. So the winner knew the whole log. Each row contains the checksum of its predecessor; a row
 *       that does not follow on it is never accepted. Each insert also carries a random number, so a lost row cannot
 *       reappear: if a replica's last row exists, its history is intact.
 *   <li><b>Only a read commits.</b> Compaction raises the log start before it deletes rows. A paused writer can insert
 *       at a deleted position, but every poll reads the log start together with the rows. A replica that is behind it
 *       discards the result and loads the snapshot.
 *   <li><b>At most once.</b> A command is sent for a later position only after its writer has read the earlier one
 *       without finding it. A writer that loads a snapshot instead never sends the command again, and its outcome is
 *       unknown.
 *   <li><b>Leases.</b> Each process has a session row, and renews it by raising a counter. Once that has succeeded and
 *       it has read the counter back, its lease counts from <em>before it sent</em> the renewal, less the drift of two
 *       clocks.
 *   <li><b>Expiry.</b> Any replica that has seen the same counter for the session's duration, counted from <em>after it
 *       received</em> it, deletes the row unless the counter has risen. The lease has ended by then. A session id is
 *       inserted once, so the session cannot return. A replica that has had an outage itself waits longer, which is
 *       always safe.
 *   <li><b>One leader.</b> A log entry assigns the leadership to a session, and its index is the fencing token. The
 *       assignment ends only when the session's row is gone, or when its holder releases it after withdrawing its lease
 *       for good.
 *   <li><b>Reads.</b> A read barrier waits for a write that began after it, which shows that the server was still the
 *       primary, and then for a poll that shows this write and reaches the end of the log.
 *   <li><b>Visible is not durable.</b> PostgreSQL commits locally before it waits for its standby, and a restart or a
 *       cancelled wait, which only warns, makes the commit visible. So a replica applies a row, or closes a session
 *       whose row is gone, only after a write of its own at or after that change has succeeded without such a warning
 *       and has been read back. A statement that changed no row waits for no standby and confirms nothing. A replica
 *       with nothing to append therefore sends three statements per poll while others write.
 *   <li><b>Resumption.</b> Rule 4 does not ask whether the previous lease still held. A confirmed renewal shows that the
 *       row was never durably deleted, because it is inserted once. So no replica has closed the session (rule 8), its
 *       assignments and tokens are unchanged, and nobody else has acted under them. A deletion that is still on its way
 *       names an older counter and has no effect. Only lost commits can bring a row back, so a lease that has run out
 *       begins again only at the end of an intact log, after each recovery in it has been reported. A replica
 *       that reconnects before another one has logged the loss can resume until it reads that entry.
 * </ol>
 *
 * <p>If the database does lose commits, a replica notices at its next poll, and verifies with a write that the server is
 * the primary. It reloads the state, and moves the index above all that it has seen, and at least to the time in
 * microseconds. The next leader waits for one lease. A replica that starts cannot notice that. It therefore opens its session only
 * when it has seen another one renewed, or when none is left, and then also moves the index to the time.
 */
public final class DatabaseReplica {

    private static final int POLLS_PER_LEASE = 10;
    private static final int MAX_UNCONFIRMED_BYTES = 8 * PollWindow.MAX_BYTES;

    private final LogTables tables;
    private final LeaseClock clock;
    private final Participant self;
    private final LongSupplier ids;
    private final Listener listener;
    private final long leaseNanos;
    private final long pollNanos;
    private final long startedNanos;
    private final long startedMicros;
    private final OwnSession session;
    private final PollWindow window;
    private final WritePacing pacing;
    private final Profiles profiles;
    private final SessionWatch watch;
    private final Outbox outbox = new Outbox();
    private final AtomicReference<@Nullable StoredSnapshot> failedLoad = new AtomicReference<>();

    private final SlotViews<Poll> slots;
    private final AtomicLong highestToken = new AtomicLong();
    private volatile boolean lossReported;
    private volatile boolean candidate;
    private volatile Release release = new Release(0, 0);

    private @Nullable LogCursor cursor;
    private long highestIndex;

    /** The latest log start that made this replica skip to a snapshot. Its state is before that position. */
    private long logStart;

    /** The highest index that this replica had read when it noticed lost entries, or -1. */
    private long lostIndex = -1;

    private long recoveredAt = -1;
    private long claimNotBeforeNanos = Long.MIN_VALUE;

    /** Until when the cursor is assumed to be at the end of the log. A wrong assumption only costs a statement. */
    private long currentUntilNanos = Long.MIN_VALUE;

    private long vacantSinceNanos = Long.MAX_VALUE;
    private boolean renewEarly;
    private boolean readRequested;

    /** Whether the log is known to be above all earlier tokens: it was raised after this start, or a running replica vouches for it. */
    private boolean tokensRise;

    /** Whether no replica was running when this one last reached the end of the log. */
    private boolean coldStart;

    /** Whether the last poll reached the end of the log. */
    private boolean atEnd;

    /** Receives the log. Called during a step; must not block. */
    public interface Listener {

        /** Reading starts over after this snapshot, or with the empty state if it is null. */
        void restart(@Nullable StoredSnapshot snapshot);

        /** Receives the commands and leadership entries of the next row, by index. */
        void committed(SortedMap<Long, LogEntry> entries, Checkpoint after);

        /** Returns whether more rows can be taken. Renewals continue regardless. */
        boolean hasRoom();

        /** Called before a command is sent. Returns false if nobody waits for it any more. */
        boolean sending(Command command);

        void polled(ClusterView view);

        /** Answers {@link #requestReadIndex}: no write that was acknowledged before this step has a higher index. */
        default void readIndex(long index) {}

        /** Runs a task on the applying thread, once the rows so far are applied and before any later one. */
        void whenApplied(Runnable task);

        /** Returns whether the end of a session of names and locks is applied. */
        boolean isClosed(long session);

        /** Returns whether an empty cluster may be created if the database has none. */
        boolean mayCreateCluster();

        /** The database no longer has everything up to this index, which this replica had read. */
        void lost(long index);
    }

    private record Release(long token, long successor) {}

    /** Creates a replica that takes its ids from a thread-safe supplier of random positive numbers. */
    public DatabaseReplica(
            LogTables tables,
            LeaseClock clock,
            NodeDirectory directory,
            LeaseTerms terms,
            Participant self,
            LongSupplier ids,
            Listener listener) {
        this.tables = tables;
        this.clock = clock;
        this.self = self;
        this.ids = ids;
        this.listener = listener;
        this.leaseNanos = terms.durationNanos();
        this.pollNanos = leaseNanos / POLLS_PER_LEASE;
        this.watch = new SessionWatch(pollNanos, leaseNanos / 2);
        this.window = new PollWindow(pollNanos);
        this.pacing = new WritePacing(pollNanos / 10, ids);
        this.profiles = new Profiles(directory);
        this.startedNanos = clock.nanos();
        this.startedMicros = TimeUnit.MILLISECONDS.toMicros(clock.now().wallMillis());
        this.session = new OwnSession(tables, clock, terms, ids);
        this.slots = new SlotViews<>(tables.slots());
    }

    /** Returns the time between two steps of an idle replica. */
    public long pollNanos() {
        return pollNanos;
    }

    /** Makes the next step read the slots. Thread-safe. */
    public CompletableFuture<SlotViews.View> viewSlots() {
        return slots.request();
    }

    /** Notes a token that the index must exceed if the database loses commits. Thread-safe. */
    public void noteToken(long token) {
        highestToken.accumulateAndGet(token, Math::max);
    }

    /** Makes the next step continue as after lost entries. Thread-safe. */
    public void reportLoss() {
        lossReported = true;
    }

    /** Queues a command. Thread-safe. */
    public void append(Command command) {
        outbox.add(command);
    }

    /** Sets whether this replica takes a vacant leadership. Thread-safe. */
    public void candidate(boolean isCandidate) {
        candidate = isCandidate;
    }

    /**
     * Gives up a leadership under which the caller will never act again (rule 6). Thread-safe.
     *
     * @param successor the session that takes over, or 0
     */
    public void release(long token, long successor) {
        release = new Release(token, successor);
    }

    /**
     * Makes the next step start over at the current snapshot. Has no effect if reading has started over since the failed
     * snapshot was passed to the listener, because that would rewind a state that is already in use. Thread-safe.
     */
    public void reload(@Nullable StoredSnapshot failed) {
        failedLoad.set(failed);
    }

    /** Makes the next steps write until one can call {@link Listener#readIndex} (rule 7). */
    public void requestReadIndex() {
        readRequested = true;
    }

    /** Begins a snapshot of the state at a checkpoint. Committing it compacts the log. Thread-safe. */
    public SnapshotWriter beginSnapshot(Checkpoint at, Consumer<StoredSnapshot> committed) {
        return new SnapshotUpload(tables, ids.getAsLong(), at, committed);
    }

    /**
     * Creates the cluster with this state at this index, atomically. Returns false if it already exists.
     *
     * @param origin the upper half of its identity
     */
    public boolean create(InputStream state, long index, long origin) throws IOException {
        long identity = origin << Integer.SIZE | Integer.toUnsignedLong(Long.hashCode(ids.getAsLong()) | 1);
        try (SnapshotUpload upload =
                new SnapshotUpload(tables, ids.getAsLong(), Checkpoint.first(identity, index), stored -> {})) {
            state.transferTo(upload);
            tables.insertCluster(new ClusterRow(identity, upload.finish().key));
        }
        return cluster().identity() == identity;
    }

    /** Ends the session, so that nobody waits for it. The caller will never act under it again. */
    public void leave() {
        session.delete();
        tables.requestPolls();
    }

    /**
     * Does the next statements.
     *
     * @return the nanoseconds until the next step is due
     * @throws DatabaseException if a statement failed; the next step continues
     */
    public long step() {
        try {
            return sendStatements();
        } catch (DatabaseException failure) {
            watch.statementFailed();
            session.statementFailed();
            throw failure;
        }
    }

    private long sendStatements() {
        long started = clock.nanos();
        long writeDelay = pacing.delay(started, outbox.size());
        if (lossReported) {
            cursor = null;
            lost();
        }

        boolean isDue = renewEarly || readRequested || session.isDue();
        if (writeDelay > 0 && !outbox.isEmpty() && !isDue) {
            return writeDelay;
        }
        boolean current = started < currentUntilNanos;
        currentUntilNanos = Long.MIN_VALUE;
        LogCursor former = cursor;
        LogCursor log = former == null ? load(cluster()) : reloadIfFailed(former);
        boolean mayWrite = current && log == former && writeDelay == 0;
        boolean early = renewEarly;
        boolean renews = early || session.isDue() || (readRequested && (!mayWrite || outbox.isEmpty()));
        tables.deferWrites();
        if (renews) {
            renewEarly = false;
            session.renew(pacing.isStarving());
        }
        LogRow written = mayWrite ? write(log.at()) : null;
        boolean hasRoom = listener.hasRoom() && log.at().next - log.confirmed().next < MAX_UNCONFIRMED_BYTES;
        long end = log.at().next + (hasRoom ? window.bytes() : 0);
        Poll poll = poll(log.at(), end);
        LogCursor.Continuity continuity = log.check(poll);
        if (continuity != LogCursor.Continuity.INTACT) {
            atEnd = false;
            if (continuity == LogCursor.Continuity.LOST) {
                return rewind(log, poll);
            }
            logStart = poll.logStart();
            return skipToSnapshot(log) == log ? pollNanos / 10 : 0;
        }
        boolean wasAtEnd = atEnd;
        Sessions.Assignment leadership = log.at().sessions.leadership();
        boolean appended = written != null && isStored(written, poll);
        boolean backsOff = pace(written, poll, started);
        boolean confirmed = read(log, poll, end, renews, appended);
        if (backsOff) {
            currentUntilNanos = Long.MIN_VALUE;
        }
        boolean answersRead = readRequested && confirmed && atEnd && !needsRecovery(log.at());
        if (answersRead) {
            readRequested = false;
            listener.readIndex(log.at().index());
        }
        boolean caughtUp = atEnd && (!log.hasUnconfirmedRows() || (confirmed && wasAtEnd));
        listener.polled(view(poll.identity(), log.confirmed(), caughtUp));
        if (appended
                && leadership != null
                && !leadership.equals(log.at().sessions.leadership())) {
            tables.requestPolls();
        }
        if (slots.hasView() && atEnd && !needsRecovery(log.at())) {
            boolean hasSlotTakers = log.at().sessions.open().values().stream()
                    .anyMatch(open -> open.participant().supportedLevel() == Services.LOCK_SLOTS_LEVEL);
            listener.whenApplied(slots.deliver(log.unconfirmedCommands(), hasSlotTakers, listener::isClosed));
        }
        // Confirming every poll at once would never pause while others write. What a confirming poll finds can wait.
        boolean urgent = !(early || appended) || (confirmed && (answersRead || !wasAtEnd || !atEnd));
        renewEarly |= urgent && needsConfirmation(log) && !hasChanges(log.at());
        if (watch.expire(tables) || renewEarly) {
            return 0;
        }
        return atEnd ? delay(log.at()) : hasRoom ? 0 : pollNanos / 10;
    }

    private Poll poll(Checkpoint after, long end) {
        long started = clock.nanos();
        try {
            Poll poll = slots.poll(after.anchor, end, () -> tables.poll(after.anchor, end));
            if (poll.rows().values().stream().anyMatch(row -> row.position() + row.content().length >= end)) {
                window.filled(clock.nanos() - started);
            }
            return poll;
        } catch (DatabaseException failure) {
            window.failed();
            throw failure;
        }
    }

    private LogCursor load(ClusterRow cluster) {
        atEnd = false;
        cursor = new LogCursor(tables, cluster, outbox, listener);
        return cursor;
    }

    private LogCursor reloadIfFailed(LogCursor log) {
        StoredSnapshot failed = failedLoad.get();
        return failed != null && log.startedAt(failed) ? skipToSnapshot(log) : log;
    }

    /** Keeps the cursor if the server is a former primary with an older snapshot, which would rewind the state. */
    private LogCursor skipToSnapshot(LogCursor log) {
        ClusterRow cluster = cluster();
        return log.reads(cluster.identity()) && cluster.snapshot().position() >= logStart ? load(cluster) : log;
    }

    /** Goes back to the last confirmed row or, if that is lost too, to the snapshot. Returns the delay until the next step. */
    private long rewind(LogCursor log, Poll poll) {
        if (log.hasUnconfirmedRows()) {
            log.discardUnconfirmedRows();
            return 0;
        }
        if (log.isNew() && lostIndex == highestIndex) {
            cursor = null;
            throw new DatabaseException(
                    "The log table lacks the row that the snapshot ends with. Stop all replicas, delete the cluster's rows from all its tables, and restore a backup",
                    null);
        }
        if (log.reads(poll.identity()) && !isLostOnThePrimary(log)) {
            return pollNanos / 10;
        }
        cursor = null;
        lost();
        return 0;
    }

    /** A former primary or a read replica lacks rows too, but it cannot show a write that has just succeeded. */
    private boolean isLostOnThePrimary(LogCursor log) {
        SessionRow probe = new SessionRow(ids.getAsLong(), 0, leaseNanos);
        tables.insertSession(probe);
        Poll poll = tables.poll(log.at().anchor, log.at().next);
        tables.deleteSession(probe.id(), probe.counter());
        return poll.sessions().containsKey(probe.id()) && log.check(poll) == LogCursor.Continuity.LOST;
    }

    private ClusterRow cluster() {
        ClusterRow cluster = tables.readCluster();
        if (cluster == null && listener.mayCreateCluster()) {
            tables.insertCluster(new ClusterRow(ids.getAsLong(), SnapshotKey.NONE));
            cluster = tables.readCluster();
        }
        if (cluster == null) {
            throw new DatabaseException(
                    "The cluster's row is missing. Check that the data source is the primary database, or restore the tables. To start over with an empty cluster, restart a replica",
                    null);
        }
        return cluster;
    }

    /**
     * Takes the rows and sessions of an intact poll. Returns whether it shows a write of this step, which confirms all that was
     * read before. A statement that changed no row confirms nothing, because it does not wait for a standby.
     */
    private boolean read(LogCursor log, Poll poll, long end, boolean renewed, boolean appended) {
        Checkpoint before = log.at();
        log.advance(poll);
        Checkpoint at = log.at();
        long now = clock.nanos();
        atEnd = at.next < end;
        boolean mayResume =
                atEnd && at.sessions.recoveredAt() == log.confirmed().sessions.recoveredAt();
        boolean confirmed = (session.observe(poll.sessions(), mayResume) && renewed) || appended;
        if (confirmed) {
            log.confirm(appended ? before.next : before.anchor);
        }
        highestIndex = Math.max(highestIndex, log.confirmed().index());
        if (watch.observe(poll.sessions(), session.id(), now)) {
            pacing.pause(now);
        }
        watch.findEnded(at.sessions.open().keySet(), confirmed);
        // A new replica reports no leader and no URL before it has seen a renewal.
        renewEarly |=
                !before.sessions.open().keySet().containsAll(at.sessions.open().keySet());
        if (atEnd) {
            reachedEnd(at, now, confirmed);
        }
        return confirmed;
    }

    private static boolean isStored(LogRow written, Poll poll) {
        LogRow stored = poll.rows().get(written.position());
        return stored != null && stored.checksum() == written.checksum();
    }

    private boolean needsConfirmation(LogCursor log) {
        return log.hasUnconfirmedRows() || watch.hasUnconfirmedDeletions();
    }

    /** Returns whether the next step appends a row. */
    private boolean hasChanges(Checkpoint at) {
        return atEnd && (!outbox.isEmpty() || !changes(at).isEmpty());
    }

    private void reachedEnd(Checkpoint at, long now, boolean onThePrimary) {
        if (onThePrimary && at.index() < highestIndex && !needsRecovery(at)) {
            lost();
        }
        if (!coldStart && recoveredAt >= 0 && recoveredAt != at.sessions.recoveredAt()) {
            // A leader whose assignment was lost may still be acting.
            claimNotBeforeNanos = now + leaseNanos;
        }
        recoveredAt = at.sessions.recoveredAt();
        tokensRise = tokensRise
                || at.index() >= startedMicros
                || at.sessions.open().keySet().stream().map(watch::of).anyMatch(seen -> seen != null && seen.active());
        coldStart = !tokensRise && at.sessions.open().isEmpty();
        vacantSinceNanos = at.sessions.leadership() == null ? Math.min(vacantSinceNanos, now) : Long.MAX_VALUE;
        currentUntilNanos = now + 2 * pollNanos;
    }

    private void lost() {
        long readIndex = highestIndex;
        // The tokens of locks run ahead of the index.
        highestIndex = Math.max(highestIndex, highestToken.get());
        lossReported = false;
        lostIndex = highestIndex;
        logStart = 0;
        session.abandon();
        watch.reset();
        listener.lost(readIndex);
    }

    private boolean needsRecovery(Checkpoint at) {
        return at.sessions.recoveredAt() <= lostIndex;
    }

    /** Records the outcome of an insert before its poll is read, and returns whether the next one is delayed. */
    private boolean pace(@Nullable LogRow written, Poll poll, long stepStartedNanos) {
        long now = clock.nanos();
        if (written == null || !poll.rows().containsKey(written.position())) {
            return false;
        }
        if (isStored(written, poll)) {
            pacing.won(now, now - stepStartedNanos, outbox.size());
            return false;
        }
        boolean backsOff = pacing.lost(now, now - stepStartedNanos);
        renewEarly |= pacing.needsPause();
        return backsOff;
    }

    private long delay(Checkpoint at) {
        long now = clock.nanos();
        if (hasChanges(at)) {
            return pacing.delay(now, outbox.size());
        }
        pacing.reset();
        return now - startedNanos < 2 * pollNanos ? pollNanos / 5 : pollNanos;
    }

    private @Nullable LogRow write(Checkpoint at) {
        List<Change> changes = changes(at);
        // Before an assignment, which would fence the last commands of the leadership that it ends.
        changes.addAll(
                !changes.isEmpty() && changes.getFirst() instanceof Change.Recover ? 1 : 0,
                outbox.batch(listener::sending).stream().map(Change.Append::new).toList());
        if (changes.isEmpty()) {
            return null;
        }
        LogRow row = RowFormat.row(at, ids.getAsLong(), changes);
        tables.insertRow(row);
        return row;
    }

    /** Returns what this replica has to append about sessions, if the log ends at this checkpoint. */
    private List<Change> changes(Checkpoint at) {
        List<Change> changes = new ArrayList<>();
        if (needsRecovery(at)) {
            changes.add(new Change.Recover(Math.max(
                    highestIndex + 1, TimeUnit.MILLISECONDS.toMicros(clock.now().wallMillis()))));
            return changes;
        }
        Sessions sessions = at.sessions;
        for (long open : sessions.open().keySet()) {
            if (watch.hasEnded(open)) {
                changes.add(new Change.Close(open));
            }
        }
        if (session.id() == 0 || !(tokensRise || coldStart)) {
            return changes;
        }
        if (!tokensRise) {
            // Nobody would have noticed a restored dump or lost commits.
            changes.add(new Change.Recover(startedMicros));
        }
        Change.Open own = new Change.Open(session.id(), candidate, self, profiles.own(sessions, session.id()));
        if (!own.equals(sessions.open().get(own.session()))) {
            changes.add(own);
        }
        Sessions.Assignment leadership = sessions.leadership();
        Release released = release;
        if (leadership == null && own.candidate() && mayClaim(sessions, own)) {
            changes.add(new Change.Assign(Sessions.LEADERSHIP, own.session()));
        } else if (leadership != null
                && leadership.session() == own.session()
                && leadership.token() <= released.token()) {
            changes.add(new Change.Assign(Sessions.LEADERSHIP, released.successor()));
        }
        return changes;
    }

    /** Each higher rank gets two polls to claim first. */
    private boolean mayClaim(Sessions sessions, Change.Open own) {
        long higher = sessions.open().values().stream()
                .filter(Change.Open::candidate)
                .filter(open -> open.session() != own.session())
                .mapToLong(Change.Open::rank)
                .filter(rank -> rank > own.rank())
                .distinct()
                .count();
        long now = clock.nanos();
        return session.isValid() && now >= claimNotBeforeNanos && now - 2 * higher * pollNanos >= vacantSinceNanos;
    }

    private ClusterView view(long identity, Checkpoint at, boolean complete) {
        Sessions sessions = at.sessions;
        List<ClusterView.Other> others = new ArrayList<>();
        boolean oldest = false;
        for (Change.Open open : sessions.open().values()) {
            if (open.session() == session.id()) {
                oldest = others.isEmpty();
            } else if (!watch.hasEnded(open.session())) {
                others.add(other(open, watch.of(open.session())));
            }
        }
        profiles.record(sessions, others);
        Sessions.Assignment leadership = sessions.leadership();
        Ballot leader = null;
        Lease lease = null;
        if (leadership != null) {
            SessionWatch.Observation holder = watch.of(leadership.session());
            leader = holder != null && holder.active() ? sessions.ballot(leadership) : null;
            lease = leadership.session() == session.id() ? session.lease(sessions.ballot(leadership)) : null;
        }
        return new ClusterView(
                identity,
                at.index(),
                complete && !needsRecovery(at),
                leader,
                lease,
                sessions.recoveredAt(),
                oldest,
                others,
                own(at));
    }

    /** A session has no URL until it was seen to renew, so requests never go to the replicas of a copied database. */
    private ClusterView.Other other(Change.Open open, SessionWatch.@Nullable Observation seen) {
        return new ClusterView.Other(
                open.session(),
                seen != null && seen.active()
                        ? open.participant()
                        : open.participant().withoutUrl(),
                open.candidate() && seen != null,
                seen == null ? clock.nanos() : seen.sinceNanos(),
                seen == null ? leaseNanos : seen.row().durationNanos());
    }

    private ClusterView.@Nullable Own own(Checkpoint at) {
        Lease lease = session.lease(Ballot.NONE);
        if (lease == null || !at.sessions.open().containsKey(session.id())) {
            return null;
        }
        boolean usable =
                !needsRecovery(at) && recoveredAt == at.sessions.recoveredAt() && clock.nanos() >= claimNotBeforeNanos;
        return new ClusterView.Own(session.id(), lease, usable);
    }
}
