package io.omnipaxos.internal.protocol.replication;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.log.Command;
import io.omnipaxos.log.LogEntry;
import io.omnipaxos.log.StopSign;
import io.omnipaxos.message.LearningMessage.Ahead;
import io.omnipaxos.message.ReplicationMessage.AcceptDecide;
import io.omnipaxos.message.ReplicationMessage.AcceptSync;
import io.omnipaxos.message.ReplicationMessage.Accepted;
import io.omnipaxos.message.ReplicationMessage.Decide;
import io.omnipaxos.message.ReplicationMessage.Prepare;
import io.omnipaxos.message.ReplicationMessage.PrepareRequest;
import io.omnipaxos.message.ReplicationMessage.Promise;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Leads in its own ballot: extends the log, brings followers to it, and finds out what is decided. */
final class Leading implements Phase {

    /** Longer than a client takes for its next command once it has the answer to the last. */
    private static final long DECISION_PATIENCE_NANOS = 2_000_000;

    /** The shortest interval between entries to a follower that the write quorum does not need. */
    private static final long BATCH_NANOS = 5_000_000;

    /** More than that interval collects under load. A follower that lacks this many entries gets them without a pause. */
    private static final long BATCH_ENTRIES = 4096;

    private final SequencePaxos paxos;
    private final ReplicaLog log;
    private final Map<Long, Progress> followers = new TreeMap<>();
    private final Map<Long, Ballot> refusals = new TreeMap<>();
    private final Ballot released;
    private final OptionalLong leadershipIndex;
    private final Deque<LogEntry> undecided = new ArrayDeque<>();
    private long undecidedBytes;
    private long countedThrough;
    private int ticks;
    /** The end of the log when batching was stopped for a handover; 0 until then. */
    private long batchedThrough;

    /**
     * Adopts the best log of a read quorum and appends the leadership entry.
     *
     * @param adoption that log
     * @param promises those of the other nodes
     * @param released a ballot whose leader gave up its lease, told to those who have yet to promise
     */
    Leading(SequencePaxos paxos, Adoption adoption, Map<Long, Promise> promises, Ballot released) {
        this.paxos = paxos;
        this.released = released;
        this.log = paxos.log();
        if (!log.acceptSync(paxos.promise(), adoption.firstIndex(), adoption.entries(), adoption.decidedIndex())) {
            throw new IllegalStateException(adoption + " contradicts what is decided up to " + log.decidedIndex());
        }
        countedThrough = log.decidedIndex();
        log.readSuffix(log.decidedIndex() + 1).forEach(this::countUndecided);
        leadershipIndex = log.stopSign() == null ? beginLeadership() : OptionalLong.empty();
        paxos.peers().forEach(peer -> followers.put(peer, new Progress()));
        // The others were asked as well, and their promises may be on the way: they are asked again with the next
        // resend.
        promises.forEach(this::synchronise);
    }

    private OptionalLong beginLeadership() {
        extend(List.of(paxos.surroundings().leadershipEntry(paxos.promise())));
        long index = log.acceptedIndex();
        if (index == 1) {
            paxos.surroundings().foundingCommands().forEach(command -> extend(List.of(command)));
        }
        return OptionalLong.of(index);
    }

    /**
     * Extends the log.
     *
     * @return false if too much waits for a decision; then nothing is appended
     */
    boolean append(List<? extends LogEntry> entries) {
        if (log.stopSign() != null) {
            throw new IllegalStateException("the configuration was ended by " + log.stopSign());
        }
        if (roomBytes() <= 0) {
            return false;
        }
        extend(List.copyOf(entries));
        return true;
    }

    /** Appends the last entry of this configuration. */
    void stop(StopSign stopSign) {
        extend(List.of(stopSign));
    }

    private void extend(List<LogEntry> entries) {
        log.append(entries);
        for (LogEntry entry : entries) {
            countUndecided(entry);
            forEachWaiting(entry, Progress::sendAtOnce);
        }
    }

    /** How much more may be appended before something must be decided; the last append may go beyond it. */
    long roomBytes() {
        return paxos.maxUndecidedBytes() - undecidedBytes;
    }

    private void countUndecided(LogEntry entry) {
        undecided.addLast(entry);
        undecidedBytes += entry.size();
    }

    /**
     * The index of this leadership's own entry, which becomes its fencing token; empty if this leader only brings a
     * stop-sign that it found to its decision.
     */
    OptionalLong leadershipIndex() {
        return leadershipIndex;
    }

