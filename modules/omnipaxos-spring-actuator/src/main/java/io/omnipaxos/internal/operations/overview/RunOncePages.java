package io.omnipaxos.internal.operations.overview;

import io.omnipaxos.internal.operations.overview.Problem.Kind;
import io.omnipaxos.internal.operations.overview.Problem.Severity;
import io.omnipaxos.internal.spring.observation.CachedScan;
import io.omnipaxos.internal.spring.once.RunOnceRecord;
import io.omnipaxos.internal.spring.once.RunOnceRecords;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Lists the completed ids of run-once work, and the unfinished ones that this node declares. */
final class RunOncePages {

    private static final Duration LONG_UNFINISHED = Duration.ofMinutes(1);

    private static final Comparator<RunOnceRecord> UNFINISHED_THEN_LATEST = Comparator.comparing(
                    RunOnceRecord::isCompleted)
            .thenComparing(RunOnceRecord::startedAt, Comparator.reverseOrder())
            .thenComparing(RunOnceRecord::id);

    /** @param declared whether this node's code has the id */
    @StableJson
    record RunOnce(
            String id,
            String state,
            String startedAt,
            @Nullable String completedAt,
            @Nullable Node node,
            boolean declared,
            @Nullable String error) {}

    private final RunOnceRecords records;
    private final Nodes nodes;
    private final Clock clock;
    private final CachedScan<List<RunOnceRecord>> all;

    RunOncePages(RunOnceRecords records, Nodes nodes, Clock clock) {
        this.records = records;
        this.nodes = nodes;
        this.clock = clock;
        this.all = new CachedScan<>(
                () -> Stream.concat(records.unfinished().stream(), records.completed().stream())
                        .toList(),
                List::size);
    }

    int count() {
        return all.get().size();
    }

    Page<RunOnce> read(Query query) {
        Predicate<String> filter = query.filter();
        return Page.of(all.get().stream().filter(work -> filter.test(work.id())), UNFINISHED_THEN_LATEST, query)
                .map(work -> new RunOnce(
                        work.id(),
                        work.state().name(),
                        work.startedAt().toString(),
                        work.isCompleted() ? Texts.time(work.endedAt()) : null,
                        node(work),
                        records.isDeclared(work.id()),
                        work.error()));
    }

    /** Work that has only just begun is a normal part of a deployment. */
    Stream<Problem> problems() {
        Instant recent = clock.instant().minus(LONG_UNFINISHED);
        return all.get().stream()
                .filter(work -> work.state() == RunOnceRecord.State.FAILED
                        || (!work.isCompleted() && work.startedAt().isBefore(recent)))
                .map(work -> problem(work).onRunOnce(work.id()).onNode(node(work)));
    }

    private static Problem problem(RunOnceRecord work) {
        boolean failed = work.state() == RunOnceRecord.State.FAILED;
        return Problem.of(
                Kind.RUN_ONCE_UNFINISHED,
                failed ? Severity.ERROR : Severity.WARNING,
                failed ? "its last attempt failed. Error: " + work.error() : "it has not completed yet",
                work.startedAt());
    }

    private @Nullable Node node(RunOnceRecord work) {
        return work.state() == RunOnceRecord.State.PENDING ? null : nodes.of(work.pid(), work.host());
    }
}
