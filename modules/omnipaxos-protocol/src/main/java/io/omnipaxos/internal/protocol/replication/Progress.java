package io.omnipaxos.internal.protocol.replication;

import io.omnipaxos.message.ReplicationMessage.Nonce;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * What the leader knows of one follower. Invariants:
 *
 * <ul>
 *   <li>{@code acceptedIndex} never falls. It counts towards decisions in every state.
 *   <li>{@code inFlight.size() <= MAX_IN_FLIGHT}, and entries are sent only in {@code SYNCING} and {@code REPLICATING}.
 *   <li>{@code acceptedIndex < nextIndex} in {@code REPLICATING}.
 * </ul>
 */
final class Progress {

    /** How many messages with entries may be on their way to one follower. */
    private static final int MAX_IN_FLIGHT = 16;

    private enum State {
        /** No promise is known. The leader repeats its prepare request. */
        PREPARING,
        /** The follower has promised, but must fetch decided entries before its log can be synchronized. */
        CATCHING_UP,
        /** The leader has sent its log and sends new entries without waiting for the acknowledgement. */
        SYNCING,
        /** The follower has acknowledged entries in this ballot. Lost entries are sent again. */
        REPLICATING
    }

    private State state = State.PREPARING;

    /** The promise that the last synchronization answered; null if there was none or it may have been lost. */
    private @Nullable Nonce synced;

    private long syncedInRound;
    private long acceptedIndex;
    private long nextIndex;
    private long sentDecidedIndex;
    /** What is decided up to here the follower waits for. */
    private long awaitedIndex;

    private long decisionDueNanos = Long.MAX_VALUE;
    private long sentAtNanos = Long.MIN_VALUE;
    private long postponedUntilNanos = Long.MAX_VALUE;
    private boolean batched;
    private boolean urgent;
    private long sentInRound;
    private long toldAheadInRound = -1;
    private final Deque<Long> inFlight = new ArrayDeque<>();

    /** A synchronisation up to an index was sent in answer to the promise with this nonce. */
    void synchronised(Nonce nonce, long lastIndex, long decidedIndex, long heartbeatRound) {
        synced = nonce;
        state = State.SYNCING;
        nextIndex = lastIndex + 1;
        syncedInRound = heartbeatRound;
        inFlight.clear();
        sent(lastIndex, decidedIndex, heartbeatRound);
    }

    /** The follower must be prepared anew. */
    void forget() {
        synced = null;
        state = State.PREPARING;
    }

    /** The follower has promised, but is too far behind to be synchronised at once. */
    void promised() {
        synced = null;
        state = State.CATCHING_UP;
    }

    /** Whether the next word is the follower's: it sends its promise again until it is in step. */
    boolean hasPromised() {
        return state != State.PREPARING;
    }

    /** Whether the synchronisation for this promise, or a later one, has arrived. */
    boolean isInStepSince(Nonce nonce) {
        return isInStep() && synced != null && synced.compareTo(nonce) >= 0;
    }

    boolean isInStep() {
        return state == State.REPLICATING;
    }

    /** Whether entries may be sent: a synchronisation was sent before, or is not needed. */
    boolean isSynchronised() {
        return state == State.SYNCING || state == State.REPLICATING;
    }

    long acceptedIndex() {
        return acceptedIndex;
    }

    long nextIndex() {
        return nextIndex;
    }

    boolean mayHaveMoreInFlight() {
        return inFlight.size() < MAX_IN_FLIGHT;
    }

    /** The follower waits to hear that this is decided. */
    void awaits(long index) {
        awaitedIndex = Math.max(awaitedIndex, index);
    }

    /**
     * Whether the follower must hear now of what is decided. If nothing waits for it there, it may hear of it with the next
     * entries, which usually follow soon.
     *
     * @param patienceNanos for how long it may wait for them
     */
    boolean owesDecision(long decidedIndex, long nowNanos, long patienceNanos) {
        if (sentDecidedIndex >= decidedIndex) {
            return false;
        }
        if (decisionDueNanos == Long.MAX_VALUE) {
            decisionDueNanos = nowNanos + patienceNanos;
        }
        return sentDecidedIndex < Math.min(awaitedIndex, decidedIndex) || nowNanos >= decisionDueNanos;
    }

