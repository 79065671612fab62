package io.omnipaxos.internal.service.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.omnipaxos.internal.node.apply.DataWriter;
import io.omnipaxos.internal.service.job.JobCommand.Adopt;
import io.omnipaxos.internal.service.job.JobCommand.Advance;
import io.omnipaxos.internal.service.job.JobCommand.Declared;
import io.omnipaxos.internal.service.job.JobCommand.Finish;
import io.omnipaxos.internal.service.job.JobCommand.Pause;
import io.omnipaxos.internal.service.job.JobCommand.Remove;
import io.omnipaxos.internal.service.job.JobCommand.RequestRun;
import io.omnipaxos.internal.service.job.JobCommand.Return;
import io.omnipaxos.internal.service.job.JobCommand.Start;
import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.service.job.RunRecord;
import io.omnipaxos.service.job.RunRecord.Claim;
import io.omnipaxos.service.job.RunRecord.Outcome;
import io.omnipaxos.service.job.RunRecord.Trigger;
import io.omnipaxos.service.job.StartedTimes;
import io.omnipaxos.service.job.Turn;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class JobRulesTest {

    private JobRecord record = JobRecord.EMPTY;
    private long sequence;

    @Test
    void aFormerLeaderCannotClaim() {
        apply(adopt(1, "cron"));
        apply(adopt(2, "cron"));

        assertThat(apply(start(1, "cron", 10))).isFalse();
        assertThat(apply(adopt(1, "cron"))).isFalse();
        assertThat(apply(start(2, "cron", 10))).isTrue();
    }

    @Test
    void aClaimThatArrivesAfterItsReturnIsRefused() {
        apply(adopt(1, "cron"));
        Start late = start(1, "cron", 10);

        apply(new Return(turn(1), late.turn(), 0));

        assertThat(apply(late)).isFalse();
        assertThat(apply(start(1, "cron", 10))).isTrue();
    }

    @Test
    void aSecondReturnDoesNotPassOverTheFirstTime() {
        apply(adopt(1, "cron"));
        Start first = start(1, "cron", 10);
        apply(first);
        Start second = start(1, "cron", 20);
        apply(second);

        apply(new Return(turn(1), first.turn(), first.from()));
        apply(new Return(turn(1), second.turn(), second.from()));

        assertThat(record.schedule("cron").cursor()).isZero();
    }

    @Test
    void aReturnAfterTheNextAdoptionLeavesTheRunInterrupted() {
        apply(adopt(1, "cron"));
        Start start = start(1, "cron", 10);
        apply(start);
        apply(adopt(2, "cron"));

        assertThat(apply(new Return(turn(1), start.turn(), 0))).isFalse();
        assertThat(record.runs()).extracting(RunRecord::outcome).containsExactly(Outcome.INTERRUPTED);
    }

    @Test
    void aLateResultCorrectsTheInterruptionAndCancelsTheRerun() {
        apply(adopt(1, "cron"));
        Start start = start(1, "cron", 10);
        apply(start);
        apply(adopt(2, "cron"));
        assertThat(record.pendingRerun()).isNotNull();

        apply(new Finish(start.turn(), Outcome.SUCCEEDED, 5, null, true));

        assertThat(record.pendingRerun()).isNull();
        assertThat(record.totals()).isEqualTo(new JobRecord.Totals(1, 0, 0, 0));
    }

    @Test
    void aRecordThatWasDeclaredAgainIsNotRemoved() {
        apply(new Adopt(turn(1), Turn.NONE, 7, false, List.of()));

        assertThat(apply(new Remove(6))).isFalse();
        assertThat(apply(new Remove(7))).isTrue();
        assertThat(record).isSameAs(JobRecord.EMPTY);
    }

    /** Leaders with arbitrary clocks and expressions move the cursor anywhere. */
    @Test
    void noCronTimeStartsTwiceAndTheRecordStaysBounded() {
        int accepted = 0;
        for (int seed = 0; seed < 200; seed++) {
            Random random = new Random(seed);
            Set<Long> started = new HashSet<>();
            record = JobRecord.EMPTY;
            long token = 1;
            String key = "a";
            apply(adopt(token, key));
            for (int step = 0; step < 300; step++) {
                long cursor = record.schedule(key).cursor();
                int choice = random.nextInt(10);
                if (choice == 0) {
                    apply(adopt(++token));
                    key = "abc".substring(random.nextInt(3));
                    apply(adopt(token, key));
                } else if (choice < 4) {
                    apply(new Advance(turn(token), key, cursor, random.nextInt(2000), 0, 0, 0));
                } else {
                    Start start = start(token, key, cursor + 1 + random.nextInt(3));
                    if (!apply(start)) {
                        continue;
                    }
                    if (choice == 4) {
                        apply(new Return(turn(token), start.turn(), cursor));
                    } else {
                        assertThat(started.add(start.to())).as("seed %d", seed).isTrue();
                        apply(new Finish(start.turn(), Outcome.SUCCEEDED, 1, null, false));
                        assertThat(record.schedule(key).started().ranges())
                                .hasSizeLessThanOrEqualTo(StartedTimes.MAX_RANGES);
                        accepted++;
                    }
                }
                assertThat(record.runs()).hasSizeLessThanOrEqualTo(JobHistory.RUNS);
            }
        }
        assertThat(accepted).isGreaterThan(5000);
    }

    @Test
    void commandsAndSnapshotsKeepTheirFormat() throws IOException {
        StringBuilder written = new StringBuilder();
        for (JobCommand command : everyCommand()) {
            byte[] bytes = JobCodec.encode("jöb", command);
            DataInputStream in = input(bytes);
            assertThat(in.readUTF()).isEqualTo("jöb");
            assertThat(JobCodec.readCommand(in)).isEqualTo(command);
            written.append(HexFormat.of().formatHex(bytes)).append('\n');
        }
        written.append(HexFormat.of().formatHex(snapshot())).append('\n');

        Map<String, JobRecord> read = new TreeMap<>();
        JobCodec.readSnapshot(input(snapshot()), read::put);

        assertThat(read).isEqualTo(Map.of("job", record));
        assertThat(getClass().getResourceAsStream("/recorded/0.3.0/jobs.txt")).hasContent(written.toString());
    }

    @Test
    void corruptBytesFailWithAnIoExceptionOnly() {
        everyCommand();
        byte[] valid = snapshot();
        for (int length = 0; length < valid.length; length++) {
            byte[] truncated = Arrays.copyOf(valid, length);
            assertThatIOException().isThrownBy(() -> JobCodec.readSnapshot(input(truncated), (name, job) -> {}));
        }
        Random random = new Random(1);
        for (int round = 0; round < 5000; round++) {
            byte[] changed = valid.clone();
            changed[random.nextInt(changed.length)] = (byte) random.nextInt();
            assertThat(new Throwable[] {
                        catchThrowable(() -> JobCodec.readSnapshot(input(changed), (name, job) -> {})),
                        catchThrowable(() -> JobCodec.readCommand(input(changed)))
                    })
                    .allMatch(thrown -> thrown == null || thrown instanceof IOException);
        }
    }

    /** Also applies those that leave a record with every part. */
    private List<JobCommand> everyCommand() {
        Adopt adopt = adopt(1, "cron");
        apply(adopt);
        Start start = start(1, "cron", 10);
        List<JobCommand> applied = List.of(
                start,
                new Advance(turn(1), "cron", 10, 20, 21, 3, 4),
                new Finish(start.turn(), Outcome.FAILED, 5, "<b>", true),
                new Pause(true, 30),
                new RequestRun(31));
        applied.forEach(command -> assertThat(apply(command)).isTrue());
        return Stream.concat(applied.stream(), Stream.of(adopt, new Return(turn(1), start.turn(), 9), new Remove(31)))
                .toList();
    }

    private byte[] snapshot() {
        return DataWriter.bytes(out -> JobCodec.writeSnapshot(new TreeMap<>(Map.of("job", record)), 2, out));
    }

    private static DataInputStream input(byte[] bytes) {
        return new DataInputStream(new ByteArrayInputStream(bytes));
    }

    private Adopt adopt(long token, String... keys) {
        return new Adopt(
                turn(token),
                Turn.NONE,
                1,
                true,
                Arrays.stream(keys)
                        .map(key -> new Declared(key, true, 0, false))
                        .toList());
    }

    private Start start(long token, String key, long time) {
        return new Start(
                turn(token),
                new Claim(key, Trigger.SCHEDULE, time, time, 1, 1),
                record.schedule(key).cursor(),
                time);
    }

    private Turn turn(long token) {
        return new Turn(token, ++sequence);
    }

    private boolean apply(JobCommand command) {
        JobRecord next = JobRules.apply(record, command, 2);
        record = next == null ? record : next;
        return next != null;
    }
}
