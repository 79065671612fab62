package io.omnipaxos.spring.scheduling;

import io.omnipaxos.internal.jobs.runtime.SpringTimes;
import io.omnipaxos.internal.node.apply.FeatureLevelAware;
import io.omnipaxos.internal.node.apply.LeaderTokenAware;
import io.omnipaxos.internal.node.apply.Services;
import io.omnipaxos.internal.service.job.JobService;
import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.NameStatus;
import io.omnipaxos.leadership.WorkContext;
import io.omnipaxos.log.Command;
import io.omnipaxos.log.ProposalId;
import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.statemachine.StateMachine;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Nodes with real jobs and real records, in virtual time and on one thread. A run takes time by calling {@link #pass}. */
final class SimulatedCluster {

    static final String JOB = "job";

    final JobService records = new JobService(SpringTimes::nextTime);
    final List<Started> started = new ArrayList<>();

    /** The pids of the nodes that others see responding. */
    final Set<Long> inContact = new HashSet<>();

    final Duration tick;
    Duration gracePeriod = Duration.ofMinutes(1);
    Instant now;
    long appends;
    SimulatedNode leader;
    Runnable afterTick = () -> {};
    Runnable afterApply = () -> {};
    SimulatedNode holder;
    int renewals;
    boolean nodesKnowTheirIds;

    /** Otherwise they are dropped, because the next tick does the work of an alarm. */
    boolean runsTimedTasks;

    /** By how much the next token of the name is above the log's index, as when one entry assigns many names. */
    int nameTokenLead;

    final StateMachine machine = records.start();
    private final List<SimulatedNode> nodes = new ArrayList<>();
    private long index;
    private long nameToken;

    /** A call of the job's method, at the true time. */
    record Started(long node, Instant scheduled, Instant at) {}

    SimulatedCluster(String start, Duration tick) {
        this.now = Instant.parse(start);
        this.tick = tick;
    }

    SimulatedNode node() {
        SimulatedNode node = new SimulatedNode(this, ++index);
        nodes.add(node);
        return node;
    }

    /** The former leader loses its lease without a drain. */
    void elect(SimulatedNode node) {
        loseLeader();
        leader = node;
        node.lead(++index);
        ((LeaderTokenAware) machine).setLeaderToken(index);
    }

    /** Moves the name to a node whose job has it, or to none. The former holder loses its lease without a drain. */
    void assignName(SimulatedNode node) {
        if (holder != null) {
            holder.loseLease();
        }
        holder = node;
        if (node != null) {
            nameToken = Math.max(++index + nameTokenLead, nameToken + 1);
            node.lead(nameToken);
        }
    }

    List<NameStatus> names() {
        return holder == null
                ? List.of()
                : List.of(new NameStatus(
                        "name",
                        holder.pid,
                        nameToken,
                        candidates().stream().map(node -> node.pid).toList(),
                        true,
                        false,
                        List.of()));
    }

    private List<SimulatedNode> candidates() {
        return nodes.stream()
                .filter(node -> !node.options.leadership().isEmpty())
                .toList();
    }

    /** Passes the name to the next candidate once its holder has drained its work. */
    CompletableFuture<Boolean> resignName(SimulatedNode node) {
        return node.drain().thenApply(drained -> {
            List<SimulatedNode> candidates = candidates();
            assignName(candidates.get((candidates.indexOf(node) + 1) % candidates.size()));
            return true;
        });
    }

    /** Gives a node that has drained its work a higher token. */
    void renew(SimulatedNode node) {
        renewals++;
        if (node == leader) {
            elect(node);
        } else if (node == holder) {
            assignName(node);
        }
    }

    void loseLeader() {
        if (leader != null) {
            leader.loseLease();
            leader = null;
        }
    }

    void crash(SimulatedNode node) {
        if (leader == node) {
            loseLeader();
        }
        if (holder == node) {
            assignName(null);
        }
        node.disconnect();
        nodes.remove(node);
    }

    void pass(String duration) {
        pass(Duration.parse("PT" + duration));
    }

    @SuppressWarnings("try")
    void pass(Duration duration) {
        Instant end = now.plus(duration);
        try (Admission.Scope outside = WorkContext.empty().bind()) {
            while (now.isBefore(end)) {
                now = now.plus(tick);
                for (SimulatedNode node : List.copyOf(nodes)) {
                    node.step();
                }
                afterTick.run();
            }
        }
    }

    byte[] apply(byte[] command) {
        appends++;
        ((FeatureLevelAware) machine).setFeatureLevel(Services.OPERATIONS_LEVEL);
        byte[] result = machine.apply(++index, new Command(new ProposalId(1, 1, index), index, 0, command));
        afterApply.run();
        return result;
    }

    JobRecord record() {
        return records.record(JOB);
    }

    /** The scheduled times of all runs as times of day in UTC. */
    List<String> times() {
        return started.stream().map(run -> timeOfDay(run.scheduled())).toList();
    }

    /** The same for the times at which they began. */
    List<String> starts() {
        return started.stream().map(run -> timeOfDay(run.at())).toList();
    }

    private static String timeOfDay(Instant time) {
        return time.toString().substring(11, 19);
    }
}