    Map<Long, Progress> followers() {
        return followers;
    }

    /** Nodes that have promised a higher ballot, and which. */
    Map<Long, Ballot> refusals() {
        return refusals;
    }

    @Override
    public void tick() {
        ticks++;
        if (ticks % paxos.resendTicks() == 0) {
            followers.forEach((pid, progress) -> {
                if (!progress.hasPromised()) {
                    prepare(pid);
                }
            });
        }
    }

    @Override
    public void reconnected(long pid) {
        Progress progress = progress(pid);
        progress.sendAgain();
        if (!progress.hasPromised()) {
            prepare(pid);
        }
    }

    @Override
    public void prepareRequest(long from, PrepareRequest request) {
        progress(from).forget();
        prepare(from);
    }

    @Override
    public void promise(long from, Promise promise) {
        if (progress(from).isInStepSince(promise.nonce())) {
            return;
        }
        if (lacksDecisionOf(promise)) {
            // Of a higher ballot, most likely: once they are learnt it turns out.
            paxos.surroundings().behind(from, promise.decidedIndex());
        } else {
            synchronise(from, promise);
        }
    }

    private boolean lacksDecisionOf(Promise promise) {
        return promise.decidedIndex() > log.decidedIndex()
                && (promise.decidedIndex() > log.acceptedIndex()
                        || !log.contains(promise.firstIndex(), promise.decidedEntries()));
    }

    @Override
    public void accepted(long from, Accepted accepted) {
        boolean came = progress(from).accepted(accepted.acceptedIndex());
        refusals.remove(from);
        if (came) {
            paxos.surroundings().cameInStep(from);
        }
        decide();
    }

    /** A follower says with a heartbeat how far it is in this ballot, 0 if it does not accept in it yet. */
    void reported(long from, long acceptedIndex, long heartbeatRound) {
        if (acceptedIndex > 0) {
            accepted(from, new Accepted(paxos.promise(), acceptedIndex));
            progress(from).lackedAt(heartbeatRound);
        } else {
            progress(from).saidNothingAt(heartbeatRound);
        }
    }

    @Override
    public void refused(long from, Ballot promise) {
        refusals.merge(from, promise, Ballot::max);
    }

    @Override
    public void persisted() {
        decide();
    }

    @Override
    public void flush() {
        followers.forEach((pid, progress) -> {
            if (progress.isSynchronised() && !postpones(progress)) {
                sendEntries(pid, progress);
            }
        });
    }

    /** Sends all entries to all followers from now on, so that any of them can take over. */
    void stopBatching() {
        batchedThrough = batchedThrough == 0 ? log.acceptedIndex() : batchedThrough;
    }

    /** Whether a follower has yet to accept entries that were postponed before {@link #stopBatching}. */
    boolean lacksBatch(long pid) {
        Progress follower = followers.get(pid);
        return follower != null && follower.isBatched() && follower.acceptedIndex() < batchedThrough;
    }

    /** How far a follower is, without the lag that this leader causes by postponing its entries. */
    long rankOf(long pid) {
        Progress follower = progress(pid);
        return follower.lagsByBatching()
                ? followers.values().stream()
                        .mapToLong(Progress::acceptedIndex)
                        .max()
                        .orElseThrow()
                : follower.acceptedIndex();
    }

    /**
     * Under load, a follower gets fewer and larger batches while a write quorum of others is ahead of it. If one of those slows
     * down, it overtakes that one and is served first.
     */
    private boolean postpones(Progress follower) {
        int ahead = 1;
        // In a tie, the lower pid is ahead.
        int tie = 1;
        for (Progress other : followers.values()) {
            if (other == follower) {
                tie = 0;
            } else if (other.isInStep() && other.acceptedIndex() + tie > follower.acceptedIndex()) {
                ahead++;
            }
        }
        long unsent = log.acceptedIndex() + 1 - follower.nextIndex();
        boolean spare =
                batchedThrough == 0 && ahead >= paxos.configuration().quorums().write();
        return follower.postpone(
                spare && unsent > 0 && unsent < BATCH_ENTRIES,
                paxos.surroundings().nowNanos(),
                BATCH_NANOS);
    }

