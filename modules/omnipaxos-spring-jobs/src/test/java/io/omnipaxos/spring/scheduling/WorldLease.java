package io.omnipaxos.spring.scheduling;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.effect.ClockReading;
import io.omnipaxos.effect.Lease;
import io.omnipaxos.internal.leadership.admission.Admissions;
import io.omnipaxos.internal.leadership.work.WorkOwner;
import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.Leader;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.LeaseState;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** One leadership as one node of a {@link JobWorld} has it, with real admissions. */
final class WorldLease implements Leadership, WorkOwner {

    private static final ClockReading NOW = new ClockReading(0, 0);

    final WorldNode node;
    final String name;
    boolean wanted = true;

    /** The token that the log has given to this node, or 0. */
    long assigned;

    /** When it last began or ceased to admit work. */
    long changedAt = JobWorld.LONG_AGO;

    private final JobWorld world;
    private final Admissions admissions;
    private Ballot ballot = Ballot.NONE;
    private CompletableFuture<Boolean> drain;

    WorldLease(JobWorld world, WorldNode node, String name) {
        this.world = world;
        this.node = node;
        this.name = name;
        this.admissions = new Admissions(() -> NOW, () -> Admissions.refusal(node.pid, null), this);
    }

    void learn(Ballot granted) {
        if (granted.n() == assigned) {
            ballot = granted;
            publish();
        }
    }

    void end() {
        assigned = 0;
        drain = null;
        publish();
    }

    /** An outage suspends the lease. */
    void publish() {
        boolean holds = assigned != 0 && assigned == ballot.n() && !world.outages.isOn();
        admissions.publish(holds ? new Lease(ballot, assigned, NOW, Long.MAX_VALUE / 2) : null);
        changed();
    }

    private void changed() {
        changedAt = world.time.now;
        node.announce(name);
    }

    boolean admits(long token) {
        return isLeader() && token == assigned;
    }

    /** Waits for the admitted work, interrupts it at the drain timeout, and releases the lease. */
    CompletableFuture<Boolean> handOver(boolean toItself) {
        long token = assigned;
        if (drain != null || !holdsLease(token)) {
            return drain == null ? CompletableFuture.completedFuture(false) : drain;
        }
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        drain = result;
        world.time.note(node + " drains '" + name + "'");
        world.drains.begin();
        node.draining.begin();
        long began = world.time.now;
        Ballot ending = ballot;
        admissions.stopFor(ending);
        changed();
        Consumer<Boolean> release = drained -> {
            if (result.isDone()) {
                return;
            }
            if (assigned == token && !world.outages.isOn()) {
                world.jobs.values().forEach(job -> job.runs.drained(this, began, drained));
            }
            if (assigned == token && !drained) {
                world.jobs.values().forEach(job -> job.runs.interrupt(node, token));
                admissions.interruptRunning(ending);
            }
            if (assigned == token) {
                world.assign(name, toItself ? this : null);
            }
            result.complete(true);
        };
        world.time.after(JobWorld.DRAIN, () -> node.after(0, () -> release.accept(false)));
        CompletableFuture<Void> unused =
                admissions.drained(ending).thenRun(() -> node.after(0, () -> release.accept(true)));
        CompletableFuture<Boolean> over = result.copy();
        world.time.after(JobWorld.DRAIN + 1, () -> over.complete(true));
        unused = over.thenRun(world.drains::end);
        unused = result.thenRun(node.draining::end);
        return result;
    }

    @Override
    public CompletableFuture<Boolean> renew(long token) {
        // A renewal drains all work of the leadership, and so would excuse the delays that it causes.
        world.time.check(
                !admits(token) || world.jobs.values().stream().anyMatch(job -> job.runs.mayRenew(this)),
                "a token is renewed without a reason",
                node,
                name);
        return token == assigned ? handOver(true) : CompletableFuture.completedFuture(false);
    }

    @Override
    public CompletableFuture<Boolean> resign() {
        return handOver(false);
    }

    @Override
    public Duration drainTimeout() {
        return Duration.ofMillis(JobWorld.DRAIN);
    }

    @Override
    public boolean isLeader() {
        return admissions.usableLease() != null;
    }

    @Override
    public Optional<Leader> leader() {
        return Optional.ofNullable(node.leaders.get(name))
                .filter(leader -> !world.outages.isOn() && (leader.pid() != node.pid || isLeader()));
    }

    @Override
    public long fencingToken() {
        return admissions.boundToken();
    }

    @Override
    public Optional<Duration> leaseRemaining() {
        return Optional.ofNullable(admissions.heldLease()).map(lease -> Duration.ofSeconds(1));
    }

    @Override
    public boolean holdsLease(long token) {
        Lease lease = admissions.heldLease();
        return lease != null && lease.fencingToken() == token;
    }

    @Override
    public LeaseState leaseState(long token) {
        if (holdsLease(token)) {
            return LeaseState.HELD;
        }
        return token == assigned ? LeaseState.SUSPENDED : LeaseState.ENDED;
    }

    @Override
    public Admission admit() {
        return admissions.admit();
    }

    @Override
    public CompletableFuture<Boolean> transferTo(long successor) {
        throw new UnsupportedOperationException();
    }
}
