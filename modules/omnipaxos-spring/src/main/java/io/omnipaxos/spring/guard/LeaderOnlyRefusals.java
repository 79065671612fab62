package io.omnipaxos.spring.guard;

import io.omnipaxos.leadership.NotLeaderException;
import io.omnipaxos.spring.LeaderOnly.Otherwise;
import io.omnipaxos.spring.guard.LeaderOnlyCalls.Outcome;
import java.util.function.Supplier;

/** Skips or rejects the leader-only calls that may not run, and warns if that can lose work. Thread-safe. */
final class LeaderOnlyRefusals {

    enum Reason {
        NOT_LEADER,
        /** This node leads, but the caller has the token of an earlier leadership. */
        EARLIER_TOKEN,
        /** Such a call is never skipped, because it might have run after the full wait. */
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
    private final SkipWarnings warnings;
    private final UnrecordedTimers unrecordedTimers = new UnrecordedTimers();

    LeaderOnlyRefusals(Supplier<LeaderOnlyCalls> calls, SkipWarnings warnings) {
        this.calls = calls;
        this.warnings = warnings;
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
        if (!byTimer && call.method().otherwiseFor(arguments) != Otherwise.SKIP) {
            calls.get().add(Outcome.REJECTED);
            NotLeaderException rejected = new NotLeaderException(
                    method + " runs on the leader only: " + message,
                    refusal.refused.leader().orElse(null));
            rejected.initCause(refusal.refused);
            throw rejected;
        }
        calls.get().add(Outcome.SKIPPED);
        if (!byTimer && refusal.reason == Reason.EARLIER_TOKEN) {
            warnings.earlierLeadership(method);
        } else if (!byTimer && call.method().skippedForTimers()) {
            warnings.directCall(method, message);
        }
        warnings.skipped(
                method, message, QuartzStore.isShared(arguments), call.method().runner());
    }
}
