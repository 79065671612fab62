package io.omnipaxos.internal.service.job;

import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.service.job.PassedTimes;
import io.omnipaxos.service.job.PassedTimes.Reason;
import io.omnipaxos.service.job.RunRecord;
import io.omnipaxos.service.job.RunRecord.Claim;
import io.omnipaxos.service.job.RunRecord.Outcome;
import io.omnipaxos.service.job.RunRecord.Trigger;
import io.omnipaxos.service.job.ScheduleRecord;
import io.omnipaxos.service.job.Turn;
import java.util.List;
import java.util.Random;

/** Seeded commands of all kinds for one job, most of which its record accepts. */
public final class RandomCommands {

    private static final String KEY = "cron 0 * * * * * (UTC)";

    private final Random random;
    private final boolean interventions;
    private long token;
    private long sequence;

    /** @param interventions whether to include reruns and cancellations, which level 2 lacks */
    public RandomCommands(long seed, boolean interventions) {
        this.random = new Random(seed);
        this.interventions = interventions;
    }

    public JobCommand next(JobRecord record) {
        ScheduleRecord schedule = record.schedule(KEY);
        if (schedule == null || random.nextInt(150) == 0) {
            token++;
            return new JobCommand.Adopt(
                    turn(),
                    record.turn(),
                    sequence,
                    random.nextBoolean(),
                    List.of(new JobCommand.Declared(KEY, true, 0, false)));
        }
        long cursor = schedule.cursor();
        List<Turn> running = record.runs().stream()
                .filter(RunRecord::isRunning)
                .map(RunRecord::id)
                .toList();
        Turn run = running.isEmpty() ? Turn.NONE : running.get(random.nextInt(running.size()));
        // Some seeds end few runs, and so reach the limit for overlapping runs.
        int choice = token % 3 == 0 && random.nextInt(4) > 0 ? 0 : random.nextInt(interventions ? 14 : 11);
        return switch (choice) {
            case 0, 1, 2 -> new JobCommand.Start(turn(), claim(Trigger.SCHEDULE, cursor + 10), cursor, cursor + 10);
            case 3, 4, 5, 6 ->
                new JobCommand.Finish(
                        run,
                        Outcome.values()[1 + random.nextInt(Outcome.values().length - 1)],
                        random.nextInt(1000),
                        text(),
                        random.nextBoolean());
            case 7 ->
                new JobCommand.Advance(
                        turn(),
                        KEY,
                        cursor,
                        cursor + 30,
                        0,
                        new PassedTimes(
                                cursor + 10, cursor + 30, 3, Reason.values()[random.nextInt(Reason.values().length)]));
            case 8 -> new JobCommand.Return(turn(), run, cursor);
            case 9 -> new JobCommand.Pause(random.nextInt(8) == 0, sequence);
            case 10 ->
                record.runRequested()
                        ? new JobCommand.Start(turn(), claim(Trigger.MANUAL, cursor + 1), 0, 0)
                        : new JobCommand.RequestRun(sequence);
            case 11 -> new JobCommand.Cancel(running);
            case 12 -> new JobCommand.RequestRerun(cursor - 10L * random.nextInt(10));
            default ->
                new JobCommand.Start(
                        turn(),
                        claim(
                                Trigger.MANUAL_RERUN,
                                record.requestedReruns().stream().findFirst().orElse(0L)),
                        0,
                        0);
        };
    }

    private Claim claim(Trigger trigger, long time) {
        return new Claim(KEY, trigger, time, time + 1, 1, 1, text());
    }

    private String text() {
        return new String[] {null, "app-0", "app-1", "h\u00f6st \0 \ud83d\ude00 \ud83d"}[random.nextInt(4)];
    }

    private Turn turn() {
        return new Turn(token, ++sequence);
    }
}
