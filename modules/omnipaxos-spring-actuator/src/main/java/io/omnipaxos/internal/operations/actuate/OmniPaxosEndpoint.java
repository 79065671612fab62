package io.omnipaxos.internal.operations.actuate;

import io.omnipaxos.internal.coordination.Coordinator;
import io.omnipaxos.internal.operations.overview.Overview;
import io.omnipaxos.internal.operations.overview.Reply;
import io.omnipaxos.internal.protocol.directory.NodeDirectory;
import io.omnipaxos.internal.spring.node.AdvertisedUrls;
import io.omnipaxos.internal.spring.node.PeerUrls;
import io.omnipaxos.internal.spring.once.RunOnceRecords;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.node.NodeStatus;
import io.omnipaxos.spring.actuate.ActionDescription;
import io.omnipaxos.spring.node.ClusterReconfiguration;
import io.omnipaxos.spring.node.Standby;
import io.omnipaxos.spring.scheduling.JobStatus;
import io.omnipaxos.spring.scheduling.ScheduledJobs;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;

/**
 * Shows the node as it sees itself and its peers; where access is unrestricted, also changes who leads and who the
 * members are.
 */
@Endpoint(id = "omnipaxos", defaultAccess = Access.READ_ONLY)
public final class OmniPaxosEndpoint {

    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private final Supplier<Optional<NodeStatus>> status;
    private final PeerUrls peers;
    private final AdvertisedUrls urls;
    private final NodeActions actions;
    private final @Nullable ScheduledJobs jobs;
    private final @Nullable Coordinator coordinator;
    private volatile @Nullable Overview overview;
    private volatile @Nullable RunOnceRecords runOnce;
    private volatile @Nullable Standby standby;
    private volatile NodeDirectory directory = NodeDirectory.NONE;

    /** Creates an endpoint that also shows and operates scheduled jobs, names and locks. */
    public OmniPaxosEndpoint(
            Supplier<Optional<NodeStatus>> status,
            PeerUrls peers,
            AdvertisedUrls urls,
            Leadership leadership,
            ClusterReconfiguration reconfiguration,
            Supplier<CompletableFuture<Long>> snapshots,
            @Nullable ScheduledJobs jobs,
            @Nullable Coordinator coordinator) {
        this.jobs = jobs;
        this.coordinator = coordinator;
        this.status = status;
        this.peers = peers;
        this.urls = urls;
        this.actions = new NodeActions(status, leadership, reconfiguration, snapshots, urls, PATIENCE);
    }

    /** Also reaches an endpoint that the application has defined itself. */
    @Autowired(required = false)
    void connect(
            Overview omniPaxosOverview,
            RunOnceRecords omniPaxosRunOnceRecords,
            NodeDirectory omniPaxosNodeDirectory,
            Standby omniPaxosStandby) {
        this.standby = omniPaxosStandby;
        actions.watchStandby(omniPaxosStandby::nodes);
        this.directory = omniPaxosNodeDirectory;
        this.runOnce = omniPaxosRunOnceRecords;
        this.overview = omniPaxosOverview;
    }

    /** The node as it is now, null before its first start. */
    @ReadOperation
    public @Nullable NodeDescription describe() {
        return status.get()
                .map(present -> NodeDescription.of(present, peers, urls, jobs, coordinator))
                .orElse(null);
    }

    /**
     * One job with its history, null if there is no such job.
     *
     * @param section must be "jobs"
     */
    @ReadOperation
    public @Nullable JobDescription describeJob(@Selector String section, @Selector String job) {
        JobStatus found =
                jobs == null || !section.equals("jobs") ? null : jobs.find(job).orElse(null);
        return jobs == null || found == null ? null : JobDescription.withHistory(found, jobs);
    }

