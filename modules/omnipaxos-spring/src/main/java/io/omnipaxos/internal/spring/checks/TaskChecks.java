package io.omnipaxos.internal.spring.checks;

import io.omnipaxos.internal.spring.async.Execution;
import io.omnipaxos.internal.spring.call.CallFencing;
import io.omnipaxos.internal.spring.reflection.Proxies;
import io.omnipaxos.internal.spring.transaction.DeclaredTransactions;
import io.omnipaxos.spring.Exclusive;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.OnLeaderChanged;
import io.omnipaxos.spring.OnLeaderElected;
import io.omnipaxos.spring.OnLeaderRevoked;
import io.omnipaxos.spring.RunOnce;
import io.omnipaxos.spring.StartupFault;
import io.omnipaxos.spring.WhileLeader;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.interceptor.AsyncExecutionInterceptor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Async;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils.MethodFilter;

/** Finds the {@link WhileLeader} declarations that cannot work. */
public final class TaskChecks {

    private static final boolean TRANSACTIONS_PRESENT = ClassUtils.isPresent(
            "org.springframework.transaction.TransactionManager", TaskChecks.class.getClassLoader());
    private static final String OWN_TRANSACTIONS =
            "Give each unit of work its own transaction, with a TransactionTemplate or a @Transactional method of another bean.";

    private final ConfigurableListableBeanFactory beans;
    private final @Nullable DeclaredTransactions transactions;

    public TaskChecks(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
        this.transactions = TRANSACTIONS_PRESENT ? new DeclaredTransactions(beans) : null;
    }

    /**
     * Returns what is wrong with the tasks of a class.
     *
     * @param proxied whether the bean has a proxy, as opposed to woven aspects
     */
    public List<StartupFault> faults(Class<?> type, boolean proxied) {
        List<StartupFault> faults = new ArrayList<>();
        for (Method method : methods(type, each -> each.is(WhileLeader.class))) {
            CandidateMethod task = new CandidateMethod(type, method);
            faults.addAll(declarationFault(task)
                    .or(() -> proxied ? selfInvocationFault(task) : Optional.empty())
                    .map(List::of)
                    .orElseGet(() ->
                            CallFencing.of(beans).checkTask(type, method, task.execution() != Execution.IMMEDIATE)));
        }
        return faults;
    }

    private Optional<StartupFault> declarationFault(CandidateMethod task) {
        if (isTransactional(task)) {
            return fault(
                    task,
                    "is @Transactional, so one transaction would span its whole loop and never commit",
                    "Remove @Transactional from the method and its class. " + OWN_TRANSACTIONS);
        }
        if (transactions != null
                && !transactions.all(task.type(), task.method()).isEmpty()) {
            return fault(
                    task,
                    "has transaction advice, so its writes would not commit while it runs",
                    "Exclude it from that advice. " + OWN_TRANSACTIONS);
        }
        if (isAsync(task)) {
            return fault(
                    task,
                    "is @Async, so its work could not be interrupted",
                    "Remove @Async: a task has its own thread.");
        }
        if (hasResult(task)) {
            return fault(
                    task,
                    "returns a value, so its work could outlast the call",
                    "Return void and block until the thread is interrupted, or return a Flux, a Mono or a Flow. Declare a suspending function with the result Unit.");
        }
        if (Stream.of(LeaderOnly.class, Exclusive.class, RunOnce.class).anyMatch(task::is)) {
            return fault(
                    task,
                    "also has @LeaderOnly, @Exclusive or @RunOnce",
                    "Remove that annotation: a task runs on one node, and has its own name and fenced attributes.");
        }
        if (task.isBegunByNode()
                || task.isMvcHandler()
                || task.annotations().isPresent("jakarta.annotation.PostConstruct")
                || Stream.of(OnLeaderElected.class, OnLeaderRevoked.class, OnLeaderChanged.class)
                        .anyMatch(task::is)) {
            return fault(
                    task,
                    "is also a scheduled method, listener, handler or callback, so it would run more than once",
                    "Give the task a method of its own. For periodic work, use @LeaderOnly with @Scheduled instead.");
        }
        return Optional.empty();
    }

    private static boolean hasResult(CandidateMethod task) {
        Method method = task.method();
        if (task.execution() == Execution.SUSPENDING) {
            // Kotlin's reflection fails on the result Nothing, also in Spring's proxies.
            return !method.getGenericParameterTypes()[method.getParameterCount() - 1]
                    .getTypeName()
                    .endsWith("kotlin.Unit>");
        }
        // Kotlin compiles the result Nothing to Void.
        return !task.execution().isStream() && !List.of(void.class, Void.class).contains(method.getReturnType());
    }

    private Optional<StartupFault> selfInvocationFault(CandidateMethod task) {
        Set<String> transactional = methods(task.type(), this::isTransactional).stream()
                .map(SelfCalls::key)
                .collect(Collectors.toSet());
        String called = SelfCalls.from(task.type(), task.method(), transactional::contains);
        return called == null
                ? Optional.empty()
                : fault(
                        task,
                        "calls the @Transactional method " + called
                                + "() of its own object. This self-invocation bypasses the proxy, and begins no transaction",
                        OWN_TRANSACTIONS);
    }

    private boolean isTransactional(CandidateMethod method) {
        return transactions != null && transactions.annotated(method.type(), method.method()) != null;
    }

    /** The advice covers custom annotations, but a lazy or woven bean has none to inspect. */
    private boolean isAsync(CandidateMethod task) {
        return task.is(Async.class)
                || AnnotatedElementUtils.hasAnnotation(task.type(), Async.class)
                || !Proxies.adviceOf(beans, task.type(), task.method(), AsyncExecutionInterceptor.class)
                        .isEmpty();
    }

    private static Set<Method> methods(Class<?> type, Predicate<CandidateMethod> filter) {
        return MethodIntrospector.selectMethods(
                type, (MethodFilter) method -> filter.test(new CandidateMethod(type, method)));
    }

    private static Optional<StartupFault> fault(CandidateMethod task, String cause, String action) {
        return Optional.of(new StartupFault("The @WhileLeader method " + task.description() + " " + cause, action));
    }
}
