package io.omnipaxos.internal.jobs.engine;

import io.omnipaxos.internal.spring.timers.DaylightSaving;
import java.time.ZoneId;

/** The times of a cron expression in a zone. */
public interface Times {

    /** Returns the first time after the given one, or {@link Schedule#NEVER}. */
    long after(long time);

    /** Whether the rule for daylight saving can make them differ from Spring's. */
    boolean isAdjusted();

    interface Parser {
        /**
         * Reads an expression in the syntax of Spring.
         *
         * @throws IllegalArgumentException if the expression is invalid
         */
        Times parse(String expression, ZoneId zone, DaylightSaving rule);
    }
}
