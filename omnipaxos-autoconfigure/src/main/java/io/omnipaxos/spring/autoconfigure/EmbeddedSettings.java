package io.omnipaxos.spring.autoconfigure;

import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.cluster.Quorums;
import io.omnipaxos.internal.autoconfigure.validation.PeerAddressChecks;
import io.omnipaxos.internal.spring.binding.PodName;
import io.omnipaxos.internal.spring.binding.PropertyText;
import io.omnipaxos.node.NodeSettings;
import io.omnipaxos.spring.OmniPaxosConnectionDetails;
import io.omnipaxos.spring.StartupFault;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.springframework.validation.Errors;

/** The settings of a node that replicates the log among its peers. */
record EmbeddedSettings(OmniPaxosConfig properties, String hostName) implements ModeSettings {

    /** A node without a pid and peers is a cluster of its own. */
    @Override
    public long pid() {
        if (properties.pidFromHostname()) {
            return PodName.pid(hostName).orElse(1);
        }
        return Objects.requireNonNullElse(properties.pid(), 1L);
    }

    @Override
    public Duration electionTimeout() {
        return properties.tickInterval().multipliedBy(properties.electionTickTimeout());
    }

    @Override
    public Duration takeoverTime(NodeSettings node) {
        return node.electionTimeout();
    }

    @Override
    public Duration leaderlessAfter() {
        return electionTimeout().multipliedBy(10);
    }

    @Override
    public @Nullable Duration sessionDuration() {
        return properties.session().duration();
    }

    @Override
    public boolean expectsSingleMember() {
        return Boolean.TRUE.equals(properties.singleNode());
    }

    @Override
    public boolean sharesUrlsWithClients() {
        return properties.transport().port() == null;
    }

    /** Without peers, no other node sends clients to this one. */
    @Override
    public Optional<StartupFault> missingUrlFault(String method, OmniPaxosConnectionDetails connectionDetails) {
        if (sharesUrlsWithClients() || !PeerAddressChecks.hasPeers(connectionDetails)) {
            return Optional.empty();
        }
        return Optional.of(new StartupFault(
                "@LeaderOnly method " + method
                        + " sends clients to the leader, but the URL at which they reach this node is"
                        + " unknown: with omnipaxos.transport.port the URLs of peers name that port",
                "Set omnipaxos.advertised-url on every node to the base URL at which clients reach it, with its"
                        + " context path."));
    }

    @Override
    public NodeSettings.Builder nodeSettings(Set<Long> peers, boolean joins) {
        Set<Long> nodes = new TreeSet<>(peers);
        if (joins || peers.isEmpty() || !isLeaving()) {
            nodes.add(pid());
        }
        Quorums quorums = joins
                ? Quorums.majority(nodes.size())
                : QuorumChecks.require(properties.flexibleQuorum(), nodes.size());
        var configuration = new ClusterConfiguration(properties.configurationId(), List.copyOf(nodes), quorums);
        return NodeSettings.defaults(properties.clusterId(), pid(), configuration).toBuilder()
                .ticks(
                        properties.tickInterval(),
                        properties.electionTickTimeout(),
                        properties.resendMessageTickTimeout());
    }

    /** Whether the properties describe a membership without this node. */
    private boolean isLeaving() {
        return properties.reconfigureFromPeers()
                && !properties.peers().isEmpty()
                && properties.peers().keySet().stream()
                        .noneMatch(key -> PropertyText.isPid(key) && Long.parseLong(key) == pid());
    }

    @Override
    public void check(DerivedSettings settings, Errors errors) {
        new PeerChecks(settings, errors).run(isLeaving());
        new SecurityChecks(settings, errors).run();
        new TimingChecks(settings, errors).checkEmbedded();
    }
}
