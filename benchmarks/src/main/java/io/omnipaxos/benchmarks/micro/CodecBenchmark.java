package io.omnipaxos.benchmarks.micro;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.internal.protocol.cbor.CborWriter;
import io.omnipaxos.internal.protocol.wire.MessageReader;
import io.omnipaxos.internal.protocol.wire.MessageWriter;
import io.omnipaxos.log.Command;
import io.omnipaxos.log.LogEntry;
import io.omnipaxos.log.ProposalId;
import io.omnipaxos.message.Message;
import io.omnipaxos.message.ReplicationMessage.AcceptDecide;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;

/** A message with 64 commands of 128 bytes as it travels between nodes; figures are for one command. */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class CodecBenchmark {

    private static final int BATCH = 64;

    private final Message message = new AcceptDecide(
            new Ballot(1, 3, 0, 2),
            1_000_000,
            LongStream.range(1, BATCH + 1)
                    .<LogEntry>mapToObj(
                            sequence -> new Command(new ProposalId(2, 1L << 40, sequence), sequence, 17, new byte[128]))
                    .toList(),
            999_999);
    private final byte[] bytes = write();

    @Benchmark
    @OperationsPerInvocation(BATCH)
    public byte[] write() {
        CborWriter out = new CborWriter();
        MessageWriter.writePacked(out, message);
        return out.toByteArray();
    }

    @Benchmark
    @OperationsPerInvocation(BATCH)
    public Message read() {
        return MessageReader.read(bytes);
    }

    /** So that a message without entries is seen beside it. */
    @Benchmark
    public byte[] writeEmpty() {
        CborWriter out = new CborWriter();
        MessageWriter.writePacked(out, new AcceptDecide(new Ballot(1, 3, 0, 2), 1, List.of(), 0));
        return out.toByteArray();
    }
}
