package io.omnipaxos.internal.spring.timers;

import io.omnipaxos.spring.LeaderOnly;
import java.lang.reflect.Method;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.Schedules;
import org.springframework.util.StringValueResolver;

/**
 * What the annotations of a leader-only method state about its job.
 *
 * @param type the class of the bean
 * @param schedules empty if the method is not scheduled
 */
public record ScheduledMethod(Class<?> type, Method method, Set<Scheduled> schedules) {

    public static ScheduledMethod of(Class<?> type, Method method) {
        return new ScheduledMethod(
                type,
                method,
                AnnotatedElementUtils.getMergedRepeatableAnnotations(method, Scheduled.class, Schedules.class));
    }

    /** Returns the annotation of the method, or else that of its class. */
    public LeaderOnly annotation() {
        LeaderOnly own = AnnotatedElementUtils.findMergedAnnotation(method, LeaderOnly.class);
        return own != null
                ? own
                : Objects.requireNonNull(AnnotatedElementUtils.findMergedAnnotation(type, LeaderOnly.class));
    }

    public boolean hasStatedName(StringValueResolver resolver) {
        return !resolve(annotation().job(), resolver).isEmpty();
    }

    public String jobName(String bean, StringValueResolver resolver) {
        String stated = resolve(annotation().job(), resolver);
        String owner = ScopedProxyUtils.isScopedTarget(bean) ? ScopedProxyUtils.getOriginalBeanName(bean) : bean;
        return stated.isEmpty() ? owner + "." + method.getName() : stated;
    }

    /** Whether it has a cron expression or a period, whatever their placeholders stand for. A one-time task is no job. */
    public boolean isRepeated() {
        return schedules.stream().anyMatch(each -> isRepeated(each, value -> value));
    }

    /** Whether Spring creates a repeating timer for it. */
    public boolean needsTimer(StringValueResolver resolver) {
        return schedules.stream().anyMatch(each -> !isOff(each, resolver) && isRepeated(each, resolver));
    }

    /** Whether any schedule is switched on. */
    public boolean isOn(StringValueResolver resolver) {
        return schedules.stream().anyMatch(each -> !isOff(each, resolver));
    }

    /** Whether any schedule is switched off. */
    public boolean isPartlyOff(StringValueResolver resolver) {
        return schedules.stream().anyMatch(each -> isOff(each, resolver));
    }

    private static boolean isRepeated(Scheduled schedule, StringValueResolver resolver) {
        return schedule.fixedRate() >= 0
                || schedule.fixedDelay() >= 0
                || Stream.of(schedule.cron(), schedule.fixedRateString(), schedule.fixedDelayString())
                        .anyMatch(value -> !resolve(value, resolver).isEmpty());
    }

    private static boolean isOff(Scheduled schedule, StringValueResolver resolver) {
        try {
            return resolve(schedule.cron(), resolver).equals(Scheduled.CRON_DISABLED);
        } catch (RuntimeException unresolvable) {
            // Spring reports the expression when it schedules the method.
            return false;
        }
    }

    private static String resolve(String value, StringValueResolver resolver) {
        return Objects.requireNonNullElse(resolver.resolveStringValue(value), "")
                .strip();
    }
}
