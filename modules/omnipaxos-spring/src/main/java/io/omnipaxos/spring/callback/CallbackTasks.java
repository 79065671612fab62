package io.omnipaxos.spring.callback;

import io.omnipaxos.internal.async.AwaitedPublisher;
import io.omnipaxos.internal.guard.CallFencing;
import io.omnipaxos.internal.lifecycle.LeaderTask;
import io.omnipaxos.internal.lifecycle.LeaderTasks;
import io.omnipaxos.internal.lifecycle.TaskThread;
import io.omnipaxos.internal.lifecycle.UndeclaredResources;
import io.omnipaxos.internal.tenure.CallbackQueue;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.Tenure;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Connects the {@code @WhileLeader} methods of one leadership to the tasks that run them. Thread-safe. */
final class CallbackTasks {

    private record Declared(
            Callback method,
            LeaderTask task,
            LeaderTasks registry,
            CallFencing fencing,
            Predicate<String> dependents) {}

    private final String name;

    /** Guarded by this object. */
    private final List<Declared> declared = new ArrayList<>();

    /** @param name empty for the cluster's leadership */
    CallbackTasks(String name) {
        this.name = name;
    }

    /**
     * Has no effect for another name of the same bean.
     *
     * @param dependents whether the bean with a given name depends on the task's bean
     */
    synchronized void declare(
            Callback method, LeaderTasks registry, CallFencing fencing, Predicate<String> dependents) {
        if (of(method).isEmpty()) {
            if (method.execution().isPublisher()) {
                AwaitedPublisher.enableContextPropagation();
            }
            String id = method.beanName() + "." + method.method().getName();
            declared.add(new Declared(method, registry.declare(id, name), registry, fencing, dependents));
        }
    }

    synchronized void start(Callback method, Leadership leadership, Tenure tenure, UndeclaredResources resources) {
        long token = tenure.fencingToken();
        for (Declared each : of(method)) {
            each.task()
                    .start(
                            CallbackQueue.currentTerm(),
                            leadership,
                            token,
                            () -> each.fencing()
                                    .proceedAsTask(
                                            method.target().getClass(),
                                            method.method(),
                                            name,
                                            leadership,
                                            token,
                                            () -> {
                                                run(method, leadership, tenure, resources);
                                                return null;
                                            }));
        }
    }

    private static void run(Callback method, Leadership leadership, Tenure tenure, UndeclaredResources resources)
            throws Throwable {
        TaskThread.setTaskClass(method.method().getDeclaringClass());
        try {
            method.invoke(List.of(leadership, tenure));
        } catch (Throwable failure) {
            resources.workFailed(method.toString(), leadership, tenure.fencingToken(), failure);
            throw failure;
        }
    }

    synchronized void stop() {
        declared.forEach(each -> each.task().stop());
    }

    /** Waits for the stopped tasks of a bean, whose cleanup could otherwise close what its next elected callback opens. */
    void awaitCleanup(Object bean) {
        ofBean(bean).forEach(each -> each.task().settled().join());
    }

    /** Makes the next callback wait for the open units of a bean's stopped tasks, whose position it may save. */
    void continueAfterUnits(Object bean) {
        ofBean(bean).forEach(each -> CallbackQueue.continueAfter(each.task().unitEnded()));
    }

    /** Returns the callbacks whose bean, or one of its dependencies, has a task that is still finishing its unit. */
    synchronized List<Callback> behindUnits(List<Callback> callbacks) {
        return declared.stream()
                .filter(each -> !each.task().unitEnded().isDone())
                .flatMap(each -> callbacks.stream()
                        .filter(callback -> each.method().isOf(callback.receiver())
                                || each.dependents().test(callback.beanName())))
                .toList();
    }

    /** Ends the tasks of a bean before it is destroyed. */
    void release(Object bean) {
        List<Declared> released = ofBean(bean);
        synchronized (this) {
            declared.removeIf(each -> each.method().isOf(bean));
        }
        released.forEach(each -> each.registry().release(each.task()));
    }

    private synchronized List<Declared> ofBean(Object bean) {
        return declared.stream().filter(each -> each.method().isOf(bean)).toList();
    }

    private List<Declared> of(Callback method) {
        return declared.stream()
                .filter(each -> each.method().isOf(method.receiver())
                        && each.method().method().equals(method.method()))
                .toList();
    }
}
