package io.omnipaxos.internal.jobs.report;

import io.omnipaxos.internal.jobs.engine.Assessment;
import io.omnipaxos.internal.jobs.keys.KeyGroup;
import io.omnipaxos.internal.jobs.keys.KeyList;
import io.omnipaxos.internal.jobs.keys.KeyListing;
import io.omnipaxos.internal.jobs.keys.KeyedJobRunner;
import io.omnipaxos.internal.jobs.keys.KeyedRecord;
import io.omnipaxos.internal.jobs.report.Problems.Kind;
import io.omnipaxos.internal.jobs.runtime.Job;
import io.omnipaxos.internal.jobs.runtime.JobEnvironment;
import io.omnipaxos.internal.spring.observation.CachedScan;
import io.omnipaxos.internal.support.keys.KeyNames;
import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.spring.scheduling.FailureCause;
import io.omnipaxos.spring.scheduling.JobProblem;
import io.omnipaxos.spring.scheduling.JobProblem.Reason;
import io.omnipaxos.spring.scheduling.JobStatus;
import java.time.Clock;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Describes a keyed job and its keys for operators. On a node that does not declare the job, only its records are known. Thread-safe. */
public final class KeyReport {

    private final String job;
    private final JobEnvironment environment;
    private final Clock clock;
    private final JobReporter reporter;
    private final @Nullable KeyGroup group;
    private final @Nullable KeyListing listing;
    private final Predicate<JobStatus> runsElsewhere;
    private final boolean followsTimes;
    private final CachedScan<KeyScan> scan;
    private final CachedScan<List<FailureCause>> causes;

    /** @param runsElsewhere whether another node lists a key */
    public KeyReport(
            String job,
            JobEnvironment environment,
            Clock clock,
            JobReporter reporter,
            Predicate<JobStatus> runsElsewhere,
            @Nullable KeyedJobRunner runner) {
        this.reporter = reporter;
        this.job = job;
        this.environment = environment;
        this.clock = clock;
        this.group = runner == null ? null : runner.group();
        this.listing = runner == null ? null : runner.listing();
        this.runsElsewhere = runsElsewhere;
        this.followsTimes = runner != null && runner.declaration().recordsTimes();
        this.scan = new CachedScan<>(this::scan, found -> found.rows().size(), environment.thread()::nanos);
        this.causes = new CachedScan<>(
                this::scanCauses,
                found -> found.stream().mapToInt(FailureCause::count).sum(),
                environment.thread()::nanos);
    }

    public List<String> keys() {
        return unsortedKeys().sorted().toList();
    }

    private Stream<String> unsortedKeys() {
        KeyList list = list();
        Stream<String> recorded = KeyedRecord.ofKeys(job, environment).keySet().stream()
                .map(name -> Objects.requireNonNull(KeyNames.keyOf(name)));
        Stream<String> unlisted = Stream.concat(recorded, group == null ? Stream.empty() : group.keys().stream())
                .filter(key -> !list.contains(key))
                .distinct();
        return Stream.concat(Stream.concat(list.valid().keySet().stream(), list.invalid().keySet().stream()), unlisted);
    }

    private KeyList list() {
        return group == null ? KeyList.NONE : group.list();
    }

    public Optional<JobStatus> find(String key) {
        return Optional.ofNullable(condition(key, false)).map(JobCondition::status);
    }

    /** @param outline whether the runs may lack their errors. An idle key is then assessed without waking its machine */
    private @Nullable JobCondition condition(String key, boolean outline) {
        KeyList list = list();
        KeyList.Valid valid = list.valid().get(key);
        Job own = group == null ? null : group.job(key);
        if (own != null && valid != null) {
            Assessment idle = outline && followsTimes && !reporter.isDelayed(own)
                    ? Assessment.ofIdleKey(
                            clock.millis(),
                            KeyedRecord.view(
                                    environment.records().outline(own.name()),
                                    environment.records().record(job)),
                            valid.spec().schedule())
                    : null;
            Assessment assessment = idle == null ? own.assess() : idle;
            return JobCondition.of(
                    reporter.status(own, assessment),
                    assessment.record(),
                    own.openTimes(),
                    runsElsewhere,
                    assessment.now());
        }
        String name = KeyNames.jobName(job, key);
        JobRecord stored = outline
                ? environment.records().outline(name)
                : environment.records().record(name);
        if (stored.isEmpty() && !list.contains(key) && own == null) {
            return null;
        }
        long now = clock.millis();
        JobRecord record = KeyedRecord.view(stored, environment.records().record(job));
        KeyList.Invalid invalid = list.invalid().get(key);
        List<String> schedules =
                valid != null ? List.of(valid.schedule()) : invalid != null ? List.of("invalid") : List.of();
        JobProblem problem = invalid == null
                ? null
                : Problems.of(Reason.INVALID_KEY, Kind.KEYED, "", invalid.since(), now, invalid.error());
        return JobCondition.of(
                JobReport.ofRecord(name, record, schedules, problem, now),
                record,
                environment.records().openTimes(name),
                runsElsewhere,
                now);
    }

    private @Nullable JobProblem unlisted(long now) {
        KeyListing.Failure failure = listing == null ? null : listing.failure();
        return failure == null
                ? null
                : Problems.of(
                        Reason.KEYS_NOT_LISTED,
                        failure.excess() ? Kind.OTHER : Kind.KEYED,
                        environment
                                .directory()
                                .label(environment.directory().self().pid()),
                        failure.since(),
                        now,
                        failure.detail());
    }

    /** With many keys, their part comes from an earlier scan. Must not be called on the thread of the jobs. */
    public KeyScan.Sum sum() {
        return scan.get()
                .sum(
                        job,
                        group != null,
                        environment.records().record(job).paused(),
                        unlisted(clock.millis()),
                        listing == null ? null : listing.listedAt());
    }

    /** Reads the errors of all failed keys, so it is not part of the scan that health and meters need. Otherwise as {@link #sum}. */
    public List<FailureCause> causes() {
        return causes.get();
    }

    private List<FailureCause> scanCauses() {
        return CauseScan.of(scan.get().rows().stream()
                .filter(FailedKey::isFailed)
                .map(row -> failed(Objects.requireNonNull(KeyNames.keyOf(row.name()))))
                .filter(Objects::nonNull));
    }

    /** Reads a key as it is now. Returns null unless its latest time has failed or was missed. */
    public @Nullable FailedKey failed(String key) {
        JobCondition condition = condition(key, true);
        return condition == null || !FailedKey.isFailed(condition.row())
                ? null
                : FailedKey.of(condition, environment.records().record(KeyNames.jobName(job, key)), clock.millis());
    }

    private KeyScan scan() {
        return new KeyScan(
                unsortedKeys().map(key -> condition(key, true)).filter(Objects::nonNull),
                key -> group != null && group.isHeldHere(key),
                key -> condition(key, false),
                this::failed);
    }
}
