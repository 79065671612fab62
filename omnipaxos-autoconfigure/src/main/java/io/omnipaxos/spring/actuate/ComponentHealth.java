package io.omnipaxos.spring.actuate;

import io.omnipaxos.internal.node.ComponentProblem;
import java.util.List;
import java.util.function.Supplier;

/** Adds the leader-only components that are not running. The status is down while restarting one of them does not help. */
record ComponentHealth(Supplier<List<ComponentProblem>> problems) {

    private static final int TOLERATED_FAILURES = 2;

    void check(HealthReport report) {
        List<ComponentProblem> all = problems.get();
        list(
                report,
                "failedComponents",
                all.stream().filter(each -> each.failures() > 0).toList());
        list(
                report,
                "stoppedComponents",
                all.stream().filter(each -> each.failures() == 0).toList());
        if (all.stream().anyMatch(each -> each.failures() > TOLERATED_FAILURES)) {
            report.down().withDetail("reason", "a leader-only component keeps failing");
        }
    }

    private static void list(HealthReport report, String detail, List<ComponentProblem> some) {
        if (!some.isEmpty()) {
            report.withDetail(
                    detail, some.stream().map(ComponentProblem::description).toList());
        }
    }
}
