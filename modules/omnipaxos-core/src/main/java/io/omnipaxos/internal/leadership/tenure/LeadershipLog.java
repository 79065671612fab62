package io.omnipaxos.internal.leadership.tenure;

import io.omnipaxos.internal.support.concurrent.ThreadStack;
import io.omnipaxos.internal.support.keys.KeyNames;
import io.omnipaxos.node.NodeEvent;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** The messages of a leadership. Those of a named leadership differ only in their prefix. */
final class LeadershipLog {

    private static final Logger LOGGER = LoggerFactory.getLogger(LeadershipLog.class);

    private final String name;

    LeadershipLog(String name) {
        this.name = name;
    }

    /** Prefixes a message with the name of the leadership, if it has one. */
    String named(String message) {
        return name.isEmpty() ? message : "Leadership '" + name + "': " + message;
    }

    void handoverRefused(LeadershipContext context, String reason) {
        String message =
                named("leadership is not handed over: " + context.directory().withNames(reason));
        LOGGER.atLevel(KeyNames.isInternal(name) ? Level.DEBUG : Level.INFO).log("{}", message);
        context.events().accept(NodeEvent.Kind.HANDOVER, message);
    }

    void callbackIsLate(LeadershipContext context) {
        String message = named("the revoked callback did not return within "
                + text(context.settings().revokeTimeout()));
        context.events().accept(NodeEvent.Kind.HANDOVER, message);
        LOGGER.error("{}: leadership is given up anyway", message);
    }

    void callbackIsOverdue(String callback, Duration limit, Thread thread) {
        LOGGER.warn(
                "{} has not returned within {}, and later callbacks and work wait for it. It is interrupted once the leadership has"
                        + " ended. Move a loop to a @WhileLeader method, or raise omnipaxos.callback.revoke-timeout",
                named(callback),
                text(limit),
                new ThreadStack(thread));
    }

    void callbackIsInterrupted(String callback) {
        LOGGER.error(
                "{} is interrupted, because it delays the end of the leadership. Move a loop to a @WhileLeader method",
                named(callback));
    }

    void callbackIsAbandoned(String callback, Thread thread) {
        LOGGER.error(
                "{} is still running, although the leadership has changed. The other callbacks continue without it",
                named(callback),
                new ThreadStack(thread));
    }

    void callbackEndsApplication() {
        LOGGER.info(
                "{}",
                named(
                        "a callback is shutting the application down, so the handover does not wait for the revoked callbacks behind it"));
    }

    /** @param requestedByWork whether leader-only work has requested this handover */
    void workIsLate(LeadershipContext context, List<String> interrupted, boolean requestedByWork) {
        String message = named("leader-only work did not end within " + text(context.drainTimeout()));
        context.events().accept(NodeEvent.Kind.HANDOVER, message + " and was interrupted: " + interrupted);
        LOGGER.error(
                "{}: leadership is given up anyway, and only the fencing token protects what that work still writes. Interrupted: {}{}",
                message,
                interrupted,
                requestedByWork
                        ? ". Leader-only work requested this handover. It must not wait for the result of resign() or transferTo(), because the handover waits for that work"
                        : "");
    }

    void interruptedOnLoss(LeadershipContext context, List<String> interrupted) {
        String message = "node " + context.directory().label(context.settings().pid())
                + " lost its lease while leader-only work was running";
        LOGGER.warn("{}. Interrupted: {}", named(message), interrupted);
        context.events()
                .accept(
                        NodeEvent.Kind.LEADER,
                        named("leader-only work was interrupted because the lease was lost: " + interrupted));
    }

    void listenerFailed(String event, Throwable failure) {
        LOGGER.error(
                "{}; nothing else is affected",
                named("a leadership listener failed on the event '" + event + "'"),
                failure);
    }

    /** Formats a duration as in a property. */
    private static String text(Duration duration) {
        long millis = duration.toMillis();
        return millis % 1000 == 0 ? millis / 1000 + "s" : millis + "ms";
    }
}
