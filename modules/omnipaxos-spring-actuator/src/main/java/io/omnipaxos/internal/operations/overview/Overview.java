package io.omnipaxos.internal.operations.overview;

import io.omnipaxos.internal.coordination.Coordinator;
import io.omnipaxos.internal.coordination.session.SessionStatus;
import io.omnipaxos.internal.jobs.report.JobRow;
import io.omnipaxos.internal.operations.overview.Nodes.Member;
import io.omnipaxos.internal.protocol.directory.NodeDirectory;
import io.omnipaxos.internal.spring.node.ComponentProblem;
import io.omnipaxos.internal.spring.once.RunOnceRecords;
import io.omnipaxos.internal.spring.work.TaskStatus;
import io.omnipaxos.leadership.Leader;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.Leaderships;
import io.omnipaxos.node.NodeStatus;
import io.omnipaxos.spring.node.Standby;
import io.omnipaxos.spring.scheduling.JobStatus;
import io.omnipaxos.spring.scheduling.ScheduledJobs;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Answers the reads of the endpoint and the live view from this node's state. It never writes to the log or waits for another node, and
 * each response has a bounded size. Thread-safe.
 */
public final class Overview {

    private static final int MAX_PROBLEMS = 50;
    private static final int MAX_TASKS = 200;

    /**
     * What the overview reads.
     *
     * @param status empty before the node's first start
     * @param jobs null without run records
     * @param writable whether the endpoint accepts actions on this node
     */
    public record Sources(
            Supplier<Optional<NodeStatus>> status,
            boolean embedded,
            NodeDirectory directory,
            Leadership leadership,
            Coordinator coordinator,
            StuckLocks stuckLocks,
            @Nullable ScheduledJobs jobs,
            RunOnceRecords runOnce,
            Supplier<List<ComponentProblem>> components,
            Supplier<List<TaskStatus>> tasks,

            Supplier<List<Standby.Node>> standby,
            boolean writable,
            Clock clock) {}

    /** Exists as a bean where the endpoint does. */
    public record WriteAccess(boolean permitted) {}

    /**
     * @param problemCount the number of all problems, of which the list has at most 50
     * @param recordsRuns whether this node keeps run records, without which it knows nothing about jobs
     * @param unrecordedOn the other nodes that run jobs without a record, whose failures this node cannot see
     * @param tasks the first 200 leader tasks, with their state on this node
     */
    @StableJson
    record Summary(
            String at,
            String mode,
            boolean writable,
            String clusterId,
            Node node,
            @Nullable Node leader,
            List<Member> members,
            List<Problem> problems,
            int problemCount,
            boolean recordsRuns,
            List<Node> unrecordedOn,
            Counts counts,
            List<Task> tasks) {}

    /** @param leadership null for the cluster's leadership */
    @StableJson
    record Task(
            String id,
            @Nullable String leadership,
            String state,
            @Nullable Long fencingToken,
            int failures,
            @Nullable String lastFailure) {

        static Task of(TaskStatus task) {
            return new Task(
                    task.id(),
                    task.name().isEmpty() ? null : task.name(),
                    task.state().name(),
                    task.fencingToken(),
                    task.failures(),
                    task.lastFailure());
        }
    }

    @StableJson
    record Counts(int jobs, int keys, int names, int locks, int runOnce) {}

    private final Sources sources;
    private final Nodes nodes;
    private final NamePages names;
    private final LockPages locks;
    private final RunOncePages runOnce;
    private final @Nullable JobScan jobScan;
    private final @Nullable JobPages jobs;
    private final Function<JobStatus, @Nullable Node> holder;

