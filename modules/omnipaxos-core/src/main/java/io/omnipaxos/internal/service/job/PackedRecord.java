package io.omnipaxos.internal.service.job;

import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.service.job.PassedTimes;
import io.omnipaxos.service.job.RunRecord;
import io.omnipaxos.service.job.RunRecord.Claim;
import io.omnipaxos.service.job.RunRecord.Outcome;
import io.omnipaxos.service.job.RunRecord.Trigger;
import io.omnipaxos.service.job.ScheduleRecord;
import io.omnipaxos.service.job.StartedTimes;
import io.omnipaxos.service.job.Turn;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A {@link JobRecord} in a tenth of its memory. Numbers have a variable length, and are differences where their neighbor is
 * similar. Schedules and hosts are shared with other records. The form is never stored or sent, so any release may change it.
 * Immutable.
 */
@SuppressWarnings("EnumOrdinal")
final class PackedRecord {

    private static final Trigger[] TRIGGERS = Trigger.values();
    private static final Outcome[] OUTCOMES = Outcome.values();
    private static final PassedTimes.Reason[] REASONS = PassedTimes.Reason.values();

    // One number holds the small parts of a run, beginning with its outcome. It is usually one byte.
    private static final int CONSTANT_MASK = 15;
    private static final int HAS_ERROR = 1 << 4;
    private static final int RERUN_PENDING = 1 << 5;
    private static final int CANCEL_REQUESTED = 1 << 6;
    private static final int TRIGGER_SHIFT = 7;
    private static final int ATTEMPT_SHIFT = 11;

    /** What the first run is compared with. */
    private static final RunRecord NO_RUN = RunRecord.running(Turn.NONE, new Claim("", Trigger.SCHEDULE, 0, 0, 0, 1));

    private final byte[] numbers;
    private final @Nullable String[] texts;

    /** The {@link PackedErrors} of the runs. */
    final byte[] errors;

    PackedRecord(JobRecord record, byte[] errors) {
        Writer writer = new Writer();
        writer.write(record);
        this.numbers = Arrays.copyOf(writer.bytes, writer.length);
        this.texts = writer.texts.toArray(new String[0]);
        this.errors = errors;
    }

    JobRecord unpack(PackedErrors packer) {
        return new Reader(packer.unpack(errors)).read();
    }

    JobRecord unpackWithoutErrors() {
        return new Reader(List.of()).read();
    }

    private static final class Writer {

        private final List<@Nullable String> texts = new ArrayList<>();
        private byte[] bytes = new byte[512];
        private int length;
        private long lastStep;

        void write(JobRecord record) {
            number(record.turn().token());
            number(record.turn().sequence());
            number(record.lastSeen());
            number((record.paused() ? 1 : 0) | (record.runRequested() ? 2 : 0));
            number(record.schedules().size());
            record.schedules().forEach(this::write);
            number(record.runs().size());
            RunRecord previous = NO_RUN;
            for (RunRecord run : record.runs()) {
                write(run, previous);
                previous = run;
            }
            number(record.totals().started());
            number(record.totals().interrupted());
            number(record.totals().missed());
            number(record.totals().skipped());
            number(record.passedTimes().size());
            record.passedTimes().forEach(this::write);
            write(record.requestedReruns());
            write(record.madeUpTimes());
        }

        private void write(ScheduleRecord schedule) {
            text(schedule.key());
            number(schedule.cron() ? 1 : 0);
            number(schedule.cursor());
            number(schedule.deferredUntil());
            number(schedule.started().ranges().size());
            for (StartedTimes.Range range : schedule.started().ranges()) {
                number(range.first() - schedule.cursor());
                number(range.last() - range.first());
            }
        }

        private void write(RunRecord run, RunRecord previous) {
            Claim claim = run.claim();
            number(run.id().token() - previous.id().token());
            number(run.id().sequence() - previous.id().sequence());
            text(claim.schedule());
            long step = claim.scheduledAt() - previous.claim().scheduledAt();
            number(step - lastStep);
            lastStep = step;
            number(claim.startedAt() - claim.scheduledAt());
            number(claim.node() - previous.claim().node());
            text(claim.host());
            number(run.durationMillis());
            number(run.outcome().ordinal()
                    | (run.error() != null ? HAS_ERROR : 0)
                    | (run.rerunPending() ? RERUN_PENDING : 0)
                    | (run.cancelRequested() ? CANCEL_REQUESTED : 0)
                    | (claim.trigger().ordinal() << TRIGGER_SHIFT)
                    | ((claim.attempt() - 1L) << ATTEMPT_SHIFT));
        }

