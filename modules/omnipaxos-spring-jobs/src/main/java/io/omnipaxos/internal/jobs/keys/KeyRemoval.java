package io.omnipaxos.internal.jobs.keys;

import io.omnipaxos.internal.jobs.engine.Schedule;
import io.omnipaxos.internal.jobs.runtime.JobEnvironment;
import io.omnipaxos.internal.service.job.JobCommand;
import io.omnipaxos.internal.support.keys.DynamicNames;
import io.omnipaxos.internal.support.keys.KeyNames;
import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.service.job.RerunState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;

/**
 * Removes the record of a key that this node's lists have lacked, and that has had no candidate, for the removal delay. One empty
 * list therefore deletes nothing, and every list that still has the key is too old to create its record again. The next list repeats
 * a removal that has failed. Thread-safe.
 */
final class KeyRemoval {

    private static final int BATCH = 200;

    private final KeyedDeclaration job;
    private final JobEnvironment environment;
    private final DynamicNames names;
    private final BooleanSupplier isInCharge;

    private volatile Map<String, Absent> absent = Map.of();
    private volatile Due due = new Due(KeyList.NONE, new ConcurrentLinkedQueue<>());
    private volatile boolean removing;
    private volatile long listedAt = Schedule.LONG_AGO;

    /** The keys whose rows are deleted after their record. */
    private final Set<String> unforgotten = ConcurrentHashMap.newKeySet();

    private volatile boolean mayForget;

    /** @param lastSeen of the record, which changes if a leader adopts it or an operator changes it */
    private record Absent(String key, long since, long lastSeen) {}

    private record Due(KeyList list, Queue<Absent> keys) {}

    /** @param isInCharge whether this node holds the name of the job, and is not shutting down */
    KeyRemoval(KeyedDeclaration job, JobEnvironment environment, DynamicNames names, BooleanSupplier isInCharge) {
        this.job = job;
        this.environment = environment;
        this.names = names;
        this.isInCharge = isInCharge;
    }

    /** Called for one list at a time, after its supplier has returned. */
    void listed(KeyList list, long now) {
        due.keys().clear();
        // Nothing is known about the time of an outage or of a jump of the clock, so the delay begins again.
        if (Math.abs(list.began() - listedAt) >= job.freshMillis() || !job.isFresh(list, now)) {
            absent = Map.of();
        }
        listedAt = now;
        unforgotten.removeIf(list::contains);
        mayForget = true;
        Map<String, Absent> found = new HashMap<>();
        Queue<Absent> expired = new ConcurrentLinkedQueue<>();
        KeyedRecord.ofKeys(job.name(), environment).keySet().forEach(name -> {
            String key = Objects.requireNonNull(KeyNames.keyOf(name));
            if (!list.contains(key) && !hasCandidates(key)) {
                JobRecord record = environment.records().outline(name);
                Absent known = absent.get(key);
                Absent entry = known != null && known.lastSeen() == record.lastSeen() && known.since() <= now
                        ? known
                        : new Absent(key, now, record.lastSeen());
                found.put(key, entry);
                if (list.began() - entry.since() >= job.removalMillis()) {
                    expired.add(entry);
                }
            }
        });
        absent = found;
        due = new Due(list, expired);
    }

    /** Called by one thread at a time. */
    void tick() {
        Due next = due;
        boolean forgets = mayForget && !unforgotten.isEmpty();
        if (!removing && (forgets || (!next.keys().isEmpty() && mayRemove(next)))) {
            removing = true;
            job.background().execute(() -> removeBatch(next));
        }
    }

    private boolean mayRemove(Due next) {
        return isInCharge.getAsBoolean() && job.isFresh(next.list(), job.clock().millis());
    }

    private void removeBatch(Due next) {
        List<CompletableFuture<?>> writes = new ArrayList<>();
        try {
            forgetRemoved();
            Absent key;
            while (writes.size() < BATCH
                    && mayRemove(next)
                    && (key = next.keys().poll()) != null) {
                if (hasCandidates(key.key())) {
                    continue;
                }
                // The record is the only reminder of the rows, so it goes last, unless they guard one of its reruns.
                if (canRepeatRun(key.key())) {
                    unforgotten.add(key.key());
                } else if (!job.work().forget(key.key())) {
                    next.keys().clear();
                    break;
                }
                writes.add(environment.append(
                        KeyNames.jobName(job.name(), key.key()), new JobCommand.Remove(key.lastSeen())));
            }
        } finally {
            var _ = CompletableFuture.allOf(writes.toArray(CompletableFuture<?>[]::new))
                    .whenComplete((removed, failure) -> {
                        mayForget = mayForget || !writes.isEmpty();
                        removing = false;
                    });
        }
    }

    private boolean canRepeatRun(String key) {
        JobRecord record = record(key);
        return environment
                                .records()
                                .openTimes(KeyNames.jobName(job.name(), key))
                                .count()
                        > 0
                || record.runs().stream()
                        .anyMatch(run -> record.rerunState(run.claim().scheduledAt()) != RerunState.SUCCEEDED);
    }

    private void forgetRemoved() {
        mayForget = false;
        for (String key : List.copyOf(unforgotten)) {
            if (record(key).isEmpty()) {
                if (!job.work().forget(key)) {
                    return;
                }
                unforgotten.remove(key);
            }
        }
    }

    private JobRecord record(String key) {
        return environment.records().record(KeyNames.jobName(job.name(), key));
    }

    private boolean hasCandidates(String key) {
        return names.hasCandidates(KeyNames.leadership(job.name(), key));
    }
}
