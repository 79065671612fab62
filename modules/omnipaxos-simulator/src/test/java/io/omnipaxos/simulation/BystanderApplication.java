package io.omnipaxos.simulation;

import static io.omnipaxos.simulation.Clusters.timeouts;

import io.omnipaxos.internal.coordination.Coordinator;
import io.omnipaxos.internal.coordination.session.CoordinationSettings;
import io.omnipaxos.internal.leadership.tenure.LeadershipView;
import io.omnipaxos.internal.leadership.tenure.LocalLeadership;
import io.omnipaxos.internal.leadership.work.AdmittedWork;
import io.omnipaxos.internal.node.apply.Service;
import io.omnipaxos.internal.node.runtime.ClusterLeadership;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.LeadershipListener;
import io.omnipaxos.leadership.LeaseState;
import io.omnipaxos.leadership.Tenure;
import io.omnipaxos.lock.FencedLock;
import io.omnipaxos.node.OmniPaxosNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * One process of the {@link BystanderSimulation}. It holds a lock and a name, runs a job under that name, and as the leader runs a task,
 * short and long jobs, and a failback. It describes its runs to the lease as the starter does.
 */
final class BystanderApplication implements SimulatedApplication {

    /** Every run fits into the drain timeout. */
    static final Duration LONGEST_RUN = Duration.ofSeconds(7);

    private static final Duration POLL = Duration.ofMillis(100);

    /** What the processes of one cluster share. */
    interface Shared {

        int longJobs();

        /** Returns the pid of the preferred node while it is stable, or 0. */
        long failbackTarget();

        CompletableFuture<?> write(OmniPaxosNode node);
    }

    enum Job {
        /** Only waits for the log, once a second. */
        SHORT,
        FENCED,
        NAMED
    }

    /** A run of a job. */
    static final class Run {

        final Job job;
        final Duration began;
        final Leadership leadership;
        final LongRun admitted;
        Throwable failure;
        boolean mustKeepToken;
        boolean over;

        private Run(Job job, Duration began, Leadership leadership, LongRun admitted) {
            this.job = job;
            this.began = began;
            this.leadership = leadership;
            this.admitted = admitted;
        }

        boolean hasLostToken() {
            return leadership.leaseState(admitted.admission.fencingToken()) == LeaseState.ENDED;
        }
    }

    /** The simulation removes the runs that are over. */
    final List<Run> runs = new ArrayList<>();

    private final SimulatedProcess process;
    private final Shared shared;
    private final SplittableRandom random;
    private final Coordinator coordinator = new Coordinator(CoordinationSettings.DEFAULTS);
    private final Leadership name;
    private OmniPaxosNode node;
    private FencedLock lock;
    private LongRun task;
    private int revocations;
    private boolean stopping;

    BystanderApplication(SimulatedProcess process, Shared shared, SplittableRandom random, int nodes) {
        this.process = process;
        this.shared = shared;
        this.random = random;
        ((SimulatedHost) process).setOptions(LongRun.OPTIONS);
        List<String> names = CoordinatedCluster.numbered(nodes);
        names.forEach(coordinator.leaderships()::get);
        String own = names.get((int) process.pid() - 1);
        coordinator.prefer(own);
        name = coordinator.leaderships().get(own);
        coordinator.leaderships().addListener(own, new LeadershipListener() {
            @Override
            public void revoked(Tenure tenure, String reason) {
                revocations++;
            }
        });
    }

    @Override
    public List<Service> services() {
        return List.of(coordinator);
    }

    @Override
    public LeadershipListener listener() {
        return new LeadershipListener() {
            @Override
            public void elected(Tenure tenure) {
                if (LeadershipView.of(node.leadership()).admitsWork()) {
                    task = LongRun.fenced(node.leadership());
                    task.work().markContinuous();
                }
            }

            @Override
            public void revoked(Tenure tenure, String reason) {
                if (task != null) {
                    task.end();
                    task = null;
                }
            }
        };
    }

    @Override
    public void start(OmniPaxosNode started) {
        node = started;
        SimulatedApplication.super.start(node);
        keepLock();
        failBack();
        schedule(Job.SHORT, new Object());
        schedule(Job.NAMED, new Object());
        for (int job = 0; job < shared.longJobs(); job++) {
            schedule(Job.FENCED, new Object());
        }
    }

