package io.omnipaxos.internal.autoconfigure.members;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A pod of a StatefulSet.
 *
 * @param service the headless service
 * @param domainName the fully qualified name
 */
public record Pod(String statefulSet, String service, String namespace, String domainName) {

    private static final int MAX_CLUSTER_ID = 63;

    /** A host name such as {@code app-0.app-peers}, optionally with its namespace and the cluster's domain. */
    private static final Pattern POD_HOST = Pattern.compile("([^.]+)(-\\d+)\\.([^.]+)(?:\\.([^.]+)\\.svc(?:\\..*)?)?");

    /** Reads the name that the kubelet has written to the hosts file, which needs neither DNS nor the API server. */
    public static Optional<Pod> named(String hostName) {
        try {
            Path file = Path.of(System.getProperty("jdk.net.hosts.file", "/etc/hosts"));
            return in(Files.readString(file, StandardCharsets.ISO_8859_1), hostName);
        } catch (IOException unreadable) {
            return Optional.empty();
        }
    }

    static Optional<Pod> in(String hosts, String hostName) {
        return Pattern.compile("\\s+")
                .splitAsStream(hosts)
                .filter(name -> name.startsWith(hostName + "."))
                .map(POD_HOST::matcher)
                .filter(name -> name.matches() && name.group(4) != null)
                .findFirst()
                .map(name -> new Pod(name.group(1), name.group(3), name.group(4), name.group()));
    }

    /** Returns what follows a peer's host name. In a URL, the last label cannot begin with a digit. */
    String peerDomain() {
        return Character.isDigit(service.charAt(0)) ? domainName.substring(domainName.indexOf('.') + 1) : service;
    }

    /** Differs between the StatefulSets of one namespace, and between copies in other namespaces. It is stored, so it must never change. */
    String clusterId() {
        String id = statefulSet + "-" + namespace;
        return id.length() <= MAX_CLUSTER_ID
                ? id
                : id.substring(0, MAX_CLUSTER_ID - 9) + "-%08x".formatted(id.hashCode());
    }

    /**
     * Returns whether a host is this pod's counterpart in another namespace, or in a StatefulSet whose name has a prefix or suffix more
     * or less. A service or an alias for each pod is not mistaken for that.
     */
    public boolean isCopyOf(String host) {
        Matcher other = POD_HOST.matcher(host);
        if (!other.matches()
                || other.group(3).equals(namespace)
                || !domainName.startsWith(statefulSet + other.group(2) + ".")) {
            return false;
        }
        boolean sameSet = other.group(1).equals(statefulSet);
        if (other.group(4) != null) {
            return !sameSet || !other.group(4).equals(namespace);
        }
        return !sameSet && isVariant(other.group(1), statefulSet) && isVariant(other.group(3), service);
    }

    private static boolean isVariant(String one, String other) {
        return one.contains(other) || other.contains(one);
    }
}
