package io.omnipaxos.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.faults.billing.BillingApplication;
import io.omnipaxos.faults.billing.BillingApplication.Variant;
import io.omnipaxos.faults.check.Progress;
import io.omnipaxos.faults.cluster.Node;
import io.omnipaxos.faults.history.Event.Kind;
import io.omnipaxos.faults.node.Condition;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Strikes the billing of a night within its transaction, and counts how often it has committed in the end, with no operator. The job with
 * retries must commit once, and its controls are only reported. Before a fault, only the leader runs the controls, so that all meet it.
 */
final class RetryScenario {

    private enum Strike {
        KILL,
        /** For 12 seconds, which is within ShedLock's lock, and beyond the heartbeats of db-scheduler. */
        PAUSE,
        DATABASE_RESTART,
        /** All nodes are killed, and then started. */
        FULL_STOP
    }

    private final Run run;
    private final JdbcTemplate jdbc;

    private RetryScenario(Run run) {
        this.run = run;
        this.jdbc = run.cluster().database().jdbc();
    }

    /** Throws an {@link AssertionError} at the first violation. */
    static void run(Settings settings) throws IOException {
        Scenario.onNewCluster(settings, "retries", run -> {
            run.cluster().database().jdbc().execute(BillingApplication.SCHEMA);
            run.start(run.cluster().nodes());
            new RetryScenario(run).injectFaults(Math.max(settings.count(), Strike.values().length));
            return null;
        });
    }

    private void injectFaults(int count) throws IOException {
        Deck<Strike> deck = new Deck<>(List.of(Strike.values()), run.random());
        System.out.println("fault: commits of " + List.of(Variant.values()));
        for (int number = 1; number <= count; number++) {
            Strike strike = deck.draw();
            long due = beginNight();
            inject(strike, run.leader());
            Run.polling("the night is billed")
                    .atMost(Progress.BOUND)
                    .ignoreExceptions()
                    .until(() -> commits(Variant.OMNIPAXOS, due) > 0
                            && jdbc.queryForList("select 1 from scheduled_tasks")
                                    .isEmpty());
            // A late commit of the struck node would follow by then.
            run.proceed(1.5);
            System.out.println(strike + ": "
                    + Stream.of(Variant.values())
                            .map(variant -> commits(variant, due))
                            .toList());
        }
        assertThat(jdbc.queryForList("select due from night", Long.class))
                .allSatisfy(due -> assertThat(commits(Variant.OMNIPAXOS, due)).isEqualTo(1));
    }

    /** Returns the time of a new night once all variants are at work on it. */
    private long beginNight() throws IOException {
        long since = System.nanoTime();
        run.awaitEvent("a leader", since, event -> event.kind() == Kind.HOLD);
        Run.polling("ShedLock's lock is free")
                .atMost(Progress.BOUND)
                .until(() -> jdbc.queryForList("select 1 from shedlock where lock_until > timezone('utc', now())")
                        .isEmpty());
        List<Node> followers = run.cluster().nodesExcept(run.leader());
        for (Node follower : followers) {
            follower.activate(Condition.SHEDLOCK_STANDBY);
        }
        long due = (Instant.now().getEpochSecond() / BillingApplication.PERIOD_SECONDS + 2)
                * BillingApplication.PERIOD_SECONDS;
        jdbc.update("insert into night values (?)", due);
        jdbc.update(
                "insert into scheduled_tasks (task_name, task_instance, execution_time, picked, version) values ('bill', ?, to_timestamp(?), false, 1)",
                Long.toString(due),
                due);
        for (Variant variant : Variant.values()) {
            run.awaitEvent(
                    variant + " bills",
                    since,
                    event -> event.kind() == Kind.WORK_BEGIN
                            && event.subject().equals(variant.name())
                            && event.value() == due);
        }
        for (Node follower : followers) {
            follower.deactivate(Condition.SHEDLOCK_STANDBY);
        }
        return due;
    }

    private void inject(Strike strike, Node leader) throws IOException {
        switch (strike) {
            case KILL -> {
                leader.kill();
                run.start(List.of(leader));
            }
            case PAUSE -> {
                leader.pause();
                Run.proceed(Duration.ofSeconds(12));
                leader.resume();
            }
            case DATABASE_RESTART -> {
                run.cluster().database().server().stop();
                run.proceed(1.2, 1.7);
                run.cluster().database().server().start();
            }
            case FULL_STOP -> {
                run.cluster().nodes().forEach(node -> node.kill());
                run.start(run.cluster().nodes());
            }
        }
    }

    private double commits(Variant variant, long due) {
        return jdbc.queryForObject(
                        "select count(*) from invoice where variant = ? and due = ?", Double.class, variant.name(), due)
                / BillingApplication.INVOICES;
    }
}
