package io.omnipaxos.internal.jobs.keys;

import io.omnipaxos.internal.jobs.engine.InstantSchedule;
import io.omnipaxos.internal.jobs.runtime.JobEnvironment;
import io.omnipaxos.internal.support.keys.KeyNames;
import io.omnipaxos.service.job.JobRecord;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Warns of changes in the lists of a keyed job that keep an instant from running once. Gets one list at a time. */
final class InstantWarnings {

    /** A single move can match the clock by chance. */
    private static final int MOVES_WITH_CLOCK = 3;

    private final KeyedDeclaration job;
    private final JobEnvironment environment;

    /** In how many lists in a row the instant of a key has moved as far as the clock. */
    private Map<String, Integer> moves = Map.of();

    private final List<Dropped> dropped = new ArrayList<>();
    private long formerEnded;

    /** An instant that was due when it left the list. A node with an older list may still start it. */
    private record Dropped(String key, InstantSchedule instant, long at) {}

    InstantWarnings(KeyedDeclaration job, JobEnvironment environment) {
        this.job = job;
        this.environment = environment;
    }

    /** @param logs whether this node logs for the cluster */
    void listed(KeyList former, KeyList next, long now, boolean logs) {
        Map<String, Integer> moved = new HashMap<>();
        former.valid().forEach((key, valid) -> {
            KeyList.Valid listed = next.valid().get(key);
            if (listed != null && listed.schedule().equals(valid.schedule())) {
                return;
            }
            InstantSchedule before = instantOf(valid);
            InstantSchedule after = instantOf(listed);
            if (before != null && after != null && followsClock(after.time() - before.time(), former, next, now)) {
                moved.put(key, moves.getOrDefault(key, 0) + 1);
            } else if (before != null
                    && before.time() <= now
                    && !next.invalid().containsKey(key)
                    && dropped.size() < job.limit().configured()) {
                dropped.add(new Dropped(key, before, now));
            }
            if (logs && after != null) {
                checkNew(key, after, moved.getOrDefault(key, 0));
            }
        });
        moves = moved;
        formerEnded = now;
        dropped.removeIf(entry -> {
            boolean settled = Math.abs(now - entry.at()) >= job.freshMillis();
            if (settled && logs) {
                checkDropped(entry, instantOf(next.valid().get(entry.key())));
            }
            return settled;
        });
    }

    private static @Nullable InstantSchedule instantOf(KeyList.@Nullable Valid listed) {
        return listed != null && listed.parsed() instanceof InstantSchedule instant ? instant : null;
    }

    /** The supplier reads the clock at any moment of its call. Both instants are rounded. */
    private boolean followsClock(long distance, KeyList former, KeyList next, long now) {
        return distance >= next.began() - formerEnded - 1 && distance <= now - former.began() + 1;
    }

    private void checkNew(String key, InstantSchedule instant, int movesWithClock) {
        String name = KeyNames.jobName(job.name(), key);
        JobRecord record = environment.records().record(name);
        if (movesWithClock == MOVES_WITH_CLOCK) {
            job.log()
                    .warn(
                            "The instant of the job {} moves with the clock, so it runs after each listing, or never."
                                    + " Store the instant with the key, and do not compute it from the current time",
                            name);
        } else if (instant.countsAsStarted(record) && !instant.hasRun(record)) {
            job.log()
                    .warn(
                            "The instant {} of the job {} lies between earlier runs of its key, and is skipped because"
                                    + " it may have run. Use a later instant or a new key, or the action rerun-job",
                            Instant.ofEpochMilli(instant.time()),
                            name);
        }
    }

    private void checkDropped(Dropped entry, @Nullable InstantSchedule listed) {
        String name = KeyNames.jobName(job.name(), entry.key());
        JobRecord record = KeyedRecord.view(
                environment.records().record(name), environment.records().record(job.name()));
        InstantSchedule instant = entry.instant();
        boolean isBack = listed != null && listed.time() == instant.time();
        if (!isBack && !record.paused() && !instant.countsAsStarted(record) && !instant.hasRun(record)) {
            job.log()
                    .warn(
                            "The job {} has not run for {}, because the supplier stopped listing this instant when it"
                                    + " was already due. List an instant until its work is done, also after its time",
                            name,
                            Instant.ofEpochMilli(instant.time()));
        }
    }
}
