package io.omnipaxos.internal.log.embedded;

import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.internal.node.apply.Services;
import io.omnipaxos.internal.node.runtime.FeatureLevels;
import io.omnipaxos.internal.protocol.directory.LibraryVersion;
import io.omnipaxos.internal.protocol.directory.MembershipReport;
import io.omnipaxos.internal.protocol.directory.NodeDirectory;
import io.omnipaxos.internal.protocol.directory.NodeProfile;
import io.omnipaxos.log.Command;
import io.omnipaxos.log.ProposalId;
import io.omnipaxos.message.Envelope;
import io.omnipaxos.message.LearningMessage.Announcement;
import io.omnipaxos.node.NodeSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/**
 * Exchanges {@link Announcement}s with the other nodes: their releases, names and configured members. They are sent at startup, after a
 * reconnection, when they change, and every ten election timeouts. Thread-safe.
 */
final class Announcements implements FeatureLevels.Members {

    /** In election timeouts: the age at which an announcement is requested again. */
    private static final int REFRESH = 10;

    /** In election timeouts: the age up to which a membership report counts. */
    private static final int RECENT = 2;

    /** How many requests, one per election timeout, may go unanswered. */
    private static final int ATTEMPTS = 4;

    /** In election timeouts: when a silent node that is not a member is forgotten. */
    private static final int FORGET = 120;

    /** Bounds the memory for senders that are not members. */
    private static final int MAX_PEERS = 1024;

    private final NodeSettings settings;
    private final NodeDirectory directory;
    private final ConfiguredMembership membership;
    private final int supportedLevel;
    private final int allowedLevel;
    private final long boot;
    private final Map<Long, Peer> peers = new ConcurrentSkipListMap<>();

    private final long round;
    private long ticks;
    private long origin;
    private boolean lastChoice;

    private static final class Peer {

        private volatile boolean active;

        private @Nullable Announcement latest;
        private long age;
        private long receivedAtTick;
        private long idle;
        private boolean requestDue;
        private long responseDue;
    }

    /** @param boot identifies this start */
    Announcements(
            NodeSettings settings,
            Services services,
            NodeDirectory directory,
            ConfiguredMembership membership,
            long boot) {
        this.membership = membership;
        this.directory = directory;
        this.settings = settings;
        this.supportedLevel = services.supportedLevel();
        this.allowedLevel = services.allowedLevel();
        this.boot = boot;
        this.round = Long.rotateLeft(boot, Integer.SIZE);
    }

    /** Returns whether the protocol should process the message. Takes no lock, except for announcements and unknown senders. */
    boolean passes(Envelope envelope) {
        Peer peer = senderOf(envelope);
        if (envelope.message() instanceof Announcement announcement) {
            if (peer != null) {
                received(peer, announcement);
                directory.announced(envelope.from(), announcement.version(), "", announcement.profile());
            }
            return false;
        }
        if (peer != null && !peer.active) {
            peer.active = true;
        }
        return true;
    }

    private @Nullable Peer senderOf(Envelope envelope) {
        if (envelope.to() != settings.pid()
                || envelope.from() == settings.pid()
                || !envelope.clusterId().equals(settings.clusterId())) {
            return null;
        }
        Peer known = peers.get(envelope.from());
        return known != null || peers.size() >= MAX_PEERS ? known : peer(envelope.from());
    }

    private Peer peer(long pid) {
        return peers.computeIfAbsent(pid, unknown -> new Peer());
    }

    private synchronized void received(Peer peer, Announcement announcement) {
        peer.latest = announcement;
        peer.age = 0;
        peer.receivedAtTick = ticks;
        if (announcement.request() != 0) {
            peer.responseDue = announcement.request();
        }
    }

    /** The peer may have been restarted with another release. */
    synchronized void reconnected(long pid) {
        Peer peer = peer(pid);
        peer.age = Math.max(peer.age, REFRESH);
        peer.requestDue = true;
    }

