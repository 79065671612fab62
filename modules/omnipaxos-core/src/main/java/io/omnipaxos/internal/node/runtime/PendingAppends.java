package io.omnipaxos.internal.node.runtime;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.effect.LogWrite;
import io.omnipaxos.internal.node.apply.FencedCommand;
import io.omnipaxos.internal.node.apply.Services;
import io.omnipaxos.log.Command;
import io.omnipaxos.log.LogEntry;
import io.omnipaxos.log.ProposalId;
import io.omnipaxos.node.AppendException;
import io.omnipaxos.node.AppendException.Outcome;
import io.omnipaxos.node.Committed;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The commands of this node whose outcome is not known yet. A command in this node's log is not proposed again, because that log is or
 * becomes the leader's. Any other command is proposed again when it seems lost: after a change of leader, a refusal, a broken
 * connection, the arrival of a later command, or a long silence. The log applies it only once. Thread-safe.
 */
public final class PendingAppends {

    private static final int MAX_DOUBLINGS = 3;

    private final long pid;
    private final long boot;
    private final int limit;
    private final long maxBytes;
    private final long timeoutNanos;
    private final long resendNanos;
    private final long silenceNanos;
    private final long graceNanos;
    private final Executor answers;

    /** The open commands by their sequence numbers, the oldest first. */
    private final Map<Long, Pending> open = new LinkedHashMap<>();
    /** No open command has a higher index in this node's log, so a write above this index replaces none of them. */
    private long lastIndex;
    /** Estimates the time from a proposal to its arrival in this node's log. It rises at once, and falls by up to an eighth per sample. */
    private long roundTripNanos;
    /** The time at which an open command last arrived in this node's log. */
    private long loggedAtNanos;
    /**
     * The latest proposal time of any command that reached this node's log on its first attempt. It never falls. A command that was
     * proposed earlier and is still missing has been overtaken, and is probably lost.
     */
    private long overtakenNanos;

    private long openBytes;
    private long lastSequence;
    private boolean closed;

    private static final class Pending {
        private final Command command;
        private final CompletableFuture<Committed> future = new CompletableFuture<>();
        private final long deadlineNanos;
        private @Nullable Ballot proposedTo;
        /** Whether the last proposal was refused, or the connection to its leader has broken since. */
        private boolean doubtful;

        private long proposedAtNanos;
        private int proposals;
        /** The command's index in this node's log, or 0 if it is not there. */
        private long index;

        private boolean queued = true;
        /** Whether the command was refused for lack of a leader. If so, it is certainly in no log. */
        private boolean waitsForLeader;

        private final long leaderlessNanos;

        Pending(Command command, long leaderlessNanos, long deadlineNanos) {
            this.command = command;
            this.leaderlessNanos = leaderlessNanos;
            this.deadlineNanos = deadlineNanos;
        }

        /** Returns whether the command waits for a leader, and is not queued for another proposal. */
        boolean isLeaderless() {
            return waitsForLeader && !queued;
        }

        boolean isOver(long nowNanos) {
            return nowNanos >= deadlineNanos || (isLeaderless() && nowNanos >= leaderlessNanos);
        }
    }

    /**
     * @param pid this node
     * @param boot its boot counter
     * @param limit how many commands may be open
     * @param maxBytes how many bytes they may take together before more are refused
     * @param timeoutNanos after which a command without an outcome ends as unknown
     * @param resendNanos after which it is proposed again if something shows that it was lost
     * @param silenceNanos after which it is proposed again in any case; must exceed the usual time to reach this node's log
     * @param graceNanos for how long a command waits for a leader if there is none; must exceed the time of a handover
     * @param answers completes the futures, so that their dependent stages do not run on the node's own threads
     */
    PendingAppends(
            long pid,
            long boot,
            int limit,
            long maxBytes,
            long timeoutNanos,
            long resendNanos,
            long silenceNanos,
            long graceNanos,
            Executor answers) {
        this.pid = pid;
        this.boot = boot;
        this.limit = limit;
        this.maxBytes = maxBytes;
        this.timeoutNanos = timeoutNanos;
        this.resendNanos = resendNanos;
        this.silenceNanos = silenceNanos;
        this.graceNanos = graceNanos;
        this.answers = answers;
    }

    /** A registered command, and the future of its outcome. */
    public record Registered(Command command, CompletableFuture<Committed> future) {}

