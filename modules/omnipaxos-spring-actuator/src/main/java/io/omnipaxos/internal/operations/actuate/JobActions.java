package io.omnipaxos.internal.operations.actuate;

import io.omnipaxos.internal.operations.overview.JobHolders;
import io.omnipaxos.internal.support.keys.KeyNames;
import io.omnipaxos.leadership.Leaderships;
import io.omnipaxos.spring.actuate.ActionDescription;
import io.omnipaxos.spring.scheduling.JobProblem;
import io.omnipaxos.spring.scheduling.JobStatus;
import io.omnipaxos.spring.scheduling.ScheduledJobs;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.springframework.util.StringUtils;

/** The endpoint's actions on scheduled jobs, which any node accepts. */
final class JobActions {

    private static final String RERUN = "rerun-job";
    private static final String CANCEL = "cancel-job";
    private static final String RERUN_ALL = "rerun-unfinished";
    private static final String DISMISS = "dismiss-unfinished";
    private static final String RUN = "run-job";
    private static final String RUN_AGAIN = "run-job-again";
    private static final String PAUSE_ALL = "pause-all-jobs";
    private static final String RESUME_ALL = "resume-all-jobs";
    private static final Set<String> ACTIONS =
            Set.of(RUN, RUN_AGAIN, "pause-job", "resume-job", RERUN, CANCEL, RERUN_ALL, DISMISS, PAUSE_ALL, RESUME_ALL);
    private static final Set<String> WITH_TIME = Set.of(RUN, RUN_AGAIN, RERUN, CANCEL, DISMISS);
    private static final int MAX_LISTED = 20;

    private JobActions() {}

    /** A job in another action is a mistake too: the operator expects that only this job is affected. */
    static boolean concerns(@Nullable String action, @Nullable String job) {
        return job != null || (action != null && ACTIONS.contains(action));
    }

    static CompletableFuture<ActionDescription> begin(
            @Nullable ScheduledJobs jobs,
            @Nullable Leaderships leaderships,
            @Nullable String action,
            @Nullable String job,
            @Nullable String key,
            @Nullable String time,
            @Nullable String asOf)
            throws ActionRefusedException {
        if (time != null && (action == null || !WITH_TIME.contains(action))) {
            throw new ActionRefusedException(
                    400,
                    "time applies only to run-job, run-job-again, rerun-job, cancel-job and dismiss-unfinished, as in"
                            + " {\"action\":\"rerun-job\",\"job\":\"billing.close\",\"time\":\"2027-03-01T01:00:00Z\"}");
        }
        if (asOf != null
                && (!DISMISS.equals(action) || time != null || !asOf.strip().matches("\\d{1,18}"))) {
            throw new ActionRefusedException(
                    400,
                    "asOf applies only to dismiss-unfinished without a time, and is the number from GET /unfinished");
        }
        if (action != null && (PAUSE_ALL.equals(action) || RESUME_ALL.equals(action))) {
            if (job != null || key != null) {
                throw new ActionRefusedException(
                        400, action + " takes no job or key; use pause-job or resume-job for one");
            }
            return PAUSE_ALL.equals(action)
                    ? done(require(jobs).pauseAll(), action, "all jobs are paused; current runs continue")
                    : done(require(jobs).resumeAll(), action, "all jobs follow their schedules again");
        }
        if (action == null || !ACTIONS.contains(action) || job == null || job.isBlank()) {
            throw new ActionRefusedException(
                    400,
                    "write run-job, pause-job, resume-job, rerun-job, cancel-job, rerun-unfinished or dismiss-unfinished"
                            + " and the job's name, as in"
                            + " {\"action\":\"pause-job\",\"job\":\"billing.close\"}");
        }
        return begin(
                require(jobs),
                leaderships,
                action,
                job,
                key,
                time,
                asOf == null ? Long.MAX_VALUE : Long.parseLong(asOf.strip()));
    }

    static ScheduledJobs require(@Nullable ScheduledJobs jobs) throws ActionRefusedException {
        if (jobs == null) {
            throw new ActionRefusedException(
                    409, "this node keeps no run records: omnipaxos.scheduling.record-runs is false");
        }
        return jobs;
    }