    /** What a write quorum has accepted is decided; this node counts itself only with what is durable. */
    private void decide() {
        long[] accepted = new long[followers.size() + 1];
        int position = 0;
        for (Progress progress : followers.values()) {
            accepted[position++] = progress.acceptedIndex();
        }
        accepted[position] = log.durableInRound();
        Arrays.sort(accepted);
        int writeQuorum = paxos.configuration().quorums().write();
        log.decide(accepted[accepted.length - writeQuorum]);
        while (countedThrough < log.decidedIndex()) {
            countedThrough++;
            LogEntry decided = undecided.removeFirst();
            undecidedBytes -= decided.size();
            forEachWaiting(decided, progress -> progress.awaits(countedThrough));
        }
    }

    /** A follower waits for the command that it proposed, and all of them for an entry that changes who does what. */
    private void forEachWaiting(LogEntry entry, Consumer<Progress> action) {
        if (!(entry instanceof Command command)) {
            followers.values().forEach(action);
        } else if (command.id().pid() != paxos.promise().pid()) {
            Progress proposer = followers.get(command.id().pid());
            if (proposer != null) {
                action.accept(proposer);
            }
        }
    }

    void awaitsDecision(long follower) {
        Progress progress = followers.get(follower);
        if (progress != null) {
            progress.awaits(log.decidedIndex());
        }
    }

    long decisionDueNanos() {
        long now = paxos.surroundings().nowNanos();
        long next = Long.MAX_VALUE;
        for (Progress progress : followers.values()) {
            long due = progress.dueNanos();
            // One that cannot be told now, as it is too far behind, must not hide the others.
            next = due > now ? Math.min(next, due) : next;
        }
        return next;
    }

    private void sendEntries(long pid, Progress progress) {
        if (progress.nextIndex() <= log.compactedIndex()) {
            if (progress.owesAhead(paxos.surroundings().heartbeatRound())) {
                paxos.effects().send(pid, new Ahead(log.decidedIndex()));
            }
            return;
        }
        while (!log.isWriting() && progress.nextIndex() <= log.acceptedIndex() && progress.mayHaveMoreInFlight()) {
            List<LogEntry> entries = log.read(progress.nextIndex(), log.acceptedIndex(), paxos.maxMessageBytes());
            AcceptDecide accept = new AcceptDecide(paxos.promise(), progress.nextIndex(), entries, log.decidedIndex());
            paxos.effects().send(pid, accept);
            progress.sent(
                    progress.nextIndex() + entries.size() - 1,
                    log.decidedIndex(),
                    paxos.surroundings().heartbeatRound());
            progress.sentAt(paxos.surroundings().nowNanos());
        }
        if (progress.owesDecision(log.decidedIndex(), paxos.surroundings().nowNanos(), DECISION_PATIENCE_NANOS)) {
            paxos.effects().send(pid, new Decide(paxos.promise(), log.decidedIndex()));
            progress.sentDecision(log.decidedIndex());
        }
    }

    private void prepare(long pid) {
        paxos.effects()
                .send(
                        pid,
                        new Prepare(
                                paxos.promise(),
                                log.decidedIndex(),
                                log.acceptedRound(),
                                log.acceptedIndex(),
                                released));
    }

    /**
     * Makes the follower's log the same as this one. Surely the same already is only what both know to be decided. What was
     * accepted in one round need not be: decisions that a node fetched since may have taken the place of its end.
     */
    private void synchronise(long pid, Promise promise) {
        long firstIndex = Math.min(promise.decidedIndex(), log.decidedIndex()) + 1;
        if (isTooMuch(firstIndex)) {
            progress(pid).promised();
            paxos.effects().send(pid, new Ahead(log.decidedIndex()));
            return;
        }
        AcceptSync sync = new AcceptSync(
                paxos.promise(), promise.nonce(), firstIndex, log.readSuffix(firstIndex), log.decidedIndex());
        paxos.effects().send(pid, sync);
        progress(pid)
                .synchronised(
                        promise.nonce(),
                        log.acceptedIndex(),
                        log.decidedIndex(),
                        paxos.surroundings().heartbeatRound());
    }

    /** Whether the log from an index on is compacted, or, where some of it is decided, more than fits into a message. */
    private boolean isTooMuch(long firstIndex) {
        if (firstIndex <= log.compactedIndex()) {
            return true;
        }
        int fitting = log.readSuffix(firstIndex, paxos.maxMessageBytes()).size();
        return firstIndex + fitting <= log.acceptedIndex() && firstIndex <= log.decidedIndex();
    }

    private Progress progress(long pid) {
        Progress progress = followers.get(pid);
        if (progress == null) {
            throw new IllegalStateException("node " + pid + " is not a follower of this configuration");
        }
        return progress;
    }
}
