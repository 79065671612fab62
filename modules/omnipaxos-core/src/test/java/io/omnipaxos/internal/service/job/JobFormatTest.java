package io.omnipaxos.internal.service.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.omnipaxos.Share;
import io.omnipaxos.internal.node.apply.FeatureLevelAware;
import io.omnipaxos.internal.node.runtime.ServiceLog;
import io.omnipaxos.log.Command;
import io.omnipaxos.log.ProposalId;
import io.omnipaxos.node.Committed;
import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.statemachine.StateMachine;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.zip.CRC32;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class JobFormatTest {

    private static final String JOB = "job";

    /** The checksum was computed by applying the same commands with the classes of release 0.3.0. */
    @Test
    void level2ComputesTheResultsAndSnapshotsOfRelease030() throws IOException {
        Log log = new Log(2);
        RandomCommands commands = new RandomCommands(1, false);
        CRC32 checksum = new CRC32();
        for (int step = 0; step < 5000; step++) {
            checksum.update(log.write(commands.next(log.record())) ? 1 : 0);
            checksum.update(log.state());
        }

        assertThat(checksum.getValue()).isEqualTo(4168231113L);
    }

    @Test
    @Tag("seeded")
    void commandsAndSnapshotsSurviveARoundTripWhileTheLevelRises() {
        Share.forEachSeed(10, seed -> {
            Log log = new Log(2);
            RandomCommands commands = new RandomCommands(seed, true);
            for (int step = 0; step < 400; step++) {
                JobCommand command = commands.next(log.record());
                DataInputStream encoded = input(JobCodec.encode(JOB, command));
                encoded.readUTF();
                assertThat(JobCodec.readCommand(encoded)).isEqualTo(command);
                assertThat(encoded.available()).isZero();
                if (step > 100
                        || !(command instanceof JobCommand.RequestRerun || command instanceof JobCommand.Cancel)) {
                    log.write(command);
                }

                Log restored = new Log(3);
                restored.machine.restore(input(log.state()));
                assertThat(restored.record()).isEqualTo(log.record());
                if (step == 100) {
                    log.raiseFeatureLevel(3);
                }
            }
        });
    }

    @Test
    void aSnapshotHasTheFormatOfTheLevelAtWhichItWasTaken() throws IOException {
        Log log = new Log(2);
        StateMachine.Snapshot taken = log.machine.snapshot();
        log.raiseFeatureLevel(3);

        assertThat(bytes(taken)).startsWith(1);
        assertThat(log.state()).startsWith(2);
    }

    @Test
    void corruptBytesOfLevel3FailWithAnIoExceptionOnly() throws IOException {
        Log log = new Log(3);
        RandomCommands commands = new RandomCommands(1, true);
        for (int step = 0; step < 200; step++) {
            log.write(commands.next(log.record()));
        }
        byte[] snapshot = log.state();
        DataInputStream records = input(snapshot);
        JobCodec.readSnapshot(records, (name, job) -> {});
        int endOfRecords = snapshot.length - records.available();
        int ranges = log.service
                .allOpenTimes()
                .mapToInt(job -> job.getValue().ranges().size())
                .sum();
        int endOfTimes = snapshot.length - 1 - ranges * (Integer.BYTES + Long.BYTES);
        for (int length = 0; length < snapshot.length; length++) {
            byte[] truncated = Arrays.copyOf(snapshot, length);
            // Earlier releases end their snapshots there.
            if (length != endOfRecords && length != endOfTimes) {
                assertThatIOException().isThrownBy(() -> log.machine.restore(input(truncated)));
            }
        }
        Random random = new Random(1);
        for (int round = 0; round < 3000; round++) {
            byte[] state = changed(snapshot, random);
            byte[] command = changed(log.written.get(random.nextInt(log.written.size())), random);
            assertThat(new Throwable[] {
                        catchThrowable(() -> log.machine.restore(input(state))),
                        catchThrowable(() -> {
                            DataInputStream in = input(command);
                            in.readUTF();
                            JobCodec.readCommand(in);
                        })
                    })
                    .allMatch(thrown -> thrown == null || thrown instanceof IOException);
        }
    }

    private static byte[] changed(byte[] valid, Random random) {
        byte[] changed = valid.clone();
        changed[random.nextInt(changed.length)] = (byte) random.nextInt();
        return changed;
    }

    private static DataInputStream input(byte[] bytes) {
        return new DataInputStream(new ByteArrayInputStream(bytes));
    }

    private static byte[] bytes(StateMachine.Snapshot snapshot) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        snapshot.writeTo(bytes);
        return bytes.toByteArray();
    }

    /** Applies each command at once. */
    private static final class Log implements ServiceLog {

        final JobService service = new JobService();
        final StateMachine machine = service.start();
        final List<byte[]> written = new ArrayList<>();
        private int level;

        Log(int level) {
            raiseFeatureLevel(level);
        }

        boolean write(JobCommand command) {
            return JobService.append(this, JOB, level < 3 ? SecondLevel.reduce(command) : command)
                    .join();
        }

        JobRecord record() {
            return service.record(JOB);
        }

        byte[] state() throws IOException {
            return bytes(machine.snapshot());
        }

        @Override
        public CompletableFuture<Committed> append(int id, byte[] command) {
            written.add(command);
            long index = written.size();
            byte[] result = machine.apply(index, new Command(new ProposalId(1, 1, index), index, 0, command));
            return CompletableFuture.completedFuture(new Committed(index, result));
        }

        @Override
        public CompletableFuture<Long> readBarrier() {
            return CompletableFuture.completedFuture((long) written.size());
        }

        @Override
        public CompletableFuture<Long> snapshot() {
            return readBarrier();
        }

        void raiseFeatureLevel(int next) {
            level = next;
            ((FeatureLevelAware) machine).setFeatureLevel(next);
        }
    }
}
