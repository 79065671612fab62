package io.omnipaxos.internal.service.job;

import io.omnipaxos.service.job.RunRecord.Claim;
import io.omnipaxos.service.job.RunRecord.Outcome;
import java.time.Duration;

/**
 * How often a job tries a cron time again. Its leader states this with each command, so all nodes derive the same due times.
 *
 * @param delay before the first retry, in milliseconds. It doubles with each further one
 */
public record Retries(int maxRetries, long delay, long maxDelay) {

    public static final Retries NONE = new Retries(0, 0, 0);

    public static final Duration DEFAULT_DELAY = Duration.ofMinutes(1);

    /** The limit of both delays. */
    public static final Duration LONGEST_DELAY = Duration.ofDays(365);

    /**
     * Creates the policy that an application has stated.
     *
     * @throws IllegalArgumentException if a value is negative or too large
     */
    public static Retries of(long maxRetries, Duration delay, Duration maxDelay) {
        if (maxRetries < 0) {
            throw new IllegalArgumentException("maxRetries must not be negative, but is " + maxRetries);
        } else if (delay.isNegative() || delay.compareTo(maxDelay) > 0 || maxDelay.compareTo(LONGEST_DELAY) > 0) {
            throw new IllegalArgumentException(
                    "delay must be between zero and maxDelay, which is at most 365 days, but they are " + delay
                            + " and " + maxDelay);
        }
        return maxRetries == 0
                ? NONE
                : new Retries((int) Math.min(maxRetries, Integer.MAX_VALUE - 1), delay.toMillis(), maxDelay.toMillis());
    }

    /** Whether a run that ends in this way is tried again. */
    public boolean follow(Claim claim, Outcome outcome) {
        return claim.attempt() <= maxRetries && OpenTimes.leavesOpen(outcome) && OpenTimes.isCronTime(claim);
    }

    /** Returns the milliseconds from the end of an attempt to the next one. */
    public long delayAfter(int attempt) {
        return (long) Math.min((double) maxDelay, Math.scalb((double) delay, attempt - 1));
    }
}
