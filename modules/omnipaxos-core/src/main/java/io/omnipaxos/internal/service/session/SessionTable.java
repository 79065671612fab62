package io.omnipaxos.internal.service.session;

import io.omnipaxos.internal.node.apply.DataWriter;
import io.omnipaxos.internal.node.apply.FeatureLevelAware;
import io.omnipaxos.internal.node.apply.Services;
import io.omnipaxos.internal.node.apply.Session;
import io.omnipaxos.internal.node.apply.SessionState;
import io.omnipaxos.log.Command;
import java.io.ByteArrayInputStream;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of the session service: the open sessions, and the names and locks that are assigned to them. An assignment
 * ends only when its holder releases it or its session is closed.
 *
 * <p>It changes under a monitor that its creator supplies, and must be read under that monitor, except for {@link #sessions()}.
 */
public final class SessionTable implements SessionState, FeatureLevelAware {

    public static final int SERVICE_ID = 4;

    private static final byte FORMAT = 1;

    private static final byte LEVEL_5_FORMAT = 4;
    private static final byte[] NO_RESULT = new byte[0];
    private static final byte[] REVOKED = {1};

    private final Object monitor;
    private final Listener listener;
    private volatile SortedMap<Long, Session> sessions = Collections.emptySortedMap();
    private Tokens tokens = new Tokens();
    private NameTable names;
    private LockTable locks;

    /** Called on the applying thread, under the monitor, right after each change. Must not block. */
    public interface Listener {

        /** A session was opened or closed. The assignments of a closed session end afterwards. */
        default void sessionsChanged() {}

        /** The candidates or the holder of a name may have changed. */
        default void nameChanged(String name) {}

        /** A request has acquired or released a lock, or its acquisition was revoked. */
        default void lockChanged(String key, LockTable.Request request) {}

        /** An acquisition is to be revoked, whether or not the table has it. */
        default void revocationRequested(String key, long token) {}

        /** The whole state was replaced. */
        default void restored() {}
    }

    public SessionTable(Object monitor, Listener listener) {
        this.monitor = monitor;
        this.listener = listener;
        this.names = new NameTable(tokens, () -> sessions, listener);
        this.locks = new LockTable(tokens, listener);
    }

    /** Returns the command of this service in a log entry, or null if it has none that could be applied. */
    public static @Nullable SessionCommand commandIn(Command entry) {
        try {
            return entry.service() == SERVICE_ID ? SessionCodec.decode(entry.payload()) : null;
        } catch (IOException malformed) {
            return null;
        }
    }

    /** Returns whether this result of a {@link SessionCommand.RevokeLock} means that it found its acquisition. */
    public static boolean wasRevoked(byte[] result) {
        return Arrays.equals(result, REVOKED);
    }

    @Override
    public void setFeatureLevel(int level) {
        synchronized (monitor) {
            locks.setLevel(level);
        }
    }

    public NameTable names() {
        return names;
    }

    public LockTable locks() {
        return locks;
    }

    public long highestToken() {
        return tokens.highest();
    }

    @Override
    public SortedMap<Long, Session> sessions() {
        return sessions;
    }

    @Override
    public boolean isAssigned(long token) {
        return tokens.isAssigned(token);
    }

    @Override
    public byte[] closeCommand(long session, long wallMillis) {
        return new SessionCommand.Close(session, wallMillis).toBytes();
    }

    @Override
    public byte[] apply(long index, Command command) {
        SessionCommand decoded;
        try {
            decoded = SessionCodec.decode(command.payload());
        } catch (IOException malformed) {
            // Every node skips it alike, which is better than stopping all of them.
            return NO_RESULT;
        }
        synchronized (monitor) {
            return apply(index, decoded);
        }
    }

    private byte[] apply(long index, SessionCommand command) {
        switch (command) {
            case SessionCommand.UpdateLock lock when sessions.containsKey(lock.session()) -> locks.update(index, lock);
            case SessionCommand.RecordLock lock when sessions.containsKey(lock.session()) -> locks.record(index, lock);
            case SessionCommand.UpdateNames batch
            when sessions.containsKey(batch.session()) ->
                batch.updates().forEach(update -> names.update(index, batch.session(), update));
            case SessionCommand.Open open -> {
                tokens.raiseTo(open.highestToken());
                changeSessions(all -> all.put(
                        index, new Session(index, open.owner(), open.attempt(), open.pid(), open.durationNanos())));
            }
            case SessionCommand.Close close
            when sessions.containsKey(close.session()) -> {
                changeSessions(all -> all.remove(close.session()));
                names.close(index, close.session());
                locks.close(index, close.session(), close.wallMillis());
            }
            case SessionCommand.OpenTickets open -> locks.openTickets(index, open);
            case SessionCommand.Sweep sweep -> locks.sweep(index, sweep.wallMillis());
            case SessionCommand.UpdateLock _,
                    SessionCommand.RecordLock _,
                    SessionCommand.UpdateNames _,
                    SessionCommand.Close _ -> {
                // The session has ended.
            }
            case SessionCommand.RevokeLock revoke -> {
                listener.revocationRequested(revoke.key(), revoke.token());
                return locks.revoke(index, revoke) ? REVOKED.clone() : NO_RESULT;
            }
        }
        return NO_RESULT;
    }

    private void changeSessions(Consumer<SortedMap<Long, Session>> change) {
        SortedMap<Long, Session> next = new TreeMap<>(sessions);
        change.accept(next);
        sessions = Collections.unmodifiableSortedMap(next);
        listener.sessionsChanged();
    }

    @Override
    public long fingerprint() {
        return 31 * (31 * (31 * tokens.highest() + tokens.count()) + locks.size()) + sessions.size();
    }

    /** Needs no monitor, because only the calling thread changes the state. */
    @Override
    public Snapshot snapshot() {
        byte[] bytes = DataWriter.bytes(this::writeTo);
        return target -> target.write(bytes);
    }

    private void writeTo(DataOutput out) throws IOException {
        out.writeByte(FORMAT + locks.level() - Services.SERVICES_LEVEL);
        out.writeLong(tokens.highest());
        out.writeInt(sessions.size());
        for (Session session : sessions.values()) {
            DataWriter.writeLongs(
                    out, session.id(), session.owner(), session.attempt(), session.pid(), session.durationNanos());
        }
        names.writeTo(out);
        locks.writeTo(out);
    }

    @Override
    public void restore(InputStream source) throws IOException {
        DataInput in = new DataInputStream(new ByteArrayInputStream(source.readAllBytes()));
        int format = in.readByte();
        if (format < FORMAT || format > LEVEL_5_FORMAT) {
            throw new IOException("The names and locks have format " + format + ", which needs a newer release");
        }
        Tokens readTokens = new Tokens();
        readTokens.raiseTo(in.readLong());
        SortedMap<Long, Session> readSessions = new TreeMap<>();
        for (int left = in.readInt(); left > 0; left--) {
            Session session = new Session(in.readLong(), in.readLong(), in.readLong(), in.readLong(), in.readLong());
            readSessions.put(session.id(), session);
        }
        NameTable readNames = new NameTable(readTokens, () -> sessions, listener);
        readNames.readFrom(in);
        LockTable readLocks = new LockTable(readTokens, listener);
        readLocks.setLevel(Services.SERVICES_LEVEL + format - FORMAT);
        readLocks.readFrom(in);
        synchronized (monitor) {
            tokens = readTokens;
            sessions = Collections.unmodifiableSortedMap(readSessions);
            names = readNames;
            locks = readLocks;
            listener.restored();
        }
    }
}
