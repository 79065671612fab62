package io.omnipaxos.internal.spring.async;

import io.omnipaxos.spring.propagation.WorkContextElement;
import java.lang.reflect.Method;
import java.util.function.Function;
import kotlin.coroutines.CoroutineContext;
import kotlinx.coroutines.Dispatchers;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.springframework.core.CoroutinesUtils;

/** As {@link AwaitedPublisher}, and waits until a cancelled coroutine has completed. Loaded only with coroutines. */
public final class AwaitedCoroutine {

    private AwaitedCoroutine() {}

    /**
     * Calls a suspending function.
     *
     * @param task whether it runs on {@code Dispatchers.IO}, where it may block. A callback starts on the calling thread
     */
    public static void awaitFunction(Method method, Object receiver, Object[] arguments, boolean task)
            throws Throwable {
        await(
                task,
                context -> RunningCoroutines.start(
                        context, CoroutinesUtils.invokeSuspendingFunction(context, method, receiver, arguments)));
    }

    public static void awaitFlow(@Nullable Object flow) throws Throwable {
        await(true, context -> Coroutines.in(context, Coroutines.asFlux(flow)));
    }

    private static void await(boolean task, Function<CoroutineContext, Publisher<?>> start) throws Throwable {
        CoroutineContext dispatcher = task ? Dispatchers.getIO() : Dispatchers.getUnconfined();
        boolean returned = false;
        RunningCoroutines running = new RunningCoroutines(dispatcher);
        try {
            AwaitedPublisher.await(
                    true,
                    work -> start.apply(
                            dispatcher.plus(new WorkContextElement(work)).plus(running)));
            returned = true;
        } finally {
            // A callback that has given up on a call and returned is over, whereas a task would start again next to
            // that call.
            if (task || !returned) {
                running.close().join();
            }
        }
    }
}
