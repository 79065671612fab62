package io.omnipaxos.spring.autoconfigure;

import io.omnipaxos.internal.coordination.session.CoordinationSettings;
import io.omnipaxos.internal.coordination.session.Placement;
import io.omnipaxos.internal.log.embedded.NodeFiles;
import io.omnipaxos.internal.node.runtime.NodeOptions;
import io.omnipaxos.internal.protocol.wire.MessageLimits;
import io.omnipaxos.internal.spring.binding.PodName;
import io.omnipaxos.internal.spring.binding.PropertyText;
import io.omnipaxos.internal.spring.binding.StorageDirectory;
import io.omnipaxos.internal.spring.maps.MapLimits;
import io.omnipaxos.internal.support.timing.Timings;
import io.omnipaxos.node.BootstrapSettings;
import io.omnipaxos.node.NodeSettings;
import io.omnipaxos.spring.autoconfigure.OmniPaxosConfig.Limits;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.util.StringUtils;
import org.springframework.util.unit.DataSize;

/** What follows from the properties: the one place for defaults that depend on other properties. */
final class DerivedSettings {

    private static final Duration APPEND_TIMEOUT = Duration.ofSeconds(5);

    /** The frame of a map's command. */
    private static final int COMMAND_OVERHEAD_BYTES = 128;

    private final OmniPaxosConfig properties;
    private final String hostName;
    private final ModeSettings mode;

    /** Asks for the name of this host only if it counts: where names are looked up in the network, that takes its time. */
    DerivedSettings(OmniPaxosConfig properties) {
        this(properties, properties.pidFromHostname() ? PodName.hostName() : "");
    }

    DerivedSettings(OmniPaxosConfig properties, String hostName) {
        this.properties = properties;
        this.hostName = hostName;
        this.mode = ModeSettings.of(properties, hostName);
    }

    ModeSettings mode() {
        return mode;
    }

    OmniPaxosConfig properties() {
        return properties;
    }

    String hostName() {
        return hostName;
    }

    long pid() {
        return mode.pid();
    }

    /** The URLs of all members that are named, this node's as well if it is. One without a URL is none. */
    Map<Long, String> members() {
        Map<Long, String> members = new TreeMap<>();
        properties.peers().forEach((key, url) -> {
            if (PropertyText.isPid(key) && StringUtils.hasText(url)) {
                members.put(Long.valueOf(key), url);
            }
        });
        return members;
    }

    /** Whether others are named, but none of them has a URL: this node is alone then. */
    boolean hasOnlyEmptyPeers() {
        List<String> others = properties.peers().entrySet().stream()
                .filter(peer -> !PropertyText.isPid(peer.getKey()) || Long.parseLong(peer.getKey()) != pid())
                .map(Map.Entry::getValue)
                .toList();
        return !others.isEmpty() && others.stream().noneMatch(StringUtils::hasText);
    }

    /** The URLs of the others. */
    Map<Long, String> peers() {
        Map<Long, String> peers = members();
        peers.remove(pid());
        return peers;
    }

    Duration electionTimeout() {
        return mode.electionTimeout();
    }

    Duration takeoverTime(NodeSettings node) {
        return mode.takeoverTime(node);
    }

    Duration leaseDuration() {
        return Objects.requireNonNullElseGet(properties.lease().duration(), this::electionTimeout);
    }

    /** Returns the longest lease that the application and a built-in storage allow. A Redis storage can pass to another process. */
    static Duration maxLease(OmniPaxosConfig properties, NodeSettings node) {
        if (properties.lease().duration() != null || !node.leaseDuration().equals(node.electionTimeout())) {
            return Duration.ZERO;
        }
        return properties.storage().type() == OmniPaxosConfig.Storage.Type.REDIS
                ? Timings.longestExtendedLease(node.electionTimeout())
                : Timings.UNLIMITED;
    }

    /** Returns the timings of an embedded node with a built-in storage. */
    Timings timings(NodeSettings node) {
        return new NodeOptions(maxLease(properties, node), mode.sessionDuration(), null).timings(node);
    }

    /** Five times in a lease, but no faster than the clock ticks. */
    Duration heartbeatInterval() {
        Duration fifth = leaseDuration().dividedBy(5);
        return fifth.compareTo(properties.tickInterval()) > 0 ? fifth : properties.tickInterval();
    }

    /**
     * As a fraction.
     *
     * @throws NumberFormatException if it is no number
     */
    double maxClockDrift() {
        String text = properties.lease().maxClockDrift().strip();
        return text.endsWith("%")
                ? Double.parseDouble(text.substring(0, text.length() - 1)) / 100
                : Double.parseDouble(text);
    }

    /** Who never leads stands behind everybody, so that a cold start does not wait for it. */
    private int leaderPriority() {
        return properties.participate() ? properties.leaderPriority() : Integer.MIN_VALUE;
    }

    Path storageDirectory() {
        return StorageDirectory.of(
                properties.storage().directory(), NodeFiles.defaultDirectory(properties.clusterId(), pid()));
    }

