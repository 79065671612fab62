package io.omnipaxos.internal.jobs;

import io.omnipaxos.internal.jobs.engine.JobNotice;
import io.omnipaxos.internal.jobs.runtime.Job;
import io.omnipaxos.internal.node.runtime.ServiceLog;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.spring.OmniPaxosStartupException;
import io.omnipaxos.spring.StartupFault;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Keeps a node from joining one whose cron schedules without a zone have other times. Each would run a daily job once a day. */
final class ZoneCheck {

    /** The first nodes of an embedded cluster start without a quorum. */
    private static final long WITHOUT_LEADER_SECONDS = 2;

    private static final long WITH_LEADER_SECONDS = 10;

    private static final long POLL_NANOS = 20_000_000;

    private ZoneCheck() {}

    /** Waits briefly for the records. */
    static void verify(List<Job> jobs, ServiceLog log, Leadership cluster) {
        CompletableFuture<?> read = log.readBarrier();
        if (!completes(read, WITHOUT_LEADER_SECONDS)
                && !(cluster.leader().isPresent() && completes(read, WITH_LEADER_SECONDS))) {
            return;
        }
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(WITHOUT_LEADER_SECONDS);
        List<StartupFault> faults = jobs.stream()
                .flatMap(job -> job.otherZone().filter(_ -> runsElsewhere(job, deadline)).stream()
                        .map(zones -> fault(job, zones)))
                .toList();
        if (!faults.isEmpty()) {
            throw new OmniPaxosStartupException(faults);
        }
    }

    /** A node that has just started can have the records before it knows who leads. */
    private static boolean runsElsewhere(Job job, long deadline) {
        while (!job.runsElsewhere() && deadline - System.nanoTime() > 0) {
            LockSupport.parkNanos(POLL_NANOS);
        }
        return job.runsElsewhere();
    }

    private static boolean completes(CompletableFuture<?> read, long seconds) {
        return read.handle((index, failure) -> failure == null)
                .completeOnTimeout(false, seconds, TimeUnit.SECONDS)
                .join();
    }

    private static StartupFault fault(Job job, JobNotice.ZonesDiffer zones) {
        return new StartupFault(
                "The job " + job.name() + " has the default time zone " + zones.own() + " on this node, but runs in "
                        + zones.other() + " on another one. A change of leader would repeat or leave out a run",
                "Give all nodes the same default time zone, or set the attribute zone of @Scheduled.");
    }
}
