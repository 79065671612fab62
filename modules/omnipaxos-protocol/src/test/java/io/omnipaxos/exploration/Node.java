package io.omnipaxos.exploration;

import io.omnipaxos.effect.ClockReading;
import io.omnipaxos.effect.Lease;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A machine: its clocks, its disk, and the process that runs on it, if any. */
final class Node {

    private final Cluster cluster;
    private final long pid;

    /** The present disk is the last one. Lost disks are kept for the invariants, because their votes remain valid. */
    private final List<Disk> disks = new ArrayList<>();

    private Clock clock;
    private @Nullable Host host;

    Node(Cluster cluster, long pid) {
        this.cluster = cluster;
        this.pid = pid;
        this.clock = Clock.of(pid);
        replaceDisk();
    }

    long pid() {
        return pid;
    }

    Disk disk() {
        return disks.get(disks.size() - 1);
    }

    boolean hasLostDisk() {
        return disks.size() > 1;
    }

    /** Returns whether the present disk or a lost one meets the condition. */
    boolean anyDisk(Predicate<Disk> condition) {
        for (Disk disk : disks) {
            if (condition.test(disk)) {
                return true;
            }
        }
        return false;
    }

    Clock clock() {
        return clock;
    }

    ClockReading now() {
        return clock.read(cluster.now());
    }

    /** Returns the process, or null while the node is down. */
    @Nullable
    Host host() {
        return host;
    }

    /** Returns whether the process is up and not paused, and its disk responds. */
    boolean isWithdrawn() {
        return host != null && host.isWithdrawn();
    }

    boolean isHealthy() {
        return host != null && host.isHealthy();
    }

    /** Returns the published lease if it holds now. A paused process would act on it as soon as it continued. */
    @Nullable
    Lease validLease() {
        Lease lease = host == null ? null : host.lease();
        return lease != null && lease.holdsAt(now()) ? lease : null;
    }

    /** Starts a new process. The pending writes of the former one are lost. */
    void start() {
        setSuspended(false);
        Host started = new Host(cluster, this);
        host = started;
        started.begin();
    }

    void crash() {
        setSuspended(false);
        host = null;
    }

    void replaceDisk() {
        // A proposal id contains the high bits of the storage's name.
        disks.add(new Disk(new UUID((disks.size() + 1L) << 32, pid)));
    }

    void setSuspended(boolean suspended) {
        if (clock.suspended() != suspended) {
            clock = clock.withSuspension(cluster.now(), suspended);
        }
    }

    /** Returns whether the rate was different. */
    boolean setClockRate(int percent) {
        boolean changes = clock.percent() != percent;
        clock = clock.withRate(cluster.now(), percent);
        return changes;
    }

    @Override
    public String toString() {
        return "node " + pid;
    }
}
