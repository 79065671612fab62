package io.omnipaxos.internal.spring.async;

import org.springframework.util.ClassUtils;
import reactor.core.scheduler.Schedulers;

/** Recognizes the threads that Reactor declares as non-blocking. Loads without Reactor. */
public final class EventLoops {

    private static final boolean REACTOR_PRESENT =
            ClassUtils.isPresent("reactor.core.scheduler.Schedulers", EventLoops.class.getClassLoader());

    private EventLoops() {}

    public static boolean isCurrent() {
        return REACTOR_PRESENT && Schedulers.isInNonBlockingThread();
    }
}
