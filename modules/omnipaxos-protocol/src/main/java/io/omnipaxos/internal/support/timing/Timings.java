package io.omnipaxos.internal.support.timing;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Derives the durations that depend on each other from the election timeout <i>T</i> and the application's settings. All values are
 * nanoseconds. They affect only who loses work in a failover: leases and sessions are safe with any values.
 *
 * <p>If the lease can be extended, this order holds, with the defaults in parentheses:
 *
 * <pre>
 * lease (0.5 s) &lt; extended lease (2.5 s) &le; grace (3.6 s) &lt; longest failover (4.1 s)
 * longest failover + age of the last renewal (0.4 s) &le; session (5.5 s), less clock drift
 * longest failover &lt; timeout of a call (5 s)
 * </pre>
 *
 * <p>So a follower keeps its names, locks and calls while it waits for a silent leader and then elects another. The default session is the
 * shortest that allows the full grace. A shorter session shortens the grace and the extended lease instead.
 *
 * @param extendedLease what a leader requests while long work depends on its token, and at most after a pause, or 0 if it never extends its lease. A node also
 *     never lowers its stored restart wait below this value, so that only the first extension on a disk needs a write
 * @param grace for how long the followers of such a leader wait for it, or 0
 * @param renewAfter the age at which a session is renewed with the next tick
 * @param sessionTick the time between two checks of a session
 */
public record Timings(
        long electionTimeout,
        long lease,
        long extendedLease,
        long grace,
        long session,
        long renewAfter,
        long sessionTick) {

    /** No limit for a lease. No pause lasts this long, and clock arithmetic with it does not overflow. */
    public static final Duration UNLIMITED = Duration.ofDays(3650);

    /** In election timeouts: a peer that has not replied for this long is silent. It replies once in each timeout. */
    public static final int SILENCE = 2;

    // The other constants are in election timeouts too.
    private static final int EXTENDED_LEASE = 5;

    /** A pause of six timeouts, the heartbeat interval before it, and an election round after it. */
    private static final double GRACE = 7.2;

    /** From the end of the grace until the next leader has confirmed a renewal. */
    private static final double ELECTION = 1;

    /** The least time that is left for the age of the last renewal. A smaller value would cost more messages. */
    private static final double RENEWAL = 0.5;

    private static final int SESSION_WITHOUT_EXTENSION = 6;

    /** The next pause may be longer than the last, and begins up to a heartbeat interval after a renewal. */
    private static final double LEASE_PER_PAUSE = 3;

    private static final int RENEWALS_PER_SESSION = 6;
    private static final int TICKS_PER_SESSION = 24;
    private static final long LONGEST_TICK = TimeUnit.MILLISECONDS.toNanos(250);

    /**
     * Derives the timings of a node. Only a lease that equals the election timeout is extended.
     *
     * @param heldFraction the part of a lease or session that its holder may rely on, given the clock drift
     * @param maxLease the longest lease that the application and its storage allow
     * @param session null for the default
     */
    public static Timings of(
            Duration electionTimeout,
            Duration lease,
            double heldFraction,
            Duration maxLease,
            @Nullable Duration session) {
        long timeout = electionTimeout.toNanos();
        long limit = lease.equals(electionTimeout) ? Math.min(maxLease.toNanos(), EXTENDED_LEASE * timeout) : 0;
        long sessionTimeouts = limit > timeout
                ? (long) Math.ceil((GRACE + ELECTION + RENEWAL) / heldFraction)
                : SESSION_WITHOUT_EXTENSION;
        long duration = session == null ? sessionTimeouts * timeout : session.toNanos();
        long renewAfter = duration / RENEWALS_PER_SESSION;
        long tick = Math.min(duration / TICKS_PER_SESSION, LONGEST_TICK);

        double forGraceAndRenewal = Math.floor(duration * heldFraction) - ELECTION * timeout;
        long grace = (long) Math.min(GRACE * timeout, forGraceAndRenewal - RENEWAL * timeout);
        long extended = Math.min(limit, grace);
        if (extended <= timeout) {
            return new Timings(timeout, lease.toNanos(), 0, 0, duration, renewAfter, tick);
        }
        long oldestRenewal = (long) forGraceAndRenewal - grace;
        // Every second tick renews, even if the ticks are not exactly on time.
        tick = Math.min(tick, oldestRenewal * 2 / 5);
        return new Timings(
                timeout, lease.toNanos(), extended, grace, duration, Math.min(renewAfter, oldestRenewal - tick), tick);
    }

    /** Returns the extended lease of a node whose session does not shorten it. */
    public static Duration longestExtendedLease(Duration electionTimeout) {
        return electionTimeout.multipliedBy(EXTENDED_LEASE);
    }

    /** Returns the duration of a lease whose holder cannot have a successor. */
    public static long unlimited(long lease) {
        return lease + UNLIMITED.toNanos();
    }

    /** Returns the remaining time to report. For an {@linkplain #unlimited unlimited} lease, that is the time of the underlying one. */
    public static Duration reported(long remaining) {
        long unlimited = UNLIMITED.toNanos();
        return Duration.ofNanos(remaining > unlimited / 2 ? Math.max(0, remaining - unlimited) : remaining);
    }

    /** Returns the longest time from the failure of a leader until the other nodes can use the log again. */
    public long longestFailover() {
        return Math.max(lease, grace) + (long) (ELECTION * electionTimeout);
    }

    /** Returns the lease for a process that has paused, rounded to whole ordinary leases, or 0 if the lease is never extended. */
    public long leaseAfter(long pause) {
        return Math.min(extendedLease, Math.round(LEASE_PER_PAUSE * pause / lease) * lease);
    }

    /** Returns the least timeout with which a follower's append or read outlasts a failover. */
    public long callTimeout() {
        return longestFailover() + electionTimeout;
    }

    /**
     * Returns the grace for a leader that has requested a lease, or 0 if that is not an extended one. The ordinary lease of a leader
     * with a longer election timeout looks the same, so the grace is proportional, and covers at least that lease.
     */
    public long graceAfter(long requested) {
        return extendedLease == 0 || requested <= lease
                ? 0
                : Math.max(requested, Math.min(grace, (long) (requested * GRACE / EXTENDED_LEASE)));
    }

    /** Returns the longest pause that needs no extended lease. It leaves a margin, because the next pause may be longer. */
    public long harmlessPause() {
        return (long) (lease() * 0.6);
    }

    /** Returns for how long a started application still runs code for the first time. */
    public long warmUp() {
        return 20 * electionTimeout();
    }
}
