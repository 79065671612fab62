package io.omnipaxos.internal.spring.work;

import io.omnipaxos.internal.spring.node.ComponentProblem;
import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.WorkContext;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationContextAware;
import org.springframework.util.function.SingletonSupplier;

/** The {@link WorkGate} of each leadership of an application, and the threads that are special to all of them. Thread-safe. */
public final class Preparations implements ApplicationContextAware, ComponentProblem.Source {

    /** The elected callback that runs on the calling thread, or that has created it. */
    private static final InheritableThreadLocal<@Nullable Caller> OF_THREAD = new InheritableThreadLocal<>();

    /** The elected callback that has submitted the calling thread's task. */
    private static final WorkContext.Key<Caller> OF_TASK = new WorkContext.Key<>();

    private final Map<String, WorkGate> leaderships = new ConcurrentHashMap<>();
    private final CompletableFuture<String> firstCallback = new CompletableFuture<>();
    private final AtomicInteger waitingRequests = new AtomicInteger();
    private volatile SingletonSupplier<Integer> webThreads = SingletonSupplier.of(Integer.MAX_VALUE);

    /** @param thread empty once the callback has returned */
    private record Caller(WorkGate gate, AtomicReference<@Nullable Thread> thread) {}

    /** Returns the bean of a context, or an instance without any callbacks. */
    public static Preparations of(BeanFactory context) {
        return context instanceof ListableBeanFactory listable
                ? listable.getBeanProvider(Preparations.class, false).stream()
                        .findFirst()
                        .orElseGet(Preparations::new)
                : new Preparations();
    }

    /** Returns the gate of a name, or of the cluster's leadership for an empty one. */
    public WorkGate get(String leadership) {
        return leaderships.computeIfAbsent(leadership, name -> new WorkGate());
    }

    /** Completes with the description of the first callback that may begin work of its own at an election. */
    public CompletableFuture<String> firstCallback() {
        return firstCallback;
    }

    /** Returns the given names, and those of the leaderships whose elected callback has failed recently. Does not block. */
    public Set<String> addFailing(Set<String> names) {
        // Idle nodes ask with every tick, so the usual result allocates no set.
        Set<String> all = names;
        for (Map.Entry<String, WorkGate> gate : leaderships.entrySet()) {
            if (gate.getValue().recentFailure() != null) {
                all = new HashSet<>(all);
                all.add(gate.getKey());
            }
        }
        return all;
    }

    @Override
    public Stream<ComponentProblem> problems() {
        return leaderships.values().stream()
                .flatMap(gate -> Stream.of(gate.recentFailure(), gate.overdueDelay()))
                .filter(Objects::nonNull);
    }

    @Override
    public void setApplicationContext(ApplicationContext context) {
        webThreads = SingletonSupplier.of(() -> WebThreads.max(context));
    }

    /** Returns whether another thread of the web server may wait. If so, {@link #endRequestWait} must follow. */
    public boolean beginRequestWait() {
        int limit = Thread.currentThread().isVirtual()
                ? Integer.MAX_VALUE
                : Math.max(1, (int) (webThreads.obtain() * 0.75));
        return waitingRequests.getAndUpdate(count -> count < limit ? count + 1 : count) < limit;
    }

    public void endRequestWait() {
        waitingRequests.decrementAndGet();
    }

    private static boolean isWaiting(Thread thread) {
        Thread.State state = thread.getState();
        return state == Thread.State.WAITING || state == Thread.State.TIMED_WAITING;
    }

    /** Begins an elected callback, whose own calls pass the gate. */
    public static Admission.Scope enterCallback(WorkGate gate) {
        Caller caller = new Caller(gate, new AtomicReference<>(Thread.currentThread()));
        OF_THREAD.set(caller);
        Admission.Scope scope = OF_TASK.bind(caller);
        return () -> {
            scope.close();
            caller.thread().set(null);
            OF_THREAD.remove();
        };
    }

    /**
     * Returns a test of whether the calling thread's call is part of an elected callback. On another thread, that holds only while the
     * callback waits: a consumer that the callback has merely started must not overtake the remaining callbacks.
     */
    static BooleanSupplier isPartOfCallback(WorkGate gate) {
        Thread own = Thread.currentThread();
        List<Caller> callers = Stream.of(OF_THREAD.get(), OF_TASK.get())
                .filter(Objects::nonNull)
                .toList();
        return () -> callers.stream()
                .filter(caller -> caller.gate().equals(gate))
                .map(caller -> caller.thread().get())
                .anyMatch(thread -> thread != null && (thread.equals(own) || isWaiting(thread)));
    }
}