    public Overview(Sources sources) {
        this.sources = sources;
        this.nodes = new Nodes(sources.directory());
        Leaderships leaderships = sources.coordinator().leaderships();
        this.names = new NamePages(leaderships);
        this.locks = new LockPages(sources.coordinator(), sources.clock());
        this.runOnce = new RunOncePages(sources.runOnce(), nodes, sources.clock());
        ScheduledJobs scheduled = sources.jobs();
        if (scheduled == null) {
            this.jobScan = null;
            this.jobs = null;
            this.holder = job -> null;
        } else {
            JobHolders holders = new JobHolders(scheduled, leaderships, names);
            this.holder = job -> nodes.orNull(holders.of(job, sources.leadership()));
            this.jobScan = new JobScan(scheduled, job -> holder.apply(job) != null);
            this.jobs = new JobPages(jobScan, holder, nodes, sources.clock());
        }
    }

    /** Reads a section. With many keys or locks, a read that has to scan them takes some hundred milliseconds. */
    public Reply read(String section, Map<String, String> parameters) {
        Query query = new Query(parameters);
        try {
            NodeStatus status = sources.status()
                    .get()
                    .orElseThrow(() -> new RefusedReadException(503, "this node has not started yet"));
            return new Reply(
                    200,
                    switch (section) {
                        case "overview" -> summary(status);
                        case "jobs" -> jobs == null ? Page.of(Stream.empty(), JobRow.BY_NAME, query) : jobs.jobs(query);
                        case "job" -> recordedJobs().details(query);
                        case "keys" -> recordedJobs().keys(query);
                        case "causes" -> CausePages.read(sources.jobs(), query);
                        case "unfinished" -> UnfinishedPages.read(sources.jobs(), query);
                        case "names" -> names.read(query, nodes);
                        case "locks" -> locks.read(query, nodes);
                        case "run-once" -> runOnce.read(query);
                        default ->
                            throw new RefusedReadException(
                                    404,
                                    "there is no such path: read overview, jobs, job, keys, causes, unfinished, names, locks or run-once");
                    });
        } catch (RefusedReadException refused) {
            return refused.reply();
        }
    }

    private JobPages recordedJobs() {
        if (jobs == null) {
            throw new RefusedReadException(404, "this node keeps no run records");
        }
        return jobs;
    }

    private List<Node> unrecordedOn(List<JobCheck> checked, Node self) {
        return checked.stream()
                .filter(job -> job.keyed() == null && !job.status().recorded())
                .flatMap(job -> Stream.ofNullable(holder.apply(job.status())))
                .filter(node -> node.pid() != self.pid())
                .distinct()
                .toList();
    }

    private Summary summary(NodeStatus status) {
        Instant now = sources.clock().instant();
        Node self = nodes.of(status.pid());
        Leader leader = status.leader();
        SessionStatus session = sources.coordinator().status();
        List<Member> members =
                nodes.members(status, sources.embedded(), sources.standby().get(), now);
        List<JobCheck> checked = jobScan == null ? List.of() : jobScan.all();

        ProblemList problems = new ProblemList(MAX_PROBLEMS);
        NodeProblems.ofCluster(status, sources.embedded(), members, session.problem(), self)
                .forEach(problems::add);

        members.forEach(member -> NodeProblems.ofStandby(member).ifPresent(problems::add));
        sources.components().get().forEach(component -> problems.add(NodeProblems.ofComponent(component, self)));
        checked.forEach(job -> job.problems().forEach(problems::add));
        runOnce.problems().forEach(problems::add);
        names.problems().forEach(problems::add);
        sources.stuckLocks().problems(nodes).forEach(problems::add);

        return new Summary(
                Texts.time(now.toEpochMilli()),
                sources.embedded() ? "EMBEDDED" : "DATABASE",
                sources.writable(),
                status.clusterId(),
                self,
                leader == null ? null : nodes.of(leader.pid()),
                members,
                problems.first(),
                problems.count(),
                jobScan != null,
                unrecordedOn(checked, self),
                new Counts(
                        checked.size(),
                        checked.stream()
                                .flatMap(job -> Stream.ofNullable(job.keyed()))
                                .mapToInt(keyed -> keyed.summary().keys())
                                .sum(),
                        names.count(),
                        sources.coordinator().countLocks(),
                        runOnce.count()),
                sources.tasks().get().stream().limit(MAX_TASKS).map(Task::of).toList());
    }
}
