package io.omnipaxos.internal.autoconfigure.validation;

import io.omnipaxos.spring.StartupFault;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertiesPropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** Whether this node and those that it is told of are likely to be the members that were meant. */
public final class MemberChecks {

    private static final Logger LOG = LoggerFactory.getLogger(MemberChecks.class);

    /** What is like a name of a peer. Spring Boot passes over unknown names in the environment. */
    private static final Pattern LIKE_A_PEER = Pattern.compile("(?i)omnipaxos[._]?peer.*");

    private static final Pattern PEER = Pattern.compile("(?i)omnipaxos\\.peers(\\.\\d+|\\[\\d+])");
    private static final Pattern PEER_AS_VARIABLE = Pattern.compile("(?i)omnipaxos_peers_\\d+");

    /** What Spring Boot makes of a pid that stands beside {@code peers} in YAML, not below it. */
    private static final Pattern BESIDE_PEERS = Pattern.compile("omnipaxos\\[\\d+]");

    private static final Pattern URL = Pattern.compile("(?i)\\s*https?://.*");

    private MemberChecks() {}

    /** A node that is alone leads at once. With misspelt names of peers each of them would. */
    public static Optional<StartupFault> misspeltPeer(Environment environment) {
        if (!(environment instanceof ConfigurableEnvironment configurable)) {
            return Optional.empty();
        }
        Optional<String> besidePeers = configurable.getPropertySources().stream()
                .filter(EnumerablePropertySource.class::isInstance)
                .map(source -> (EnumerablePropertySource<?>) source)
                .flatMap(source -> namesWithUrl(source, BESIDE_PEERS))
                .findFirst();
        if (besidePeers.isPresent()) {
            return besidePeers.map(name -> new StartupFault(
                    name + " has a URL, but there are no peers: this node would be a cluster of its own",
                    "In YAML, indent the pids and their URLs below omnipaxos.peers."));
        }
        return configurable.getPropertySources().stream()
                .filter(source ->
                        source instanceof SystemEnvironmentPropertySource || source instanceof PropertiesPropertySource)
                .map(MapPropertySource.class::cast)
                .flatMap(source -> namesWithUrl(source, LIKE_A_PEER).filter(name -> !isPeer(source, name)))
                .findFirst()
                .map(name -> new StartupFault(
                        name
                                + " has a URL, but it is not an OmniPaxos property, and there are no peers: this"
                                + " node would be a cluster of its own",
                        "Name each peer by its pid, as in OMNIPAXOS_PEERS_2 or omnipaxos.peers.2. Remove the"
                                + " variable only if a single instance runs."));
    }

    /** Where there are no peers, that is this node itself. */
    private static boolean isPeer(EnumerablePropertySource<?> source, String name) {
        return PEER.matcher(name).matches()
                || (source instanceof SystemEnvironmentPropertySource
                        && PEER_AS_VARIABLE.matcher(name).matches());
    }

    private static Stream<String> namesWithUrl(EnumerablePropertySource<?> source, Pattern names) {
        return Arrays.stream(source.getPropertyNames())
                .filter(name -> names.matcher(name).matches()
                        && URL.matcher(String.valueOf(source.getProperty(name))).matches());
    }

    /** Says what is allowed, but seldom meant. */
    public static void warn(long pid, Set<Long> members) {
        if (!members.contains(pid) && members.size() > 2 && members.size() % 2 == 1) {
            LOG.warn(
                    "omnipaxos.pid is {}, but omnipaxos.peers names the nodes {}: this node assumes that it is an"
                            + " additional member. If those are all members, correct the pid, or the others never"
                            + " let this node lead; if not, name it in omnipaxos.peers on every node",
                    pid,
                    members);
        }
    }
}
