package io.omnipaxos.internal.spring.work;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import org.springframework.beans.factory.DisposableBean;

/** The meters of each leader task. */
public final class TaskMeters implements DisposableBean {

    private final MeterRegistry registry;
    private final List<Meter> meters = new CopyOnWriteArrayList<>();

    public TaskMeters(MeterRegistry registry, LeaderTasks tasks) {
        this.registry = registry;
        tasks.observe(this::register);
    }

    private void register(LeaderTask task) {
        gauge(
                "omnipaxos.task.running",
                "1 while the leader task runs on this node",
                task,
                status -> status.fencingToken() != null);
        gauge("omnipaxos.task.stuck", "1 while the leader task ignores its interrupt", task, TaskStatus::stuck);
        meters.add(FunctionCounter.builder(
                        "omnipaxos.task.failures",
                        task,
                        source -> source.status().totalFailures())
                .description("Times that the leader task returned or threw while this node was leading")
                .tag("task", task.status().id())
                .register(registry));
    }

    private void gauge(String name, String description, LeaderTask task, Predicate<TaskStatus> condition) {
        meters.add(Gauge.builder(name, task, source -> condition.test(source.status()) ? 1 : 0)
                .description(description)
                .tag("task", task.status().id())
                .register(registry));
    }

    @Override
    public void destroy() {
        meters.forEach(registry::remove);
    }
}
