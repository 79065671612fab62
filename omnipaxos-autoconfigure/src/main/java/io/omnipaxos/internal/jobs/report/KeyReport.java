package io.omnipaxos.internal.jobs.report;

import io.omnipaxos.internal.jobs.keys.KeyGroup;
import io.omnipaxos.internal.jobs.keys.KeyList;
import io.omnipaxos.internal.jobs.keys.KeyListing;
import io.omnipaxos.internal.jobs.keys.KeyedJobRunner;
import io.omnipaxos.internal.jobs.keys.KeyedRecord;
import io.omnipaxos.internal.jobs.runtime.Job;
import io.omnipaxos.internal.jobs.runtime.JobEnvironment;
import io.omnipaxos.internal.keys.KeyNames;
import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.service.job.RunRecord;
import io.omnipaxos.spring.scheduling.JobProblem;
import io.omnipaxos.spring.scheduling.JobProblem.Reason;
import io.omnipaxos.spring.scheduling.JobStatus;
import io.omnipaxos.spring.scheduling.KeySummary;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Describes a keyed job and its keys for operators. On a node that does not declare the job, only its records are known. Thread-safe. */
public final class KeyReport {

    /** Each meter asks for the sum, so that of more keys is reused for a moment. */
    private static final int MAX_UNCACHED = 500;

    private static final long CACHE_MILLIS = 1000;

    /** The reasons that are not a delay. */
    private static final Set<Reason> PAST = EnumSet.of(
            Reason.MISSED, Reason.FAILED, Reason.TIMED_OUT, Reason.INTERRUPTED, Reason.SKIPPED, Reason.INVALID_KEY);

    private static final Comparator<JobProblem> WORST_FIRST = Comparator.comparing(
                    (JobProblem problem) -> PAST.contains(problem.reason()))
            .thenComparing(problem -> problem.reason() == Reason.INVALID_KEY)
            .thenComparing(JobProblem::since);

    private final String job;
    private final JobEnvironment environment;
    private final Clock clock;
    private final JobReporter reporter;
    private final @Nullable KeyGroup group;
    private final @Nullable KeyListing listing;
    private volatile @Nullable Sum cached;

    /** All keys together. */
    public record Sum(JobStatus status, KeySummary summary, long at) {}

    public KeyReport(
            String job,
            JobEnvironment environment,
            Clock clock,
            JobReporter reporter,
            @Nullable KeyedJobRunner runner) {
        this.reporter = reporter;
        this.job = job;
        this.environment = environment;
        this.clock = clock;
        this.group = runner == null ? null : runner.group();
        this.listing = runner == null ? null : runner.listing();
    }

    public List<String> keys() {
        return unsortedKeys().stream().sorted().toList();
    }

    private Set<String> unsortedKeys() {
        Set<String> keys = new HashSet<>();
        KeyedRecord.ofKeys(job, environment)
                .keySet()
                .forEach(name -> keys.add(Objects.requireNonNull(KeyNames.keyOf(name))));
        if (group != null) {
            keys.addAll(group.keys());
            keys.addAll(group.list().valid().keySet());
            keys.addAll(group.list().invalid().keySet());
        }
        return keys;
    }

    public Optional<JobStatus> find(String key) {
        long now = clock.millis();
        KeyList list = group == null ? KeyList.NONE : group.list();
        KeyList.Valid valid = list.valid().get(key);
        Job own = group == null ? null : group.job(key);
        if (own != null && valid != null) {
            return Optional.of(reporter.status(own));
        }
        String name = KeyNames.jobName(job, key);
        JobRecord stored = environment.records().record(name);
        if (stored.isEmpty() && !list.contains(key) && own == null) {
            return Optional.empty();
        }
        JobRecord record = KeyedRecord.view(stored, environment.records().record(job));
        KeyList.Invalid invalid = list.invalid().get(key);
        List<String> schedules =
                valid != null ? List.of(valid.schedule()) : invalid != null ? List.of("invalid") : List.of();
        JobProblem problem =
                invalid == null ? null : Problems.of(Reason.INVALID_KEY, true, invalid.since(), now, invalid.error());
        return Optional.of(JobReport.ofRecord(name, record, schedules, problem, now));
    }

