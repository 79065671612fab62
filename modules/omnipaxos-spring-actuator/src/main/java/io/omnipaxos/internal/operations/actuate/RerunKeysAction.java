package io.omnipaxos.internal.operations.actuate;

import io.omnipaxos.spring.actuate.ActionDescription;
import io.omnipaxos.spring.scheduling.KeyReruns;
import io.omnipaxos.spring.scheduling.ScheduledJobs;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** An operator's request to rerun the failed and missed keys of a job, which any node accepts. */
final class RerunKeysAction {

    static final String ACTION = "rerun-keys";

    /** Many keys take longer than any request should wait. */
    private static final long PATIENCE_SECONDS = 3;

    private RerunKeysAction() {}

    /**
     * @param id of the cause, or null for all
     * @param hasOtherTarget whether the request has a key or a time, with which the operator expects fewer reruns
     */
    static CompletableFuture<ActionDescription> begin(
            @Nullable ScheduledJobs jobs, @Nullable String job, @Nullable String id, boolean hasOtherTarget)
            throws ActionRefusedException {
        if (job == null || job.isBlank() || hasOtherTarget) {
            throw new ActionRefusedException(
                    400,
                    "write the keyed job and optionally the id of a cause, as in {\"action\":\"rerun-keys\",\"job\":\"export\"};"
                            + " rerun-job reruns one key or time");
        }
        ScheduledJobs recorded = JobActions.require(jobs);
        String name = job.strip();
        return JobActions.explained(id == null ? recorded.rerunKeys(name) : recorded.rerunKeys(name, id))
                .thenApply(reruns -> describe(name, id, reruns))
                .completeOnTimeout(
                        ActionDescription.continues(
                                ACTION,
                                "this node is requesting the reruns of " + name
                                        + ", and logs their number when it is done"),
                        PATIENCE_SECONDS,
                        TimeUnit.SECONDS);
    }

    private static ActionDescription describe(String job, @Nullable String id, KeyReruns reruns) {
        int failed = reruns.requested() + reruns.leftOut();
        if (failed == 0 && id != null) {
            throw new CompletionException(new ActionRefusedException(
                    404,
                    "no key of " + job + " has the cause '" + ActionParameters.shortened(id)
                            + "'; GET /causes?job= below this endpoint lists them"));
        }
        String leftOut = reruns.leftOut() == 0
                ? ""
                : "; the others are paused, have a run that is in progress, requested or due, or have succeeded for a later time";
        return ActionDescription.done(
                ACTION,
                "a rerun is requested for " + reruns.requested() + " of " + failed + " failed or missed keys of " + job
                        + leftOut);
    }
}
