package io.omnipaxos.internal.spring.timers;

import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.OmniPaxosStartupException;
import io.omnipaxos.spring.StartupFault;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.env.Environment;
import org.springframework.core.env.StandardEnvironment;

/** Resolves the timeout of a job: that of its method, of its class, or the default property. Zero means none. */
public final class DeclaredTimeouts {

    private final ConfigurableBeanFactory beans;
    private final Environment environment;

    public DeclaredTimeouts(ConfigurableBeanFactory beans) {
        this.beans = beans;
        this.environment = beans.getSingleton("environment") instanceof Environment ofContext
                ? ofContext
                : new StandardEnvironment();
    }

    /** Returns the timeout of a job, or throws {@link OmniPaxosStartupException} if it is invalid. */
    public Duration of(Class<?> type, Method method) {
        for (AnnotatedElement element : List.of(method, type)) {
            Duration stated = parse(attribute(element), "The timeout \"%s\" of " + name(type, method));
            if (stated != null) {
                return stated;
            }
        }
        String property = environment.getProperty("omnipaxos.scheduling.timeout", "");
        return Objects.requireNonNullElse(
                parse(property, "The value \"%s\" of omnipaxos.scheduling.timeout"), Duration.ZERO);
    }

    /**
     * Returns the timeouts of a class that are invalid or can never apply.
     *
     * @param methods its leader-only methods
     */
    public List<StartupFault> check(Class<?> type, Collection<Method> methods, boolean prototype) {
        List<StartupFault> faults = new ArrayList<>();
        boolean hasJobs = false;
        for (Method method : methods) {
            ScheduledMethod scheduled = ScheduledMethod.of(type, method);

            if (!prototype && scheduled.isRepeated()) {
                hasJobs = true;
                try {
                    Duration timeout = of(type, method);
                    if ((waits(type, method) || !timeout.isZero()) && !recordsRuns()) {
                        faults.add(new StartupFault(
                                name(type, method) + " has " + (waits(type, method) ? "waitForUnfinished" : "a timeout")
                                        + ", which needs run records",
                                "Remove omnipaxos.scheduling.record-runs=false, or that setting."));
                    } else if (timeout.isZero() && waits(type, method)) {
                        faults.add(
                                new StartupFault(
                                        name(type, method)
                                                + " has waitForUnfinished but no timeout, so a crash would stop the job forever",
                                        "Add the attribute timeout with the longest time that a run may take, such as timeout = \"30m\"."));
                    }
                } catch (OmniPaxosStartupException invalid) {
                    faults.addAll(invalid.faults());
                }
            } else if (!attribute(method).isEmpty()) {
                faults.add(withoutJob(name(type, method) + " has a timeout, but is not a job"));
            } else if (waits(type, method) && (!scheduled.schedules().isEmpty() || waits(method))) {
                faults.add(new StartupFault(
                        name(type, method) + " has waitForUnfinished, but is not a job",
                        "The attribute applies to a @Scheduled method with cron, fixedRate or fixedDelay, in a bean that is not a"
                                + " prototype. Remove it, or move it to such a method."));
            }
        }
        if (!hasJobs && !attribute(type).isEmpty()) {
            faults.add(withoutJob(type.getName() + " has a timeout, but none of its methods is a job"));
        }
        return faults;
    }

    boolean recordsRuns() {
        return environment.getProperty("omnipaxos.scheduling.record-runs", Boolean.class, true);
    }

    /** An annotation on the method replaces that of its class. */
    private static boolean waits(Class<?> type, Method method) {
        return waits(AnnotatedElementUtils.hasAnnotation(method, LeaderOnly.class) ? method : type);
    }

    private static boolean waits(AnnotatedElement element) {
        LeaderOnly annotation = AnnotatedElementUtils.findMergedAnnotation(element, LeaderOnly.class);
        return annotation != null && annotation.waitForUnfinished();
    }

    private static StartupFault withoutJob(String description) {
        return new StartupFault(
                description,
                "A timeout applies to a @Scheduled method with cron, fixedRate or fixedDelay, in a bean that is not a prototype."
                        + " Remove the attribute timeout, or move it to such a method.");
    }

    private static String attribute(AnnotatedElement element) {
        LeaderOnly annotation = AnnotatedElementUtils.findMergedAnnotation(element, LeaderOnly.class);
        return annotation == null ? "" : annotation.timeout();
    }

    /** Returns null for a blank value. */
    private @Nullable Duration parse(String value, String description) {
        String problem;
        try {
            String resolved =
                    Objects.toString(beans.resolveEmbeddedValue(value), "").strip();
            Duration timeout = resolved.isEmpty() ? null : DurationStyle.detectAndParse(resolved);
            if (timeout == null || !timeout.isNegative()) {
                return timeout;
            }
            problem = "it is negative";
        } catch (IllegalArgumentException invalid) {
            problem = invalid.getMessage();
        }
        throw new OmniPaxosStartupException(
                List.of(
                        new StartupFault(
                                description.formatted(value) + " cannot be used: " + problem,
                                "Write a duration such as 30m or PT30M, or 0 for no timeout, and define the properties that it refers to.")));
    }

    private static String name(Class<?> type, Method method) {
        return type.getName() + "." + method.getName() + "()";
    }
}
