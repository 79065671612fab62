package io.omnipaxos.internal.jobs.runtime;

import io.omnipaxos.internal.service.job.JobCommand;
import io.omnipaxos.internal.service.job.JobService;
import io.omnipaxos.internal.service.job.OpenTimes;
import io.omnipaxos.internal.support.keys.KeyNames;
import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.service.job.PassedTimes;
import io.omnipaxos.service.job.RunRecord;
import io.omnipaxos.service.job.RunRecord.Outcome;
import io.omnipaxos.service.job.Turn;
import io.omnipaxos.spring.scheduling.JobFailedEvent;
import io.omnipaxos.spring.scheduling.JobInterruptedEvent;
import io.omnipaxos.spring.scheduling.JobMissedEvent;
import io.omnipaxos.spring.scheduling.JobSucceededEvent;
import io.omnipaxos.spring.scheduling.JobTimedOutEvent;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Derives events from the commands that this node writes. The log accepts each change from one node only, so the cluster has one
 * event for it. Thread-safe.
 */
public final class JobEvents {

    private final JobService records;
    private final Map<String, Unconfirmed> unconfirmed = new ConcurrentHashMap<>();
    private final Map<String, Result> lastResults = new ConcurrentHashMap<>();
    private volatile Consumer<Object> target = event -> {};

    /** The events of a command whose outcome is unknown. Unlike the result of a run, it is not written again if it was applied. */
    private record Unconfirmed(Turn turn, List<Object> events) {}

    private record Result(Turn run, long startedAt, Outcome outcome) {}

    public JobEvents(JobService records) {
        this.records = records;
    }

    /**
     * Sets where the events go.
     *
     * @param target must not block
     */
    public void sendTo(Consumer<Object> target) {
        this.target = target;
    }

    /** Publishes the events of a command that was based on the given record. */
    public void accepted(String job, JobCommand command, JobRecord before) {
        if (!(command instanceof JobCommand.Finish finish)
                || isNews(job, new Result(finish.run(), 0, finish.outcome()))) {
            eventsOf(job, command, before).forEach(target);
        }
    }

    void outcomeUnknown(String job, JobCommand command, JobRecord before) {
        Turn turn = command instanceof JobCommand.Adopt adopt
                ? adopt.turn()
                : command instanceof JobCommand.Advance advance ? advance.turn() : null;
        List<Object> events = eventsOf(job, command, before);
        if (turn != null && !events.isEmpty()) {
            unconfirmed.put(job, new Unconfirmed(turn, events));
        }
    }

    /** Publishes the events of the unconfirmed commands that the records have applied since. */
    void confirm() {
        unconfirmed.keySet().forEach(this::confirm);
    }

    void confirm(String job) {
        Unconfirmed command = unconfirmed.get(job);
        if (command != null && records.record(job).turn().equals(command.turn()) && unconfirmed.remove(job, command)) {
            command.events().forEach(target);
        }
    }

    /** Forgets a key that this node no longer has. */
    public void forget(String job) {
        confirm(job);
        unconfirmed.remove(job);
        lastResults.remove(job);
    }

    public void unrecordedRunEnded(String job, RunRecord run) {
        if (isNews(job, new Result(run.id(), run.claim().startedAt(), run.outcome()))) {
            eventsOf(job, run).forEach(target);
        }
    }

    /** A run reports its result again after each call that a scheduler makes late. The pool of a keyed job makes none. */
    private boolean isNews(String job, Result result) {
        return KeyNames.isKey(job) || !result.equals(lastResults.put(job, result));
    }

    private List<Object> eventsOf(String job, JobCommand command, JobRecord before) {
        if (command instanceof JobCommand.Adopt adopt) {
            return before.runs().stream()
                    .filter(run ->
                            run.isRunning() && run.id().token() != adopt.turn().token())
                    .map(run -> run.ended(Outcome.INTERRUPTED, -1, null, adopt.rerunInterrupted()))
                    .flatMap(run -> eventsOf(job, run).stream())
                    .toList();
        } else if (command instanceof JobCommand.Finish finish && !isReportedBySuccessor(job, finish)) {
            return before.runs().stream()
                    .filter(run -> run.id().equals(finish.run()))
                    .map(run -> run.ended(
                            finish.outcome(), finish.durationMillis(), finish.error(), finish.rerunInterrupted()))
                    .flatMap(run -> eventsOf(job, run).stream())
                    .toList();
        }
        PassedTimes passed = command instanceof JobCommand.Advance advance ? advance.passed() : null;
        return passed == null || !passed.reason().isMissed()
                ? List.of()
                : List.of(new JobMissedEvent(
                        job,
                        Instant.ofEpochMilli(passed.first()),
                        Instant.ofEpochMilli(passed.last()),
                        passed.count(),
                        passed.reason()));
    }

    private boolean isReportedBySuccessor(String job, JobCommand.Finish finish) {
        return finish.outcome() == Outcome.INTERRUPTED
                && records.record(job).turn().token() != finish.run().token();
    }

    private List<Object> eventsOf(String job, RunRecord run) {
        Instant time = Instant.ofEpochMilli(run.claim().scheduledAt());
        boolean isRetried = records.openTimes(job).isRetried(run.claim().scheduledAt());
        if (isRetried && (run.outcome() == Outcome.FAILED || run.outcome() == Outcome.TIMED_OUT)) {
            return List.of();
        }
        return switch (run.outcome()) {
            case SUCCEEDED ->
                List.of(new JobSucceededEvent(
                        job,
                        OpenTimes.scheduledTime(run.claim()),
                        Instant.ofEpochMilli(run.claim().startedAt()),
                        Duration.ofMillis(run.durationMillis()),
                        run.claim().attempt()));
            case FAILED -> {
                RunError error = RunError.parse(Objects.requireNonNullElse(run.error(), ""));
                yield List.of(new JobFailedEvent(job, time, error.description(), error.frames(), error.traceId()));
            }
            case TIMED_OUT -> List.of(new JobTimedOutEvent(job, time, Duration.ofMillis(run.durationMillis())));
            case INTERRUPTED ->
                List.of(new JobInterruptedEvent(job, time, run.claim().node(), run.rerunPending() || isRetried));
            case RUNNING, CANCELLED, SKIPPED -> List.of();
        };
    }
}
