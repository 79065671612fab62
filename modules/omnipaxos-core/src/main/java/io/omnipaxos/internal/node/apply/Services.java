package io.omnipaxos.internal.node.apply;

import io.omnipaxos.statemachine.StateMachine;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The services that run on a log.
 *
 * <p>Commands without an address go to the <em>default state machine</em>: the application's, or else that of the first
 * built-in service. They are all that feature level 1 has.
 *
 * @param application the application's state machine in its initial state, or null
 * @param builtIn the other services
 * @param configuredLevel the feature level above which this node does not raise a log, or null
 */
public record Services(
        @Nullable StateMachine application,
        List<Service> builtIn,
        @Nullable Integer configuredLevel) {

    /** The feature level of an empty log, and of a node without services. */
    public static final int FIRST_LEVEL = 1;

    /** The feature level that introduced addressed commands and snapshot sections. */
    public static final int SERVICES_LEVEL = 2;

    /** The feature level with the forced release of locks and the full history of jobs. All commands are written for it. */
    public static final int OPERATIONS_LEVEL = 3;

    /** The feature level at which earlier releases hold the locks of database mode in slots. No log is raised to it any more. */
    public static final int LOCK_SLOTS_LEVEL = 4;

    /** The feature level at which database mode keeps its locks in the ticket table. */
    public static final int TICKETS_LEVEL = 5;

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
            if (service.id() <= APPLICATION || service.id() >= FENCED || !ids.add(service.id())) {
                throw new IllegalArgumentException(service + " needs a unique id from 2 to 126 ");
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
        return builtIn.stream().map(Service::supportedLevel).reduce(FIRST_LEVEL, Math::max);
    }

    /** The highest supported feature level that is of use to this node. */
    public int usableLevel() {
        return builtIn.stream().map(Service::usableLevel).reduce(FIRST_LEVEL, Math::max);
    }

    /** The level to which this node raises a log. */
    public int allowedLevel() {
        return configuredLevel == null ? usableLevel() : Math.min(configuredLevel, usableLevel());
    }

    /** The id of the default state machine. */
    public int defaultService() {
        return application == null ? builtIn.getFirst().id() : APPLICATION;
    }

    /**
     * Returns whether a command reaches its service only with an address.
     *
     * @throws IllegalArgumentException if there is no such service
     */
    public boolean needsAddress(int service, byte[] payload) {
        require(service);
        return service != defaultService() || ownerOfCommand(payload) != service;
    }

    /** Throws {@link IllegalArgumentException} if there is no such service. */
    public void require(int service) {
        for (Service candidate : builtIn) {
            if (candidate.id() == service) {
                return;
            }
        }
        if (service != defaultService()) {
            throw new IllegalArgumentException("Service " + service + " is not registered on this node");
        }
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
