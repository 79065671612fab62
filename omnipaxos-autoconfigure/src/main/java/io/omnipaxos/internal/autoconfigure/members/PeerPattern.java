package io.omnipaxos.internal.autoconfigure.members;

import static io.omnipaxos.internal.autoconfigure.members.PeerPatternProperties.CLUSTER_SIZE;
import static io.omnipaxos.internal.autoconfigure.members.PeerPatternProperties.URL_PATTERN;

import io.omnipaxos.internal.spring.binding.PodName;
import io.omnipaxos.internal.spring.binding.PropertyBinder;
import io.omnipaxos.spring.OmniPaxosStartupException;
import io.omnipaxos.spring.StartupFault;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * Turns {@link PeerPatternProperties} into the properties that the user would otherwise write. The result is a fixed list of members:
 * neither DNS nor a missing host changes it.
 */
final class PeerPattern {

    private static final int MAX_SIZE = 64;
    private static final int POD_PORT = 7400;
    private static final String PORT = "omnipaxos.transport.port";

    /** The other hosts have started, and their storages belong to their present pids. */
    private static final String RENUMBER =
            " Only if the cluster has no data to keep, stop all nodes, empty their storage, and renumber them in "
                    + URL_PATTERN + ": {pid} starts at 1, and {ordinal} at 0.";

    private final Binder binder;
    private final DerivedProperties properties;
    private final String hostName;

    PeerPattern(Environment environment, DerivedProperties properties, String hostName) {
        this.binder = PropertyBinder.of(environment);
        this.properties = properties;
        this.hostName = hostName;
    }

    /**
     * Adds the derived properties. The peer port comes first, because AOT processing needs it on a host that is not a member.
     *
     * @param pod null unless this host is a pod of a StatefulSet
     * @param volume where a pod's volume is expected
     * @throws OmniPaxosStartupException if the properties contradict each other or the host
     */
    void derive(@Nullable Pod pod, Path volume) {
        int size = size();
        String written = properties.written(URL_PATTERN);
        UrlPattern pattern = written == null ? patternOf(pod) : checked(new UrlPattern(written), size);
        if (written != null) {
            derivePort(pattern.url(
                    configuredPid().orElseGet(() -> pattern.pidOf(hostName).orElse(1))));
        }
        long pid = pid(pattern);
        checkNoJoin();
        boolean changes = binder.bind("omnipaxos.configuration-id", Long.class).orElse(1L) > 1;
        if (pid > size && !changes) {
            throw refusal(
                    "This is node " + pid + ", but " + CLUSTER_SIZE + " is " + size,
                    "Run only " + size
                            + " nodes. If a StatefulSet has ordinals.start, set it to 0. To add members, raise "
                            + CLUSTER_SIZE + " and omnipaxos.configuration-id on all nodes." + RENUMBER);
        }
        derivePeers(pattern, size);
        // Not with the first configuration, whose bootstrap would then wait for all members instead of a quorum.
        properties.setDefault("omnipaxos.reconfigure-from-peers", changes);
        properties.setDefault("omnipaxos.single-node", size == 1);
        deriveAdvertisedUrl(
                written == null && pod != null
                        ? pod.domainName()
                        : pattern.url(pid).getHost());
        if (pod != null) {
            List<URI> peers = LongStream.rangeClosed(1, size)
                    .filter(peer -> peer != pid)
                    .mapToObj(pattern::url)
                    .toList();
            PodStorage storage = new PodStorage(properties, pod, pid, changes ? 0 : size);
            properties.setStorage(storage);
            storage.derive(volume, peers);
        }
    }

    private int size() {
        String text = properties.written(CLUSTER_SIZE);
        int size = text != null && text.matches("\\d{1,2}") ? Integer.parseInt(text) : 0;
        if (size < 1 || size > MAX_SIZE) {
            throw refusal(
                    CLUSTER_SIZE
                            + (text == null ? " is missing, but " + URL_PATTERN + " is set" : " is '" + text + "'"),
                    "Set " + CLUSTER_SIZE + " to the number of members, from 1 to " + MAX_SIZE + ", usually 3 or 5.");
        }
        return size;
    }

    /** Follows the derivation of the pid, or the validation of the properties would ask for a new one first. */
    private void checkNoJoin() {
        if (properties.written("omnipaxos.join") != null) {
            throw refusal(
                    "omnipaxos.join cannot be combined with " + CLUSTER_SIZE,
                    "Remove omnipaxos.join. To add members, raise " + CLUSTER_SIZE
                            + " and omnipaxos.configuration-id on all nodes.");
        }
    }

    private UrlPattern patternOf(@Nullable Pod pod) {
        properties.setDefault(PORT, POD_PORT);
        if (pod == null) {
            throw refusal(
                    CLUSTER_SIZE + " is set, but host '" + hostName
                            + "' is not a pod of a StatefulSet with a serviceName",
                    "Set " + URL_PATTERN
                            + ", as in http://app-{pid}:7400. With hostNetwork, also set omnipaxos.pid. For a Deployment, use omnipaxos.mode=database, and in a test @AutoConfigureTestLeadership.");
        }
        String scheme = properties.written("omnipaxos.transport.ssl-bundle") == null ? "http" : "https";
        return new UrlPattern(scheme + "://" + pod.statefulSet() + "-{ordinal}." + pod.peerDomain() + ":"
                + binder.bind(PORT, Integer.class).orElse(POD_PORT));
    }

