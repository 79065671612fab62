package io.omnipaxos.internal.lifecycle;

import io.omnipaxos.internal.concurrent.VirtualThreads;
import io.omnipaxos.internal.tenure.CallbackQueue;
import io.omnipaxos.internal.tenure.Term;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationContextAware;
import org.springframework.context.ApplicationListener;
import org.springframework.core.Ordered;
import org.springframework.util.function.SingletonSupplier;

/** The {@link PreparedBeans} of each leadership of an application, and the threads that are special to all of them. Thread-safe. */
public final class Preparations
        implements ApplicationContextAware, ApplicationListener<ApplicationStartedEvent>, Ordered {

    /** The term of the elected callback that runs on the calling thread, or that has created it. */
    private static final InheritableThreadLocal<@Nullable Term> OF_CALLBACK = new InheritableThreadLocal<>();

    private final Map<String, PreparedBeans> leaderships = new ConcurrentHashMap<>();
    private final AtomicInteger waitingRequests = new AtomicInteger();
    private volatile SingletonSupplier<Integer> webThreads = SingletonSupplier.of(Integer.MAX_VALUE);
    private volatile @Nullable Thread runnerThread;

    /** Returns the bean of a context, or an instance without any callbacks. */
    public static Preparations of(BeanFactory context) {
        return context instanceof ListableBeanFactory listable
                ? listable.getBeanProvider(Preparations.class, false).stream()
                        .findFirst()
                        .orElseGet(Preparations::new)
                : new Preparations();
    }

    /** Returns the beans of a name, or of the cluster's leadership for an empty one. */
    public PreparedBeans get(String leadership) {
        return leaderships.computeIfAbsent(leadership, name -> new PreparedBeans());
    }

    @Override
    public void setApplicationContext(ApplicationContext context) {
        webThreads = SingletonSupplier.of(() -> WebThreads.max(context));
    }

    @Override
    public void onApplicationEvent(ApplicationStartedEvent event) {
        runnerThread = Thread.currentThread();
    }

    @Override
    public boolean supportsAsyncExecution() {
        return false;
    }

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    /** Returns whether the calling thread has started the application, and so calls its runners. */
    public boolean isRunnerThread() {
        return Thread.currentThread().equals(runnerThread);
    }

    /** Returns whether another thread of the web server may wait. If so, {@link #endRequestWait} must follow. */
    public boolean beginRequestWait() {
        int limit = VirtualThreads.isCurrent() ? Integer.MAX_VALUE : Math.max(1, (int) (webThreads.obtain() * 0.75));
        return waitingRequests.getAndUpdate(count -> count < limit ? count + 1 : count) < limit;
    }

    public void endRequestWait() {
        waitingRequests.decrementAndGet();
    }

    /** Runs an elected callback. */
    public static void runCallback(Runnable callback) {
        OF_CALLBACK.set(CallbackQueue.currentTerm());
        try {
            callback.run();
        } finally {
            OF_CALLBACK.remove();
        }
    }

    /** Returns whether the calling thread runs a callback, or was created by an elected callback of a term that lasts. */
    public static boolean isCallbackThread() {
        Term term = OF_CALLBACK.get();
        return CallbackQueue.current() != null || (term != null && !term.hasEnded());
    }
}
