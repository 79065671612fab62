package io.omnipaxos.internal.autoconfigure.validation;

import io.omnipaxos.internal.spring.binding.PropertyBinder;
import io.omnipaxos.spring.StartupFault;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/** A node without peers always leads. If the peers were only forgotten, every replica does: a split brain. */
public final class SingleNodeChecks {

    private static final Logger LOG = LoggerFactory.getLogger(SingleNodeChecks.class);

    /** Properties that a single node does not need. */
    private static final List<String> CLUSTER_PROPERTIES = List.of(
            "omnipaxos.pid",
            "omnipaxos.pid-from-hostname",
            "omnipaxos.transport.port",
            "omnipaxos.transport.shared-secret",
            "omnipaxos.transport.ssl-bundle");

    private SingleNodeChecks() {}

    /** Checks a node that has no peers and joins no cluster. */
    public static Optional<StartupFault> fault(@Nullable Boolean allowed, boolean deployed) {
        if (Objects.requireNonNullElse(allowed, !deployed)) {
            return Optional.empty();
        }
        return Optional.of(
                new StartupFault(
                        (allowed == null ? "This process is deployed" : "omnipaxos.single-node is false")
                                + ", but no peers are configured: every replica would lead",
                        "For several replicas, set omnipaxos.mode=database, omnipaxos.peers or omnipaxos.join, and check the spelling of"
                                + " OMNIPAXOS_ variables. For a single one, set omnipaxos.single-node=true, put omnipaxos.storage.directory"
                                + " on a persistent volume, and stop the old instance before the new one starts (on Kubernetes, with the"
                                + " strategy Recreate). If nothing needs to outlast a restart, omnipaxos.storage.type=memory replaces the volume."
                                + " A process that a script has left in the background, as with 'java ... &', counts as deployed too."));
    }

    /** Warns if something suggests that such a node is one of several. */
    public static void warn(long pid, boolean hasOnlyEmptyPeers, Environment environment) {
        List<String> signs = signs(hasOnlyEmptyPeers, environment);
        if (!signs.isEmpty()) {
            LOG.warn(
                    "SINGLE-NODE CLUSTER: node {} has no peers configured, but {}. Without peers EVERY replica leads and"
                            + " runs leader-only work (split brain). Set omnipaxos.peers, use omnipaxos.mode=database for identical replicas, or confirm a single instance with"
                            + " omnipaxos.single-node=true",
                    pid,
                    String.join(", and ", signs));
        }
    }

    private static List<String> signs(boolean hasOnlyEmptyPeers, Environment environment) {
        List<String> signs = new ArrayList<>();

        Binder binder = PropertyBinder.of(environment);
        for (String name : CLUSTER_PROPERTIES) {
            String value = binder.bind(name, String.class).orElse("");
            if (!value.isEmpty() && !value.equals("false")) {
                signs.add(name + " is set");
            }
        }
        for (String name : List.of("omnipaxos.join", "omnipaxos.peers")) {
            if (binder.bind(name, String.class).isBound()) {
                signs.add(name + " is empty");
            }
        }
        if (hasOnlyEmptyPeers) {
            signs.add("omnipaxos.peers names other nodes, but has no URL of any");
        }
        return signs;
    }
}
