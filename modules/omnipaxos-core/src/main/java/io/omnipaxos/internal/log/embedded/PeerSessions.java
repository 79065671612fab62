package io.omnipaxos.internal.log.embedded;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.effect.ClockReading;
import io.omnipaxos.effect.Lease;
import io.omnipaxos.internal.leadership.admission.Admissions;
import io.omnipaxos.internal.node.apply.AppliedState;
import io.omnipaxos.internal.node.apply.Session;
import io.omnipaxos.internal.node.runtime.NodeRuntime;
import io.omnipaxos.internal.node.runtime.NodeSessions;
import io.omnipaxos.internal.node.runtime.SessionLog;
import io.omnipaxos.leadership.Leader;
import io.omnipaxos.lease.LeaseTerms;
import io.omnipaxos.message.Envelope;
import io.omnipaxos.message.LearningMessage.SessionAges;
import io.omnipaxos.message.LearningMessage.SessionRenewal;
import io.omnipaxos.message.LearningMessage.Stopping;
import io.omnipaxos.message.Message;
import io.omnipaxos.node.Host;
import io.omnipaxos.node.NodeSettings;
import io.omnipaxos.transport.Transport;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Sessions among OmniPaxos peers. The leader confirms renewals from memory while its own lease holds, so they need no disk. A
 * new leader has applied all earlier entries, and gives each session a full duration unless its predecessor reports how much of it
 * has passed. It closes a session under its own token and confirms no renewal afterwards, so the close is either applied before
 * the next leadership begins, or never.
 *
 * <p>Except for the methods of {@link SessionLog}, used on the loop's thread.
 *
 * <h2>Why a session does not expire early</h2>
 *
 * <p>The leader confirms renewals also while it drains, and closes a session a full duration after the last
 * confirmation. The next leader counts from the start of its lease, which follows every earlier confirmation. This
 * rests only on one leader at a time, and so also holds across membership changes.
 *
 * <p>That alone would restart the duration with each change of leader. So a former leader that sees a later one stops
 * confirming under its token for good, and sends {@code SessionAges}: for each session, a lower bound of the time
 * since it or an earlier leader last confirmed a renewal. The new leader uses the report only if its token is that of
 * the leadership entry directly before its own, and only for older sessions that it has not confirmed itself. Every
 * leader has such an entry before it confirms anything, so by induction the report covers all earlier confirmations.
 * Each part of the duration is measured on one clock, and time in transit is not counted. Without a report, as after
 * a crash of the leader or a lost message, the full duration starts again.
 *
 * <h2>Why a session may resume</h2>
 *
 * <p>A leader confirms only a session that is open and that it has not begun to close. Every earlier close is applied
 * by then, or never will be. So a confirmation shows that the session's assignments were never anybody else's, whether
 * or not the previous lease had run out, and the argument above covers the new lease.
 */
final class PeerSessions extends NodeSessions {

    private final NodeSettings settings;
    private final Host host;
    private final ReplicaView view;
    private final Admissions admissions;
    private final NodeLoop loop;
    private final Transport transport;
    private final AppliedState state;
    private final StoppingPeers shutdown;
    private final LongSupplier appliedIndex;
    private final BooleanSupplier stalled;
    private final LaggingDiskWatch disk;
    private final long owner;

    private @Nullable Renewing renewing;
    private @Nullable Long unconfirmedSinceNanos;

    // the leader's
    private SessionTimers timers = new SessionTimers(0, 0, 0);
    private Ballot ledBallot = Ballot.NONE;
    private @Nullable Report report;

    /** The report with the highest token that this node has received. It may arrive before the lease. */
    private record Report(SessionAges ages, long receivedNanos) {}

    private record Renewing(Session session, Consumer<Lease> confirmed) {}

    PeerSessions(
            NodeRuntime runtime,
            ReplicaView view,
            NodeLoop loop,
            Transport transport,
            LongSupplier appliedIndex,
            BooleanSupplier stalled,
            LaggingDiskWatch disk,
            long owner) {
        super(runtime);
        this.settings = runtime.node().settings();
        this.host = runtime.node().host();
        this.view = view;
        this.admissions = runtime.node().leadership().admissions();
        this.loop = loop;
        this.transport = transport;
        this.state = runtime.state();
        this.shutdown = new StoppingPeers(runtime, view, expiry, transport, this::send);
        this.appliedIndex = appliedIndex;
        this.stalled = stalled;
        this.disk = disk;
        this.owner = owner;
    }

    @Override
    public long owner() {
        return owner;
    }

    @Override
    public boolean isStarting() {
        return !view.node().everLed();
    }

    @Override
    public boolean isMember() {
        return view.configuration().contains(settings.pid());
    }

    @Override
    public boolean hasSlowDisk() {
        return disk.lags();
    }

    @Override
    public Duration duration(Duration configured) {
        return configured;
    }

    @Override
    public void renew(Session session, Consumer<Lease> confirmed) {
        loop.execute(() -> {
            renewing = new Renewing(session, confirmed);
            ClockReading now = host.now();
            // A node whose state machine hangs would never see the names and locks that it is given.
            if (!stalled.getAsBoolean()) {
                SessionRenewal renewal = new SessionRenewal(session.id(), now.nanos(), now.wallMillis(), false);
                renewalTargets(now.nanos()).forEach(pid -> send(pid, renewal));
            }
        });
    }

