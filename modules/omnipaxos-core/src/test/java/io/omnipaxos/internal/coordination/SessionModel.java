package io.omnipaxos.internal.coordination;

import io.omnipaxos.internal.node.apply.Session;
import io.omnipaxos.internal.service.session.LockTable.Request;
import io.omnipaxos.internal.service.session.SessionCommand;
import io.omnipaxos.internal.service.session.SessionCommand.Candidacy;
import io.omnipaxos.internal.service.session.SessionCommand.LockAction;
import io.omnipaxos.internal.service.session.SessionCommand.NameUpdate;
import io.omnipaxos.internal.service.session.SessionCommand.UpdateLock;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The rules and formats of sessions, names and locks as they are documented. It shares no logic with the real table and
 * keeps no derived state. Immutable.
 */
@SuppressWarnings("EnumOrdinal")
final class SessionModel {

    static final SessionModel EMPTY = new SessionModel();

    final SortedMap<Long, Session> sessions = new TreeMap<>();
    final SortedMap<String, Name> names = new TreeMap<>();
    final SortedMap<String, Lock> locks = new TreeMap<>();
    long highestToken;
    boolean level3;
    private long index;
    private long time;

    record Name(long session, long token, boolean pinned, SortedMap<Long, Candidacy> candidates) {}

    /** @param waiters in the order of arrival, each with the time until which it will keep the key */
    record Lock(
            @Nullable Request holder,
            long token,
            long keepUntil,
            Map<Request, Long> waiters,
            boolean revoked,
            @Nullable Acquisition acquisition) {

        Lock with(long nextKeepUntil, Map<Request, Long> nextWaiters) {
            return new Lock(holder, token, nextKeepUntil, nextWaiters, revoked, acquisition);
        }

        /** Returns the token of the holder or the stored one of the last holder, or 0. */
        long lastToken() {
            return acquisition == null ? token : acquisition.token;
        }
    }

    /** What is stored about an acquisition that began at level 3. */
    record Acquisition(long token, long since) {}

    private SessionModel() {}

    SessionModel after(long entryIndex, SessionCommand command) {
        SessionModel next = copy();
        next.index = entryIndex;
        next.apply(command);
        return next;
    }

    SessionModel atLevel3() {
        SessionModel next = copy();
        next.level3 = true;
        return next;
    }

    private SessionModel copy() {
        SessionModel next = new SessionModel();
        next.sessions.putAll(sessions);
        next.names.putAll(names);
        next.locks.putAll(locks);
        next.highestToken = highestToken;
        next.level3 = level3;
        return next;
    }

    boolean isAssigned(long token) {
        return token != 0
                && (names.values().stream().anyMatch(name -> name.token == token)
                        || locks.values().stream().anyMatch(lock -> lock.token == token));
    }

    int load(long session) {
        return (int)
                names.values().stream().filter(name -> name.session == session).count();
    }

    /** Returns the keys without a holder whose time has come, the earliest first. */
    List<String> dueKeys(long wallMillis) {
        return locks.keySet().stream()
                .filter(key -> locks.get(key).holder == null && locks.get(key).keepUntil <= wallMillis)
                .sorted(Comparator.comparingLong(key -> locks.get(key).keepUntil))
                .toList();
    }

    private void apply(SessionCommand command) {
        if (command instanceof SessionCommand.Open open) {
            highestToken = Math.max(highestToken, open.highestToken());
            sessions.put(index, new Session(index, open.owner(), open.attempt(), open.pid(), open.durationNanos()));
        } else if (command instanceof SessionCommand.Sweep sweep) {
            time = sweep.wallMillis();
            dueKeys(sweep.wallMillis()).forEach(this::passOn);
        } else if (command instanceof SessionCommand.Close close && sessions.containsKey(close.session())) {
            time = close.wallMillis();
            close(close.session(), close.wallMillis());
        } else if (command instanceof SessionCommand.UpdateNames batch && sessions.containsKey(batch.session())) {
            batch.updates().forEach(update -> updateName(batch.session(), update));
        } else if (command instanceof UpdateLock update && sessions.containsKey(update.session())) {
            time = update.wallMillis();
            dueKeys(update.wallMillis()).forEach(this::passOn);
            updateLock(update);
        } else if (command instanceof SessionCommand.RevokeLock revoke && finds(revoke)) {
            time = revoke.wallMillis();
            Lock lock = locks.get(revoke.key());
            locks.put(revoke.key(), new Lock(lock.holder, lock.token, 0, lock.waiters, true, lock.acquisition));
            if (lock.holder == null) {
                passOn(revoke.key());
            }
        }
    }

