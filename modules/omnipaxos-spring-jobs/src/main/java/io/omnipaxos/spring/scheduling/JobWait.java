package io.omnipaxos.spring.scheduling;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The run of a former leadership for which a job waits. The action {@code cancel-job} ends the wait.
 *
 * @param node the pid of the run's node
 * @param host the name of that node, or null if it was not recorded
 * @param alive whether that node reports that the run is still at work
 * @param until when the run's timeout ends the wait, or null if it has none
 */
public record JobWait(
        long node,
        @Nullable String host,
        boolean alive,
        @Nullable Instant until) {}