    /**
     * Registers a command.
     *
     * @throws AppendException if too many are open, or this node has stopped; nothing is registered
     */
    public synchronized Registered register(byte[] payload, long fencingToken, long nowNanos) {
        if (closed) {
            throw new AppendException(Outcome.NO_LEADER, "this node has stopped; the command was not proposed");
        }
        if (open.size() >= limit || openBytes >= maxBytes) {
            throw new AppendException(
                    Outcome.OVERLOADED,
                    open.size() + " commands of this node are already pending, with " + openBytes
                            + " bytes; try again later");
        }
        long sequence = ++lastSequence;
        long oldestPending = open.isEmpty() ? sequence : oldest();
        Command command = new Command(new ProposalId(pid, boot, sequence), oldestPending, fencingToken, payload);
        Pending pending = new Pending(command, nowNanos + graceNanos, nowNanos + timeoutNanos);
        open.put(sequence, pending);
        openBytes += command.size();
        return new Registered(command, pending.future);
    }

    /**
     * Called before the command is passed to the replica, with the leader that the replica follows.
     *
     * @return false if its outcome is known already: then it must not be proposed
     */
    public synchronized boolean proposed(Command command, @Nullable Ballot leader, long nowNanos) {
        Pending pending = open.get(command.id().sequence());
        if (pending != null) {
            pending.proposedTo = leader;
            pending.doubtful = false;
            pending.proposedAtNanos = nowNanos;
            pending.proposals++;
            pending.queued = false;
            pending.waitsForLeader = false;
        }
        return pending != null;
    }

    /** Called for each write to this node's log. A command that the write cuts off counts as missing again. */
    public synchronized void logged(LogWrite write, long nowNanos) {
        if (open.isEmpty()) {
            return;
        }
        long index = write.firstIndex();
        if (index <= lastIndex) {
            lastIndex = index - 1;
            open.values().forEach(pending -> pending.index = pending.index > lastIndex ? 0 : pending.index);
        }
        for (LogEntry entry : write.entries()) {
            Pending pending = entry instanceof Command command ? find(command.id()) : null;
            if (pending != null && pending.index == 0) {
                pending.index = index;
                lastIndex = index;
                cameInto(pending, nowNanos);
            }
            index++;
        }
    }

    /** Only a first attempt is timed, because it is unknown which of several attempts has arrived. */
    private void cameInto(Pending pending, long nowNanos) {
        loggedAtNanos = nowNanos;
        if (pending.proposals == 1) {
            roundTripNanos = Math.max(nowNanos - pending.proposedAtNanos, roundTripNanos - roundTripNanos / 8);
            overtakenNanos = Math.max(overtakenNanos, pending.proposedAtNanos);
        }
    }

    /** Returns the sequence of the oldest open command, or 0 if there is none. */
    public synchronized long oldest() {
        return open.isEmpty() ? 0 : open.keySet().iterator().next();
    }

    /** Returns the commands that must be proposed again now, and marks them as queued. */
    public synchronized List<Command> due(@Nullable Ballot leader, long nowNanos) {
        List<Command> due = new ArrayList<>();
        if (leader == null) {
            return due;
        }
        for (Pending pending : open.values()) {
            if (!pending.queued && pending.index == 0 && isLost(pending, leader, nowNanos)) {
                pending.queued = true;
                due.add(pending.command);
            }
        }
        return due;
    }

    private boolean isLost(Pending pending, Ballot leader, long nowNanos) {
        if (pending.waitsForLeader) {
            return true;
        }
        Ballot former = pending.proposedTo;
        if (former != null && !leader.equals(former)) {
            // The change of leader has already delayed the caller, so the command is repeated at once.
            return true;
        }
        // The margin allows for messages that the network has reordered.
        boolean overtaken = pending.proposedAtNanos < overtakenNanos - roundTripNanos / 2;
        if (overtaken || pending.doubtful || former == null) {
            return nowNanos - pending.proposedAtNanos >= resendNanos;
        }
        // The wait doubles with each attempt, so that repetitions do not overload a slow cluster.
        long silence = Math.max(silenceNanos, 2 * roundTripNanos) << Math.min(pending.proposals - 1, MAX_DOUBLINGS);
        return nowNanos - Math.max(pending.proposedAtNanos, loggedAtNanos) >= silence;
    }

    void committed(ProposalId id, Committed committed) {
        Pending pending = remove(id);
        if (pending != null) {
            answers.execute(() -> pending.future.complete(committed));
        }
    }

