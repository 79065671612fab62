package io.omnipaxos.spring.autoconfigure;

import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.node.NodeSettings;
import io.omnipaxos.spring.OmniPaxosConnectionDetails;
import io.omnipaxos.spring.StartupFault;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.validation.Errors;

/** The settings of a replica whose log is in a shared database. */
final class DatabaseSettings implements ModeSettings {

    private static final Duration DEFAULT_LEASE = Duration.ofSeconds(5);
    private static final int TICKS_PER_LEASE = 50;
    private static final Pattern TABLE_PREFIX = Pattern.compile("([A-Za-z_]\\w{0,62}\\.)?[A-Za-z_]\\w{0,49}");

    private final OmniPaxosConfig properties;

    /** Identical replicas have no configured pid. This one only names the replica in logs, responses and transfers. */
    private final long pid = new SecureRandom().nextLong(100_000_000, 1_000_000_000);

    DatabaseSettings(OmniPaxosConfig properties) {
        this.properties = properties;
    }

    @Override
    public long pid() {
        return pid;
    }

    /** A successor takes over when the lease has expired. */
    @Override
    public Duration electionTimeout() {
        return Objects.requireNonNullElse(properties.lease().duration(), DEFAULT_LEASE);
    }

    /** One poll of the database. */
    @Override
    public Duration takeoverTime(NodeSettings node) {
        return node.leaseDuration().dividedBy(10);
    }

    @Override
    public Duration leaderlessAfter() {
        return electionTimeout().multipliedBy(3);
    }

    /** A session shares the lease of its replica. */
    @Override
    public @Nullable Duration sessionDuration() {
        return null;
    }

    @Override
    public boolean expectsSingleMember() {
        return true;
    }

    @Override
    public boolean sharesUrlsWithClients() {
        return true;
    }

    @Override
    public Optional<StartupFault> missingUrlFault(String method, OmniPaxosConnectionDetails connectionDetails) {
        return Optional.of(new StartupFault(
                "@LeaderOnly method " + method
                        + " sends clients to the leader, but replicas in database mode have no known URL",
                "Set omnipaxos.advertised-url to the base URL of this replica, for example http://${POD_IP}:8080."));
    }

    @Override
    public NodeSettings.Builder nodeSettings(Set<Long> peers, boolean joins) {
        Duration tick = electionTimeout().plusNanos(TICKS_PER_LEASE - 1).dividedBy(TICKS_PER_LEASE);
        ClusterConfiguration configuration = ClusterConfiguration.majority(1, List.of(pid));
        return NodeSettings.defaults(properties.clusterId(), pid, configuration).toBuilder()
                .ticks(tick, TICKS_PER_LEASE, 1);
    }

    @Override
    public void check(DerivedSettings settings, Errors errors) {
        if (!TABLE_PREFIX.matcher(properties.database().tablePrefix()).matches()) {
            errors.rejectValue(
                    "database.tablePrefix",
                    "invalid",
                    "must be an unquoted SQL name of up to 50 characters, optionally after a schema; write for example omnipaxos_ or jobs.omnipaxos_."
                            + " If the cluster has run before, keep the former prefix: another one can start a second, empty cluster");
        }
        new TimingChecks(settings, errors).checkDatabase();
    }
}
