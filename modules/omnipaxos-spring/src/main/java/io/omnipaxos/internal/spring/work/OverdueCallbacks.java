package io.omnipaxos.internal.spring.work;

import io.omnipaxos.internal.leadership.tenure.CallbackQueue;
import io.omnipaxos.internal.spring.node.ComponentProblem;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** Reports the overdue callbacks of all leaderships of a node. Thread-safe. */
public final class OverdueCallbacks implements ComponentProblem.Source {

    private final Map<String, CallbackQueue> queues = new ConcurrentHashMap<>();

    /** Sets the queue of a leadership. The name of the cluster's leadership is empty. */
    public void watch(String name, CallbackQueue queue) {
        queues.put(name, queue);
    }

    @Override
    public Stream<ComponentProblem> problems() {
        return queues.values().stream()
                .flatMap(queue -> queue.overdue().stream())
                .map(overdue -> ComponentProblem.ofCallback(overdue.description(), overdue.returned()));
    }
}
