package io.omnipaxos.internal.service.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.omnipaxos.Share;
import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.service.job.PassedTimes;
import io.omnipaxos.service.job.RunRecord;
import io.omnipaxos.service.job.RunRecord.Claim;
import io.omnipaxos.service.job.RunRecord.Outcome;
import io.omnipaxos.service.job.RunRecord.Trigger;
import io.omnipaxos.service.job.ScheduleRecord;
import io.omnipaxos.service.job.StartedTimes;
import io.omnipaxos.service.job.Turn;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class RecordTableTest {

    private static final String KEY = "export/1";

    private final RecordTable table = new RecordTable();

    private static JobRecord seenAt(long time) {
        return JobRules.apply(JobRecord.EMPTY, new JobCommand.RequestRun(time), 3);
    }

    @Test
    @Tag("seeded")
    void recordOfAKeyIsReadAsItWasWritten() {
        Share.forEachSeed(10, seed -> {
            RandomCommands commands = new RandomCommands(seed, true);
            JobRecord record = JobRecord.EMPTY;
            for (int step = 0; step < 400; step++) {
                JobRecord next = JobRules.apply(record, commands.next(record), 3);
                if (next != null) {
                    record = next;
                    table.put(KEY, record);

                    assertThat(table.get(KEY)).isEqualTo(record);
                    assertThat(table.view().get(KEY)).isEqualTo(record);
                }
            }
        });
    }

    @Test
    void extremeNumbersAndEmptyTextsSurvive() {
        long min = Long.MIN_VALUE;
        long max = Long.MAX_VALUE;
        Claim early = new Claim("", Trigger.RERUN, min, max, max, Integer.MIN_VALUE);
        Claim late = new Claim("x", Trigger.MANUAL, max, min, min, Integer.MAX_VALUE, "host");
        StartedTimes started = new StartedTimes(List.of(new StartedTimes.Range(min, max)));
        JobRecord record = new JobRecord(
                new Turn(max, min),
                min,
                true,
                false,
                List.of(new ScheduleRecord("", true, max, min, started)),
                List.of(
                        new RunRecord(new Turn(min, max), early, Outcome.FAILED, max, "", true, false),
                        new RunRecord(new Turn(max, min), late, Outcome.FAILED, min, "e".repeat(60_000), false, true)),
                new JobRecord.Totals(max, min, -1, 0),
                List.of(new PassedTimes(min, max, max, PassedTimes.Reason.PAUSED, "x")),
                List.of(min, max),
                List.of(max, min));

        table.put(KEY, record);

        assertThat(table.view().get(KEY)).isEqualTo(record);
        assertThat(new PackedRecord(record, new byte[0]).unpackWithoutErrors())
                .usingRecursiveComparison()
                .ignoringFields("runs.error")
                .isEqualTo(record);
    }

    @Test
    void keysThatShareACacheSlotKeepTheirOwnRecords() {
        for (int key = 1; key <= 2000; key++) {
            table.put("export/" + key, seenAt(key));
        }

        for (int key = 1; key <= 2000; key++) {
            assertThat(table.get("export/" + key).lastSeen()).isEqualTo(key);
        }
    }

    @Test
    void recordOfAJobKeepsItsIdentity() {
        JobRecord record = seenAt(1);

        table.put("export", record);

        assertThat(table.get("export")).isSameAs(record);
        assertThat(table.view().get("export")).isSameAs(record);
    }

    @Test
    void viewIsLiveAndSortedAndACopyIsNot() {
        SortedMap<String, JobRecord> keys = table.view().subMap("export/", "export0");
        table.put("export/2", seenAt(2));
        table.put("export/3", seenAt(3));
        table.put("other", seenAt(4));
        SortedMap<String, JobRecord> copy = table.copy();

        table.put("export/1", seenAt(1));
        table.put("export/3", JobRecord.EMPTY);

        assertThat(keys).isEqualTo(new TreeMap<>(Map.of("export/1", seenAt(1), "export/2", seenAt(2))));
        assertThat(keys.values()).containsExactly(seenAt(1), seenAt(2));
        assertThat(table.view().tailMap("export/2").keySet()).containsExactly("export/2", "other");
        assertThat(copy.values()).containsExactly(seenAt(2), seenAt(3), seenAt(4));
        assertThatExceptionOfType(UnsupportedOperationException.class).isThrownBy(keys.keySet()::clear);
    }

    @Test
    void scanToleratesConcurrentChanges() {
        table.put("export/1", seenAt(1));
        table.put("export/2", seenAt(2));

        List<JobRecord> scanned = table.view().values().stream()
                .peek(record -> table.put("export/3", seenAt(3)))
                .toList();

        assertThat(scanned).startsWith(seenAt(1), seenAt(2));
    }
}
