package io.omnipaxos.internal.coordination.session;

import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Settings for names and locks. The drain, revoke and append timeouts are those of the node.
 *
 * @param sessionDuration how long names and locks outlast a crashed process; null for six election timeouts, or eleven with the starter's extended leases. A log in a database
 *     always uses its lease duration
 * @param rebalanceInterval the time between two steps, in each of which a node gives away at most a tenth of its names, rounded
 *     up; zero disables rebalancing
 * @param maxKeyLength the maximum number of characters in a name or lock key, at most 4096
 * @param maxNames the maximum number of names that this node declares
 * @param maxLocks the number of taken locks in the cluster at which this node refuses further keys
 * @param maxWaiters the maximum number of unfinished lock requests of this node
 * @param placements by name; other names may run on any node
 */
public record CoordinationSettings(
        @Nullable Duration sessionDuration,
        Duration rebalanceInterval,
        int maxKeyLength,
        int maxNames,
        int maxLocks,
        int maxWaiters,
        Map<String, Placement> placements) {

    public static final CoordinationSettings DEFAULTS =
            new CoordinationSettings(null, Duration.ofSeconds(2), 256, 10_000, 250_000, 5_000, Map.of());

    private static final int LONGEST_KEY = 4096;

    public CoordinationSettings {
        if (sessionDuration != null && (sessionDuration.toMillis() < 1 || sessionDuration.toDays() > 0)) {
            throw new IllegalArgumentException(
                    "The session duration must be at least 1 ms and below one day, but is " + sessionDuration);
        }
        if (rebalanceInterval.isNegative()) {
            throw new IllegalArgumentException("The rebalance interval must not be negative: " + rebalanceInterval);
        }
        if (maxKeyLength < 1 || maxKeyLength > LONGEST_KEY) {
            throw new IllegalArgumentException(
                    "The maximum key length must be from 1 to " + LONGEST_KEY + ", but is " + maxKeyLength);
        }
        if (maxNames < 1 || maxLocks < 1 || maxWaiters < 1) {
            throw new IllegalArgumentException("The limits on names, locks and waiters must be positive, but are "
                    + maxNames + ", " + maxLocks + " and " + maxWaiters);
        }
        placements = Map.copyOf(placements);
    }
}
