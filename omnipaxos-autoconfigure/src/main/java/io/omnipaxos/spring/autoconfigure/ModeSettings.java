package io.omnipaxos.spring.autoconfigure;

import io.omnipaxos.node.NodeSettings;
import io.omnipaxos.spring.OmniPaxosConnectionDetails;
import io.omnipaxos.spring.StartupFault;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.validation.Errors;

/** The settings that differ between embedded mode and database mode. */
interface ModeSettings {

    /** Selects the mode. A disabled node needs no database, so it has the embedded defaults. */
    static ModeSettings of(OmniPaxosConfig properties, String hostName) {
        return properties.enabled() && properties.mode() == OmniPaxosConfig.Mode.DATABASE
                ? new DatabaseSettings(properties)
                : new EmbeddedSettings(properties, hostName);
    }

    long pid();

    Duration electionTimeout();

    /** Returns how long a successor needs after a handover. */
    Duration takeoverTime(NodeSettings node);

    /** Returns the default of {@code omnipaxos.health.leaderless-after}. */
    Duration leaderlessAfter();

    /** Returns the duration of sessions, or null if the log determines it. */
    @Nullable
    Duration sessionDuration();

    /** Returns whether a configuration with one member is intended, so that health does not warn about it. */
    boolean expectsSingleMember();

    /** Returns whether clients can use the URL that the log has for a node. */
    boolean sharesUrlsWithClients();

    /** Returns the fault for a method that sends clients to the leader while this node has no URL for clients. */
    Optional<StartupFault> missingUrlFault(String method, OmniPaxosConnectionDetails connectionDetails);

    /**
     * Returns a builder with the members and the ticks of a node.
     *
     * @param joins whether the node joins a running cluster, whose members supply the configuration
     * @throws io.omnipaxos.spring.OmniPaxosStartupException if the quorums do not fit the number of nodes
     */
    NodeSettings.Builder nodeSettings(Set<Long> peers, boolean joins);

    /** Validates the properties that apply only to this mode, or whose limits depend on it. */
    void check(DerivedSettings settings, Errors errors);
}
