package io.omnipaxos.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.transactions.Trial.Violation;
import java.sql.SQLException;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Runs the work of a stack once for each of its JDBC calls and each kind of fault. The control runs first. What it gets wrong after
 * the same failure, the stack itself does not guarantee.
 */
final class FailureSweep implements AutoCloseable {

    private static final int MAX_ATTEMPTS = 3;

    private final Stack stack;
    private final Database database;
    private final Set<Finding> ofControl = new HashSet<>();
    private final Map<String, String> wrong = new LinkedHashMap<>();
    private Application application;

    private record Finding(Fault.Kind kind, String call, Violation violation) {}

    private FailureSweep(Stack stack, Database database) throws SQLException {
        this.stack = stack;
        this.database = database;
        this.application = new Application(stack, database);
    }

    static void verify(Stack stack, Database database) throws SQLException {
        try (FailureSweep sweep = new FailureSweep(stack, database)) {
            sweep.verify();
        }
    }

    private void verify() throws SQLException {
        List<String> plainRequests = requestsWithoutFault(true);
        List<String> requests = requestsWithoutFault(false);
        int controlPoints = failEachCall(true);
        int points = failEachCall(false);
        System.out.printf(
                "%s: %d failure points, %d wrong; control: %d failure points, harmful: %s%n",
                stack, points, wrong.size(), controlPoints, ofControl);

        assertThat(controlPoints).isPositive();
        assertThat(points).isPositive();
        assertThat(wrong.values()).as("failure points of %s", stack).isEmpty();
        if (stack.work() == Work.UNFENCED_JOB) {
            assertThat(requests).as("connections and statements of %s", stack).isEqualTo(plainRequests);
        }
    }

    private List<String> requestsWithoutFault(boolean isControl) throws SQLException {
        // The first run fills the pool and the caches.
        Trial.run(application, isControl, Fault.none());
        Fault none = Fault.none();
        Trial trial = Trial.run(application, isControl, none);
        assertThat(trial.violations())
                .as("%s without a fault: %s", stack, trial)
                .isEmpty();
        return none.requests();
    }

    private int failEachCall(boolean isControl) throws SQLException {
        int points = 0;
        for (Fault.Kind kind : Fault.Kind.values()) {
            Fault last = failCall(isControl, kind, Fault.none());
            while (last.failedCall() != null) {
                points++;
                last = failCall(isControl, kind, last);
            }
        }
        return points;
    }

    /** Fails the call after the previous one. Some runs have further calls, as for a periodic query, and are then repeated. */
    private Fault failCall(boolean isControl, Fault.Kind kind, Fault previous) throws SQLException {
        for (int attempt = 1; ; attempt++) {
            Fault fault = new Fault(kind, previous.position + 1);
            run(isControl, fault);
            if (fault.follows(previous) || attempt == MAX_ATTEMPTS) {
                return fault;
            }
        }
    }

    private void run(boolean isControl, Fault fault) throws SQLException {
        Trial trial = Trial.run(application, isControl, fault);
        Set<Violation> violations = EnumSet.copyOf(trial.violations());
        Trial next = violations.isEmpty() ? Trial.run(application, isControl, Fault.none()) : null;
        if (next != null) {
            violations.addAll(next.violations());
        }
        List<Finding> findings = violations.stream()
                .map(violation -> new Finding(fault.kind, fault.failedCall(), violation))
                .toList();
        if (isControl) {
            ofControl.addAll(findings);
        } else if (!ofControl.containsAll(findings)) {
            wrong.put(
                    fault.kind + " " + fault.position, next == null ? trial.toString() : trial + ", and then " + next);
        }
        if (!findings.isEmpty()) {
            // The damage would spoil the remaining failure points.
            application.close();
            application = new Application(stack, database);
            Trial.run(application, isControl, Fault.none());
        }
    }

    @Override
    public void close() {
        application.close();
    }
}
