package io.omnipaxos.internal.autoconfigure.validation;

import io.omnipaxos.internal.spring.binding.PropertyBinder;
import io.omnipaxos.spring.StartupFault;
import java.net.InetAddress;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * Whether a web server of this application is to open the port for peers as well. It would start later, fail, and blame
 * another process.
 */
public final class PortChecks {

    private static final int DEFAULT_SERVER_PORT = 8080;

    private static final Logger LOG = LoggerFactory.getLogger(PortChecks.class);

    private PortChecks() {}

    public static Optional<StartupFault> fault(
            @Nullable Integer own, @Nullable InetAddress ownAddress, Environment environment) {

        if (own == null || own == 0) {
            return Optional.empty();
        }
        Binder binder = PropertyBinder.of(environment);
        return Stream.of("server", "management.server")
                .filter(server -> isSame(own, ownAddress, server, binder))
                .findFirst()
                .map(server -> new StartupFault(
                        "omnipaxos.transport.port and " + server + ".port are both " + own
                                + ", but the peer port cannot be shared",
                        "Set omnipaxos.transport.port to another port and name it in the peers' omnipaxos.peers, or"
                                + " leave it out, so that peers share the port of the application."));
    }

    /** One file may serve nodes with a port for peers and others without. */
    public static void warn(@Nullable Integer port, @Nullable InetAddress address) {
        if (address != null && port == null) {
            LOG.warn("omnipaxos.transport.address has no effect, as there is no omnipaxos.transport.port: peer"
                    + " requests are handled on the port of the application, on all of its addresses");
        }
    }

    private static boolean isSame(Integer own, @Nullable InetAddress ownAddress, String server, Binder binder) {
        Integer port = binder.bind(server + ".port", Integer.class)
                .orElse(server.equals("server") ? DEFAULT_SERVER_PORT : null);
        InetAddress address =
                binder.bind(server + ".address", InetAddress.class).orElse(null);
        return own.equals(port) && overlap(ownAddress, address);
    }

    /** No address is all of them. */
    private static boolean overlap(@Nullable InetAddress one, @Nullable InetAddress other) {
        return one == null
                || other == null
                || one.isAnyLocalAddress()
                || other.isAnyLocalAddress()
                || one.equals(other);
    }
}
