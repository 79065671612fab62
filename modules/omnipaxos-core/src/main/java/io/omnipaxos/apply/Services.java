package io.omnipaxos.apply;

import io.omnipaxos.statemachine.StateMachine;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The services that run on a log.
 *
 * <p>Commands without an address go to the <em>default state machine</em>: the application's, or else that of the first
 * built-in service. They are all that feature level 1 has.
 *
 * @param application the application's state machine in its initial state, or null
 * @param builtIn the other services
 * @param configuredLevel the feature level that this node asks for and does not agree to exceed, or null
 */
public record Services(
        @Nullable StateMachine application,
        List<Service> builtIn,
        @Nullable Integer configuredLevel) {

    /** The feature level of an empty log, and of releases without services. */
    public static final int FIRST_LEVEL = 1;

    /** The feature level that introduced addressed commands and snapshot sections. */
    public static final int SERVICES_LEVEL = 2;

    /** The feature level of release 0.4.0, which introduced the forced release of locks. */
    public static final int OPERATIONS_LEVEL = 3;

    /** The feature level of release 0.5.0, at which database mode grants locks in slots. */
    public static final int LOCK_SLOTS_LEVEL = 4;

    /** The address of the commands that raise the feature level. */
    public static final int FEATURE_LEVEL = 0;

    /** The id of the application's state machine. */
    public static final int APPLICATION = 1;

    /** The address of a {@link FencedCommand}. */
    public static final int FENCED = 127;

    public Services {
        builtIn = List.copyOf(builtIn);
        if (application == null && builtIn.isEmpty()) {
            throw new IllegalArgumentException("A log needs a state machine or a service");
        }
        Set<Integer> ids = new TreeSet<>();
        for (Service service : builtIn) {
            if (service.id() <= APPLICATION
                    || service.id() >= FENCED
                    || !ids.add(service.id())
                    || service.featureLevel() < SERVICES_LEVEL) {
                throw new IllegalArgumentException(
                        service + " needs a unique id from 2 to 126 and a feature level of at least 2");
            }
        }
    }

    /** A single state machine, which stays at the first feature level. */
    public static Services of(StateMachine stateMachine) {
        return new Services(stateMachine, List.of(), null);
    }

    /** The command that raises the feature level. It has no effect at that level or above. */
    public static byte[] raiseCommand(int level) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(level).array();
    }

    /** The highest feature level whose entries and snapshots these services can apply. */
    public int supportedLevel() {
        return builtIn.stream()
                .flatMap(service ->
                        Stream.concat(Stream.of(service.featureLevel()), service.laterFeatures().keySet().stream()))
                .reduce(FIRST_LEVEL, Math::max);
    }

    /** The highest supported feature level that is of use to this node. */
    public int usableLevel() {
        return Math.min(
                supportedLevel(), builtIn.stream().map(Service::usableLevel).reduce(FIRST_LEVEL, Math::max));
    }

    /** The highest feature level that this node agrees to. */
    public int allowedLevel() {
        return configuredLevel == null ? usableLevel() : Math.min(configuredLevel, usableLevel());
    }

    /** The id of the default state machine. */
    public int defaultService() {
        return application == null ? builtIn.get(0).id() : APPLICATION;
    }

    /**
     * The feature level that a command requires. Above the first level, the command must be addressed.
     *
     * @throws IllegalArgumentException if there is no such service
     */
    public int requiredLevel(int service, byte[] payload) {
        if (service == defaultService()) {
            return ownerOfCommand(payload) == service ? FIRST_LEVEL : SERVICES_LEVEL;
        }
        return builtIn(service).requiredLevel(payload);
    }

    int levelOf(int service) {
        return builtIn(service).featureLevel();
    }

    private Service builtIn(int service) {
        for (Service candidate : builtIn) {
            if (candidate.id() == service) {
                return candidate;
            }
        }
        throw new IllegalArgumentException("Service " + service + " is not registered on this node");
    }

    /** A service keeps its data when the application adds a state machine, which replaces it as the default. */
    int ownerOfCommand(byte[] payload) {
        return owner(Service::ownsCommand, payload);
    }

    int ownerOfSnapshot(byte[] head) {
        return owner(Service::ownsSnapshot, head);
    }

    private int owner(BiPredicate<Service, byte[]> owns, byte[] bytes) {
        if (application != null) {
            for (Service service : builtIn) {
                if (owns.test(service, bytes)) {
                    return service.id();
                }
            }
        }
        return defaultService();
    }
}
