package io.omnipaxos.internal.jdbc.fencing;

import io.omnipaxos.internal.spring.async.AwaitedPublisher;
import io.omnipaxos.internal.spring.call.FencedMethod;
import io.omnipaxos.spring.StartupFault;
import io.omnipaxos.spring.WhileLeader;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.springframework.core.annotation.AnnotatedElementUtils;

/**
 * Refuses a strictly fenced method that waits for a coroutine or a pipeline whose threads lack its token. A transaction on such a thread
 * looks like any other, so only the compiled code shows this.
 */
final class UnfencedThreads {

    private static final String RUN_BLOCKING = "kotlinx/coroutines/BuildersKt\\.runBlocking.*";
    private static final String DISPATCHER =
            "kotlinx/coroutines/(Dispatchers\\.get(IO|Default)|BuildersKt\\.withContext).*";
    private static final String ELEMENT = ".*/WorkContextElement\\.<init>.*";
    private static final String BLOCK =
            "(reactor/core/publisher/(Mono|Flux)\\.block|kotlinx/coroutines/react(or|ive)/\\w+\\.await).*";
    private static final String SCHEDULER = "reactor/core/scheduler/Schedulers\\..*";

    private UnfencedThreads() {}

    static List<StartupFault> check(FencedMethod method) {
        CompiledCalls code = new CompiledCalls(method.type());
        String start = CompiledCalls.nameOf(method.method());
        // Most methods are ruled out by their own class, which keeps the startup fast.
        Set<String> own = reachable(code, start, call -> call.startsWith(CompiledCalls.ownerOf(start)));
        Set<String> calls = has(own, RUN_BLOCKING + "|" + BLOCK) ? reachable(code, start, call -> true) : Set.of();
        boolean task = AnnotatedElementUtils.hasAnnotation(method.method(), WhileLeader.class);
        if (has(calls, RUN_BLOCKING) && has(calls, DISPATCHER) && !has(calls, ELEMENT)) {
            return List.of(new StartupFault(
                    "The fenced method " + method
                            + " calls runBlocking and changes the dispatcher, so its transactions there cannot be fenced",
                    task
                            ? "Make it a suspending function, and remove runBlocking."
                            : "Use runBlocking(WorkContextElement())."));
        }
        if (has(own, BLOCK) && has(calls, SCHEDULER) && !AwaitedPublisher.hasContextPropagation()) {
            return List.of(new StartupFault(
                    "The fenced method " + method
                            + " waits for a pipeline that uses a scheduler, so its transactions there cannot be fenced",
                    "Add io.micrometer:context-propagation, and "
                            + (task && method.method().getReturnType() == void.class
                                    ? "return the pipeline instead of blocking."
                                    : "set spring.reactor.context-propagation=auto.")));
        }
        return List.of();
    }

    /** Whether the method, or code of the application that it calls, starts a pipeline or a coroutine. */
    static boolean runsReactiveCode(FencedMethod method) {
        Set<String> calls =
                reachable(new CompiledCalls(method.type()), CompiledCalls.nameOf(method.method()), call -> true);
        return has(
                calls,
                RUN_BLOCKING + "|" + BLOCK
                        + "|reactor/core/publisher/(Mono|Flux)\\.(subscribe|to(Future|Iterable|Stream))\\(.*");
    }

    private static Set<String> reachable(CompiledCalls code, String start, Predicate<String> followed) {
        Set<String> found = new HashSet<>();
        Deque<String> pending = new ArrayDeque<>(List.of(start));
        while (!pending.isEmpty()) {
            String call = pending.remove();
            if (found.add(call) && followed.test(call)) {
                pending.addAll(code.of(call));
            }
        }
        return found;
    }

    private static boolean has(Set<String> calls, String pattern) {
        return calls.stream().anyMatch(Pattern.compile(pattern).asMatchPredicate());
    }
}
