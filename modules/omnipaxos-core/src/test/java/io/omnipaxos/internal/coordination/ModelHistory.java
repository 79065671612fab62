package io.omnipaxos.internal.coordination;

import io.omnipaxos.internal.node.apply.Services;
import io.omnipaxos.internal.node.apply.SessionState;
import io.omnipaxos.internal.service.session.LockTable;
import io.omnipaxos.internal.service.session.LockTable.Request;
import io.omnipaxos.internal.service.session.SessionCommand;
import io.omnipaxos.internal.service.session.SessionCommand.Candidacy;
import io.omnipaxos.internal.service.session.SessionCommand.LockAction;
import io.omnipaxos.internal.service.session.SessionCommand.NameUpdate;
import io.omnipaxos.internal.service.session.SessionTable;
import io.omnipaxos.log.Command;
import io.omnipaxos.log.ProposalId;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The states of the {@link SessionModel} along a log, which forks if a database loses commits. Each command is also applied to a
 * table that was restored from a snapshot just before, so that every state takes a round trip.
 */
final class ModelHistory {

    private final List<Version> versions = new ArrayList<>();
    private final Map<Step, Version> steps = new HashMap<>();
    private final Map<Integer, Version> raises = new HashMap<>();
    private final Consumer<String> broken;

    /** One state of the model, with the table's fingerprint in that state. */
    @SuppressWarnings("ArrayRecordComponent")
    record Version(int id, SessionModel model, byte[] snapshot, long fingerprint) {}

    private record Step(int from, long index, SessionCommand command) {}

    ModelHistory(Consumer<String> broken) {
        this.broken = broken;
        SessionTable empty = newTable();
        versions.add(new Version(0, SessionModel.EMPTY, bytesOf(empty), empty.fingerprint()));
    }

    Version version(int id) {
        return versions.get(id);
    }

    Version latest() {
        return versions.get(versions.size() - 1);
    }

    Version atLevel(Version from, int level) {
        if (level < Services.OPERATIONS_LEVEL || from.model.level3) {
            return from;
        }
        return raises.computeIfAbsent(from.id, id -> {
            try {
                SessionModel model = from.model.atLevel3();
                versions.add(new Version(versions.size(), model, model.snapshot(), from.fingerprint));
                return latest();
            } catch (IOException inMemory) {
                throw new UncheckedIOException(inMemory);
            }
        });
    }

    Version after(Version from, long index, Command command) {
        return steps.computeIfAbsent(new Step(from.id, index, SessionModel.decode(command.payload())), step -> {
            SessionTable restored = newTable();
            try {
                restored.restore(new ByteArrayInputStream(from.snapshot));
                compare(restored, from, from, "after a restore");
                boolean revoked = SessionTable.wasRevoked(restored.apply(index, command));
                if (revoked != (step.command instanceof SessionCommand.RevokeLock revoke && from.model.finds(revoke))) {
                    broken.accept(step + " has another result than in the model, which has " + from.model);
                }
                SessionModel model = from.model.after(index, step.command);
                Version next = new Version(versions.size(), model, model.snapshot(), restored.fingerprint());
                versions.add(next);
                compare(restored, from, next, "after a restore and " + step);
                return next;
            } catch (IOException unreadable) {
                throw new UncheckedIOException(unreadable);
            }
        });
    }

    /** Compares the stored and the derived state of a table that has gone from one version to another. */
    void compare(SessionTable table, Version before, Version expected, Object when) {
        String difference = difference(table, before.model, expected);
        if (difference != null) {
            broken.accept("the table differs from the model in its " + difference + " " + when + "; the model has "
                    + expected.model);
        }
    }

    private static @Nullable String difference(SessionTable table, SessionModel before, Version expected) {
        SessionModel model = expected.model;
        if (!Arrays.equals(bytesOf(table), expected.snapshot)) {
            return "snapshot";
        }
        if (table.fingerprint() != expected.fingerprint) {
            return "fingerprint";
        }
        if (LongStream.concat(tokens(before), tokens(model))
                .anyMatch(token -> table.isAssigned(token) != model.isAssigned(token))) {
            return "tokens";
        }
        Map<Long, Integer> loads = new HashMap<>();
        model.names.values().forEach(name -> loads.merge(name.session(), 1, Integer::sum));
        if (!table.names().loads().equals(loads)) {
            return "loads";
        }
        long footprint = model.locks.entrySet().stream()
                .mapToLong(lock -> LockTable.footprint(lock.getKey())
                        + 200L * lock.getValue().waiters().size())
                .sum();
        if (table.locks().footprint() != footprint) {
            return "footprint";
        }
        for (SessionModel.Lock lock : model.locks.values()) {
            for (long time : new long[] {lock.keepUntil() - 1, lock.keepUntil()}) {
                if (table.locks().needsSweep(time) == model.dueKeys(time).isEmpty()) {
                    return "kept keys";
                }
            }
        }
        return null;
    }

