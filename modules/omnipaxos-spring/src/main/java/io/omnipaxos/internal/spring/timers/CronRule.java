package io.omnipaxos.internal.spring.timers;

import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZonedDateTime;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.support.CronExpression;

/** A cron expression with its rule for daylight saving. Immutable. */
public final class CronRule {

    private final CronExpression expression;
    private final boolean oncePerLocalTime;

    /** @throws IllegalArgumentException if the expression is invalid */
    public CronRule(String expression, DaylightSaving rule) {
        this.expression = CronExpression.parse(expression);
        String text = expression.strip();
        this.oncePerLocalTime = switch (rule) {
            case SPRING -> false;
            case KEY -> namesTimesOfDay(text);
            case METHOD -> namesTimesOfDay(text) && !namesAllHours(text);
        };
    }

    /** Whether its times can differ from Spring's. */
    public boolean isAdjusted() {
        return oncePerLocalTime;
    }

    private static boolean namesAllHours(String expression) {
        if (expression.startsWith("@")) {
            return false;
        }
        CronExpression hours = CronExpression.parse("0 0 " + expression.split("\\s+", -1)[2] + " * * *");
        return IntStream.range(0, 24)
                .mapToObj(hour -> LocalDate.EPOCH.atTime(hour, 0))
                .allMatch(time -> time.equals(hours.next(time.minusSeconds(1))));
    }

    private static boolean namesTimesOfDay(String expression) {
        return !expression.equalsIgnoreCase("@hourly")
                && Arrays.stream(expression.split("\\s+"))
                        .limit(3)
                        .noneMatch(field -> field.contains("*") || field.contains("/"));
    }

    /** Returns the first time after the given one, or null if there is none. */
    public @Nullable ZonedDateTime next(ZonedDateTime after) {
        if (!oncePerLocalTime) {
            return expression.next(after);
        }
        ZoneRules rules = after.getZone().getRules();
        LocalDateTime from = after.toLocalDateTime();
        ZoneOffsetTransition overlap = rules.getTransition(from);
        if (overlap != null && after.getOffset().equals(overlap.getOffsetAfter())) {
            // All repeated local times have had their first occurrence.
            from = overlap.getDateTimeBefore().minusNanos(1);
        }
        LocalDateTime next = expression.next(from);
        if (next == null) {
            return null;
        }
        ZoneOffsetTransition change = rules.getTransition(next);
        return (change != null && change.isGap() ? change.getDateTimeAfter() : next).atZone(after.getZone());
    }
}
