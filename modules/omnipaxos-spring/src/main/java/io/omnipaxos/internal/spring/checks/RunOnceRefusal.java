package io.omnipaxos.internal.spring.checks;

import io.omnipaxos.internal.spring.async.Execution;
import io.omnipaxos.spring.Exclusive;
import io.omnipaxos.spring.StartupFault;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.util.ReflectionUtils;

/** Finds run-once methods that would run on every node, or be recorded without having run. */
public final class RunOnceRefusal {

    private static final String USE_TASKS = "wrap the work in RunOnceTasks.run(id, waitFor, task)";

    private static final List<String> LIFECYCLE_ANNOTATIONS = List.of(
            "jakarta.annotation.PostConstruct",
            "jakarta.annotation.PreDestroy",
            "jakarta.inject.Inject",
            "org.springframework.beans.factory.annotation.Autowired");

    private RunOnceRefusal() {}

    /** Returns the first fault of a method. */
    public static Optional<StartupFault> of(CandidateMethod candidate, boolean leaderOnly) {
        if (candidate.is(Bean.class)) {
            return fault(
                    candidate,
                    "is a @Bean method, but every node needs the bean",
                    "Annotate a method of the bean's class. In a lambda, " + USE_TASKS + ".");
        }
        if (isLifecycleMethod(candidate)) {
            return Optional.of(calledWithoutProxy(candidate));
        }
        if (leaderOnly) {
            return fault(
                    candidate,
                    "is also @LeaderOnly, but a node that starts in a rolling update is not the leader",
                    "Remove @LeaderOnly: @RunOnce selects one node by itself. If it is on the class, move the method to another bean.");
        }
        if (candidate.is(Exclusive.class)) {
            return fault(
                    candidate,
                    "is also @Exclusive, but has a lock of its own",
                    "Remove @Exclusive. If the work needs that lock too, call an @Exclusive method of another bean.");
        }
        if (!candidate.isVoid() || candidate.execution() != Execution.IMMEDIATE) {
            return fault(
                    candidate,
                    "returns a value or suspends, but a skipped call has no result",
                    "Make it void, and wait for asynchronous work within it, with join(), block() or runBlocking(WorkContextElement())."
                            + " With block(), add io.micrometer:context-propagation and set spring.reactor.context-propagation=auto, so that the operators have its token.");
        }
        return Refusal.unreachable(Guard.RUN_ONCE, candidate);
    }

    private static boolean isLifecycleMethod(CandidateMethod candidate) {
        return LIFECYCLE_ANNOTATIONS.stream().anyMatch(candidate.annotations()::isPresent)
                || (InitializingBean.class.isAssignableFrom(candidate.type())
                        && isNamed(candidate, Set.of("afterPropertiesSet")))
                || (DisposableBean.class.isAssignableFrom(candidate.type()) && isNamed(candidate, Set.of("destroy")));
    }

    public static boolean isNamed(CandidateMethod candidate, Set<String> names) {
        return candidate.method().getParameterCount() == 0
                && names.contains(candidate.method().getName());
    }

    public static StartupFault calledWithoutProxy(CandidateMethod candidate) {
        return fault(
                        candidate,
                        "initializes or destroys its bean, so Spring calls it without a proxy, on every node",
                        "Remove @RunOnce and " + USE_TASKS + ", or call a @RunOnce method of another bean.")
                .orElseThrow();
    }

    /** An error, because at startup, a warning would come after the work has run again. */
    static List<StartupFault> selfCalls(CandidateMethod candidate) {
        Class<?> type = candidate.type();
        List<StartupFault> faults = new ArrayList<>();
        if (type.isInterface() || Proxy.isProxyClass(type)) {
            return faults;
        }
        SelfCalls.of(type, SelfCalls.key(candidate.method())::equals, calledBySpring(type))
                .keySet()
                .forEach(caller -> fault(
                                candidate,
                                "is called by " + caller
                                        + "() of its own object, which bypasses the proxy on every node",
                                "Call it through another bean, or " + USE_TASKS + ".")
                        .ifPresent(faults::add));
        return faults;
    }

    static Predicate<String> calledBySpring(Class<?> type) {
        List<String> keys = new ArrayList<>();
        for (Method method : ReflectionUtils.getUniqueDeclaredMethods(type, ReflectionUtils.USER_DECLARED_METHODS)) {
            CandidateMethod other = new CandidateMethod(type, method);
            if (other.isCalledByAnnotation() || isLifecycleMethod(other)) {
                keys.add(SelfCalls.key(method));
            }
        }
        return keys::contains;
    }

    private static Optional<StartupFault> fault(CandidateMethod candidate, String what, String action) {
        return Optional.of(new StartupFault("@RunOnce method " + candidate.description() + " " + what, action));
    }
}
