package io.omnipaxos.internal.spring.guard.common;

import reactor.core.CoreSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.FluxOperator;
import reactor.core.scheduler.Schedulers;

/** Reports to {@link RunningSteps} where Reactor runs the code of an exclusive call. Loaded with the first such call. */
final class ReactorSteps extends FluxOperator<Object, Object> {

    static {
        Schedulers.onScheduleHook(ReactorSteps.class.getName(), ReactorSteps::scheduled);
    }

    private final RunningSteps steps;

    ReactorSteps(Flux<Object> work, RunningSteps steps) {
        super(work);
        this.steps = steps;
    }

    /** Unless it has a scheduler, a blocking source runs within this call. */
    @Override
    public void subscribe(CoreSubscriber<? super Object> subscriber) {
        steps.run(() -> source.subscribe(subscriber), false);
    }

    /** Leaves the task as it is outside such calls. A periodic task counts only during each run. */
    private static Runnable scheduled(Runnable task) {
        Runnable reported = task;
        for (CallChain.Link call : CallChain.current().calls()) {
            RunningSteps steps = call.steps();
            if (steps != null && !call.hasEnded()) {
                Runnable inner = reported;
                reported = () -> steps.run(inner, true);
            }
        }
        return reported;
    }
}
