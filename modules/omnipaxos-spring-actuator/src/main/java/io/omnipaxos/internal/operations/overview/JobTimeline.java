package io.omnipaxos.internal.operations.overview;

import io.omnipaxos.internal.jobs.engine.ExternalLock;
import io.omnipaxos.internal.jobs.runtime.RunError;
import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.service.job.PassedTimes;
import io.omnipaxos.service.job.RerunState;
import io.omnipaxos.service.job.RunRecord;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Describes the runs and the passed times of one job or key, or merges those of several keys, newest first. */
final class JobTimeline {

    private static final int MAX_RERUN_TIMES = 10;

    private static final Comparator<RunEntry> LATEST_RUN_FIRST = Comparator.comparingLong(
                    (RunEntry entry) -> entry.run().claim().startedAt())
            .thenComparingInt(RunEntry::index)
            .reversed();

    private static final Comparator<RangeEntry> LATEST_RANGE_FIRST =
            Comparator.comparingLong((RangeEntry entry) -> entry.range().last()).reversed();

    /** @param key set only among the runs of several keys */
    @StableJson
    record Run(
            @Nullable String key,
            String scheduledTime,
            String startedAt,
            @Nullable String duration,
            Node node,
            long fencingToken,
            String trigger,
            int attempt,
            String outcome,
            boolean cancelRequested,
            boolean canRerun,
            @Nullable String error,
            @Nullable String rootCause,
            List<String> frames,
            @Nullable String traceId,
            @Nullable Handover handover) {}

    /** Marks the first run under another token. */
    @StableJson
    record Handover(Node from, long fromToken, String cause) {}

    /** What the previous run shows about a handover. */
    private enum Cause {
        INTERRUPTED,
        ABANDONED,
        MOVED,
        NEW_TOKEN
    }

    @StableJson
    record Passed(
            @Nullable String key,
            String first,
            String last,
            long count,
            String outcome,
            String reason,
            List<String> rerunTimes) {}

    private record RunEntry(JobTimeline timeline, int index) {

        RunRecord run() {
            return timeline.runs.get(index);
        }
    }

    private record RangeEntry(JobTimeline timeline, PassedTimes range) {}

    private final String name;
    private final List<RunRecord> runs;
    private final JobRecord record;
    private final @Nullable String key;
    private final Nodes nodes;

    /** The runs of an adopted ShedLock method do not follow its leadership. */
    private final boolean hasHandovers;

    /** @param key the key to show in each entry, or null */
    JobTimeline(JobCheck job, @Nullable String key, Nodes nodes) {
        this.name = job.status().name();
        this.runs = job.status().runs();
        this.record = job.record();
        this.key = key;
        this.nodes = nodes;
        String leadership = job.status().leadership();
        this.hasHandovers = leadership == null || !leadership.startsWith(ExternalLock.NAME_PREFIX);
    }

    static List<Run> runs(List<JobTimeline> timelines, int limit, boolean withErrors) {
        return Top.of(runsOf(timelines), limit, LATEST_RUN_FIRST).sorted().stream()
                .map(entry -> entry.timeline().run(entry.index(), withErrors))
                .toList();
    }

    /** Returns the latest run that has ended. */
    static @Nullable Run lastRun(List<JobTimeline> timelines) {
        return runsOf(timelines)
                .filter(entry -> !entry.run().isRunning())
                .min(LATEST_RUN_FIRST)
                .map(entry -> entry.timeline().run(entry.index(), true))
                .orElse(null);
    }

    static List<Passed> passed(List<JobTimeline> timelines, int limit, boolean withRerunTimes) {
        Stream<RangeEntry> ranges = timelines.stream()
                .flatMap(timeline ->
                        timeline.record.passedTimes().stream().map(range -> new RangeEntry(timeline, range)));
        return Top.of(ranges, limit, LATEST_RANGE_FIRST).sorted().stream()
                .map(entry -> entry.timeline().passed(entry.range(), withRerunTimes))
                .toList();
    }

    private static Stream<RunEntry> runsOf(List<JobTimeline> timelines) {
        return timelines.stream()
                .flatMap(timeline ->
                        IntStream.range(0, timeline.runs.size()).mapToObj(index -> new RunEntry(timeline, index)));
    }

    private Passed passed(PassedTimes range, boolean withRerunTimes) {
        return new Passed(
                key,
                Texts.time(range.first()),
                Texts.time(range.last()),
                range.count(),
                range.reason().isMissed() ? "MISSED" : "SKIPPED",
                range.reason().name(),
                withRerunTimes ? rerunTimes(range) : List.of());
    }

    private List<String> rerunTimes(PassedTimes range) {
        return ScheduleTimes.within(name, record, range, time -> canRerun(time.toEpochMilli()), MAX_RERUN_TIMES)
                .stream()
                .map(Instant::toString)
                .toList();
    }

    private boolean canRerun(long time) {
        return record.rerunState(time) == RerunState.POSSIBLE;
    }

    private Run run(int index, boolean withError) {
        RunRecord run = runs.get(index);
        RunError error = withError && run.error() != null ? RunError.parse(run.error()) : null;
        return new Run(
                key,
                Texts.time(run.claim().scheduledAt()),
                Texts.time(run.claim().startedAt()),
                run.durationMillis() < 0
                        ? null
                        : Duration.ofMillis(run.durationMillis()).toString(),
                nodes.of(run),
                run.id().token(),
                run.claim().trigger().name(),
                run.claim().attempt(),
                run.outcome().name(),
                run.cancelRequested(),
                canRerun(run.claim().scheduledAt()),
                error == null ? null : error.description(),
                error == null ? null : error.rootCause(),
                error == null ? List.of() : error.frames(),
                error == null ? null : error.traceId(),
                index == 0 || !hasHandovers ? null : handover(runs.get(index - 1), run));
    }

    private @Nullable Handover handover(RunRecord previous, RunRecord run) {
        if (previous.id().token() == run.id().token()) {
            return null;
        }
        boolean sameNode = previous.claim().node() == run.claim().node();
        Cause cause = switch (previous.outcome()) {
            case INTERRUPTED -> Cause.INTERRUPTED;
            case TIMED_OUT, CANCELLED -> sameNode ? Cause.ABANDONED : Cause.MOVED;
            default -> sameNode ? Cause.NEW_TOKEN : Cause.MOVED;
        };
        return new Handover(nodes.of(previous), previous.id().token(), cause.name());
    }
}
