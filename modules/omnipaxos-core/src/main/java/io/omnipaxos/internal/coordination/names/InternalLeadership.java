package io.omnipaxos.internal.coordination.names;

import io.omnipaxos.effect.Lease;
import io.omnipaxos.internal.coordination.names.NamedLeadership.Grant;
import io.omnipaxos.internal.leadership.tenure.LeadershipView;
import io.omnipaxos.internal.leadership.tenure.LocalLeadership;
import io.omnipaxos.internal.leadership.work.AdmittedWork;
import io.omnipaxos.internal.leadership.work.WorkOwner;
import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.Leader;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.LeaseState;
import io.omnipaxos.leadership.WorkContext;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The leadership of an internal name. A node can have many, and most are idle. So the {@link LocalLeadership}, which takes a kilobyte,
 * exists only while the name has work or a handover. The state of the lease is read from the session. Thread-safe.
 */
final class InternalLeadership implements Leadership, LeadershipView, WorkOwner {

    private final NamedLeadership grantor;

    /** Shared by all local leaderships of this name, because closed admissions and inherited contexts outlive each of them. */
    private final WorkContext.Key<AdmittedWork> key = new WorkContext.Key<>();

    /** The calls that are using the local leadership. Guarded by this object, whose lock is taken after the monitor. */
    private int calls;

    InternalLeadership(NamedLeadership grantor) {
        this.grantor = grantor;
    }

    /** Makes the call without the monitor, and keeps the local leadership from being dropped meanwhile. */
    private <T> T awake(Function<LocalLeadership, T> call) {
        LocalLeadership local = enter();
        try {
            return call.apply(local);
        } finally {
            synchronized (this) {
                calls--;
            }
        }
    }

    private LocalLeadership enter() {
        synchronized (this) {
            LocalLeadership local = grantor.local();
            if (local != null) {
                calls++;
                return local;
            }
        }
        synchronized (grantor.names.monitor) {
            LocalLeadership local = grantor.wake();
            synchronized (this) {
                calls++;
            }
            return local;
        }
    }

    /** Drops the local leadership unless it is in use, and returns whether it has. Called under the monitor. */
    synchronized boolean sleep() {
        return calls == 0 && grantor.dropIfUnused();
    }

    /** A thread that works for this leadership is told to stop by a negative answer. */
    private boolean isBound() {
        return key.get() != null;
    }

    @Override
    public boolean isLeader() {
        return isBound() ? awake(LocalLeadership::isLeader) : admitsWork();
    }

    @Override
    public boolean admitsWork() {
        return admits(grantor.grant());
    }

    @Override
    public Admission admitWork() {
        return awake(LocalLeadership::admitWork);
    }

    private static boolean admits(@Nullable Grant grant) {
        return grant != null && grant.admitting() && grant.session().held() != null;
    }

    @Override
    public Optional<Leader> leader() {
        Grant grant = grantor.grant();
        return grant != null && admits(grant)
                ? Optional.of(new Leader(grantor.pid(), grant.tenure().ballot()))
                : Optional.ofNullable(grantor.otherLeader());
    }

    @Override
    public long fencingToken() {
        return awake(LocalLeadership::fencingToken);
    }

    @Override
    public OptionalLong findFencingToken() {
        return isBound() ? awake(LocalLeadership::findFencingToken) : OptionalLong.empty();
    }

    @Override
    public Optional<Duration> leaseRemaining() {
        Grant grant = grantor.grant();
        Lease lease = grant == null ? null : grant.session().held();
        return Optional.ofNullable(lease).map(held -> Duration.ofNanos(held.remainingNanos(grantor.names.now())));
    }

    @Override
    public boolean holdsLease(long fencingToken) {
        return isBound() ? awake(local -> local.holdsLease(fencingToken)) : leaseState(fencingToken) == LeaseState.HELD;
    }

    @Override
    public LeaseState leaseState(long fencingToken) {
        Grant grant = grantor.grant();
        if (grant == null || grant.tenure().fencingToken() != fencingToken) {
            return LeaseState.ENDED;
        }
        return grant.session().held() != null ? LeaseState.HELD : LeaseState.SUSPENDED;
    }

    @Override
    public Admission admit() {
        return awake(LocalLeadership::admit);
    }

    @Override
    public CompletableFuture<Boolean> resign() {
        return awake(LocalLeadership::resign);
    }

    @Override
    public CompletableFuture<Boolean> transferTo(long pid) {
        return awake(local -> local.transferTo(pid));
    }

    @Override
    public CompletableFuture<Boolean> renew(long token) {
        return awake(local -> local.renew(token));
    }

    @Override
    public Duration drainTimeout() {
        return awake(LocalLeadership::drainTimeout);
    }

    @Override
    public WorkContext.Key<AdmittedWork> workKey() {
        return key;
    }

    @Override
    public boolean hasLaterWork() {
        LocalLeadership local = grantor.local();
        return local != null && !local.admissions().isIdle();
    }

    @Override
    public String toString() {
        return "Leadership '" + grantor.name + "'";
    }
}
