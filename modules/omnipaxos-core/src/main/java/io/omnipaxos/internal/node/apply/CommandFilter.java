package io.omnipaxos.internal.node.apply;

import io.omnipaxos.log.Command;
import io.omnipaxos.log.LeadershipEntry;
import io.omnipaxos.log.LogEntry;
import io.omnipaxos.log.ProposalId;
import java.io.DataInput;
import java.io.IOException;

/**
 * Says which entries of the log are given to the state machine: a command that is no repetition, and on behalf of no
 * leadership but the newest. A function of the entries seen, in order. Each snapshot begins with one, so that what
 * follows it is judged as if everything before had been seen.
 */
public final class CommandFilter {

    /** The snapshot continues with the bytes of one state machine. */
    static final byte SINGLE_FORMAT = 1;

    /** The snapshot continues with the feature level and a section for each service. */
    static final byte SECTIONS_FORMAT = 2;

    private final AppliedSessions sessions;
    private long newestToken;

    /** What becomes of an entry. */
    public enum Verdict {
        /** The state machine gets it. */
        APPLIED,
        /** A newer leadership has begun before it. */
        STALE,
        /** It is a repetition, or no command. */
        PASSED_OVER
    }

    /** Before the first entry of the log. */
    public CommandFilter() {
        this(new AppliedSessions(), 0);
    }

    private CommandFilter(AppliedSessions sessions, long newestToken) {
        this.sessions = sessions;
        this.newestToken = newestToken;
    }

    /**
     * After the last entry that a snapshot covers.
     *
     * @param source the snapshot from its beginning; left where the state machine's part begins
     * @throws IOException if it cannot be read or understood
     */
    public static CommandFilter readFrom(DataInput source) throws IOException {
        byte format = source.readByte();
        if (format != SINGLE_FORMAT && format != SECTIONS_FORMAT) {
            throw new IOException("it has format " + format + ", but this release reads only formats up to "
                    + SECTIONS_FORMAT + "; start the node with the release that wrote it");
        }
        long newestToken = source.readLong();
        return new CommandFilter(AppliedSessions.readFrom(source), newestToken);
    }

    byte[] toBytes(byte format) {
        return DataWriter.bytes(target -> {
            target.writeByte(format);
            target.writeLong(newestToken);
            sessions.writeTo(target);
        });
    }

    /** Judges the next entry. */
    public Verdict judge(long index, LogEntry entry) {
        return entry instanceof Command command && !sessions.isFirst(command)
                ? Verdict.PASSED_OVER
                : fence(index, entry);
    }

    /** Judges an entry that is not a duplicate. */
    Verdict fence(long index, LogEntry entry) {
        if (entry instanceof LeadershipEntry) {
            newestToken = index;
        }
        if (!(entry instanceof Command command)) {
            return Verdict.PASSED_OVER;
        }
        long token = command.withoutAddress().fencingToken();
        boolean stale = token != 0 && token < newestToken;
        return stale ? Verdict.STALE : Verdict.APPLIED;
    }

    /** The index of the newest leadership entry, 0 if there was none. */
    long newestToken() {
        return newestToken;
    }

    /** Whether a command was among the entries, or would be passed over now. */
    boolean isSettled(ProposalId id) {
        return sessions.isSettled(id);
    }
}