    /** When the follower is owed postponed entries or a decision, {@link Long#MAX_VALUE} if it has heard of all. */
    long dueNanos() {
        return isPostponed() ? postponedUntilNanos : decisionDueNanos;
    }

    /** Whether the follower lags only because its latest entries are or were postponed. */
    boolean lagsByBatching() {
        return batched && inFlight.size() <= 1;
    }

    boolean isBatched() {
        return batched;
    }

    private boolean isPostponed() {
        return postponedUntilNanos != Long.MAX_VALUE;
    }

    /**
     * Decides whether new entries wait until an interval has passed since the last ones. Nothing that the follower waits for does.
     *
     * @param wanted whether there are entries to send, and the write quorum does not need this follower
     */
    boolean postpone(boolean wanted, long nowNanos, long intervalNanos) {
        long until = sentAtNanos + intervalNanos;
        boolean postponed = wanted && isInStep() && !urgent && awaitedIndex <= sentDecidedIndex && nowNanos < until;
        if (wanted) {
            batched = postponed || isPostponed();
        }
        postponedUntilNanos = postponed ? until : Long.MAX_VALUE;
        return postponed;
    }

    /** The follower waits for an entry that was just appended. */
    void sendAtOnce() {
        urgent = true;
    }

    void sentAt(long nowNanos) {
        sentAtNanos = nowNanos;
        urgent = false;
    }

    void sent(long lastIndex, long decidedIndex, long heartbeatRound) {
        if (!isSynchronised() || !mayHaveMoreInFlight() || (isInStep() && nextIndex <= acceptedIndex)) {
            throw new IllegalStateException(
                    "entries were sent to a follower in state " + state + " with accepted index " + acceptedIndex
                            + ", next index " + nextIndex + " and " + inFlight.size() + " messages in flight");
        }
        nextIndex = Math.max(nextIndex, lastIndex + 1);
        sentDecision(decidedIndex);
        sentInRound = heartbeatRound;
        inFlight.addLast(lastIndex);
    }

    /** Whether the follower is to be told, once in a round, that it must learn what is not sent to it any more. */
    boolean owesAhead(long heartbeatRound) {
        boolean owes = toldAheadInRound != heartbeatRound;
        toldAheadInRound = heartbeatRound;
        return owes;
    }

    void sentDecision(long decidedIndex) {
        sentDecidedIndex = decidedIndex;
        decisionDueNanos = Long.MAX_VALUE;
    }

    /**
     * The follower has accepted up to an index in this ballot.
     *
     * @return whether it came in step with this
     */
    boolean accepted(long index) {
        boolean came = !isInStep();
        state = State.REPLICATING;
        acceptedIndex = Math.max(acceptedIndex, index);
        nextIndex = Math.max(nextIndex, acceptedIndex + 1);
        while (!inFlight.isEmpty() && inFlight.peekFirst() <= acceptedIndex) {
            inFlight.removeFirst();
        }
        return came;
    }

    /**
     * The follower lacked entries when it heard a heartbeat that was sent after them: they are lost, or late.
     *
     * @param heartbeatRound the round of that heartbeat
     */
    void lackedAt(long heartbeatRound) {
        if (isInStep() && nextIndex > acceptedIndex + 1 && heartbeatRound > sentInRound) {
            sendAgain();
        }
    }

    /**
     * The follower did not say that it accepts when it heard a heartbeat that was sent after the synchronisation. That may be
     * lost: an acknowledgement from before it can have come late, and stand for it.
     */
    void saidNothingAt(long heartbeatRound) {
        if (heartbeatRound > syncedInRound) {
            synced = null;
        }
    }

    /** What is not acknowledged is sent again. */
    void sendAgain() {
        if (isInStep()) {
            nextIndex = acceptedIndex + 1;
            sentDecidedIndex = 0;
            inFlight.clear();
        }
    }
}
