package io.omnipaxos.internal.operations.actuate;

import io.omnipaxos.internal.spring.node.ComponentProblem;
import io.omnipaxos.internal.spring.node.ComponentProblem.Kind;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.springframework.boot.health.contributor.Health;

/** Adds the leader-only components, tasks and callbacks with a problem. The status is down while restarting a component does not help. */
record ComponentHealth(Supplier<List<ComponentProblem>> problems) {

    private static final int TOLERATED_FAILURES = 2;

    void check(Health.Builder report) {
        List<ComponentProblem> all = problems.get();
        all.stream()
                .collect(Collectors.groupingBy(
                        each -> detail(each.kind()),
                        TreeMap::new,
                        Collectors.mapping(ComponentProblem::description, Collectors.toList())))
                .forEach(report::withDetail);
        if (all.stream()
                .anyMatch(each -> each.kind() == Kind.FAILED_COMPONENT && each.failures() > TOLERATED_FAILURES)) {
            report.down().withDetail("reason", "a leader-only component keeps failing");
        }
    }

    private static String detail(Kind kind) {
        return switch (kind) {
            case FAILED_COMPONENT -> "failedComponents";
            case STOPPED_COMPONENT -> "stoppedComponents";
            case FAILING_TASK -> "failingTasks";
            case STUCK_TASK -> "stuckTasks";
            case BLOCKING_CALLBACK, INTERRUPTED_CALLBACK -> "overdueCallbacks";
        };
    }
}
