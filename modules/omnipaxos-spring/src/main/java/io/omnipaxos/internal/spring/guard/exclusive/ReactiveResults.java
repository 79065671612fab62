package io.omnipaxos.internal.spring.guard.exclusive;

import io.omnipaxos.internal.spring.async.Coroutines;
import io.omnipaxos.internal.spring.async.Execution;
import io.omnipaxos.internal.spring.guard.common.ReactiveCall;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Fails the result of an exclusive method if its lock is lost when it is subscribed to, or when it completes. */
final class ReactiveResults {

    private ReactiveResults() {}

    static @Nullable Object verified(@Nullable Object result, ExclusiveMethod method) {
        if (method.execution() == Execution.FLOW) {
            return Coroutines.transform(result, work -> verifiedFlux(work, method));
        }
        if (!(result instanceof Publisher<?> publisher)) {
            return result;
        }
        Flux<Object> verified = verifiedFlux(publisher, method);
        return result instanceof Mono ? verified.singleOrEmpty() : verified;
    }

    private static Flux<Object> verifiedFlux(Publisher<?> publisher, ExclusiveMethod method) {
        return Flux.deferContextual(subscriber -> {
            ExclusiveCall call = ExclusiveCall.innermost(ReactiveCall.chainOf(subscriber), each -> each.isOf(method));
            if (call == null) {
                return Flux.<Object>from(publisher);
            }
            Flux<Object> attempt = Flux.<Object>from(publisher)
                    .onErrorResume(failure -> ReactiveCall.whenDecided(call, () -> {
                        call.beginCommit();
                        return Mono.error(call.failureOf(failure));
                    }))
                    .concatWith(ReactiveCall.whenDecided(call, () -> {
                        call.beginCommit();
                        return Mono.fromRunnable(call::verifyResult);
                    }));
            call.forgetResult();
            return ReactiveCall.whenDecided(call, () -> {
                call.beginAttempt();
                return attempt;
            });
        });
    }
}
