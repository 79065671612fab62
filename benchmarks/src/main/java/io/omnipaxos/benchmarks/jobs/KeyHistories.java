package io.omnipaxos.benchmarks.jobs;

import io.omnipaxos.internal.node.runtime.ServiceLog;
import io.omnipaxos.internal.service.job.JobCommand;
import io.omnipaxos.internal.service.job.JobService;
import io.omnipaxos.service.job.RunRecord.Claim;
import io.omnipaxos.service.job.RunRecord.Outcome;
import io.omnipaxos.service.job.RunRecord.Trigger;
import io.omnipaxos.service.job.Turn;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/**
 * Gives keys the history that they have after many daily runs, of which a tenth fail: the last ten runs and three earlier failures.
 * It appends the commands of those runs, which is ten times faster than running them.
 */
final class KeyHistories {

    private static final int FAILURES = 3;
    static final int RUNS = FAILURES + 10;
    private static final long DAY = Duration.ofDays(1).toMillis();
    private static final int KEYS_IN_FLIGHT = 30;

    private KeyHistories() {}

    /** Returns a message that differs each time, and of which the record keeps the most that it can. */
    static String error() {
        return "503 Service Unavailable on POST request for \"https://exports.internal.example.com/v2/tenants/"
                + UUID.randomUUID() + "/exports\": {\"title\":\"The export service is overloaded, try again later\","
                + "\"request\":\"" + UUID.randomUUID() + "\",\"trace\":\"" + UUID.randomUUID() + "\"}";
    }

    /** @param plan whose keys have no record yet from the first one on */
    static void append(ServiceLog log, KeyPlan plan, int first) {
        List<CompletableFuture<Boolean>> accepted = new ArrayList<>();
        for (int key = first; key < plan.keys(); key++) {
            for (JobCommand command : commands(plan, key)) {
                accepted.add(JobService.append(log, "export/" + KeyPlan.name(key), command));
            }
            if (key % KEYS_IN_FLIGHT == 0 || key == plan.keys() - 1) {
                if (!accepted.stream().allMatch(CompletableFuture::join)) {
                    throw new IllegalStateException("The history of a key was refused");
                }
                accepted.clear();
            }
        }
    }

    private static List<JobCommand> commands(KeyPlan plan, int key) {
        String schedule = plan.schedule(key);
        long cursor = plan.second() * 1000 - RUNS * DAY;
        List<JobCommand> commands = new ArrayList<>();
        commands.add(new JobCommand.Adopt(
                new Turn(1, 1),
                new Turn(0, 0),
                System.currentTimeMillis(),
                false,
                List.of(new JobCommand.Declared(schedule, true, cursor, false))));
        for (int run = 0; run < RUNS; run++, cursor += DAY) {
            Turn turn = new Turn(1, 2 + run);
            long time = cursor + DAY;
            Claim claim =
                    new Claim(schedule, Trigger.SCHEDULE, time, time + key % 1000, 1 + run % 3, 1, "app-" + run % 3);
            String error = run < FAILURES ? ("java.lang.IllegalStateException: " + error()).substring(0, 300) : null;
            commands.add(new JobCommand.Start(turn, claim, cursor, time));
            commands.add(new JobCommand.Finish(
                    turn, error == null ? Outcome.SUCCEEDED : Outcome.FAILED, 1500, error, false));
        }
        return commands;
    }
}