    private static LongStream tokens(SessionModel model) {
        return LongStream.concat(
                model.names.values().stream().mapToLong(SessionModel.Name::token),
                model.locks.values().stream().mapToLong(SessionModel.Lock::token));
    }

    /** Applies arbitrary commands to one table, including those that a process sends only after rare delays. */
    void applyRandomCommands(Random random, int count) {
        SessionTable table = newTable();
        Version version = version(0);
        long raisedAt = random.nextInt(count);
        for (long index = 1; index <= count; index++) {
            int level = index < raisedAt ? Services.SERVICES_LEVEL : Services.OPERATIONS_LEVEL;
            table.setFeatureLevel(level);
            version = atLevel(version, level);
            SessionCommand drawn = randomCommand(random, version.model, index);
            Command command = new Command(new ProposalId(1, 1, index), index, 0, drawn.toBytes());
            if (!SessionModel.decode(command.payload()).equals(drawn)) {
                broken.accept(drawn + " is not encoded in the documented format");
            }
            Version next = after(version, index, command);
            byte[] unused = table.apply(index, command);
            compare(table, version, next, drawn);
            version = next;
        }
    }

    private static SessionCommand randomCommand(Random random, SessionModel model, long index) {
        List<Long> open = List.copyOf(model.sessions.keySet());
        long session = open.isEmpty() || random.nextInt(10) == 0 ? random.nextLong(index) : pick(random, open);
        long time = index + random.nextInt(5);
        int kind = random.nextInt(20);
        if (kind < 4 - open.size()) {
            return new SessionCommand.Open(index, 1, 1 + random.nextInt(3), 1, random.nextLong(index + 5));
        } else if (kind < 2) {
            return new SessionCommand.Close(session, time);
        } else if (kind < 3) {
            return new SessionCommand.Sweep(time);
        } else if (kind < 9) {
            List<NameUpdate> updates = new ArrayList<>();
            for (int left = 1 + random.nextInt(3); left > 0; left--) {
                String name = pick(random, SessionWorkload.NAMES);
                long token =
                        model.names.containsKey(name) ? model.names.get(name).token() : 0;
                updates.add(new NameUpdate(
                        name,
                        pick(random, List.of(Candidacy.values())),
                        pick(random, List.of(0L, token, token, token - 1)),
                        random.nextBoolean() ? 0 : 1 + random.nextInt(3),
                        random.nextBoolean()));
            }
            return new SessionCommand.UpdateNames(session, updates);
        }
        String key = pick(random, SessionWorkload.KEYS);
        SessionModel.Lock lock = model.locks.get(key);
        if (kind < 11 && lock != null) {
            List<Long> errors = List.of(0L, 0L, 0L, 1L);
            return new SessionCommand.RevokeLock(
                    key, lock.lastToken() - pick(random, errors), lock.keepUntil() - pick(random, errors), time);
        }
        Request holder = lock == null ? null : lock.holder();
        Request request = holder != null && random.nextInt(3) == 0 ? holder : new Request(session, random.nextInt(3));
        LockAction action = random.nextInt(3) == 0 ? LockAction.WAIT : pick(random, List.of(LockAction.values()));
        long keepUntil = random.nextBoolean() ? 0 : index + random.nextInt(20);
        return new SessionCommand.UpdateLock(action, request.session(), request.number(), key, keepUntil, time);
    }

    static <T> T pick(Random random, List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private static SessionTable newTable() {
        return new SessionTable(new Object(), new SessionTable.Listener() {});
    }

    private static byte[] bytesOf(SessionState table) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            table.snapshot().writeTo(bytes);
        } catch (IOException inMemory) {
            throw new UncheckedIOException(inMemory);
        }
        return bytes.toByteArray();
    }
}