    boolean finds(SessionCommand.RevokeLock revoke) {
        Lock lock = locks.get(revoke.key());
        return level3
                && lock != null
                && (lock.lastToken() == 0
                        ? lock.keepUntil == revoke.keepUntilMillis()
                        : lock.lastToken() == revoke.token());
    }

    private void close(long session, long wallMillis) {
        sessions.remove(session);
        new TreeMap<>(names)
                .forEach((key, name) -> updateName(session, new NameUpdate(key, Candidacy.NONE, name.token, 0, false)));
        new TreeMap<>(locks).forEach((key, lock) -> {
            Map<Request, Long> waiters = new LinkedHashMap<>(lock.waiters);
            waiters.keySet().removeIf(waiter -> waiter.session() == session);
            locks.put(key, lock.with(lock.keepUntil, waiters));
            if (lock.holder != null && lock.holder.session() == session) {
                release(key, lock.keepUntil, wallMillis);
            }
        });
    }

    private void updateName(long sender, NameUpdate update) {
        Name name = names.remove(update.name());
        SortedMap<Long, Candidacy> candidates = name == null ? new TreeMap<>() : new TreeMap<>(name.candidates);
        candidates.put(sender, update.candidacy());
        candidates.values().remove(Candidacy.NONE);
        if (name != null && (name.session != sender || name.token != update.releasedToken())) {
            names.put(update.name(), new Name(name.session, name.token, name.pinned, candidates));
            return;
        }
        Comparator<Long> placement = Comparator.<Long, Boolean>comparing(session -> session != sender)
                .thenComparing(candidates::get)
                .thenComparing(session -> -load(session))
                .thenComparing(Comparator.naturalOrder());
        candidates.keySet().stream()
                .filter(session -> sessions.get(session).pid() == update.successor())
                .max(Comparator.naturalOrder())
                .or(() -> candidates.keySet().stream().max(placement))
                .ifPresent(next -> names.put(
                        update.name(), new Name(next, nextToken(), update.pinned() && next != sender, candidates)));
    }

    private void updateLock(UpdateLock update) {
        Request request = new Request(update.session(), update.request());
        LockAction action = update.action();
        Lock lock = locks.get(update.key());
        if (lock == null) {
            if (action == LockAction.TRY || action == LockAction.WAIT) {
                grant(update.key(), request, update.keepUntilMillis(), Map.of());
            }
        } else if (!request.equals(lock.holder)) {
            Map<Request, Long> waiters = new LinkedHashMap<>(lock.waiters);
            if (action == LockAction.WAIT) {
                waiters.put(request, update.keepUntilMillis());
            } else if (action != LockAction.TRY) {
                waiters.remove(request);
            }
            locks.put(update.key(), lock.with(lock.keepUntil, waiters));
        } else if (action == LockAction.KEEP) {
            locks.put(update.key(), lock.with(lock.revoked ? 0 : update.keepUntilMillis(), lock.waiters));
        } else if (action == LockAction.RELEASE) {
            release(update.key(), lock.revoked ? 0 : update.keepUntilMillis(), update.wallMillis());
        }
    }

    private void release(String key, long keepUntil, long wallMillis) {
        Lock lock = locks.get(key);
        locks.put(key, new Lock(null, 0, keepUntil, lock.waiters, false, lock.acquisition));
        if (keepUntil <= wallMillis) {
            passOn(key);
        }
    }