    /**
     * Reads one section, in pages if it is a list. All parameters are text, so that an invalid one gets a message.
     *
     * @param section overview, jobs, job, keys, causes, unfinished, names, locks or run-once
     * @param job the job of the sections job, keys, causes and unfinished; the last one has all jobs without it
     * @param key the key of the sections job and unfinished
     * @param filter text that the name or key must contain, ignoring case
     * @param state the state that a job or key must have
     * @param sort the order of the list
     * @param prefix the text with which the keys of locks begin
     * @param after the value of {@code next} in the previous page of locks
     * @param offset the number of items to leave out
     * @param limit the size of the page
     */
    @ReadOperation
    public WebEndpointResponse<Object> describeSection(
            @Selector String section,
            @Nullable String job,
            @Nullable String key,
            @Nullable String filter,
            @Nullable String state,
            @Nullable String sort,
            @Nullable String prefix,
            @Nullable String after,
            @Nullable String offset,
            @Nullable String limit) {
        // This operation matches every GET of one path segment, including that of the backup, which needs POST.
        if (section.equals("backup")) {
            return new WebEndpointResponse<>(HttpURLConnection.HTTP_BAD_METHOD);
        }
        Overview source = overview;
        if (source == null) {
            return new WebEndpointResponse<>(WebEndpointResponse.STATUS_NOT_FOUND);
        }
        Map<String, String> query = new HashMap<>();
        query.put("job", Objects.toString(job, ""));
        query.put("key", Objects.toString(key, ""));
        query.put("filter", Objects.toString(filter, ""));
        query.put("state", Objects.toString(state, ""));
        query.put("sort", Objects.toString(sort, ""));
        query.put("prefix", Objects.toString(prefix, ""));
        query.put("after", Objects.toString(after, ""));
        query.put("offset", Objects.toString(offset, ""));
        query.put("limit", Objects.toString(limit, ""));
        Reply reply = source.read(section, query);
        return new WebEndpointResponse<>(reply.body(), reply.status());
    }

    /**
     * Does what is asked for. All parameters are text, so that whatever is wrong with one is answered in words.
     *
     * @param action resign, transfer, reconfigure, snapshot, run-job, run-job-again, pause-job, resume-job, pause-all-jobs, resume-all-jobs,
     *     rerun-job, rerun-keys, cancel-job, rerun-unfinished, dismiss-unfinished, standby, resume-node,
     *     release-lock or forget-run-once
     * @param to the node that is to lead
     * @param nodes the pids of all next members, separated by commas
     * @param urls the base URLs of nodes that are not known yet, as in {@code 4=http://10.0.0.4:8080}
     * @param readQuorumSize of the next configuration, the majority if it is left out
     * @param writeQuorumSize of the next configuration, the majority if it is left out
     * @param configurationId of the configuration that is to be changed; whichever is in force if it is left out
     * @param job the scheduled job to operate
     * @param name the named leadership to resign or transfer; the cluster's leadership if it is left out
     * @param key the key of a keyed job, or the lock to release
     * @param token the token that this lock must have; any if it is left out
     * @param time the scheduled time to run, rerun or dismiss, or the latest start of the runs to cancel, in ISO 8601 with an offset
     * @param id the id of run-once work to forget, or of the cause whose keys to rerun
     * @param from the node that must lead for a resignation or a transfer; any if it is left out
     * @param node the pid or name of the node to put on standby or resume; this one if it is left out
     * @param asOf the state of the list whose unfinished times to dismiss; the current one if it is left out
     */
    @WriteOperation
    public WebEndpointResponse<ActionDescription> act(
            @Nullable String action,
            @Nullable String to,
            @Nullable String nodes,
            @Nullable String urls,
            @Nullable String readQuorumSize,
            @Nullable String writeQuorumSize,
            @Nullable String configurationId,
            @Nullable String job,
            @Nullable String name,
            @Nullable String key,
            @Nullable String token,
            @Nullable String time,
            @Nullable String id,
            @Nullable String from,
            @Nullable String node,
            @Nullable String asOf) {
        if (StandbyAction.concerns(action, node)) {
            boolean hasOtherTarget =
                    Stream.of(to, nodes, job, name, key, id, from).anyMatch(Objects::nonNull);
            return actions.actOnStandby(action, node, hasOtherTarget, standby, directory);
        }
        if (from != null && !NodeActions.isHandover(action)) {
            return NodeActions.refused(
                    action, new ActionRefusedException(400, "from applies only to resign and transfer"));
        }
        if (RerunKeysAction.ACTION.equals(action)) {
            return actions.rerunKeys(jobs, job, id, key != null || time != null);
        }
        if (RunOnceAction.concerns(action, id)) {
            return actions.actOnRunOnce(action, id, runOnce);
        }
        // Each path refuses the fields of the other, because key belongs to both.
        boolean hasJobFields = time != null || asOf != null || JobActions.concerns(action, job);
        if (hasJobFields && (token == null || LockAction.isRelease(action))) {
            return actions.actOnJob(action, job, key, time, asOf, jobs, coordinator);
        }
        if (LockAction.concerns(action, key, token)) {
            return actions.actOnLock(action, key, token, coordinator, directory);
        }
        ActionParameters parameters =
                new ActionParameters(from, to, nodes, urls, readQuorumSize, writeQuorumSize, configurationId);
        return name == null
                ? actions.act(action, parameters)
                : actions.actOnName(action, parameters, name, coordinator == null ? null : coordinator.leaderships());
    }
}
