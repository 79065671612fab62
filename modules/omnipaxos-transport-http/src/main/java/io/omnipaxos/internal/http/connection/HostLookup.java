package io.omnipaxos.internal.http.connection;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;

/** Finds the addresses of a host, anew at each connect. */
@FunctionalInterface
public interface HostLookup {

    /** Asks the operating system, as the JVM does it everywhere. */
    HostLookup SYSTEM = NamespaceLookup.around(InetAddress::getAllByName, Path.of("/etc/resolv.conf"));

    /**
     * The addresses of a host, the preferred one first.
     *
     * @throws UnknownHostException if there are none, or none that may be connected
     */
    InetAddress[] resolve(String host) throws UnknownHostException;

    /** Called when a connection to one of the resolved addresses has been established. */
    default void connected(String host, InetAddress address) {}
}
