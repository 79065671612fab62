package io.omnipaxos.internal.operations.actuate;

import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.internal.coordination.Coordinator;
import io.omnipaxos.internal.leadership.tenure.LeadershipView;
import io.omnipaxos.internal.operations.actuate.NodeDescription.ConfigurationDescription;
import io.omnipaxos.internal.operations.actuate.NodeDescription.LeaderDescription;
import io.omnipaxos.internal.protocol.directory.NodeDirectory;
import io.omnipaxos.internal.spring.node.AdvertisedUrls;
import io.omnipaxos.internal.spring.once.RunOnceRecords;
import io.omnipaxos.leadership.Leader;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.Leaderships;
import io.omnipaxos.node.AppendException;
import io.omnipaxos.node.NodeStatus;
import io.omnipaxos.node.ReconfigurationException;
import io.omnipaxos.node.SnapshotException;
import io.omnipaxos.spring.actuate.ActionDescription;
import io.omnipaxos.spring.node.ClusterReconfiguration;
import io.omnipaxos.spring.node.Standby;
import io.omnipaxos.spring.scheduling.ScheduledJobs;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;

/** What an operator may ask of a node. Whatever happens is told in words, with a status that fits. */
final class NodeActions {

    private static final Logger LOG = LoggerFactory.getLogger(NodeActions.class);

    private static final Executor SOON = CompletableFuture.delayedExecutor(20, TimeUnit.MILLISECONDS, Runnable::run);

    private final Supplier<Optional<NodeStatus>> status;
    private final Leadership leadership;
    private final ClusterReconfiguration reconfiguration;
    private final Supplier<CompletableFuture<Long>> snapshots;
    private final AdvertisedUrls urls;
    private final Duration patience;
    private volatile Supplier<List<Standby.Node>> onStandby = List::of;

    /**
     * Does nothing yet.
     *
     * @param snapshots stores a snapshot of the node's state
     * @param patience how long a request waits for its action; the action itself is not ended then
     */
    NodeActions(
            Supplier<Optional<NodeStatus>> status,
            Leadership leadership,
            ClusterReconfiguration reconfiguration,
            Supplier<CompletableFuture<Long>> snapshots,
            AdvertisedUrls urls,
            Duration patience) {
        this.status = status;
        this.leadership = leadership;
        this.reconfiguration = reconfiguration;
        this.snapshots = snapshots;
        this.urls = urls;
        this.patience = patience;
    }

    void watchStandby(Supplier<List<Standby.Node>> nodes) {
        onStandby = nodes;
    }

    /** An action that has begun. */
    private record Begun(CompletableFuture<ActionDescription> result, String goesOn) {}

    static boolean isHandover(@Nullable String action) {
        return "resign".equals(action) || "transfer".equals(action);
    }

    WebEndpointResponse<ActionDescription> act(@Nullable String action, ActionParameters parameters) {
        return perform(action, () -> begin(action, parameters));
    }

    WebEndpointResponse<ActionDescription> actOnJob(
            @Nullable String action,
            @Nullable String job,
            @Nullable String key,
            @Nullable String time,
            @Nullable String asOf,
            @Nullable ScheduledJobs jobs,
            @Nullable Coordinator coordinator) {
        return perform(
                action,
                () -> new Begun(
                        JobActions.begin(
                                jobs,
                                coordinator == null ? null : coordinator.leaderships(),
                                action,
                                job,
                                key,
                                time,
                                asOf),
                        "GET shows the job"));
    }

    WebEndpointResponse<ActionDescription> rerunKeys(
            @Nullable ScheduledJobs jobs, @Nullable String job, @Nullable String id, boolean hasOtherTarget) {
        return perform(
                RerunKeysAction.ACTION,
                () -> new Begun(RerunKeysAction.begin(jobs, job, id, hasOtherTarget), "GET shows the job"));
    }

    /** Resigns or transfers a named leadership. */
    WebEndpointResponse<ActionDescription> actOnName(
            @Nullable String action, ActionParameters parameters, String name, @Nullable Leaderships leaderships) {
        return perform(action, () -> {
            if (leaderships == null || action == null || !isHandover(action)) {
                throw new ActionRefusedException(
                        400,
                        "name applies only to resign and transfer, as in {\"action\":\"resign\",\"name\":\"invoices\"}");
            }
            Long successor = action.equals("transfer") ? parameters.successor() : null;
            NameMove move = new NameMove(requireStarted().pid(), leaderships, urls, name.strip());
            return new Begun(
                    move.begin(action, parameters.expectedLeader(), successor),
                    "running work ends first, then the name is released");
        });
    }

    WebEndpointResponse<ActionDescription> actOnLock(
            @Nullable String action,
            @Nullable String key,
            @Nullable String token,
            @Nullable Coordinator coordinator,
            NodeDirectory nodes) {
        return perform(action, () -> {
            LockAction release = LockAction.of(action, key, token);
            if (coordinator == null) {
                throw new ActionRefusedException(409, "this node has no locks");
            }
            return new Begun(
                    release.begin(coordinator, nodes, patience.dividedBy(2)),
                    "the log has not responded yet; GET /locks below this endpoint shows the lock");
        });
    }

