package io.omnipaxos.internal.spring.guard.leaderonly;

import io.omnipaxos.internal.spring.guard.leaderonly.LeaderOnlyCalls.Outcome;
import io.omnipaxos.leadership.NotLeaderException;
import io.omnipaxos.spring.LeaderOnly.Otherwise;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Skips or rejects the leader-only calls that may not run, and warns of calls that can lose or repeat work. Thread-safe. */
final class LeaderOnlyRefusals {

    private static final Logger LOGGER = LoggerFactory.getLogger(LeaderOnlyRefusals.class);
    private static final Duration WARNING_INTERVAL = Duration.ofMinutes(10);

    enum Reason {
        NOT_LEADER,
        /** This node leads, but the caller has the token of an earlier leadership. */
        EARLIER_TOKEN,
        /** Such a call is never skipped, because the full wait could have ended in its admission. */
        ABORTED_WAIT
    }

    /** Ends the entry of a call. The application never sees it, so it has no stack trace. */
    @SuppressWarnings("serial")
    static final class Refusal extends Exception {

        private final Reason reason;
        private final NotLeaderException refused;

        Refusal(Reason reason, String message) {
            this(reason, new NotLeaderException(message, null));
        }

        Refusal(Reason reason, NotLeaderException refused) {
            super(null, null, false, false);
            this.reason = reason;
            this.refused = refused;
        }
    }

    private final Supplier<LeaderOnlyCalls> calls;
    private final Map<List<String>, Long> lastWarnings = new ConcurrentHashMap<>();
    private final UnrecordedTimers unrecordedTimers = new UnrecordedTimers();

    LeaderOnlyRefusals(Supplier<LeaderOnlyCalls> calls) {
        this.calls = calls;
    }

    /** Returns if the call is skipped, and throws {@link NotLeaderException} if it is rejected. */
    void skipOrReject(LeaderOnlyCall call, Refusal refusal) {
        String method = call.describe();
        String message = String.valueOf(refusal.refused.getMessage());
        if (refusal.reason == Reason.ABORTED_WAIT) {
            calls.get().add(Outcome.REJECTED);
            throw new NotLeaderException(method + " did not run: " + message, null);
        }
        Object[] arguments = call.invocation().getArguments();
        // The leader has the same timer, so its call is skipped whatever other callers get.
        boolean byTimer = call.isByTimer();
        if (!byTimer) {
            unrecordedTimers.refused(method);
        }
        if (QuartzStore.isShared(arguments)) {
            calls.get().add(Outcome.REJECTED);
            throw new NotLeaderException(
                    method + " did not run, and no other node runs it: " + message + ". The Quartz job store is"
                            + " clustered, so each run is already assigned to one node: remove @LeaderOnly from the job",
                    null);
        }
        // A recurring task with an earlier token would otherwise be skipped on all nodes, for good.
        boolean isStale = refusal.reason == Reason.EARLIER_TOKEN;
        if (!byTimer && (isStale || call.method().otherwiseFor(arguments) != Otherwise.SKIP)) {
            calls.get().add(Outcome.REJECTED);
            NotLeaderException rejected = new NotLeaderException(
                    method + " runs on the leader only: " + message
                            + (isStale
                                    ? ". If the caller is a recurring task, such as a Flux.interval or a polling loop, start it"
                                            + " within WorkContext.empty().wrap(...), or stop it when the leadership ends"
                                    : ""),
                    refusal.refused.leader().orElse(null));
            rejected.initCause(refusal.refused);
            throw rejected;
        }
        calls.get().add(Outcome.SKIPPED);
        LOGGER.debug("Skipped {}: {}", method, message);
    }

    void warnOfCallByKey(String method, String job) {
        if (isDue("key", method)) {
            LOGGER.warn(
                    "The keyed job {} calls the leader-only method {}. Its keys run on all nodes, so the call is rejected or"
                            + " skipped on those that do not lead. Remove @LeaderOnly: the handler already runs under the"
                            + " token of its key",
                    job,
                    method);
        }
    }

    /** Each kind of warning is logged at most every ten minutes for each method. */
    private boolean isDue(String kind, String method) {
        List<String> key = List.of(kind, method);
        long now = System.nanoTime();
        Long last = lastWarnings.putIfAbsent(key, now);
        return last == null || (now - last >= WARNING_INTERVAL.toNanos() && lastWarnings.replace(key, last, now));
    }
}