    /** @throws IllegalArgumentException if a recovery property is invalid */
    BootstrapSettings bootstrap() {
        OmniPaxosConfig.Recovery recovery = properties.recovery();
        Path file = recovery.restoreFrom() == null
                ? null
                : StorageDirectory.of(recovery.restoreFrom(), Path.of("")).toAbsolutePath();

        return new BootstrapSettings(
                properties.bootstrap() == OmniPaxosConfig.Bootstrap.AUTO,
                BootstrapSettings.DEFAULT.discoveryTimeouts(),
                file == null ? null : () -> Files.newInputStream(file),
                recovery.survivor(),
                recovery.minimumToken(),
                true);
    }

    CoordinationSettings coordinationSettings() {
        OmniPaxosConfig.Names names = properties.names();
        OmniPaxosConfig.Locks locks = properties.locks();
        Placement here = new Placement(Set.of(pid()), Set.of());
        return new CoordinationSettings(
                mode.sessionDuration(),
                names.rebalanceInterval(),
                locks.maxKeyLength(),
                names.maxNames(),
                locks.maxLocks(),
                locks.maxWaiters(),
                names.preferred().stream().collect(Collectors.toMap(name -> name, name -> here)));
    }

    Duration leaderlessAfter() {
        return Objects.requireNonNullElseGet(properties.health().leaderlessAfter(), mode::leaderlessAfter);
    }

    /** An eighth of a message: the leader sends an entry at half of it, and a replace carries two values. */
    DataSize mostOfMapValue() {
        return DataSize.ofBytes(
                MessageLimits.valueBytes(properties.transport().maxMessageSize().toBytes()));
    }

    /** By default a key, the name of its map and the two values of a replace fit into one command. */
    MapLimits mapLimits() {
        Limits limits = properties.map();
        long command = MessageLimits.commandBytes(
                        properties.transport().maxMessageSize().toBytes())
                - COMMAND_OVERHEAD_BYTES;
        long maxKeyBytes = Math.min(limits.maxKeySize().toBytes(), command / 4);
        DataSize maxValueSize = Objects.requireNonNullElseGet(
                limits.maxValueSize(),
                () -> DataSize.ofBytes(Math.min(mostOfMapValue().toBytes(), command / 2 - maxKeyBytes)));
        return new MapLimits(
                Math.toIntExact(maxKeyBytes),
                Math.toIntExact(maxValueSize.toBytes()),
                limits.maxEntries(),
                limits.maxSize().toBytes(),
                limits.maxTotalSize() == null
                        ? MapLimits.defaultTotalBytes()
                        : limits.maxTotalSize().toBytes());
    }

    /**
     * Where peers reach a node, as far as it was written on this one: where they share the port of clients, this node's
     * URL for clients is the one for peers as well.
     *
     * @param told written for that very node, null if it was not
     */
    @Nullable
    URI peerUrl(long pid, @Nullable URI told) {
        String own = pid == pid() && properties.transport().port() == null ? properties.advertisedUrl() : null;
        return told == null && own != null ? URI.create(own) : told;
    }

    /** What the others are told of where clients reach this node, null if it is what they know already. */
    @Nullable
    URI ownAdvertisedUrl() {
        String own = properties.advertisedUrl();
        return own == null ? null : URI.create(own);
    }

    /** Where clients are sent for a node that says nothing itself. A port of their own for peers says nothing of the one for clients. */
    @Nullable
    URI advertisedUrl(long pid, @Nullable URI peerUrl) {
        String own = pid == pid() ? properties.advertisedUrl() : null;
        if (own != null) {
            return URI.create(own);
        }
        return mode.sharesUrlsWithClients() ? peerUrl : null;
    }

    /** Adds the settings of both modes to {@link ModeSettings#nodeSettings}. */
    NodeSettings nodeSettings(Set<Long> peers, boolean joins) {
        NodeSettings node = mode.nodeSettings(peers, joins)
                .priority(leaderPriority())
                .bootstrap(bootstrap())
                .lease(leaseDuration(), maxClockDrift())
                .drainTimeout(properties.handover().drainTimeout())
                .revokeTimeout(properties.callback().revokeTimeout())
                .appendTimeout(APPEND_TIMEOUT)
                .maxMessageBytes(
                        Math.toIntExact(properties.transport().maxMessageSize().toBytes()))
                .snapshots(
                        properties.storage().snapshotAfterEntries(),
                        properties.storage().snapshotAfterSize().toBytes())
                .interruptsOnLoss(properties.lease().interruptOnLoss())
                .build();
        if (properties.mode() == OmniPaxosConfig.Mode.DATABASE) {
            return node;
        }
        // A follower's call must outlast the wait for a leader with an extended lease.
        Timings timings = timings(node);
        return timings.extendedLease() == 0 || timings.callTimeout() <= APPEND_TIMEOUT.toNanos()
                ? node
                : node.toBuilder()
                        .appendTimeout(Duration.ofNanos(timings.callTimeout()))
                        .build();
    }
}
