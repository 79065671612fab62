package io.omnipaxos.simulation;

import io.omnipaxos.log.Command;
import io.omnipaxos.statemachine.StateMachine;
import io.omnipaxos.storage.Storage;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The state machine of a simulated node: registers, and a digest of everything that made them. */
final class Registers implements StateMachine {

    static final long EMPTY_DIGEST = 1;
    private static final byte[] DONE = {1};
    private static final byte[] NOT_DONE = {0};

    private final long pid;
    private final LongFunction<@Nullable Invariants> checks;
    private final LongConsumer applying;
    private final Storage storage;
    private final int filling;
    private final Consumer<Supplier<String>> told;
    private Map<Integer, Long> values = new TreeMap<>();
    private long digest = EMPTY_DIGEST;
    private long index;

    /**
     * @param checks returns the checks that cover an index, or null
     * @param applying told of the index of each command
     * @param storage of the node
     * @param filling bytes that make snapshots as long as is wanted
     * @param told what happens here, in words
     */
    Registers(
            long pid,
            LongFunction<@Nullable Invariants> checks,
            LongConsumer applying,
            Storage storage,
            int filling,
            Consumer<Supplier<String>> told) {
        this.pid = pid;
        this.checks = checks;
        this.applying = applying;
        this.storage = storage;
        this.filling = filling;
        this.told = told;
    }

    static boolean isDone(byte[] result) {
        return result[0] == DONE[0];
    }

    Map<Integer, Long> values() {
        return Map.copyOf(values);
    }

    /** Returns the index of the last command in this state. */
    long index() {
        return index;
    }

    /** 0 if it was never written. */
    long value(int key) {
        return values.getOrDefault(key, 0L);
    }

    @Override
    public byte[] apply(long appliedIndex, Command command) {
        Operation operation = Operation.of(command.payload());
        applying.accept(appliedIndex);
        index = appliedIndex;
        digest = (digest * 1_000_003 + operation.number()) * 31 + appliedIndex;
        Invariants invariants = checks.apply(index);
        if (invariants != null) {
            invariants.applied(pid, appliedIndex, command, operation, digest, storage);
        }
        boolean done = operation.kind() == Operation.Kind.PUT || value(operation.key()) == operation.expected();
        if (done) {
            values.put(operation.key(), operation.value());
        }
        told.accept(() -> "applies " + appliedIndex + ", " + operation);
        return done ? DONE : NOT_DONE;
    }

    @Override
    public long fingerprint() {
        return digest;
    }

    @Override
    public Snapshot snapshot() {
        Map<Integer, Long> fixed = new TreeMap<>(values);
        long fixedDigest = digest;
        long fixedIndex = index;
        return target -> {
            DataOutputStream data = new DataOutputStream(target);
            data.writeLong(fixedIndex);
            data.writeLong(fixedDigest);
            data.writeInt(fixed.size());
            for (Map.Entry<Integer, Long> entry : fixed.entrySet()) {
                data.writeInt(entry.getKey());
                data.writeLong(entry.getValue());
            }
            data.write(new byte[filling]);
            data.flush();
            told.accept(() -> "writes a snapshot up to " + fixedIndex);
        };
    }

    @Override
    public void restore(InputStream source) throws IOException {
        DataInputStream data = new DataInputStream(new ByteArrayInputStream(source.readAllBytes()));
        index = data.readLong();
        digest = data.readLong();
        Map<Integer, Long> restored = new TreeMap<>();
        for (int left = data.readInt(); left > 0; left--) {
            restored.put(data.readInt(), data.readLong());
        }
        values = restored;
        Invariants invariants = checks.apply(index);
        if (invariants != null) {
            invariants.restored(pid, index, digest);
        }
        long restoredIndex = index;
        told.accept(() -> "restores a state of " + restoredIndex);
    }
}
