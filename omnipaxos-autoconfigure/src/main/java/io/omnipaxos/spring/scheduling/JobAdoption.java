package io.omnipaxos.spring.scheduling;

import io.omnipaxos.service.job.JobCommand;
import io.omnipaxos.service.job.JobCommand.Declared;
import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.service.job.ScheduleRecord;
import io.omnipaxos.spring.scheduling.JobWriter.Result;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Decides when this node's leadership takes over the record of a job, and declares its schedules. While a deployment changes the
 * job's {@code name}, two leaderships want it. Guarded by the job.
 *
 * <ul>
 *   <li>Only a token above all tokens in the record adopts the job.
 *   <li>Nothing is adopted or started while a run of another live token has not reported its result, or while the
 *       job waits for {@link UnfinishedRuns}.
 *   <li>A leadership with a lower token gets a higher one when the job's token has ended. From a live token it takes only a job
 *       that is late, and only once, so the two cannot keep taking it from each other.
 * </ul>
 */
final class JobAdoption {

    /** How often a leader confirms that the job still exists. */
    static final long CONFIRM_MILLIS = Duration.ofDays(1).toMillis();

    /** For how long the job is left to the next holder of the leadership whose token has ended. */
    private static final long ORPHANED_MILLIS = 1000;

    /** For how long a live token must leave a due run unstarted before this leadership takes the job. */
    private static final long NEGLECTED_MILLIS = 5000;

    private static final int MAX_PADDING = 1000;

    private final JobOptions options;
    private final JobEnvironment environment;
    private final LiveTokens liveTokens;
    private final JobLeadership tenure;
    private final JobWriter writer;
    private final JobJournal journal;
    private final JobRuns runs;
    private final UnfinishedRuns unfinished;
    private final JobPlanner planner;
    private final List<JobTimer> timers;
    private boolean timersChanged;

    /** The token of the last adoption that was written, unless it was refused. */
    private long ownToken;

    /** Whether all runs of other tokens were seen to be over since that adoption. */
    private boolean exclusive;

    private long unservedSince = Schedule.NEVER;
    private long unservedToken;
    private boolean tookFromLiveToken;

    /** The token that the last renewal had to exceed. */
    private long renewedFor;

    private CompletableFuture<?> padding = CompletableFuture.completedFuture(null);
    private long paddedToken;

    JobAdoption(
            JobOptions options,
            JobEnvironment environment,
            LiveTokens liveTokens,
            JobLeadership tenure,
            JobWriter writer,
            JobJournal journal,
            JobRuns runs,
            UnfinishedRuns unfinished,
            JobPlanner planner,
            List<JobTimer> timers) {
        this.options = options;
        this.environment = environment;
        this.liveTokens = liveTokens;
        this.tenure = tenure;
        this.writer = writer;
        this.journal = journal;
        this.runs = runs;
        this.unfinished = unfinished;
        this.planner = planner;
        this.timers = timers;
    }

    void timersChanged() {
        timersChanged = true;
    }

    /** A record without runs shows followers that the leader has the job, and the cluster's leader the token of a name. */
    boolean needsRecord(JobRecord record) {
        if (options.scope().isKey()) {
            return options.scope().mayServe(record);
        }
        return (environment.adoptsAllJobs() && !timers.isEmpty())
                || !record.isEmpty()
                || !options.leadership().isEmpty()
                || timers.stream().anyMatch(planner::isRecorded);
    }

    /** Whether this leadership has adopted the job, and may start runs and move cursors. */
    boolean owns(JobRecord record) {
        if (!isAdopted(record)) {
            return false;
        }
        // The former leadership may have claimed a run just before the adoption.
        exclusive = exclusive || !isRunningElsewhere(record);
        boolean owns = exclusive && !unfinished.holdBack(record);
        if (!owns) {
            tenure.beginGap();
        }
        return owns;
    }

    /** Such a run need not wait for the adoption to be committed. */
    boolean allowsUnrecordedRun(JobRecord record) {
        return isAdopted(record) ? owns(record) : !mustWait(record);
    }

