package io.omnipaxos.internal.service.session;

import java.util.List;

/** A command of the session service. A command of a session that is not open has no effect. */
public sealed interface SessionCommand {

    default byte[] toBytes() {
        return SessionCodec.encode(this);
    }

    /**
     * Opens a session, whose id is the index of this command.
     *
     * @param highestToken the highest token that the process has seen, which matters only if the log has lost entries
     */
    record Open(long owner, long attempt, long pid, long durationNanos, long highestToken) implements SessionCommand {}

    /** Closes a session and ends its assignments. */
    record Close(long session, long wallMillis) implements SessionCommand {}

    /** Changes a session's candidacy for names, and releases names. */
    record UpdateNames(long session, List<NameUpdate> updates) implements SessionCommand {}

    /**
     * Changes one request for a lock.
     *
     * @param keepUntilMillis the key stays taken until this wall-clock time, once the request has held it
     * @param wallMillis the sender's wall clock
     */
    record UpdateLock(LockAction action, long session, long request, String key, long keepUntilMillis, long wallMillis)
            implements SessionCommand {}

    /**
     * Enters a lock that is held outside the log, or changes its entry, from feature level 4. A request that the log has granted the
     * key has not acted yet, and returns to the head of the queue.
     *
     * @param claim the number under which the log accepts the holder's commands
     * @param release whether the lock ends
     */
    record RecordLock(
            long session,
            long request,
            String key,
            long claim,
            long token,
            long sinceMillis,
            long keepUntilMillis,
            long wallMillis,
            boolean release)
            implements SessionCommand {}

    /**
     * Fixes how the numbers of tickets become tokens, from feature level 5. Only the first command for each epoch has an effect.
     *
     * @param epoch the index at which the log continued after the latest restore or loss, or 0
     * @param number one that the ticket table has drawn in that epoch
     */
    record OpenTickets(long epoch, long number) implements SessionCommand {}

    /** Frees the keys that were kept until this wall-clock time or earlier. */
    record Sweep(long wallMillis) implements SessionCommand {}

    /**
     * Frees a key without a holder, or marks an acquisition as revoked, so that its holder releases it and its key is not kept.
     * Any process may send it, from feature level 3. It also tells the holder of a ticket that its row is marked.
     *
     * @param token identifies the acquisition
     * @param keepUntilMillis identifies it instead if it has ended and began below level 3, which does not store its token
     */
    record RevokeLock(String key, long token, long keepUntilMillis, long wallMillis) implements SessionCommand {}

    /**
     * The part of {@link UpdateNames} for one name.
     *
     * @param releasedToken the assignment to end, or 0
     * @param successor the pid that should get the released name, or 0 for the best other candidate
     * @param pinned whether the next assignment is exempt from rebalancing
     */
    record NameUpdate(String name, Candidacy candidacy, long releasedToken, long successor, boolean pinned) {}

    /** In rising order of precedence. The ordinals are stored. */
    enum Candidacy {
        NONE,
        LAST_RESORT,
        CANDIDATE,
        PREFERRED
    }

    /** The ordinals are stored. */
    enum LockAction {
        /** Takes the lock if it is free. */
        TRY,
        /** Takes the lock, or joins its queue. A repeated request keeps its place. */
        WAIT,
        /** Leaves the queue. A request that already holds the lock keeps it. */
        CANCEL,
        /** Changes until when a held lock is kept. */
        KEEP,
        /** Releases the lock, or leaves the queue. */
        RELEASE
    }
}