    private static CompletableFuture<ActionDescription> begin(
            ScheduledJobs jobs,
            @Nullable Leaderships leaderships,
            String action,
            String job,
            @Nullable String key,
            @Nullable String time,
            long asOf)
            throws ActionRefusedException {
        JobStatus status = find(jobs, job, key);
        String name = status.name();
        boolean allKeys = !KeyNames.isKey(name) && jobs.keySummary(name).isPresent();
        if (allKeys && (action.equals(RERUN) || action.equals(CANCEL) || action.equals(RUN_AGAIN) || time != null)) {
            throw new ActionRefusedException(
                    400,
                    name + " is a keyed job, so add the key, as in {\"action\":\"" + action + "\",\"job\":\"" + name
                            + "\",\"key\":\"tenant-1\"}"
                            + (action.equals(RERUN) ? "; rerun-keys reruns all failed and missed keys" : ""));
        }
        if (action.equals(RERUN)) {
            Instant scheduled = JobTime.parse(time);
            return done(
                    explained(jobs.rerun(name, scheduled)),
                    action,
                    name + " reruns " + scheduled + " on its leader as soon as it is idle");
        }
        if (action.equals(RUN_AGAIN) || (action.equals(RUN) && time != null)) {
            Instant scheduled = JobTime.parse(time);
            requireRunnable(status, jobs, leaderships);
            return done(
                    explained(action.equals(RUN) ? jobs.requestRun(name, scheduled) : jobs.runAgain(name, scheduled)),
                    action,
                    name + " runs " + scheduled + " on its leader as soon as it is idle");
        }
        if (action.equals(CANCEL)) {
            return done(
                    explained(time == null ? jobs.cancel(name) : jobs.cancel(name, JobTime.parse(time))),
                    action,
                    "the run of " + name + " is asked to stop, and is not retried; GET shows its outcome");
        }
        return switch (action) {
            case RERUN_ALL -> {
                requireRunnable(status, jobs, leaderships);
                long count = jobs.unfinished(name, 0, 0).count();
                yield explained(jobs.rerunUnfinished(name))
                        .thenApply(requested -> ActionDescription.done(
                                action,
                                "a rerun is requested for " + requested + " of " + count + " unfinished times of "
                                        + name
                                        + (requested < count
                                                ? "; the others are being rerun, belong to a key that is paused, removed or has no node, or exceed 100 requests"
                                                : "")));
            }
            case DISMISS ->
                done(
                        explained(
                                time == null
                                        ? jobs.dismissUnfinished(name, asOf)
                                        : jobs.dismiss(name, JobTime.parse(time))),
                        action,
                        time == null
                                ? "the unfinished times of " + name + " are dismissed"
                                : "this time of " + name + " is dismissed");
            case "pause-job" -> done(jobs.pause(name), action, name + " is paused; a current run continues");
            case "resume-job" ->
                done(
                        jobs.resume(name),
                        action,
                        name + " follows its schedule again"
                                + (KeyNames.isKey(name)
                                                && jobs.record(KeyNames.jobOf(name))
                                                        .paused()
                                        ? " once its job is resumed too"
                                        : ""));
            default -> {
                if (allKeys) {
                    yield done(jobs.requestRun(name), action, "all nodes list the keys of " + name + " now");
                }
                requireRunnable(status, jobs, leaderships);
                String unfinished = jobs.unfinished(name, 0, 0).count() == 0
                        ? ""
                        : "; this extra run completes no unfinished time, which needs rerun-job or rerun-unfinished";
                yield done(
                        explained(jobs.requestRun(name)),
                        action,
                        name + " starts on its leader as soon as it is idle" + unfinished);
            }
        };
    }

    /** Whitespace is part of a key. An empty key is refused, because it would otherwise affect all keys. */
    private static JobStatus find(ScheduledJobs jobs, String job, @Nullable String key) throws ActionRefusedException {
        if (job.contains("/") || "".equals(key)) {
            throw new ActionRefusedException(
                    400,
                    "write the job's name and its key separately, as in {\"job\":\"export\",\"key\":\"tenant-1\"}");
        }
        JobStatus status = jobs.find(job.strip()).orElseThrow(() -> unknown(jobs, job));
        if (key == null) {
            return status;
        }
        return jobs.find(KeyNames.jobName(status.name(), key))
                .orElseThrow(() -> new ActionRefusedException(
                        404,
                        "the job " + status.name() + " has no key '" + ActionParameters.shortened(key)
                                + "'; keys are case-sensitive, and GET /keys?job= below this endpoint lists them"));
    }

    /** A request that no node serves would start a run at some later deployment. */
    private static void requireRunnable(JobStatus job, ScheduledJobs jobs, @Nullable Leaderships leaderships)
            throws ActionRefusedException {
        JobProblem problem = job.problem();
        if (problem != null && problem.reason() == JobProblem.Reason.INVALID_KEY) {
            throw new ActionRefusedException(409, problem.message());
        }
        if (!job.declared() && (leaderships == null || !JobHolders.runsElsewhere(job, jobs, leaderships))) {
            throw new ActionRefusedException(
                    409, "this node's code has no job " + job.name() + "; send the request to a node that has it");
        }
    }

    private static CompletableFuture<ActionDescription> done(
            CompletableFuture<Void> committed, String action, String message) {
        return committed.thenApply(_ -> ActionDescription.done(action, message));
    }

    /** Only the current record shows whether a rerun or a cancellation is possible, so their refusals arrive with the result. */
    static <T> CompletableFuture<T> explained(CompletableFuture<T> request) {
        return request.exceptionally(failure -> {
            Throwable cause =
                    failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
            int status = cause instanceof IllegalArgumentException ? 404 : 409;
            throw new CompletionException(
                    cause.getClass() == IllegalArgumentException.class
                                    || cause.getClass() == IllegalStateException.class
                            ? new ActionRefusedException(
                                    status, StringUtils.uncapitalize(String.valueOf(cause.getMessage())))
                            : cause);
        });
    }

    private static ActionRefusedException unknown(ScheduledJobs jobs, String job) {
        List<String> names = jobs.all().stream().map(JobStatus::name).toList();
        String known = names.size() > MAX_LISTED ? "GET lists all " + names.size() : "the jobs are " + names;
        return new ActionRefusedException(404, "there is no job '" + ActionParameters.shortened(job) + "'; " + known);
    }
}
