package io.omnipaxos.spring.callback;

import java.lang.reflect.Method;
import java.util.List;
import org.springframework.core.CoroutinesUtils;
import org.springframework.core.KotlinDetector;
import org.springframework.util.ClassUtils;
import reactor.core.publisher.Flux;

/** Runs suspending callbacks to completion, which keeps callbacks in order. */
final class SuspendingCallbacks {

    private SuspendingCallbacks() {}

    /** Returns whether the libraries are present with which Spring calls suspending functions. */
    static boolean areSupported() {
        return KotlinDetector.isKotlinReflectPresent()
                && ClassUtils.isPresent(
                        "kotlinx.coroutines.reactor.MonoKt", SuspendingCallbacks.class.getClassLoader());
    }

    /** Returns the parameter types without the continuation of a suspending function. */
    static List<Class<?>> parameters(Method method) {
        List<Class<?>> all = List.of(method.getParameterTypes());
        return KotlinDetector.isSuspendingFunction(method) ? all.subList(0, all.size() - 1) : all;
    }

    static void await(Method method, Object receiver, Object[] arguments) {
        Flux.from(CoroutinesUtils.invokeSuspendingFunction(method, receiver, arguments))
                .blockLast();
    }
}