    @Override
    public void stop(OmniPaxosNode stopped, Runnable handedOver) {
        stopping = true;
        CompletableFuture<?> unused = node.handOver()
                .thenCompose(given -> node.takenOver()
                        .thenCompose(taken -> given ? CompletableFuture.completedFuture(null) : node.leaderDrained()))
                .whenComplete((drained, failure) -> handedOver.run());
    }

    boolean holdsLock() {
        return lock != null && lock.leaseState() == LeaseState.HELD;
    }

    boolean holdsName() {
        return LeadershipView.of(name).admitsWork();
    }

    /** Returns how often the own name was revoked. */
    int revocations() {
        return revocations;
    }

    boolean runsTask() {
        return task != null && task.isIntact();
    }

    boolean knowsLeader() {
        return local().leader().isPresent();
    }

    boolean leads() {
        return isDraining() ? isSparingRuns() && local().leaseRemaining().isPresent() : runsTask();
    }

    boolean isDraining() {
        return local().isHandingOver();
    }

    /** Returns whether this node drains for a failback or a readmission. */
    boolean isSparingRuns() {
        return isDraining() && grantor().sparesRuns();
    }

    private void keepLock() {
        if (stopping) {
            Optional.ofNullable(lock).ifPresent(FencedLock::release);
        } else if (lock != null && lock.leaseState() != LeaseState.ENDED) {
            process.after(POLL, this::keepLock);
        } else {
            CompletableFuture<?> unused = coordinator
                    .locks()
                    .acquire("lock-" + process.pid(), Duration.ofSeconds(10))
                    .whenComplete((acquired, failure) -> {
                        lock = failure == null ? acquired.orElse(null) : null;
                        process.after(POLL, this::keepLock);
                    });
        }
    }

    private void failBack() {
        long target = shared.failbackTarget();
        if (target != 0
                && target != process.pid()
                && LeadershipView.of(local()).admitsWork()
                && grantor().isIdleFor(target)) {
            CompletableFuture<?> unused = grantor()
                    .failBack(target, () -> shared.write(node))
                    .whenComplete((given, failure) -> process.after(timeouts(4), this::failBack));
            return;
        }
        process.after(POLL, this::failBack);
    }

    private void schedule(Job job, Object timer) {
        // Three long jobs follow each other so closely that their runs nearly always overlap.
        Duration delay = job == Job.FENCED
                ? timeouts(random.nextDouble(0.2, shared.longJobs() == 3 || random.nextBoolean() ? 3 : 24))
                : timeouts(random.nextDouble(1.9, 2.1));
        process.after(delay, () -> begin(job, timer));
    }

    private void begin(Job job, Object timer) {
        Leadership leadership = job == Job.NAMED ? name : node.leadership();
        if (!LeadershipView.of(leadership).admitsWork()) {
            schedule(job, timer);
            return;
        }
        if (job != Job.NAMED && grantor().holdsBack(timer)) {
            process.after(POLL, () -> begin(job, timer));
            return;
        }
        LongRun admitted = job == Job.FENCED ? LongRun.fenced(leadership) : new LongRun(leadership);
        admitted.work().setJob(timer);
        if (job == Job.SHORT) {
            admitted.work().setLongAfter(AdmittedWork.SHORT_RUN);
            admitted.work().dependOnToken();
        }
        Run run = new Run(job, process.reachedTime(), leadership, admitted);
        runs.add(run);
        Duration length =
                job == Job.SHORT ? Duration.ZERO : Duration.ofMillis(random.nextLong(300, LONGEST_RUN.toMillis()));
        work(run, random.nextInt(1, 4), length.dividedBy(3));
    }

    /** Each step reads or writes, and then computes. */
    private void work(Run run, int steps, Duration computation) {
        if (steps == 0 || run.failure != null) {
            run.admitted.end();
            run.over = true;
            schedule(run.job, run.admitted.work().job());
            return;
        }
        Function<OmniPaxosNode, CompletableFuture<?>> call =
                random.nextInt(4) == 0 ? OmniPaxosNode::readBarrier : shared::write;
        CompletableFuture<?> unused = CompletableFuture.completedFuture(node)
                .thenCompose(open -> CompletableFuture.allOf(call.apply(open)))
                .whenComplete((done, failure) -> {
                    run.failure = failure;
                    process.after(
                            failure == null ? computation : Duration.ZERO, () -> work(run, steps - 1, computation));
                });
    }

    private LocalLeadership local() {
        return (LocalLeadership) node.leadership();
    }

    private ClusterLeadership grantor() {
        return ClusterLeadership.of(local());
    }
}