    /**
     * Asks all members once the known leader has not responded for an election timeout. Another node may hold the lease although this
     * one has promised its rival, or has no vote and therefore receives no heartbeats.
     */
    private List<Long> renewalTargets(long nowNanos) {
        long since = unconfirmedSinceNanos == null ? nowNanos : unconfirmedSinceNanos;
        unconfirmedSinceNanos = since;
        Leader leader = view.leader();
        if (admissions.heldLease() == null
                && nowNanos - since >= settings.electionTimeout().toNanos()) {
            return view.configuration().nodes();
        }
        return List.of(leader == null || admissions.heldLease() != null ? settings.pid() : leader.pid());
    }

    @Override
    public void draining(boolean draining) {
        if (shutdown.draining(draining, host.nanos())) {
            // The peers learn of the shutdown before they see this node's handover.
            loop.execute(() -> shutdown.tick(host.nanos()));
        }
    }

    /** Completes once the names and locks of nodes that shut down together no longer need this node. Thread-safe. */
    CompletableFuture<Void> drained() {
        CompletableFuture<Void> drained = shutdown.drained();
        if (!drained.isDone()) {
            loop.execute(() -> shutdown.tick(host.nanos()), shutdown::close);
        }
        return drained;
    }

    /** Thread-safe. */
    void close() {
        shutdown.close();
    }

    private void send(long to, Message message) {
        if (to == settings.pid()) {
            received(to, message);
        } else {
            transport.send(List.of(new Envelope(
                    settings.clusterId(), loop.configuration().id(), settings.pid(), to, message, loop.origin())));
        }
    }

    /** Returns whether this class handles the message instead of the protocol. */
    static boolean handles(Message message) {
        return message instanceof SessionRenewal || message instanceof SessionAges || message instanceof Stopping;
    }

    void received(long from, Message message) {
        if (message instanceof SessionRenewal renewal) {
            renewalReceived(from, renewal);
        } else if (message instanceof Stopping stopping) {
            shutdown.received(from, stopping, host.nanos());
        } else if (message instanceof SessionAges ages
                && (report == null || ages.token() > report.ages().token())) {
            report = new Report(ages, host.nanos());
        }
    }

    private void renewalReceived(long from, SessionRenewal message) {
        Renewing own = renewing;
        if (!message.confirmed()) {
            if (confirms(message.session())) {
                send(from, new SessionRenewal(message.session(), message.sentNanos(), message.sentMillis(), true));
            }
        } else if (own != null && own.session().id() == message.session()) {
            long heldNanos = new LeaseTerms(own.session().durationNanos(), settings.maxClockDrift()).heldNanos();
            ClockReading sentAt = new ClockReading(message.sentNanos(), message.sentMillis());
            unconfirmedSinceNanos = null;
            own.confirmed().accept(new Lease(Ballot.NONE, message.session(), sentAt, heldNanos));
        }
    }

    private boolean confirms(long session) {
        // In this order: the lease shows that earlier closes are applied, and the index that the session was opened.
        if (!leads() || timers.refuses(session)) {
            return false;
        }
        if (session > appliedIndex.getAsLong() && !timers.isTimed(session)) {
            // Its duration starts later, once it is applied here.
            return true;
        }
        if (!expiry.openSessions().containsKey(session)) {
            return false;
        }
        timers.renewed(session, host.nanos());
        return true;
    }

    void tick() {
        shutdown.tick(host.nanos());
        if (leads() && hasQuorum()) {
            closeExpired();
        }
    }

    /** An extended lease outlasts the loss of the quorum, which counts against no session. */
    private boolean hasQuorum() {
        Lease lease = admissions.heldLease();
        return lease != null
                && host.nanos() - lease.sentAt().nanos()
                        < settings.leaseDuration().toNanos();
    }

    private void closeExpired() {
        timers.observe(host.nanos());
        if (report != null) {
            timers.inherit(report.ages(), report.receivedNanos());
        }
        SortedMap<Long, Session> open = expiry.openSessions();
        timers.retain(open.keySet());
        long now = host.nanos();
        for (Session session : open.values()) {
            if (timers.expires(session, now)) {
                expiry.close(session, timers.token());
            }
        }
    }

    /** Passes the timers of this node's last leadership on to a later leader. */
    void leaderKnown(Ballot leader) {
        if (!ledBallot.isNone() && leader.isAbove(ledBallot)) {
            passTimersTo(leader.pid());
        }
    }

    private void passTimersTo(long pid) {
        SessionAges ages = timers.end(host.nanos());
        if (!ages.ageNanos().isEmpty()) {
            send(pid, ages);
        }
    }

    private boolean leads() {
        Lease lease = admissions.heldLease();
        if (lease != null && lease.fencingToken() != timers.token()) {
            passTimersTo(settings.pid());
            ledBallot = lease.ballot();
            timers = new SessionTimers(
                    lease.fencingToken(),
                    state.tokenBefore(lease.fencingToken()),
                    settings.leaseDuration().toNanos());
            timers.observe(host.nanos());
        }
        return lease != null;
    }
}
