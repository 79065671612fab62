package io.omnipaxos.internal.spring.checks;

import io.omnipaxos.spring.Exclusive;
import io.omnipaxos.spring.StartupFault;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.Schedules;
import org.springframework.util.StringUtils;
import org.springframework.util.StringValueResolver;

/** Finds exclusive methods that would run without their lock, or on each node for the same cron time. */
public final class ExclusiveRefusal {

    static final String SCHEDULER_LOCK = "net.javacrumbs.shedlock.spring.annotation.SchedulerLock";

    private ExclusiveRefusal() {}

    /** A fixed delay or rate is allowed, because it has no times that the nodes share. */
    public static List<StartupFault> cronSchedules(GuardedMethods guarded, StringValueResolver resolver) {
        return guarded.exclusive().stream()
                .filter(candidate -> guarded.find(candidate.method()) == null
                        && guarded.runOnce(candidate.method()) == null
                        && !candidate.annotations().isPresent(SCHEDULER_LOCK)
                        && hasCron(candidate, resolver))
                .map(candidate -> new StartupFault(
                        "@Exclusive method " + candidate.description() + " has a cron schedule, so each node would run"
                                + " it for the same time: the lock only keeps those runs from overlapping",
                        "Add @LeaderOnly to run it once in the cluster. To run it on each node, schedule a method of"
                                + " another bean that calls it."))
                .toList();
    }

    private static boolean hasCron(CandidateMethod candidate, StringValueResolver resolver) {
        return AnnotatedElementUtils.getMergedRepeatableAnnotations(
                        candidate.method(), Scheduled.class, Schedules.class)
                .stream()
                .map(timer -> resolver.resolveStringValue(timer.cron()))
                .anyMatch(cron -> StringUtils.hasLength(cron) && !Scheduled.CRON_DISABLED.equals(cron));
    }

    /** A call from another exclusive method is refused only if both have constant keys that differ. */
    static List<StartupFault> selfCalls(Class<?> type, Collection<CandidateMethod> exclusive) {
        List<StartupFault> faults = new ArrayList<>();
        if (exclusive.isEmpty() || type.isInterface() || Proxy.isProxyClass(type)) {
            return faults;
        }
        Map<String, String> calls = new LinkedHashMap<>(
                SelfCalls.of(type, among(exclusive, any -> true), RunOnceRefusal.calledBySpring(type)));
        for (CandidateMethod caller : exclusive) {
            String key = constantKey(caller);
            Predicate<CandidateMethod> differs =
                    other -> key != null && constantKey(other) != null && !key.equals(constantKey(other));
            if (exclusive.stream().anyMatch(differs)) {
                calls.computeIfAbsent(
                        caller.method().getName(),
                        name -> SelfCalls.from(type, caller.method(), among(exclusive, differs)));
            }
        }
        calls.forEach((caller, called) -> faults.add(new StartupFault(
                "@Exclusive method " + type.getName() + "." + called + "() is called by " + caller
                        + "() of its own object, which bypasses the proxy and its lock",
                "Call it through another bean. If the caller holds the lock already, move the work to a method without"
                        + " @Exclusive, and call that from both.")));
        return faults;
    }

    private static Predicate<String> among(Collection<CandidateMethod> methods, Predicate<CandidateMethod> filter) {
        Set<String> keys = methods.stream()
                .filter(filter)
                .map(each -> SelfCalls.key(each.method()))
                .collect(Collectors.toSet());
        return keys::contains;
    }

    private static @Nullable String constantKey(CandidateMethod candidate) {
        String key =
                candidate.annotations().get(Exclusive.class).getString("key").strip();
        if (key.isEmpty()) {
            return "'" + candidate.owner().getName() + "." + candidate.method().getName() + "'";
        }
        return key.matches("'[^'$]*'") ? key : null;
    }
}