    /** Returns what raises a new cluster to its level. */
    List<Command> foundingCommands() {
        // Appends have sequence numbers from 1.
        ProposalId id = new ProposalId(settings.pid(), boot, 0);
        return allowedLevel > Services.FIRST_LEVEL
                ? List.of(new Command(
                        id, 0, Command.address(Services.FEATURE_LEVEL, 0), Services.raiseCommand(allowedLevel)))
                : List.of();
    }

    /** The announcements that have not expired, by pid. */
    @Override
    public synchronized Map<Long, FeatureLevels.Support> latest() {
        Map<Long, FeatureLevels.Support> latest = new TreeMap<>();
        peers.forEach((pid, peer) -> {
            Announcement known = peer.latest;
            if (known != null) {
                latest.put(
                        pid, new FeatureLevels.Support(known.version(), known.supportedLevel(), known.allowedLevel()));
            }
        });
        return latest;
    }

    synchronized Map<Long, MembershipReport> recentReports() {
        Map<Long, MembershipReport> reports = new TreeMap<>();
        peers.forEach((pid, peer) -> {
            NodeProfile profile = peer.latest == null ? null : peer.latest.profile();
            if (profile != null
                    && profile.membership() != null
                    && ticks - peer.receivedAtTick <= (long) RECENT * settings.electionTicks()) {
                reports.put(pid, profile.membership());
            }
        });
        return reports;
    }

    /** Advances the time by one tick, and returns the messages to send. */
    synchronized List<Envelope> tick(ClusterConfiguration configuration, long ownOrigin) {
        // Announcements are dropped while the origins of two nodes differ, so a new origin repeats the exchange.
        if (ticks == 0 || origin != ownOrigin) {
            origin = ownOrigin;
            configuration.peersOf(settings.pid()).forEach(pid -> peer(pid).requestDue = true);
        }
        directory.setMembers(configuration.nodes());
        if (lastChoice != directory.isLastChoice(settings.pid())) {
            lastChoice = !lastChoice;
            peers.values().forEach(peer -> peer.requestDue = true);
        }
        if (++ticks % settings.electionTicks() == 0) {
            peers.entrySet().removeIf(peer -> !configuration.contains(peer.getKey()) && peer.getValue().idle > FORGET);
            peers.values().forEach(Announcements::age);
        }
        List<Long> watched = ticks % settings.electionTicks() == 0 ? membership.watched() : List.of();
        watched.forEach(this::peer);
        List<Envelope> messages = new ArrayList<>();
        peers.forEach((pid, peer) -> {
            boolean wanted = peer.requestDue && (configuration.contains(pid) || peer.idle <= ATTEMPTS);
            // A node without services has no use for announcements, so it only responds.
            long request = (wanted && supportedLevel > Services.FIRST_LEVEL) || watched.contains(pid) ? round : 0;
            if (request != 0 || peer.responseDue != 0) {
                Announcement own = new Announcement(
                        LibraryVersion.VALUE, supportedLevel, allowedLevel, request, peer.responseDue, ownProfile());
                messages.add(new Envelope(settings.clusterId(), configuration.id(), settings.pid(), pid, own, origin));
            }
            peer.requestDue = false;
            peer.responseDue = 0;
        });
        return messages;
    }

    private @Nullable NodeProfile ownProfile() {
        NodeProfile profile = directory.ownProfile();
        MembershipReport report = membership.report();
        return report == null ? profile : (profile == null ? new NodeProfile("", "", 0, 0) : profile).with(report);
    }

    private static void age(Peer peer) {
        if (++peer.age >= REFRESH + ATTEMPTS) {
            peer.latest = null;
        }
        peer.requestDue |= peer.latest == null ? peer.active || peer.age % REFRESH == 0 : peer.age >= REFRESH;
        peer.idle = peer.active ? 0 : peer.idle + 1;
        peer.active = false;
    }
}