    void stale(ProposalId id, long newestToken) {
        Pending pending = remove(id);
        if (pending != null) {
            fail(
                    pending,
                    Outcome.STALE_TOKEN,
                    Objects.requireNonNullElse(
                            FencedCommand.rejection(pending.command, newestToken),
                            "the command carries token "
                                    + pending.command.withoutAddress().fencingToken() + ", but leadership "
                                    + newestToken
                                    + " began before it was decided; it was not applied"));
        }
    }

    /**
     * Called when a snapshot has replaced the log up to an index. The commands that it covers end as unknown, because it has no results.
     * Other commands up to that index count as missing again.
     */
    public void restored(Predicate<ProposalId> covered, long index) {
        for (Pending pending : take(each -> covered.test(each.command.id()))) {
            boolean certain = pending.command.withoutAddress().fencingToken() == 0
                    && pending.command.service() != Services.FENCED;
            fail(
                    pending,
                    Outcome.UNKNOWN,
                    "the command is in the log, but this node received it in a snapshot, without its result; it"
                            + " was applied" + (certain ? "" : ", unless a newer leadership had begun before it"));
        }
        synchronized (this) {
            open.values().stream().filter(pending -> pending.index <= index).forEach(pending -> pending.index = 0);
        }
    }

    /** Called when the last proposal of a command was refused. */
    public void refused(ProposalId id, boolean overloaded, boolean byOther, long nowNanos) {
        Pending refused;
        synchronized (this) {
            Pending pending = find(id);
            if (pending == null) {
                return;
            }
            if (byOther || pending.proposals > 1) {
                // Another copy may have reached the log, so the command is repeated instead of failed.
                pending.doubtful = true;
                return;
            }
            if (!overloaded && nowNanos < pending.leaderlessNanos) {
                // The command is in no log, so it starts afresh with any leader, even the one that refused it.
                pending.proposedTo = null;
                pending.waitsForLeader = true;
                pending.proposals = 0;
                return;
            }
            refused = remove(id);
            if (refused == null) {
                return;
            }
        }
        if (overloaded) {
            fail(refused, Outcome.OVERLOADED, "too many entries wait for a decision; try again later");
        } else {
            failWithoutLeader(refused);
        }
    }

    /** Called after the connection to a node was broken, which may have lost the proposals sent to it. */
    public synchronized void reconnected(long to) {
        for (Pending pending : open.values()) {
            Ballot leader = pending.proposedTo;
            if (leader != null && leader.pid() == to) {
                pending.doubtful = true;
            }
        }
    }

    public synchronized boolean isOpen(Command command) {
        return find(command.id()) != null;
    }

    /** Fails the commands that have waited too long, and returns whether there were any. */
    boolean expire(long nowNanos) {
        List<Pending> expired = take(each -> each.isOver(nowNanos));
        for (Pending pending : expired) {
            String noDecision = "no decision within " + timeoutNanos / 1_000_000 + " ms; ";
            if (pending.isLeaderless()) {
                failWithoutLeader(pending);
            } else if (pending.proposals == 0) {
                fail(pending, Outcome.OVERLOADED, noDecision + "the command had to wait and was not proposed");
            } else {
                fail(pending, Outcome.UNKNOWN, noDecision + "the command may or may not be in the log");
            }
        }
        return !expired.isEmpty();
    }

    /** Ends all open commands as unknown, and refuses new ones. */
    void close(String reason) {
        List<Pending> left;
        synchronized (this) {
            closed = true;
            left = List.copyOf(open.values());
            open.clear();
            openBytes = 0;
        }
        left.forEach(pending -> fail(pending, Outcome.UNKNOWN, reason + "; the command may or may not be in the log"));
    }

    private void failWithoutLeader(Pending pending) {
        fail(pending, Outcome.NO_LEADER, "no leader is available to this node; try again later");
    }

    private synchronized List<Pending> take(Predicate<Pending> which) {
        List<Pending> taken = new ArrayList<>();
        open.values().removeIf(pending -> {
            boolean takes = which.test(pending);
            if (takes) {
                openBytes -= pending.command.size();
                taken.add(pending);
            }
            return takes;
        });
        return taken;
    }

    private @Nullable Pending find(ProposalId id) {
        return id.pid() == pid && id.boot() == boot ? open.get(id.sequence()) : null;
    }

    private synchronized @Nullable Pending remove(ProposalId id) {
        Pending found = find(id);
        if (found != null) {
            open.remove(id.sequence());
            openBytes -= found.command.size();
        }
        return found;
    }

    private void fail(Pending pending, Outcome outcome, String message) {
        answers.execute(() -> pending.future.completeExceptionally(new AppendException(outcome, message)));
    }
}