        private void write(PassedTimes passed) {
            number(passed.first());
            number(passed.last() - passed.first());
            number(passed.count());
            number(passed.reason().ordinal());
            text(passed.schedule());
        }

        private void write(List<Long> times) {
            number(times.size());
            times.forEach(this::number);
        }

        private void text(@Nullable String text) {
            int index = texts.indexOf(text);
            if (index < 0) {
                index = texts.size();
                texts.add(text == null ? null : text.intern());
            }
            number(index);
        }

        /** Writes seven bits at a time, with the sign as the lowest. */
        private void number(long value) {
            if (bytes.length - length < 10) {
                bytes = Arrays.copyOf(bytes, 2 * bytes.length);
            }
            long rest = (value << 1) ^ (value >> 63);
            for (; (rest & ~0x7fL) != 0; rest >>>= 7) {
                bytes[length++] = (byte) (rest | 0x80);
            }
            bytes[length++] = (byte) rest;
        }
    }

    private final class Reader {

        private final List<String> thrown;
        private int nextError;
        private int position;
        private long lastStep;

        Reader(List<String> thrown) {
            this.thrown = thrown;
        }

        JobRecord read() {
            Turn turn = new Turn(number(), number());
            long lastSeen = number();
            long flags = number();
            return new JobRecord(
                    turn,
                    lastSeen,
                    (flags & 1) != 0,
                    (flags & 2) != 0,
                    list(this::schedule),
                    runs(),
                    new JobRecord.Totals(number(), number(), number(), number()),
                    list(this::passed),
                    list(this::number),
                    list(this::number));
        }

        private ScheduleRecord schedule() {
            String key = text();
            boolean cron = number() != 0;
            long cursor = number();
            return new ScheduleRecord(key, cron, cursor, number(), new StartedTimes(list(() -> range(cursor))));
        }

        private StartedTimes.Range range(long cursor) {
            long first = cursor + number();
            return new StartedTimes.Range(first, first + number());
        }

        private List<RunRecord> runs() {
            RunRecord[] runs = new RunRecord[(int) number()];
            for (int i = 0; i < runs.length; i++) {
                runs[i] = run(i == 0 ? NO_RUN : runs[i - 1]);
            }
            return List.of(runs);
        }

        private RunRecord run(RunRecord previous) {
            Turn id = new Turn(previous.id().token() + number(), previous.id().sequence() + number());
            String schedule = text();
            lastStep += number();
            long scheduledAt = previous.claim().scheduledAt() + lastStep;
            long startedAt = scheduledAt + number();
            long node = previous.claim().node() + number();
            String host = texts[(int) number()];
            long duration = number();
            long flags = number();
            Trigger trigger = TRIGGERS[(int) (flags >> TRIGGER_SHIFT) & CONSTANT_MASK];
            return new RunRecord(
                    id,
                    new Claim(
                            schedule,
                            trigger,
                            scheduledAt,
                            startedAt,
                            node,
                            (int) ((flags >> ATTEMPT_SHIFT) + 1),
                            host),
                    OUTCOMES[(int) flags & CONSTANT_MASK],
                    duration,
                    (flags & HAS_ERROR) != 0 && !thrown.isEmpty() ? thrown.get(nextError++) : null,
                    (flags & RERUN_PENDING) != 0,
                    (flags & CANCEL_REQUESTED) != 0);
        }

        private PassedTimes passed() {
            long first = number();
            return new PassedTimes(first, first + number(), number(), REASONS[(int) number()], text());
        }

        private <T> List<T> list(Supplier<T> element) {
            int size = (int) number();
            if (size <= 1) {
                return size == 0 ? List.of() : List.of(element.get());
            }
            List<T> list = new ArrayList<>(size);
            while (list.size() < size) {
                list.add(element.get());
            }
            return list;
        }

        private String text() {
            return Objects.requireNonNull(texts[(int) number()]);
        }

        private long number() {
            long bits = 0;
            for (int shift = 0; ; shift += 7) {
                byte part = numbers[position++];
                bits |= (part & 0x7fL) << shift;
                if (part >= 0) {
                    return (bits >>> 1) ^ -(bits & 1);
                }
            }
        }
    }
}
