package io.omnipaxos.spring.guard;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Warns of direct calls of a job's method that a follower has skipped, because their caller sees a success. Thread-safe. */
final class SkippedJobCalls {

    private static final Logger LOGGER = LoggerFactory.getLogger(LeaderOnlyInterceptor.class);

    private static final Duration INTERVAL = Duration.ofMinutes(10);

    private final Map<String, Long> lastWarnings = new ConcurrentHashMap<>();

    void warn(String method, String reason) {
        long now = System.nanoTime();
        Long last = lastWarnings.putIfAbsent(method, now);
        if (last == null || (now - last >= INTERVAL.toNanos() && lastWarnings.replace(method, last, now))) {
            LOGGER.warn(
                    "Skipped a direct call of {}, and no other node runs it instead: {}. To run the job from any node, call"
                            + " ScheduledJobs.requestRun. To let the call fail, use @LeaderOnly(otherwise = REJECT). To send a"
                            + " request to the leader, put @LeaderOnly(otherwise = FORWARD) on its handler method. If every node"
                            + " makes this call, state otherwise = SKIP. This is logged at most every {} minutes",
                    method,
                    reason,
                    INTERVAL.toMinutes());
        }
    }
}
