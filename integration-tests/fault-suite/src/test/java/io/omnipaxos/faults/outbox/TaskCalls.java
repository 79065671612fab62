package io.omnipaxos.faults.outbox;

import io.omnipaxos.faults.history.Event;
import io.omnipaxos.faults.history.Event.Kind;
import io.omnipaxos.faults.history.History;
import java.util.HashSet;
import java.util.Set;

/** Checks the fenced relay's own records of entering and leaving its method. */
public final class TaskCalls {

    private TaskCalls() {}

    /**
     * Returns the processes that were in the method just before an instant, including those that were killed there.
     *
     * @throws AssertionError if a process ran the method twice at once
     */
    public static Set<String> openBefore(long instant, History history) {
        Set<String> open = new HashSet<>();
        for (Event event : history.events()) {
            if (event.start() < instant && event.subject().equals(Outbox.FENCED.name())) {
                if (event.kind() == Kind.RELAY_LEFT) {
                    open.remove(event.source());
                } else if (event.kind() == Kind.RELAY_ENTERED && !open.add(event.source())) {
                    throw new AssertionError("A process runs the relay twice at once: " + history.describe(event));
                }
            }
        }
        return open;
    }
}
