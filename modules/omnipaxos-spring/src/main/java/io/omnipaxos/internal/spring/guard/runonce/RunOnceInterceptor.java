package io.omnipaxos.internal.spring.guard.runonce;

import io.omnipaxos.internal.spring.call.CallFencing;
import io.omnipaxos.internal.spring.checks.CandidateMethod;
import io.omnipaxos.internal.spring.checks.Guard;
import io.omnipaxos.internal.spring.checks.RunOnceRefusal;
import io.omnipaxos.internal.spring.guard.common.LeaderOnlyRules;
import io.omnipaxos.internal.spring.guard.common.MethodEntry;
import io.omnipaxos.internal.spring.once.Attempt;
import io.omnipaxos.internal.spring.once.RunOnceRunner;
import io.omnipaxos.spring.OmniPaxosStartupException;
import io.omnipaxos.spring.StartupFault;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.AbstractBeanDefinition;

/** Hands the calls of one context's run-once methods to its runner. Thread-safe. */
public final class RunOnceInterceptor implements MethodInterceptor {

    private static final String ATTEMPT = Attempt.class.getName();

    private final LeaderOnlyRules rules;
    private final Supplier<ConfigurableListableBeanFactory> beans;
    private final Map<CandidateMethod, RunOnceMethod> resolved = new ConcurrentHashMap<>();
    private final Map<String, CandidateMethod> owners = new ConcurrentHashMap<>();
    private final RunOnceArguments arguments = new RunOnceArguments();

    public RunOnceInterceptor(LeaderOnlyRules rules, Supplier<ConfigurableListableBeanFactory> beans) {
        this.rules = rules;
        this.beans = beans;
    }

    /** Resolves the methods of a bean, and returns what is wrong with them. */
    public List<StartupFault> faults(String beanName, Class<?> type) {
        List<StartupFault> faults = new ArrayList<>();
        for (CandidateMethod candidate : rules.of(type).runOnce()) {
            try {
                String id = resolve(candidate).id();
                CandidateMethod other = owners.computeIfAbsent(id, added -> candidate);
                if (!isSameMethod(other, candidate)) {
                    faults.add(new StartupFault(
                            "The @RunOnce methods " + other.description() + " and " + candidate.description()
                                    + " have the same id \"" + id + "\", so only one of them would run",
                            "Give each method its own id."));
                }
                if (RunOnceRefusal.isNamed(candidate, lifecycleMethods(beanName))) {
                    faults.add(RunOnceRefusal.calledWithoutProxy(candidate));
                }
            } catch (OmniPaxosStartupException invalid) {
                faults.addAll(invalid.faults());
            }
        }
        return faults;
    }

    /** A lazy bean is first seen with its declared type, and later with its class. */
    private static boolean isSameMethod(CandidateMethod one, CandidateMethod other) {
        return overrides(one, other) || overrides(other, one);
    }

    private static boolean overrides(CandidateMethod specific, CandidateMethod general) {
        return general.type().isAssignableFrom(specific.type())
                && AopUtils.getMostSpecificMethod(general.method(), specific.type())
                        .equals(specific.method());
    }

    private Set<String> lifecycleMethods(String beanName) {
        if (beans.get().containsBeanDefinition(beanName)
                && beans.get().getMergedBeanDefinition(beanName) instanceof AbstractBeanDefinition definition) {
            return Stream.of(definition.getInitMethodNames(), definition.getDestroyMethodNames())
                    .filter(Objects::nonNull)
                    .flatMap(Arrays::stream)
                    .collect(Collectors.toSet());
        }
        return Set.of();
    }

    /** As {@link #faults}, and protects the ids from eviction, also those of a bean that is never created. */
    public List<StartupFault> declare(String beanName, Class<?> type) {
        List<StartupFault> faults = faults(beanName, type);
        if (faults.isEmpty()) {
            rules.of(type)
                    .runOnce()
                    .forEach(method -> runner().declare(resolve(method).id()));
        }
        return faults;
    }

    private RunOnceMethod resolve(CandidateMethod candidate) {
        return resolved.computeIfAbsent(candidate, added -> RunOnceMethod.of(added, beans.get()));
    }

    private RunOnceRunner runner() {
        return beans.get().getBean(RunOnceRunner.class);
    }

    @Override
    public @Nullable Object invoke(MethodInvocation invocation) throws Throwable {
        RunOnceMethod method =
                resolve(Objects.requireNonNull(rules.of(invocation).runOnce(invocation.getMethod())));
        CallFencing fencing = CallFencing.of(beans.get());
        // A call during initialization precedes the verifier, whose check also prepares the tables.
        List<StartupFault> faults =
                fencing.check(method.candidate().type(), method.candidate().method(), false);
        if (!faults.isEmpty()) {
            throw new OmniPaxosStartupException(faults);
        }
        arguments.check(method, invocation.getArguments(), () -> fencing.hasTenants(beans.get()));
        CandidateMethod declared = method.candidate();
        runner().verifyWith(
                        method.id(),
                        generation -> fencing.storedTime(
                                declared.type(), declared.method(), RunOnceRunner.lockKey(method.id()), generation));
        RunOnceRunner.Work<Throwable> work = attempt -> {
            ((ProxyMethodInvocation) invocation).setUserAttribute(ATTEMPT, attempt);
            MethodEntry.reportTo(attempt.progress(), Guard.RUN_ONCE, invocation);
            fencing.proceedWithLock(invocation, attempt.lock(), attempt);
        };
        Duration waitFor = method.waitFor();
        if (waitFor == null) {
            runner().runOrDefer(method.id(), work);
        } else {
            runner().runOrWait(method.id(), waitFor, work);
        }
        return null;
    }

    /** The advice inside the method's own transaction. */
    public static @Nullable Object nextToMethod(MethodInvocation invocation) throws Throwable {
        if (((ProxyMethodInvocation) invocation).getUserAttribute(ATTEMPT) instanceof Attempt attempt) {
            attempt.joinTransaction();
        }
        return invocation.proceed();
    }
}
