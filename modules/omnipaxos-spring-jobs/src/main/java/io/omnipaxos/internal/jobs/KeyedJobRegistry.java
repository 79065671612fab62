package io.omnipaxos.internal.jobs;

import io.omnipaxos.internal.jobs.keys.KeyedDeclaration;
import io.omnipaxos.internal.jobs.keys.KeyedJobRunner;
import io.omnipaxos.internal.jobs.keys.KeyedRecord;
import io.omnipaxos.internal.jobs.report.JobReporter;
import io.omnipaxos.internal.jobs.report.KeyReport;
import io.omnipaxos.internal.jobs.runtime.Job;
import io.omnipaxos.internal.jobs.runtime.JobCounter;
import io.omnipaxos.internal.jobs.runtime.JobEnvironment;
import io.omnipaxos.internal.support.keys.KeyNames;
import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.spring.scheduling.JobStatus;
import java.time.Clock;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds keyed jobs and their keys by name: those of this node, and those of which it has only the records. Thread-safe. */
final class KeyedJobRegistry {

    private static final Logger LOGGER = LoggerFactory.getLogger(KeyedJobRegistry.class);

    private final JobEnvironment environment;
    private final JobReporter reporter;
    private final Predicate<JobStatus> runsElsewhere;
    private final Map<String, KeyReport> reports = new ConcurrentHashMap<>();
    private final Map<String, KeyReport> undeclared = new ConcurrentHashMap<>();
    private final Map<String, KeyedJobRunner> runners = new ConcurrentHashMap<>();

    KeyedJobRegistry(JobEnvironment environment, JobReporter reporter, Predicate<JobStatus> runsElsewhere) {
        this.reporter = reporter;
        this.runsElsewhere = runsElsewhere;
        this.environment = environment;
    }

    void add(KeyedJobRunner runner) {
        reports.put(
                runner.name(),
                new KeyReport(
                        runner.name(), environment, runner.declaration().clock(), reporter, runsElsewhere, runner));
        runners.put(runner.name(), runner);
        undeclared.remove(runner.name());
    }

    /** The keyed jobs that this node declares. */
    Set<String> names() {
        return runners.keySet();
    }

    void tick() {
        for (KeyedJobRunner runner : runners.values()) {
            try {
                runner.tick();
            } catch (Throwable failure) {
                // A periodic task that throws is never run again.
                LOGGER.error("Could not update the job {}", runner.name(), failure);
            }
        }
    }

    /** Empty unless this node declares a keyed job of this name, or has records of its keys. */
    Optional<KeyReport> report(String job, Clock clock) {
        KeyReport own = reports.get(job);
        if (own != null) {
            return Optional.of(own);
        }
        undeclared.keySet().removeIf(other -> !hasKeys(other));
        return hasKeys(job)
                ? Optional.of(undeclared.computeIfAbsent(
                        job, first -> new KeyReport(job, environment, clock, reporter, runsElsewhere, null)))
                : Optional.empty();
    }

    /** The derived name of an annotated job has a slash if that of its bean has one. */
    boolean isKey(String name) {
        String job = KeyNames.jobOf(name);
        return KeyNames.isKey(name)
                && (runners.containsKey(job)
                        || !environment.records().record(job).isEmpty());
    }

    private boolean hasKeys(String job) {
        return !KeyNames.isKey(job)
                && !environment.records().record(job).isEmpty()
                && !KeyedRecord.ofKeys(job, environment).isEmpty();
    }

    /** The job of a key that this node runs or drains. */
    @Nullable
    Job job(String name) {
        KeyedJobRunner runner = runners.get(KeyNames.jobOf(name));
        String key = KeyNames.keyOf(name);
        return runner == null || key == null ? null : runner.group().job(key);
    }

    /** Whether this is the name of a key that no node lists. */
    boolean isRemoved(String name, Clock clock) {
        String key = KeyNames.keyOf(name);
        return key != null
                && isKey(name)
                && report(KeyNames.jobOf(name), clock)
                        .flatMap(keys -> keys.find(key))
                        .filter(status -> status.declared() || runsElsewhere.test(status))
                        .isEmpty();
    }

    /** The sum over all keys of a keyed job, or 0 for another name. */
    long count(String job, JobCounter counter) {
        KeyedJobRunner runner = runners.get(job);
        return runner == null ? 0 : runner.group().count(counter);
    }

    /** When a record was last known to be in use. That of a key is in use as long as its job's is. */
    long lastSeen(String name, JobRecord record, long now) {
        String job = KeyNames.jobOf(name);
        JobRecord parent = environment.records().record(job);
        if (runners.containsKey(job)) {
            return now;
        }
        // An annotated job that has taken over the name keeps no keys.
        return KeyedRecord.isAnnotated(parent) ? record.lastSeen() : Math.max(record.lastSeen(), parent.lastSeen());
    }

    Map<String, KeyedDeclaration> declarations() {
        return runners.values().stream().collect(Collectors.toMap(KeyedJobRunner::name, KeyedJobRunner::declaration));
    }
}
