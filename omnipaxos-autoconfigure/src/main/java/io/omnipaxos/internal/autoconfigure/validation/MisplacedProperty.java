package io.omnipaxos.internal.autoconfigure.validation;

import io.omnipaxos.spring.StartupFault;
import java.util.regex.Pattern;

/**
 * A known property that has no effect, because its prefix or separators are wrong.
 *
 * @param written the name in its property source
 * @param prefix see {@link KnownProperties.Match#prefix()}
 * @param name the correct name
 * @param formsCluster whether it would have connected this node to other replicas
 */
record MisplacedProperty(String written, String prefix, String name, boolean formsCluster) {

    private static final Pattern RESERVED_PREFIX = Pattern.compile("(spring|server|management|logging|omnipaxos)\\..*");

    /** Whether the prefix belongs to Spring Boot or this library. The application may read other prefixes itself. */
    boolean hasReservedPrefix() {
        return RESERVED_PREFIX.matcher(prefix).matches();
    }

    String description() {
        return written + " is ignored: the property is called " + name;
    }

    StartupFault singleNodeFault() {
        return new StartupFault(
                description() + ". Without it, every replica would lead",
                "Correct the name; in YAML, omnipaxos must be a top-level key. If only one instance runs, remove the"
                        + " property or set omnipaxos.single-node=true.");
    }
}
