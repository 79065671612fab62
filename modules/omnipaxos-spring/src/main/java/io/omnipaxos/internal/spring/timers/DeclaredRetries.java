package io.omnipaxos.internal.spring.timers;

import io.omnipaxos.internal.service.job.Retries;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.OmniPaxosStartupException;
import io.omnipaxos.spring.StartupFault;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.core.annotation.AnnotatedElementUtils;

/** Resolves the retries of a job. */
public final class DeclaredRetries {

    private final ConfigurableBeanFactory beans;

    public DeclaredRetries(ConfigurableBeanFactory beans) {
        this.beans = beans;
    }

    /**
     * Reads the attributes of a job.
     *
     * @throws OmniPaxosStartupException if an attribute is invalid
     */
    public Retries of(ScheduledMethod job) {
        LeaderOnly annotation = job.annotation();
        try {
            String count = resolve(annotation.maxRetriesString());
            return Retries.of(
                    count.isEmpty() ? annotation.maxRetries() : Long.parseLong(count),
                    duration(annotation.delay(), Retries.DEFAULT_DELAY),
                    duration(annotation.maxDelay(), Retries.LONGEST_DELAY));
        } catch (IllegalArgumentException invalid) {
            throw new OmniPaxosStartupException(List.of(new StartupFault(
                    "The retries of " + name(job) + " cannot be used: " + invalid.getMessage(),
                    "Write a number for maxRetries, and durations such as 30s or PT30S for delay and maxDelay.")));
        }
    }

    /** Returns the retries among the leader-only methods of a class that are invalid or can never apply. */
    public List<StartupFault> check(Class<?> type, Collection<Method> methods, boolean prototype) {
        List<StartupFault> faults = new ArrayList<>();
        for (Method method : methods) {
            ScheduledMethod job = ScheduledMethod.of(type, method);
            // The attributes of a class apply to its jobs only.
            boolean isConcerned =
                    !job.schedules().isEmpty() || AnnotatedElementUtils.hasAnnotation(method, LeaderOnly.class);
            try {
                if (isConcerned) {
                    check(job, prototype, faults);
                }
            } catch (OmniPaxosStartupException invalid) {
                faults.addAll(invalid.faults());
            }
        }
        return faults;
    }

    private void check(ScheduledMethod job, boolean prototype, List<StartupFault> faults) {
        LeaderOnly annotation = job.annotation();
        boolean hasCron = !prototype
                && job.schedules().stream()
                        .anyMatch(schedule -> !schedule.cron().isEmpty());
        if (annotation.maxRetries() == 0 && annotation.maxRetriesString().isEmpty()) {
            if (!annotation.delay().isEmpty() || !annotation.maxDelay().isEmpty()) {
                faults.add(
                        new StartupFault(name(job) + " has a delay for retries, but no maxRetries", "Add maxRetries."));
            }
        } else if (of(job).maxRetries() > 0 && !(hasCron && new DeclaredTimeouts(beans).recordsRuns())) {
            faults.add(new StartupFault(
                    name(job) + " has maxRetries, but no recorded cron times to retry",
                    "Use @Scheduled(cron = ...) in a bean that is not a prototype, without omnipaxos.scheduling.record-runs=false."
                            + " For other methods, use Spring's @Retryable."));
        }
    }

    private Duration duration(String value, Duration otherwise) {
        String resolved = resolve(value);
        return resolved.isEmpty() ? otherwise : DurationStyle.detectAndParse(resolved);
    }

    private String resolve(String value) {
        return Objects.toString(beans.resolveEmbeddedValue(value), "").strip();
    }

    private static String name(ScheduledMethod job) {
        return job.type().getName() + "." + job.method().getName() + "()";
    }
}