    private void passOn(String key) {
        Map<Request, Long> waiters = new LinkedHashMap<>(locks.remove(key).waiters);
        waiters.keySet().stream().findFirst().ifPresent(first -> grant(key, first, waiters.remove(first), waiters));
    }

    private void grant(String key, Request request, long keepUntil, Map<Request, Long> waiters) {
        long token = nextToken();
        locks.put(
                key, new Lock(request, token, keepUntil, waiters, false, level3 ? new Acquisition(token, time) : null));
    }

    private long nextToken() {
        highestToken = Math.max(index, highestToken + 1);
        return highestToken;
    }

    static SessionCommand decode(byte[] payload) {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(payload));
        try {
            return switch (in.readByte()) {
                case 1 ->
                    new SessionCommand.Open(in.readLong(), in.readLong(), in.readLong(), in.readLong(), in.readLong());
                case 2 -> new SessionCommand.Close(in.readLong(), in.readLong());
                case 3 -> new SessionCommand.UpdateNames(in.readLong(), decodeUpdates(in));
                case 4 ->
                    new UpdateLock(
                            LockAction.values()[in.readByte()],
                            in.readLong(),
                            in.readLong(),
                            in.readUTF(),
                            in.readLong(),
                            in.readLong());
                case 5 -> new SessionCommand.Sweep(in.readLong());
                case 6 -> new SessionCommand.RevokeLock(in.readUTF(), in.readLong(), in.readLong(), in.readLong());
                default -> throw new IOException("The model lacks command " + payload[0]);
            };
        } catch (IOException malformed) {
            throw new UncheckedIOException(malformed);
        }
    }

    private static List<NameUpdate> decodeUpdates(DataInputStream in) throws IOException {
        List<NameUpdate> updates = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            updates.add(new NameUpdate(
                    in.readUTF(), Candidacy.values()[in.readByte()], in.readLong(), in.readLong(), in.readBoolean()));
        }
        return updates;
    }

    byte[] snapshot() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeByte(level3 ? 2 : 1);
        out.writeLong(highestToken);
        out.writeInt(sessions.size());
        for (Session session : sessions.values()) {
            write(out, session.id(), session.owner(), session.attempt(), session.pid(), session.durationNanos());
        }
        out.writeInt(names.size());
        for (Map.Entry<String, Name> entry : names.entrySet()) {
            Name name = entry.getValue();
            out.writeUTF(entry.getKey());
            write(out, name.session, name.token);
            out.writeBoolean(name.pinned);
            out.writeInt(name.candidates.size());
            for (Map.Entry<Long, Candidacy> candidate : name.candidates.entrySet()) {
                out.writeLong(candidate.getKey());
                out.writeByte(candidate.getValue().ordinal());
            }
        }
        out.writeInt(locks.size());
        for (Map.Entry<String, Lock> entry : locks.entrySet()) {
            Lock lock = entry.getValue();
            out.writeUTF(entry.getKey());
            write(out, lock.keepUntil, lock.token);
            if (lock.holder != null) {
                write(out, lock.holder.session(), lock.holder.number());
            }
            out.writeInt(lock.waiters.size());
            for (Map.Entry<Request, Long> waiter : lock.waiters.entrySet()) {
                write(out, waiter.getKey().session(), waiter.getKey().number(), waiter.getValue());
            }
            if (level3) {
                out.writeBoolean(lock.revoked);
                out.writeBoolean(lock.acquisition != null);
                if (lock.acquisition != null) {
                    write(out, lock.acquisition.token, lock.acquisition.since);
                }
            }
        }
        return bytes.toByteArray();
    }

    private static void write(DataOutputStream out, long... values) throws IOException {
        for (long value : values) {
            out.writeLong(value);
        }
    }

    @Override
    public String toString() {
        return "sessions " + sessions.keySet() + ", names " + names + ", locks " + locks;
    }
}
