package io.omnipaxos.internal.lifecycle;

import io.omnipaxos.internal.async.AsyncUnits;
import io.omnipaxos.internal.tenure.LeadershipView;
import io.omnipaxos.internal.tenure.work.WorkUnits;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.NotLeaderException;
import io.omnipaxos.spring.OnLeaderRevoked;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.LongPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The revoked callbacks and lifecycle beans of one leadership without {@code usedByWork}. Warns if work may have needed one. Thread-safe. */
public final class UndeclaredResources {

    private static final Logger LOGGER = LoggerFactory.getLogger(OnLeaderRevoked.class);

    private final Map<String, LongPredicate> resources = new ConcurrentSkipListMap<>();
    private final Set<List<String>> reported = ConcurrentHashMap.newKeySet();

    UndeclaredResources() {}

    /** Adds a resource, with a test of whether it has been started for a token. */
    public void add(String description, LongPredicate hasStarted) {
        resources.put(description, hasStarted);
    }

    /** Called while the work that has failed is still admitted. */
    public void workFailed(String work, Leadership leadership, long token, Throwable failure) {
        WorkUnits task = AsyncUnits.ofAnyTask();
        if (resources.isEmpty()
                || failure instanceof NotLeaderException
                || failure instanceof InterruptedException
                || failure instanceof CancellationException
                || (task != null && task.hasUnitEnded())) {
            return;
        }
        boolean handover = LeadershipView.of(leadership).isDraining();
        List<String> suspects = resources.entrySet().stream()
                .filter(resource -> handover || !resource.getValue().test(token))
                .map(Map.Entry::getKey)
                .toList();
        String when = handover
                ? "in a handover, which does not wait for running work before it calls or stops"
                : "before the start of";
        if (!suspects.isEmpty() && reported.add(List.of(work, when))) {
            LOGGER.warn(
                    "{} failed {} {}. If the exception comes from a closed resource that one of these opens or closes, set usedByWork = true"
                            + " on that annotation. Otherwise, ignore this warning",
                    work,
                    when,
                    suspects);
        }
    }
}
