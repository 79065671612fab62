package io.omnipaxos.spring;

import java.net.URI;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.service.connection.ConnectionDetails;

/**
 * Provides the addresses of the peers. An application, a test or a container integration can declare a bean of this
 * type to override the properties. Implementations must be thread-safe.
 */
public interface OmniPaxosConnectionDetails extends ConnectionDetails {

    /** Returns the pids of the other members of the cluster. Called once, when the node is created. */
    Set<Long> peers();

    /**
     * Returns the base URL of a node, which may be this node. Called at startup and for each new connection. Unless
     * peers are authenticated with a secret or certificates, the URL must be on the loopback interface.
     *
     * @return null to use the URL from the cluster's configuration, if that has one
     */
    @Nullable
    URI url(long pid);

    /**
     * Returns the base URL of any member of the running cluster that this node should join. Called for each attempt.
     *
     * @return null if this node and its {@link #peers()} are the initial members
     */
    default @Nullable URI join() {
        return null;
    }
}
