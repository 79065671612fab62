package io.omnipaxos.internal.spring.async;

import io.omnipaxos.spring.StartupFault;
import java.lang.reflect.Method;
import java.util.Optional;
import org.springframework.core.KotlinDetector;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;

/** When the work of a method runs. Types are matched by name, because Reactor and Kotlin are optional. */
public enum Execution {
    /** During the call, and until a returned {@code CompletionStage} completes. */
    IMMEDIATE,
    /** At each subscription to the returned {@code Mono}. */
    MONO,
    /** At each subscription to the returned {@code Flux} or {@code Publisher}. */
    FLUX,
    /** In a coroutine, which Spring AOP presents as a {@code Mono}. */
    SUSPENDING,
    /** In a coroutine, each time the returned {@code Flow} is collected. */
    FLOW;

    /** Whether the bridge between coroutines and Reactor is on the class path. */
    public static final boolean COROUTINES_PRESENT = isPresent("kotlinx.coroutines.reactor.MonoKt");

    /** Classifies a method. The class of its bean may resolve a type variable of an inherited method. */
    public static Execution of(Class<?> type, Method method) {
        if (KotlinDetector.isSuspendingFunction(method)) {
            return SUSPENDING;
        }
        return switch (ResolvableType.forMethodReturnType(method, type)
                .toClass()
                .getName()) {
            case "reactor.core.publisher.Mono" -> MONO;
            case "reactor.core.publisher.Flux", "org.reactivestreams.Publisher" -> FLUX;
            case "kotlinx.coroutines.flow.Flow" -> FLOW;
            default -> IMMEDIATE;
        };
    }

    public boolean isPublisher() {
        return this == MONO || this == FLUX;
    }

    public boolean isCoroutine() {
        return this == SUSPENDING || this == FLOW;
    }

    /** Returns whether the method only assembles work, which runs when its result is subscribed to or collected. */
    public boolean isStream() {
        return isPublisher() || this == FLOW;
    }

    /** Returns the fault if a library is absent. Its description begins with the given one of the method. */
    public Optional<StartupFault> missingLibrary(String method) {
        if (isCoroutine() && !(COROUTINES_PRESENT && KotlinDetector.isKotlinReflectPresent())) {
            return Optional.of(new StartupFault(
                    method + (this == FLOW ? " returns a Flow" : " is a suspending function")
                            + ", which Spring can call only with Reactor and Kotlin reflection",
                    "Add the dependencies org.jetbrains.kotlinx:kotlinx-coroutines-reactor and"
                            + " org.jetbrains.kotlin:kotlin-reflect."));
        }
        if (isPublisher()
                && !(isPresent("io.micrometer.context.ContextRegistry") && isPresent("reactor.core.publisher.Flux"))) {
            return Optional.of(new StartupFault(
                    method
                            + " returns a reactive type, whose operators receive the fencing token only through context propagation",
                    "Add the dependencies io.micrometer:context-propagation and io.projectreactor:reactor-core."));
        }
        return Optional.empty();
    }

    private static boolean isPresent(String className) {
        return ClassUtils.isPresent(className, Execution.class.getClassLoader());
    }
}
