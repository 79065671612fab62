package io.omnipaxos.node;

import io.omnipaxos.admission.Admissions;
import io.omnipaxos.apply.AppliedState;
import io.omnipaxos.apply.Session;
import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.cluster.ClusterIdentity;
import io.omnipaxos.effect.ClockReading;
import io.omnipaxos.effect.Lease;
import io.omnipaxos.leadership.Leader;
import io.omnipaxos.lease.LeaseTerms;
import io.omnipaxos.message.Envelope;
import io.omnipaxos.message.LearningMessage.SessionRenewal;
import io.omnipaxos.transport.Transport;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Sessions among OmniPaxos peers. The leader confirms renewals from memory while its own lease holds, so they need no disk. A
 * new leader has applied all earlier entries, and gives each session a full duration. It closes a session under its own token
 * and confirms no renewal afterwards, so the close is either applied before the next leadership begins, or never.
 *
 * <p>Except for the methods of {@link SessionLog}, used on the loop's thread.
 */
final class PeerSessions implements SessionLog {

    private final NodeSettings settings;
    private final Host host;
    private final NodeView view;
    private final Admissions admissions;
    private final NodeLoop loop;
    private final Transport transport;
    private final FeatureLevels features;
    private final SessionExpiry expiry;
    private final LongSupplier appliedIndex;
    private final BooleanSupplier stalled;
    private final long owner;

    private @Nullable Renewing renewing;

    // the leader's
    private final Map<Long, Long> renewedNanos = new TreeMap<>();
    private final Set<Long> expired = new TreeSet<>();
    private long token;

    private record Renewing(Session session, Consumer<Lease> confirmed) {}

    PeerSessions(
            NodeSettings settings,
            Host host,
            NodeView view,
            Admissions admissions,
            NodeLoop loop,
            Transport transport,
            FeatureLevels features,
            AppliedState state,
            LongSupplier appliedIndex,
            BooleanSupplier stalled,
            UUID storage) {
        this.settings = settings;
        this.host = host;
        this.view = view;
        this.admissions = admissions;
        this.loop = loop;
        this.transport = transport;
        this.features = features;
        this.expiry = new SessionExpiry(state, features, host);
        this.appliedIndex = appliedIndex;
        this.stalled = stalled;
        this.owner = ClusterIdentity.deriveId(storage, loop.boot());
    }

    @Override
    public long owner() {
        return owner;
    }

    @Override
    public boolean isStarting() {
        return !view.everLed();
    }

    @Override
    public boolean isMember() {
        return view.configuration(settings).contains(settings.pid());
    }

    @Override
    public Duration duration(Duration configured) {
        return configured;
    }

    @Override
    public CompletableFuture<Committed> append(int service, byte[] command) {
        return features.append(service, command, 0);
    }

    @Override
    public void renew(Session session, Consumer<Lease> confirmed) {
        loop.execute(() -> {
            renewing = new Renewing(session, confirmed);
            ClockReading now = host.now();
            Leader leader = view.leader();
            // A node whose state machine hangs would never see the names and locks that it is given.
            if (!stalled.getAsBoolean()) {
                send(
                        leader == null || admissions.heldLease() != null ? settings.pid() : leader.pid(),
                        new SessionRenewal(session.id(), now.nanos(), now.wallMillis(), false));
            }
        });
    }

    private void send(long to, SessionRenewal message) {
        if (to == settings.pid()) {
            received(to, message);
        } else {
            transport.send(List.of(new Envelope(
                    settings.clusterId(), loop.configuration().id(), settings.pid(), to, message, loop.origin())));
        }
    }

    void received(long from, SessionRenewal message) {
        Renewing own = renewing;
        if (!message.confirmed()) {
            if (confirms(message.session())) {
                send(from, new SessionRenewal(message.session(), message.sentNanos(), message.sentMillis(), true));
            }
        } else if (own != null && own.session().id() == message.session()) {
            long heldNanos = new LeaseTerms(own.session().durationNanos(), settings.maxClockDrift()).heldNanos();
            ClockReading sentAt = new ClockReading(message.sentNanos(), message.sentMillis());
            own.confirmed().accept(new Lease(Ballot.NONE, message.session(), sentAt, heldNanos));
        }
    }

    private boolean confirms(long session) {
        // In this order: the lease shows that earlier closes are applied, and the index that the session was opened.
        if (!leads() || expired.contains(session)) {
            return false;
        }
        if (session > appliedIndex.getAsLong() && !renewedNanos.containsKey(session)) {
            // Its duration starts later, once it is applied here.
            return true;
        }
        if (!expiry.openSessions().containsKey(session)) {
            return false;
        }
        renewedNanos.put(session, host.nanos());
        return true;
    }

    /** Closes the sessions that were not renewed in time, if this node leads. */
    void tick() {
        if (!leads()) {
            // Renewals could not be confirmed meanwhile, so a resumed leadership starts the durations again.
            renewedNanos.clear();
            return;
        }
        SortedMap<Long, Session> open = expiry.openSessions();
        renewedNanos.keySet().retainAll(open.keySet());
        expired.retainAll(open.keySet());
        long now = host.nanos();
        for (Session session : open.values()) {
            if (now - renewedNanos.computeIfAbsent(session.id(), first -> now) >= session.durationNanos()) {
                expired.add(session.id());
            }
            if (expired.contains(session.id())) {
                expiry.close(session, token);
            }
        }
    }

    private boolean leads() {
        Lease lease = admissions.heldLease();
        if (lease != null && lease.fencingToken() != token) {
            token = lease.fencingToken();
            renewedNanos.clear();
            expired.clear();
        }
        return lease != null;
    }
}
