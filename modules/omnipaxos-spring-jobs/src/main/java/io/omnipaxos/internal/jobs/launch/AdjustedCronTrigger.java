package io.omnipaxos.internal.jobs.launch;

import io.omnipaxos.internal.spring.timers.CronRule;
import io.omnipaxos.internal.spring.timers.DaylightSaving;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.TriggerContext;
import org.springframework.scheduling.support.CronTrigger;

/** Replaces Spring's trigger of a job, which alone decides when the job runs if it has no run records. Immutable. */
public final class AdjustedCronTrigger extends CronTrigger {

    private final CronRule rule;
    private final @Nullable ZoneId zone;

    private AdjustedCronTrigger(String expression, CronRule rule, @Nullable ZoneId zone) {
        super(expression);
        this.rule = rule;
        this.zone = zone;
    }

    /**
     * Returns null if Spring's trigger has the same times.
     *
     * @param zone null for that of the scheduler's clock
     */
    public static @Nullable AdjustedCronTrigger of(
            String expression, @Nullable ZoneId zone, DaylightSaving daylightSaving) {
        CronRule rule = new CronRule(expression, daylightSaving);
        return rule.isAdjusted() ? new AdjustedCronTrigger(expression, rule, zone) : null;
    }

    @Override
    public @Nullable Instant nextExecution(TriggerContext context) {
        Instant from = Objects.requireNonNullElseGet(context.lastCompletion(), context.getClock()::instant);
        Instant scheduled = context.lastScheduledExecution();
        // A timer can fire slightly before the wall clock reaches its time.
        if (scheduled != null && from.isBefore(scheduled)) {
            from = scheduled;
        }
        ZonedDateTime next = rule.next(
                from.atZone(Objects.requireNonNullElse(zone, context.getClock().getZone())));
        return next == null ? null : next.toInstant();
    }
}