    private @Nullable JobProblem unlisted(long now) {
        KeyListing.Failure failure = listing == null ? null : listing.failure();
        return failure == null
                ? null
                : Problems.of(Reason.KEYS_NOT_LISTED, true, failure.since(), now, failure.detail());
    }

    public Sum sum() {
        long now = clock.millis();
        boolean paused = environment.records().record(job).paused();
        Sum sum = cached;
        if (sum == null
                || sum.summary().keys() <= MAX_UNCACHED
                || sum.status().paused() != paused
                || Math.abs(now - sum.at()) >= CACHE_MILLIS) {
            List<JobStatus> keys = new ArrayList<>();
            int heldHere = 0;
            for (String key : unsortedKeys()) {
                find(key).ifPresent(keys::add);
                heldHere += group != null && group.isHeldHere(key) ? 1 : 0;
            }
            sum = new Sum(status(keys, paused, now), summary(keys, heldHere), clock.millis());
            cached = sum;
        }
        return sum;
    }

    private JobStatus status(List<JobStatus> keys, boolean paused, long now) {
        JobProblem unlisted = unlisted(now);
        return new JobStatus(
                job,
                null,
                List.of("keyed"),
                group != null,
                true,
                paused,
                false,
                List.of(),
                new JobRecord.Totals(
                        total(keys, JobRecord.Totals::started),
                        total(keys, JobRecord.Totals::interrupted),
                        total(keys, JobRecord.Totals::missed),
                        total(keys, JobRecord.Totals::skipped)),
                earliest(keys, JobStatus::nextRun),
                earliest(keys, JobStatus::runningSince),
                longest(keys, JobStatus::overdue),
                longest(keys, JobStatus::running),
                unlisted != null ? unlisted : worstProblem(keys));
    }

    private static @Nullable JobProblem worstProblem(List<JobStatus> keys) {
        JobProblem worst = null;
        String name = "";
        for (JobStatus key : keys) {
            JobProblem problem = key.problem();
            if (problem != null && (worst == null || WORST_FIRST.compare(problem, worst) < 0)) {
                worst = problem;
                name = key.name();
            }
        }
        int others = count(keys, key -> key.problem() != null) - 1;
        return worst == null
                ? null
                : withMessage(
                        worst,
                        "key '" + KeyNames.keyOf(name) + "'"
                                + (others > 0 ? " (" + others + " more with problems)" : "") + ": " + worst.message());
    }

    private KeySummary summary(List<JobStatus> keys, int heldHere) {
        JobProblem unlisted = unlisted(clock.millis());
        return new KeySummary(
                keys.size(),
                heldHere,
                count(keys, key -> key.runningSince() != null),
                count(keys, key -> key.declared() && key.consecutiveFailures() > 0),
                count(
                        keys,
                        key -> key.problem() != null
                                && !PAST.contains(key.problem().reason())),
                count(keys, key -> key.problem() != null && key.problem().reason() == Reason.INVALID_KEY),
                count(keys, JobStatus::paused),
                keys.stream()
                        .flatMap(key -> key.runs().stream())
                        .filter(run -> run.outcome() == RunRecord.Outcome.SUCCEEDED)
                        .map(run -> Instant.ofEpochMilli(run.claim().startedAt()))
                        .max(Comparator.naturalOrder())
                        .orElse(null),
                listing == null ? null : listing.listedAt(),
                unlisted == null ? null : unlisted.message());
    }

    private static JobProblem withMessage(JobProblem problem, String message) {
        return new JobProblem(problem.reason(), problem.since(), problem.duration(), message);
    }

    private static int count(List<JobStatus> keys, Predicate<JobStatus> test) {
        return (int) keys.stream().filter(test).count();
    }

    private static long total(List<JobStatus> keys, ToLongFunction<JobRecord.Totals> part) {
        return keys.stream().map(JobStatus::totals).mapToLong(part).sum();
    }

    private static @Nullable Instant earliest(List<JobStatus> keys, Function<JobStatus, @Nullable Instant> time) {
        return keys.stream()
                .map(time)
                .filter(Objects::nonNull)
                .min(Comparator.naturalOrder())
                .orElse(null);
    }

    private static Duration longest(List<JobStatus> keys, Function<JobStatus, Duration> duration) {
        return keys.stream().map(duration).max(Comparator.naturalOrder()).orElse(Duration.ZERO);
    }
}
