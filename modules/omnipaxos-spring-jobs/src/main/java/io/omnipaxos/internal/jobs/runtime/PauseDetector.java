package io.omnipaxos.internal.jobs.runtime;

import io.omnipaxos.internal.jobs.engine.Schedule;
import io.omnipaxos.internal.jobs.engine.View.Gap;
import java.time.Clock;
import java.time.Duration;

/** Detects pauses of the process and jumps of a clock for all jobs that use it, so that none has to stay awake for that. Thread-safe. */
final class PauseDetector {

    /** A process that has not looked at the clock for this many ticks was paused, or its clock has jumped. */
    private static final int GAP_TICKS = 10;

    private final Clock clock;
    private final long gapMillis;
    private long lastRead = Schedule.LONG_AGO;
    private Gap latest = Gap.NONE;

    /** A time, and the latest gap before it. */
    record Reading(long now, Gap gap) {}

    PauseDetector(Clock clock, Duration tick) {
        this.clock = clock;
        this.gapMillis = GAP_TICKS * tick.toMillis();
    }

    synchronized Reading read() {
        long now = clock.millis();
        if (Math.abs(now - lastRead) > gapMillis) {
            latest = new Gap(latest.number() + 1, lastRead, now);
        }
        lastRead = now;
        return new Reading(now, latest);
    }
}
