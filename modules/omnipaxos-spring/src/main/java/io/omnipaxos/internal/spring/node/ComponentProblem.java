package io.omnipaxos.internal.spring.node;

import java.util.stream.Stream;

/**
 * Application code on this node that does not follow its leadership: it is not running although it should, or the reverse.
 *
 * @param failures how often it has failed in a row
 * @param message the cause and its fix
 */
public record ComponentProblem(Kind kind, String description, int failures, String message) {

    public enum Kind {
        FAILED_COMPONENT,
        STOPPED_COMPONENT,
        FAILING_TASK,
        STUCK_TASK,
        BLOCKING_CALLBACK,
        INTERRUPTED_CALLBACK
    }

    /** A bean whose problems the health details and the overview include. */
    public interface Source {

        Stream<ComponentProblem> problems();
    }

    /** Describes a lifecycle bean or listener container. One without failures was stopped deliberately. */
    public ComponentProblem(String description, int failures) {
        this(
                failures == 0 ? Kind.STOPPED_COMPONENT : Kind.FAILED_COMPONENT,
                description,
                failures,
                failures == 0
                        ? description + " is stopped"
                        : description + " has failed" + (failures == 1 ? "" : " " + failures + " times in a row")
                                + ". The log of this node has the cause");
    }

    /** Describes a callback that is still running, or that has returned after an interrupt. */
    public static ComponentProblem ofCallback(String description, boolean returned) {
        return new ComponentProblem(
                returned ? Kind.INTERRUPTED_CALLBACK : Kind.BLOCKING_CALLBACK,
                description,
                0,
                description
                        + (returned
                                ? " was interrupted, because it delayed the end of a leadership"
                                : " does not return")
                        + ". Give its blocking calls a timeout, and move a loop to a @WhileLeader method");
    }
}
