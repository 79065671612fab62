package io.omnipaxos.internal.spring.callback;

import io.omnipaxos.internal.leadership.tenure.CallbackQueue;
import io.omnipaxos.internal.spring.async.AwaitedPublisher;
import io.omnipaxos.internal.spring.call.CallFencing;
import io.omnipaxos.internal.spring.work.LeaderTask;
import io.omnipaxos.internal.spring.work.LeaderTasks;
import io.omnipaxos.internal.spring.work.TaskThread;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.Tenure;
import java.util.ArrayList;
import java.util.List;

/** Connects the {@code @WhileLeader} methods of one leadership to the tasks that run them. Thread-safe. */
final class CallbackTasks {

    private record Declared(Callback method, LeaderTask task, LeaderTasks registry, CallFencing fencing) {}

    private final String name;

    /** Guarded by this object. */
    private final List<Declared> declared = new ArrayList<>();

    /** @param name empty for the cluster's leadership */
    CallbackTasks(String name) {
        this.name = name;
    }

    /** Has no effect for another name of the same bean. */
    synchronized void declare(Callback method, LeaderTasks registry, CallFencing fencing) {
        if (of(method).isEmpty()) {
            if (method.execution().isPublisher()) {
                AwaitedPublisher.enableContextPropagation();
            }
            String id = method.beanName() + "." + method.method().getName();
            declared.add(new Declared(method, registry.declare(id, name), registry, fencing));
        }
    }

    synchronized void start(Callback method, Leadership leadership, Tenure tenure) {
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
                                                TaskThread.setTaskClass(
                                                        method.method().getDeclaringClass());
                                                method.invoke(List.of(leadership, tenure));
                                                return null;
                                            }));
        }
    }

    synchronized void stop() {
        declared.forEach(each -> each.task().stop());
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
