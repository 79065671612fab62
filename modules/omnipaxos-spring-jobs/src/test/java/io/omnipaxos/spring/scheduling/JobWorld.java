package io.omnipaxos.spring.scheduling;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.internal.jobs.engine.Schedule;
import io.omnipaxos.internal.node.apply.FeatureLevelAware;
import io.omnipaxos.internal.node.apply.LeaderTokenAware;
import io.omnipaxos.internal.service.job.JobCommand;
import io.omnipaxos.internal.service.job.JobService;
import io.omnipaxos.leadership.Leader;
import io.omnipaxos.log.Command;
import io.omnipaxos.log.ProposalId;
import io.omnipaxos.node.Committed;
import io.omnipaxos.statemachine.StateMachine;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/** The log, the leaderships and the jobs of one random scenario. Each {@link WorldNode} applies the log at its own pace. */
final class JobWorld {

    static final long LONG_AGO = Schedule.LONG_AGO;
    static final long NEVER = Schedule.NEVER;
    static final long TICK = 200;
    static final long GRACE = 30_000;
    static final long DRAIN = 8000;
    static final String CLUSTER = "";
    static final String KEYED = "export";

    final Timeline time;
    final JobService records = new JobService();
    final List<WorldNode> nodes = new ArrayList<>();
    final Map<Long, WorldNode> everyNode = new HashMap<>();
    final Map<String, JobLedger> jobs = new TreeMap<>();
    final List<Entry> log = new ArrayList<>();
    final Map<String, WorldLease> holders = new TreeMap<>();
    final Map<Long, Long> assignedAt = new HashMap<>();

    /** Any fault. */
    final Periods faults;

    /** Writes fail or are delayed, on any node. */
    final Periods logFaults;

    /** No leadership is assigned. */
    final Periods vacancies;

    /** No node holds any lease. */
    final Periods unled;

    final Periods outages;
    final Periods drains;

    /** How long each write takes, throughout the scenario. */
    long latency;

    int threads;
    boolean wrongClocks;

    /** A lease outlasts every pause of its process. */
    boolean longLeases;

    private final StateMachine machine = records.start();
    private WorldNode author;
    private JobLedger subject;
    private JobCommand command;

    /** A command, or the assignment of a leadership to a node or to none. */
    record Entry(byte[] command, Consumer<Committed> applied, WorldNode node, String name, Leader leader) {}

    JobWorld(Timeline time) {
        this.time = time;
        faults = new Periods(time);
        logFaults = new Periods(time);
        vacancies = new Periods(time);
        unled = new Periods(time);
        outages = new Periods(time);
        drains = new Periods(time);
        records.addCommandListener((job, applied) -> {
            subject = jobs.get(job);
            command = applied;
        });
    }

    boolean isSlow() {
        return latency > 100;
    }

    /** Within this time, a node that is not disturbed acts on a change and has written the result. */
    long reaction() {
        return 1000 + 6 * latency;
    }

    void commit(WorldNode node, byte[] bytes, Consumer<Committed> applied) {
        author = node;
        add(new Entry(bytes, applied, node, null, null));
    }

    private void add(Entry entry) {
        log.add(entry);
        byte[] result = apply(machine, log.size());
        if (entry.command() != null && subject != null) {
            subject.committed(author, command, result[0] == 1);
        }
        nodes.forEach(node -> node.learn(log.size()));
    }

    byte[] apply(StateMachine target, int index) {
        Entry entry = log.get(index - 1);
        if (entry.command() != null) {
            ((FeatureLevelAware) target).setFeatureLevel(3);
            return target.apply(index, new Command(new ProposalId(1, 1, index), index, 0, entry.command()));
        } else if (entry.leader() != null && entry.name().equals(CLUSTER)) {
            ((LeaderTokenAware) target).setLeaderToken(index);
        }
        return null;
    }

    /** The former holder loses its lease at once. The next one has it when it has applied the assignment. */
    void assign(String name, WorldLease next) {
        WorldLease former = next == null ? holders.remove(name) : holders.put(name, next);
        if (former != null) {
            former.end();
        }
        Leader leader = null;
        if (next != null) {
            leader = new Leader(next.node.pid, new Ballot(1, log.size() + 1, 0, next.node.pid));
            next.assigned = leader.ballot().n();
            assignedAt.put(next.assigned, time.now);
        }
        time.note("leadership '" + name + "' -> " + (next == null ? "none" : next.node + " token " + next.assigned));
        add(new Entry(null, null, null, name, leader));
    }

    /** Takes the leaderships from nodes that are silent or no longer want them, and assigns the vacant ones. */
    void elect() {
        if (outages.isOn()) {
            return;
        }
        for (WorldLease lease : List.copyOf(holders.values())) {
            boolean expired = lease.node.silence.hasLasted(3000) && !(longLeases && lease.node.frozen.isOn());
            if (expired || !lease.wanted) {
                assign(lease.name, null);
            }
        }
        Map<String, List<WorldLease>> candidates = new TreeMap<>();
        for (WorldNode node : nodes) {
            for (WorldLease lease : node.leases.values()) {
                if (lease.wanted && !holders.containsKey(lease.name) && !node.silence.isOn() && !node.leaving) {
                    candidates
                            .computeIfAbsent(lease.name, name -> new ArrayList<>())
                            .add(lease);
                }
            }
        }
        if (!vacancies.isOn()) {
            candidates.forEach((name, leases) -> assign(name, leases.get(time.random.nextInt(leases.size()))));
        }
    }

    void observeHolders() {
        unled.set(holders.isEmpty() || outages.isOn());
    }
}