    WebEndpointResponse<ActionDescription> actOnRunOnce(
            @Nullable String action, @Nullable String id, @Nullable RunOnceRecords records) {
        return perform(action, () -> new Begun(RunOnceAction.begin(records, action, id), "GET /run-once shows the id"));
    }

    WebEndpointResponse<ActionDescription> actOnStandby(
            @Nullable String action,
            @Nullable String node,
            boolean hasOtherTarget,
            @Nullable Standby standby,
            NodeDirectory nodes) {
        return perform(
                action,
                () -> new Begun(
                        StandbyAction.begin(standby, nodes, action, node, hasOtherTarget),
                        "GET /overview below this endpoint shows the members"));
    }

    private interface Beginning {
        Begun begin() throws ActionRefusedException;
    }

    private WebEndpointResponse<ActionDescription> perform(@Nullable String action, Beginning beginning) {
        try {
            return finish(String.valueOf(action), beginning.begin());
        } catch (ActionRefusedException refused) {
            return refused(action, refused);
        }
    }

    static WebEndpointResponse<ActionDescription> refused(@Nullable String action, ActionRefusedException refused) {
        String asked = action == null ? null : ActionParameters.shortened(action);
        return response(refused.status(), ActionDescription.refused(asked, words(refused), refused.leader()));
    }

    private Begun begin(@Nullable String action, ActionParameters parameters) throws ActionRefusedException {
        return switch (action == null ? "" : action) {
            case "resign" -> resign(parameters.expectedLeader());
            case "transfer" -> transfer(parameters.expectedLeader(), parameters.successor());
            case "reconfigure" -> reconfigure(parameters);
            case "snapshot" -> snapshot();
            case "backup" ->
                throw new ActionRefusedException(
                        400, "a backup has its own path: POST to /backup below this endpoint, and save the response");
            case "" -> throw new ActionRefusedException(400, "action is missing: " + choice());
            default -> throw new ActionRefusedException(400, "there is no such action: " + choice());
        };
    }

    private static String choice() {
        return "write {\"action\":\"resign\"}, {\"action\":\"transfer\",\"to\":2}, "
                + " {\"action\":\"reconfigure\",\"nodes\":\"1,2,4\",\"urls\":\"4=http://10.0.0.4:8080\"},"
                + " {\"action\":\"run-job\",\"job\":\"billing.close\"}, the same with pause-job, resume-job, cancel-job, rerun-keys,"
                + " rerun-unfinished and dismiss-unfinished, or with rerun-job or run-job-again and a time,"
                + " {\"action\":\"pause-all-jobs\"}, the same with resume-all-jobs,"
                + " {\"action\":\"standby\",\"node\":2}, the same with resume-node,"
                + " {\"action\":\"release-lock\",\"key\":\"order-42\"},"
                + " {\"action\":\"forget-run-once\",\"id\":\"seed-1.4\"}, or {\"action\":\"snapshot\"}";
    }

    private Begun resign(@Nullable Long from) throws ActionRefusedException {
        NodeStatus node = requireLeaderOrLimitDrain(from);
        return new Begun(
                leadership
                        .resign()
                        .thenApply(givenUp -> givenUp
                                ? ActionDescription.done("resign", "node " + node.pid() + " no longer leads")
                                : notHandedOver("resign", node.pid())),
                "running work ends first, then leadership is given up");
    }

    private Begun transfer(@Nullable Long from, long successor) throws ActionRefusedException {
        NodeStatus node = requireLeaderOrLimitDrain(from);
        if (successor == node.pid()) {
            throw new ActionRefusedException(
                    409, "node " + successor + " is this node, which leads already; name another one");
        }
        return new Begun(
                leadership
                        .transferTo(successor)
                        .thenCompose(givenUp -> givenUp
                                ? takeover(successor, System.nanoTime() + patience.toNanos())
                                : CompletableFuture.completedFuture(notHandedOver("transfer", node.pid()))),
                "running work ends first, then node " + successor + " is asked to take over");
    }

    /** Waits for the next leader. The successor is only asked to take over, and another node is elected if it has just failed. */
    private CompletableFuture<ActionDescription> takeover(long successor, long deadline) {
        Leader next = leadership.leader().orElse(null);
        if (next != null) {
            String leads = "node " + next.pid() + " leads now";
            return CompletableFuture.completedFuture(
                    next.pid() == successor
                            ? ActionDescription.done("transfer", leads)
                            : ActionDescription.failed(
                                    "transfer", "node " + successor + " did not take over; " + leads));
        }
        return System.nanoTime() - deadline < 0
                ? CompletableFuture.runAsync(() -> {}, SOON).thenCompose(later -> takeover(successor, deadline))
                : CompletableFuture.completedFuture(ActionDescription.continues("transfer", "no leader is known yet"));
    }

