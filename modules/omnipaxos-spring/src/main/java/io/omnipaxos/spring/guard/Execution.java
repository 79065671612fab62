package io.omnipaxos.spring.guard;

import java.lang.reflect.Method;
import org.springframework.core.KotlinDetector;
import org.springframework.core.ResolvableType;

/** When the work of a guarded method runs. Types are matched by name, because Reactor is optional. */
enum Execution {
    /** During the call, and until a returned {@code CompletionStage} completes. */
    IMMEDIATE,
    /** At each subscription to the returned {@code Mono}. */
    MONO,
    /** At each subscription to the returned {@code Flux} or {@code Publisher}. */
    FLUX,
    /** In a coroutine, which Spring AOP presents as a {@code Mono}. */
    SUSPENDING;

    static Execution of(Class<?> type, Method method) {
        if (KotlinDetector.isSuspendingFunction(method)) {
            return SUSPENDING;
        }
        return switch (ResolvableType.forMethodReturnType(method, type)
                .toClass()
                .getName()) {
            case "reactor.core.publisher.Mono" -> MONO;
            case "reactor.core.publisher.Flux", "org.reactivestreams.Publisher" -> FLUX;
            default -> IMMEDIATE;
        };
    }

    boolean isPublisher() {
        return this == MONO || this == FLUX;
    }
}