    private static UrlPattern checked(UrlPattern pattern, int size) {
        String fault = pattern.fault(size);
        if (fault != null) {
            throw refusal(
                    URL_PATTERN + " " + fault,
                    "Write for example http://app-{pid}:7400 for hosts that are numbered from 1, or {ordinal} if they start at 0.");
        }
        return pattern;
    }

    /** Nothing else would listen at a port that is not the application's. A path shows that a proxy or the web server does. */
    private void derivePort(URI own) {
        boolean canServe = own.getScheme().equalsIgnoreCase("http")
                || properties.written("omnipaxos.transport.ssl-bundle") != null;
        if (canServe
                && own.getPort() > 0
                && own.getPort() != serverPort()
                && own.getPath().length() <= 1) {
            properties.setDefault(PORT, own.getPort());
        }
    }

    private long pid(UrlPattern pattern) {
        OptionalLong configured = configuredPid();
        OptionalLong ofHost = pattern.pidOf(hostName);
        if (configured.isPresent() && ofHost.isPresent() && !configured.equals(ofHost)) {
            throw refusal(
                    "Host '" + hostName + "' is node " + ofHost.getAsLong() + " in " + pattern.text()
                            + ", but the properties make it node " + configured.getAsLong(),
                    "Remove omnipaxos.pid and omnipaxos.pid-from-hostname, or correct " + URL_PATTERN + ".");
        }
        if (configured.isPresent()) {
            return configured.getAsLong();
        }
        if (ofHost.orElse(0) < 1) {
            throw refusal(
                    "Host '" + hostName + "' is none of the members in " + pattern.text(),
                    "Name each host as in its URL. Set omnipaxos.pid on a host that its URL reaches under another name."
                            + RENUMBER);
        }
        properties.setDefault("omnipaxos.pid", ofHost.getAsLong());
        return ofHost.getAsLong();
    }

    private OptionalLong configuredPid() {
        if (binder.bind("omnipaxos.pid-from-hostname", Boolean.class).orElse(false)) {
            return PodName.pid(hostName);
        }
        long pid = binder.bind("omnipaxos.pid", Long.class).orElse(0L);
        return pid < 1 ? OptionalLong.empty() : OptionalLong.of(pid);
    }

    private void derivePeers(UrlPattern pattern, int size) {
        // An empty value removes the peers of other sources.
        Map<String, String> listed =
                binder.bind("omnipaxos.peers", String.class).isBound()
                        ? Map.of()
                        : binder.bind("omnipaxos.peers", Bindable.mapOf(String.class, String.class))
                                .orElseGet(Map::of);
        listed.forEach((key, url) -> {
            boolean isMember = key.matches("[1-9]\\d?") && Integer.parseInt(key) <= size;
            if (!url.isEmpty()
                    && !(isMember && url.equals(pattern.url(Long.parseLong(key)).toString()))) {
                throw refusal(
                        "omnipaxos.peers." + key + " is " + url + ", but " + CLUSTER_SIZE + " describes " + size
                                + " members at " + pattern.text(),
                        "Remove omnipaxos.peers. If the URLs differ, set " + URL_PATTERN + ". Remove " + CLUSTER_SIZE
                                + " instead only if the cluster has never run with it.");
            }
        });
        LongStream.rangeClosed(1, size)
                .forEach(pid -> properties.setDefault("omnipaxos.peers." + pid, pattern.url(pid)));
    }

    /** With a dedicated port, the peer URLs do not tell where clients reach a node. */
    private void deriveAdvertisedUrl(String host) {
        int port = serverPort();
        if (port > 0 && (properties.containsProperty(PORT) || properties.written(PORT) != null)) {
            boolean tls = binder.bind("server.ssl.enabled", Boolean.class)
                    .orElseGet(
                            () -> first("server.ssl.bundle", "server.ssl.key-store", "server.ssl.certificate") != null);
            String path = first("server.servlet.context-path", "spring.webflux.base-path");
            properties.setDefault(
                    "omnipaxos.advertised-url",
                    (tls ? "https://" : "http://") + host + ":" + port
                            + (path == null
                                    ? ""
                                    : ("/" + path + "/").replaceAll("/+", "/").replaceAll("/$", "")));
        }
    }

    private int serverPort() {
        return binder.bind("server.port", Integer.class).orElse(8080);
    }

    private @Nullable String first(String... names) {
        return Stream.of(names)
                .flatMap(name -> Stream.ofNullable(properties.written(name)))
                .findFirst()
                .orElse(null);
    }

    private static OmniPaxosStartupException refusal(String description, String action) {
        return new OmniPaxosStartupException(List.of(new StartupFault(description, action)));
    }
}