    private ActionDescription notHandedOver(String action, long pid) {
        String standby = onStandby.get().stream()
                .filter(node -> node.pid() != pid)
                .map(node -> "; node " + node.pid() + " is on standby")
                .collect(Collectors.joining());
        String cause = LeadershipView.of(leadership).admitsWork()
                ? "no other node could take over from node " + pid + (standby.isEmpty() ? "; see its log" : standby)
                : "node " + pid + " had lost it meanwhile";
        return ActionDescription.refused(action, "leadership was not handed over: " + cause, null);
    }

    private Begun reconfigure(ActionParameters parameters) throws ActionRefusedException {
        var request = parameters.reconfiguration();
        requireLeader(null);
        return new Begun(
                reconfiguration.reconfigure(request).thenApply(NodeActions::reconfigured),
                "new members are brought up to date first; GET shows the configuration in force");
    }

    private static ActionDescription reconfigured(ClusterConfiguration next) {
        return ActionDescription.done(
                "reconfigure",
                "configuration " + next.id() + " of the nodes " + next.nodes() + " is in force",
                ConfigurationDescription.of(next));
    }

    /** Each node has its own. */
    private Begun snapshot() throws ActionRefusedException {
        requireStarted();
        return new Begun(
                snapshots.get().thenApply(NodeActions::stored),
                "the snapshot is being written; GET shows how far this node can compact its log");
    }

    private static ActionDescription stored(long index) {
        String message = index == 0
                ? "nothing was applied on this node yet, so there was nothing to store"
                : "a snapshot of everything up to index " + index + " is stored on this node";
        return ActionDescription.done("snapshot", message, index);
    }

    private NodeStatus requireStarted() throws ActionRefusedException {
        return status.get()
                .orElseThrow(() -> new ActionRefusedException(503, "this node has not started yet; try again later"));
    }

    /** A leader that is already draining refuses, but the request starts its drain timeout. */
    private NodeStatus requireLeaderOrLimitDrain(@Nullable Long from) throws ActionRefusedException {
        try {
            return requireLeader(from);
        } catch (ActionRefusedException refused) {
            if ((from == null || from == requireStarted().pid())
                    && LeadershipView.of(leadership).isDraining()) {
                var _ = leadership.resign();
            }
            throw refused;
        }
    }

    /** @param from the node that must lead, or null for any */
    private NodeStatus requireLeader(@Nullable Long from) throws ActionRefusedException {
        NodeStatus node = requireStarted();
        if ((from == null || from == node.pid())
                && LeadershipView.of(leadership).admitsWork()) {
            return node;
        }
        Leader leader = leadership.leader().orElse(null);
        if (leader == null) {
            throw new ActionRefusedException(
                    503, "node " + node.pid() + " does not lead, and no leader is known; try again later");
        }
        if (from != null && from != leader.pid()) {
            // Without the leader's address, because repeating the request there would not help.
            throw new ActionRefusedException(
                    409, "node " + leader.pid() + " leads now, not node " + from + "; nothing was changed");
        }
        LeaderDescription described = LeaderDescription.of(leader, urls);
        String at = described == null || described.url() == null ? "" : " at " + described.url();
        throw new ActionRefusedException(
                409,
                "node " + node.pid() + " does not lead; ask node " + leader.pid() + at + ", which does",
                described);
    }

    private WebEndpointResponse<ActionDescription> finish(String action, Begun begun) throws ActionRefusedException {
        try {
            ActionDescription description = begun.result.get(patience.toMillis(), TimeUnit.MILLISECONDS);
            int code = switch (description.outcome()) {
                case "DONE" -> 200;
                case "CONTINUES" -> 202;
                default -> 409;
            };
            return response(code, description);
        } catch (TimeoutException takesLonger) {
            return response(202, ActionDescription.continues(action, "still in progress: " + begun.goesOn));
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            return response(
                    202, ActionDescription.continues(action, "still in progress, but this node is shutting down"));
        } catch (ExecutionException failed) {
            if (failed.getCause() instanceof ActionRefusedException refused) {
                throw refused;
            }
            return failed(action, failed.getCause() == null ? failed : failed.getCause());
        }
    }

    private static WebEndpointResponse<ActionDescription> failed(String action, Throwable cause) {
        return switch (cause) {
            case AppendException append
            when append.outcome() == AppendException.Outcome.NO_LEADER ->
                response(503, ActionDescription.failed(action, words(cause)));
            case ReconfigurationException _, AppendException _, IllegalArgumentException _ ->
                response(409, ActionDescription.failed(action, words(cause)));
            case SnapshotException _ -> response(503, ActionDescription.failed(action, words(cause)));
            default -> {
                LOG.error("The action {} failed", action, cause);
                yield response(
                        503, ActionDescription.failed(action, "it failed, see the log of this node: " + words(cause)));
            }
        };
    }

    private static String words(Throwable cause) {
        return String.valueOf(cause.getMessage());
    }

    private static WebEndpointResponse<ActionDescription> response(int status, ActionDescription description) {
        return new WebEndpointResponse<>(description, status);
    }
}