    /** Returns whether a command was written. */
    boolean adopt(JobRecord record) {
        boolean isCurrent = isAdopted(record)
                && !timersChanged
                && !planner.former().hasSettled(record)
                && (!options.scope().expires() || Math.abs(tenure.now() - record.lastSeen()) < CONFIRM_MILLIS);
        if (isCurrent || !planner.hasJob() || !tenure.isAdmitting()) {
            return false;
        }
        if (!isAdopted(record) && mustWait(record)) {
            tenure.beginGap();
            if (needsHigherToken(record) && isUnserved(record)) {
                renew(highestToken(record));
            }
            return false;
        }
        long token = tenure.token();
        List<Declared> schedules = planner.declare(record);
        timersChanged = false;
        exclusive = false;
        ownToken = token;
        writer.write(
                new JobCommand.Adopt(
                        writer.nextTurn(token), record.turn(), tenure.now(), options.rerunInterrupted(), schedules),
                result -> {
                    if (result == Result.ACCEPTED) {
                        tenure.adopted();
                        journal.adopted(record, token);
                    } else {
                        timersChanged = true;
                        ownToken = result == Result.REFUSED ? 0 : ownToken;
                    }
                });
        return true;
    }

    private boolean mustWait(JobRecord record) {
        return needsHigherToken(record) || isRunningElsewhere(record) || unfinished.holdBack(record);
    }

    /** A name and the cluster's leader can have the same number, so the record's turn must also be one of this node. */
    private boolean isAdopted(JobRecord record) {
        return ownToken == tenure.token() && record.turn().token() == ownToken && writer.hasIssued(record.turn());
    }

    private boolean needsHigherToken(JobRecord record) {
        long highest = highestToken(record);
        boolean isOwn = record.turn().token() == highest ? isAdopted(record) : highest == ownToken;
        return highest > tenure.token() || (highest == tenure.token() && !isOwn);
    }

    /** Release 0.3.0 also adopts with a lower token. */
    private static long highestToken(JobRecord record) {
        return record.runs().stream()
                .mapToLong(run -> run.id().token())
                .reduce(record.turn().token(), Math::max);
    }

    private boolean isRunningElsewhere(JobRecord record) {
        return record.runs().stream()
                .filter(run -> run.id().token() != tenure.token() || run.claim().node() != tenure.pid())
                .filter(UnfinishedRuns::isUnreported)
                .anyMatch(run -> liveTokens.isLive(
                        run.id().token(), holder -> holder == run.claim().node(), tenure.now()));
    }

    /** Whether to take the job from a higher token now. Unless a run is due, that waits until it disturbs no other work. */
    private boolean isUnserved(JobRecord record) {
        long token = record.turn().token();
        boolean isLive = token != tenure.token() && liveTokens.isLive(token, holder -> true, tenure.now());
        boolean isWaiting =
                !isLive || (!tookFromLiveToken && isDue(record) && runs.isIdle() && !isRunningElsewhere(record));
        unservedSince = isWaiting && token == unservedToken ? Math.min(unservedSince, tenure.now()) : Schedule.NEVER;
        unservedToken = token;
        if (tenure.now() - unservedSince < (isLive ? NEGLECTED_MILLIS : ORPHANED_MILLIS)) {
            return false;
        }
        tookFromLiveToken |= isLive;
        return isDue(record) || tenure.isIdle() || timers.stream().anyMatch(timer -> scheduleOf(timer, record) == null);
    }

    private boolean isDue(JobRecord record) {
        boolean requested = record.runRequested() || !record.requestedReruns().isEmpty();
        if (requested || record.paused()) {
            return requested;
        }
        return record.pendingRerun() != null
                || timers.stream().anyMatch(timer -> {
                    ScheduleRecord schedule = scheduleOf(timer, record);
                    return schedule != null && timer.schedule().nextTime(schedule) <= tenure.now();
                });
    }

    private static @Nullable ScheduleRecord scheduleOf(JobTimer timer, JobRecord record) {
        return record.schedule(timer.schedule().key());
    }

    private void renew(long above) {
        if (renewedFor == above && paddedToken != tenure.token()) {
            paddedToken = tenure.token();
            padding = pad(above - tenure.token());
        }
        if (padding.isDone()) {
            options.log()
                    .info(
                            "The job {} has run with token {} of another leadership. Its present leadership ends token {} and continues with a"
                                    + " higher one",
                            options.name(),
                            above,
                            tenure.token());
            renewedFor = above;
            tenure.retire(tenure.token());
        }
    }

    /**
     * The cluster's token is an index of the log. If one entry assigns many names, their tokens run ahead of the log, and each renewal
     * would gain only one. Refused commands fill that distance.
     */
    private CompletableFuture<?> pad(long entries) {
        return CompletableFuture.allOf(LongStream.range(0, Math.min(entries, MAX_PADDING))
                .mapToObj(entry -> environment.append(options.name(), new JobCommand.Remove(-1)))
                .toArray(CompletableFuture<?>[]::new));
    }
}
