package io.omnipaxos.faults.workload;

import io.omnipaxos.faults.history.Event.Kind;
import io.omnipaxos.faults.history.Recorder;
import io.omnipaxos.faults.node.Condition;
import io.omnipaxos.log.Command;
import io.omnipaxos.statemachine.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.Map;
import java.util.TreeMap;

/** The state machine of {@link Appends}. It records which commands it has applied, and a digest of their order. */
public final class AppliedCommands implements StateMachine, Workload.Step {

    private final Recorder recorder;
    private final Map<String, BitSet> numbersByWriter = new TreeMap<>();
    private long lastIndex;
    private long digest;
    private boolean reported;

    AppliedCommands(Recorder recorder) {
        this.recorder = recorder;
    }

    @Override
    public synchronized byte[] apply(long index, Command entry) {
        NumberedCommand command = NumberedCommand.decode(entry.payload());
        BitSet numbers = numbersByWriter.computeIfAbsent(command.writer(), _ -> new BitSet());
        if (numbers.get(command.number())) {
            recorder.record(Kind.APPLIED_AGAIN, command.writer(), command.number());
        }
        numbers.set(command.number());
        lastIndex = index;
        digest = (digest * 1_000_003 + command.writer().hashCode()) * 1_000_003 + command.number();
        return new byte[0];
    }

    @Override
    public synchronized void run() {
        recorder.record(Kind.DIGEST, String.valueOf(lastIndex), digest);
        if (!reported && Condition.COMMAND_REPORT.isActive(Path.of(""))) {
            numbersByWriter.forEach(this::recordRanges);
            recorder.record(Kind.STATE, Condition.COMMAND_REPORT.name(), 0);
            reported = true;
        }
    }

    private void recordRanges(String writer, BitSet numbers) {
        int first = numbers.nextSetBit(0);
        while (first >= 0) {
            int end = numbers.nextClearBit(first);
            recorder.record(Kind.APPLIED, writer + "@" + first, end - 1);
            first = numbers.nextSetBit(end);
        }
    }

    @Override
    public synchronized Snapshot snapshot() {
        Map<String, byte[]> copies = new TreeMap<>();
        numbersByWriter.forEach((writer, numbers) -> copies.put(writer, numbers.toByteArray()));
        long indexOfCopies = lastIndex;
        long digestOfCopies = digest;
        return target -> {
            DataOutputStream data = new DataOutputStream(target);
            data.writeLong(indexOfCopies);
            data.writeLong(digestOfCopies);
            data.writeInt(copies.size());
            for (Map.Entry<String, byte[]> copy : copies.entrySet()) {
                data.writeUTF(copy.getKey());
                data.writeInt(copy.getValue().length);
                data.write(copy.getValue());
            }
            data.flush();
        };
    }

    @Override
    public synchronized void restore(InputStream source) throws IOException {
        DataInputStream data = new DataInputStream(source);
        lastIndex = data.readLong();
        digest = data.readLong();
        numbersByWriter.clear();
        for (int left = data.readInt(); left > 0; left--) {
            numbersByWriter.put(data.readUTF(), BitSet.valueOf(data.readNBytes(data.readInt())));
        }
    }
}
