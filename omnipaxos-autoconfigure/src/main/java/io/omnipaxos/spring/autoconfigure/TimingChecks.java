package io.omnipaxos.spring.autoconfigure;

import io.omnipaxos.internal.spring.binding.PropertyText;
import io.omnipaxos.lease.LeaseTerms;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import org.springframework.validation.Errors;

/** Ticks, timeouts and the lease must fit each other, or leadership would flicker, or two could hold it. */
final class TimingChecks {

    private final DerivedSettings settings;
    private final OmniPaxosConfig properties;
    private final Errors errors;

    TimingChecks(DerivedSettings settings, Errors errors) {
        this.settings = settings;
        this.properties = settings.properties();
        this.errors = errors;
    }

    void checkEmbedded() {
        boolean hasTicks = checkTicks();
        boolean hasDrift = checkDrift();
        Duration lease = properties.lease().duration();
        if (lease != null && (lease.isNegative() || lease.isZero())) {
            reject("lease.duration", "must be positive; leave it out for the election timeout");
        } else if (hasTicks) {
            checkLease(hasDrift);
        }
    }

    void checkDatabase() {
        Duration lease = settings.leaseDuration();
        if (lease.compareTo(Duration.ofMillis(500)) < 0 || lease.compareTo(Duration.ofHours(1)) > 0) {
            reject("lease.duration", "must be from 500ms to 1h in database mode; leave it out for 5s");
        }
        if (checkDrift() && settings.maxClockDrift() > 0.2) {
            reject("lease.maxClockDrift", "must be at most 20% in database mode; leave it out for 10%");
        }
    }

    private boolean checkTicks() {
        boolean isPositive = properties.tickInterval().toMillis() >= 1;
        if (!isPositive) {
            reject("tickInterval", "must be at least 1ms; write for example 50ms");
        }
        if (properties.electionTickTimeout() < 1) {
            reject("electionTickTimeout", "must be positive; write for example 10");
        }
        if (properties.resendMessageTickTimeout() < 1) {
            reject("resendMessageTickTimeout", "must be positive; write for example 5");
        }
        return isPositive && properties.electionTickTimeout() >= 1;
    }

    private boolean checkDrift() {
        try {
            double drift = settings.maxClockDrift();
            if (drift >= 0 && drift < 1) {
                return true;
            }
        } catch (NumberFormatException notANumber) {
            // Reported below, as a number out of range is.
        }
        reject("lease.maxClockDrift", "must be a fraction from 0 to below 1 or a percentage; write 0.1 or 10%");
        return false;
    }

    private void checkLease(boolean hasDrift) {
        Duration lease = settings.leaseDuration();
        if (lease.compareTo(settings.electionTimeout()) > 0) {
            reject(
                    "lease.duration",
                    "is longer than the election timeout of " + PropertyText.of(settings.electionTimeout())
                            + ", so that a new leader would wait for it; write at most that, or leave it out");
        }
        if (hasDrift && needed() >= usable(lease)) {
            reject(
                    properties.lease().duration() == null ? "electionTickTimeout" : "lease.duration",
                    "gives a lease of " + PropertyText.of(lease) + ", which clock drift shortens to "
                            + millis(usable(lease))
                            + ", but three heartbeats and a tick take " + millis(needed())
                            + "; " + leastLease());
        }
    }

    /** Two heartbeats may be lost, and the loop looks once in a tick. */
    private double needed() {
        return 3.0 * settings.heartbeatInterval().toNanos()
                + properties.tickInterval().toNanos();
    }

    /** What of a lease is left if this clock is as slow and the follower's as fast as they may be. */
    private double usable(Duration lease) {
        double usable = lease.toNanos() * LeaseTerms.heldFraction(settings.maxClockDrift());
        long tick = properties.tickInterval().toNanos();
        // NodeSettings rounds the lease down, but also the heartbeat, which leaves room unless it has whole ticks.
        return settings.heartbeatInterval().toNanos() % tick == 0 ? Math.floor(usable) : usable;
    }

    /** Up to five ticks heartbeats come with each tick; in a longer lease they take three fifths. */
    private String leastLease() {
        double usable = LeaseTerms.heldFraction(settings.maxClockDrift());
        double ticks = 4 / usable < 5 ? 4 / usable : 1 / (usable - 0.6);
        if (ticks < 0 || ticks > 1000) {
            return "with that much drift no lease can be kept: lower omnipaxos.lease.max-clock-drift, for example to"
                    + " 10%";
        }
        // The limit itself is too short, and a rounding error can put it just below a whole number.
        int whole = (int) Math.floor(ticks + 1e-9) + 1;
        return "write at least " + whole + " ticks in omnipaxos.election-tick-timeout and "
                + PropertyText.of(properties.tickInterval().multipliedBy(whole))
                + " in omnipaxos.lease.duration, if it is set";
    }

    /** Fractions of milliseconds say nothing to a reader. */
    private static String millis(double nanos) {
        return PropertyText.of(Duration.ofNanos((long) nanos).truncatedTo(ChronoUnit.MILLIS));
    }

    private void reject(String field, String reason) {
        errors.rejectValue(field, "invalid", reason);
    }
}
