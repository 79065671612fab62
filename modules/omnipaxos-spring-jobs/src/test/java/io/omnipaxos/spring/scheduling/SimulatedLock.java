package io.omnipaxos.spring.scheduling;

import io.omnipaxos.internal.jobs.engine.ExternalLock;
import io.omnipaxos.internal.jobs.engine.Schedule;
import io.omnipaxos.internal.jobs.runtime.JobOptions;
import io.omnipaxos.internal.jobs.runtime.LockAttempt;
import io.omnipaxos.internal.jobs.runtime.RunCall;
import io.omnipaxos.leadership.WorkContext;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;

/** The row of a ShedLock lock in virtual time, and the advice around a method that takes it. */
final class SimulatedLock {

    /** The nodes that cannot reach it. */
    final Set<SimulatedNode> cutOff = new HashSet<>();

    long atLeast;
    long atMost = 600_000;
    long maxDelay = Schedule.NEVER;
    long takenAt = Schedule.LONG_AGO;
    long nextTimeOfOtherJob = Schedule.NEVER;
    long heldUntil = Schedule.LONG_AGO;

    private final SimulatedCluster cluster;
    private SimulatedNode takenLateBy;

    SimulatedLock(SimulatedCluster cluster) {
        this.cluster = cluster;
        cluster.nodesKnowTheirIds = true;
        cluster.runsTimedTasks = true;
    }

    /** Adds a node that has adopted the method. */
    SimulatedNode node() {
        SimulatedNode node = cluster.node();
        ExternalLock limits = new ExternalLock(atLeast, atMost, maxDelay, takenAt, () -> nextTimeOfOtherJob);
        node.options = new JobOptions(SimulatedCluster.JOB, "name", false, false, Duration.ZERO, false, false, limits);
        node.advice = method -> call(node, method);
        cluster.inContact.add(node.pid);
        return node;
    }

    /** Lets the node's scheduler call the method once for each tenant, under that tenant's lock. */
    static void perTenant(SimulatedNode node, List<SimulatedLock> locks) {
        AtomicInteger calls = new AtomicInteger();
        node.callsOfTimer = locks.size();
        node.advice = method -> {
            if (!node.frozen) {
                locks.get(calls.getAndIncrement() % locks.size()).call(node, method);
            }
        };
    }

    private void call(SimulatedNode node, Runnable method) {
        RunCall call = WorkContext.current().values(RunCall.class).get(0);
        LockAttempt attempt = call.lockAttempt();
        boolean late = attempt != null && attempt.isLate();
        long start = cluster.now.toEpochMilli();
        if (attempt != null && !attempt.beforeLock()) {
            return;
        } else if (cutOff.contains(node)) {
            throw new IllegalStateException("no connection");
        } else if (start < heldUntil || (late && takenLateBy != node && takenAt >= call.scheduledAt() - 500)) {
            return;
        }
        takenAt = start;
        takenLateBy = late ? node : null;
        heldUntil = start + atMost;
        try {
            if (attempt == null || attempt.withLock()) {
                method.run();
            }
        } finally {
            if (!node.frozen) {
                heldUntil = start + atLeast;
            }
        }
    }
}
