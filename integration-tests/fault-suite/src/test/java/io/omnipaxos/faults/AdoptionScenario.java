package io.omnipaxos.faults;

import io.omnipaxos.faults.adoption.Execution;
import io.omnipaxos.faults.adoption.LockedJob;
import io.omnipaxos.faults.adoption.Refusal;
import io.omnipaxos.faults.adoption.Step;
import io.omnipaxos.faults.adoption.Step.Kind;
import io.omnipaxos.faults.adoption.Tally;
import io.omnipaxos.faults.cluster.Database;
import io.omnipaxos.faults.cluster.Node;
import io.omnipaxos.faults.cluster.Release;
import io.omnipaxos.faults.node.Condition;
import java.io.IOException;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Phaser;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Rolls the library into a ShedLock application, back, and in again. The control never adds the library. Both clusters
 * begin each step at the same instant, so they have the same cron times and the same load. Durations are in milliseconds.
 *
 * <p>Two replicas on PostgreSQL run the jobs of {@link LockedJob}. One rolling update stops a node in mid-run. A kill, a database restart
 * and a pause each strike once in a mixed phase, and once with both replicas adopted. Two adopted replicas also meet an exhausted pool,
 * methods that fail on one replica, busy schedulers, and locks on the library's tables.
 *
 * <p>The checks read only the application's rows, which each cluster saves in the files {@code steps}, {@code executions} and
 * {@code refusals}. In the report, <i>work done</i> counts the distinct finished cron times, or the finished fixed-delay runs, in the
 * compared intervals. The other columns count all runs.
 */
final class AdoptionScenario {

    /** A step begins this long before a time of the long job, when no cron job runs. */
    private static final long LEAD = 800;

    /** From the start of a step until the long job runs alone. */
    private static final long IN_RUN = 4_000;

    /** From the start of a step until its fault ends. The overdue runs then end before their next times. */
    private static final long HEALED = LEAD + 13_000;

    /** From the start of a step until the runs of its first three times have begun. */
    private static final long THREE_TIMES = 11_300;

    /** HikariCP waits up to 5 s before it connects again, and an overdue run then keeps its lock for up to 2 s. */
    private static final long RECONNECTION = 7_000;

    private final Run run;
    private final Release update;
    private final Meeting meeting;
    private final JdbcTemplate jdbc;
    private final List<Step> steps = new ArrayList<>();
    private long began;

    private AdoptionScenario(Run run, Release update, Meeting meeting) {
        this.run = run;
        this.update = update;
        this.meeting = meeting;
        this.jdbc = run.cluster().database().jdbc();
    }

    /** Throws an {@link AssertionError} if a job does worse with adoption than in the control. */
    static void compare(Settings settings) {
        Meeting meeting = new Meeting();
        CompletableFuture<Tally> control = start(settings, "control", Release.absent(), meeting);
        CompletableFuture<Tally> adopted = start(settings, "adopted", Release.current(), meeting);
        CompletableFuture.allOf(control, adopted).join();
        System.out.println("ShedLock alone / with adoption\n\n" + adopted.join().tables(control.join()));
        List<String> violations = adopted.join().violations(control.join());
        if (!violations.isEmpty()) {
            throw new AssertionError(String.join("\n", violations) + "\nRepeat with " + settings);
        }
    }

    private static CompletableFuture<Tally> start(Settings settings, String name, Release update, Meeting meeting) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return Scenario.onNewCluster(
                                settings, name, run -> new AdoptionScenario(run, update, meeting).record());
                    } catch (IOException failure) {
                        throw new CompletionException(failure);
                    } finally {
                        meeting.arriveAndDeregister();
                    }
                },
                task -> new Thread(task, name).start());
    }

    private Tally record() throws IOException, SQLException {
        Execution.createTable(jdbc);
        Refusal.createTable(jdbc);
        play();
        // The last times may still run late.
        run.proceed(1);
        Tally tally = new Tally(Execution.read(jdbc), Refusal.read(jdbc), steps);
        save("executions", tally.executions());
        save("refusals", tally.refusals());
        save("steps", steps);
        return tally;
    }

    private void save(String file, List<?> rows) throws IOException {
        Files.write(
                run.cluster().directory().resolve(file),
                rows.stream().map(Object::toString).toList());
    }

    private void play() throws IOException, SQLException {
        Node first = run.anyOf(nodes());
        Node second = other(first);
        nodes().forEach(node -> node.install(Release.absent()));
        run.start(nodes());
        awaitNextStep();

        deploy("first replica adopted", first, update);
        restartDatabase("database restart, mixed");
        deploy("second replica adopted", second, update);

        impair("one pool exhausted", Kind.STALL, Condition.EXHAUSTED_POOL, List.of(first));
        failMethods("methods fail on the slower replica", second, second);
        failMethods("methods fail on the faster replica", first, second);
        impair("both schedulers busy", Kind.ORDERLY, Condition.BUSY_SCHEDULER, nodes());
        impair("one scheduler busy", Kind.ORDERLY, Condition.BUSY_SCHEDULER, List.of(second));
        lockTables();
        killInRun("kill");
        restartDatabase("database restart");
        pauseInRun("pause");

        Node busy = awaitLongRun();
        deploy("first rollback, in a run", busy, Release.absent());
        killInRun("kill, mixed");
        deploy("second rollback", other(busy), Release.absent());
        deploy("one replica adopted again", second, update);
        pauseInRun("pause, mixed");
    }

    private void deploy(String name, Node node, Release release) throws IOException {
        long struck = System.currentTimeMillis();
        run.stop(List.of(node));
        node.install(release);
        run.start(List.of(node));
        endStep(name, Kind.ORDERLY, struck, began, List.of(other(node)));
    }

    private void impair(String name, Kind kind, Condition condition, List<Node> victims) throws IOException {
        for (Node node : victims) {
            node.activate(condition);
        }
        long struck = System.currentTimeMillis();
        proceedUntil(began + HEALED);
        for (Node node : victims) {
            node.deactivate(condition);
        }
        endStep(name, kind, struck, began, nodes());
    }

    /** One replica asks later for each lock, so that the same replica wins in both clusters. */
    private void failMethods(String name, Node sick, Node slower) throws IOException {
        sick.activate(Condition.FAILING_METHODS);
        slower.activate(Condition.SLOW_LOCKING);
        proceedUntil(began + THREE_TIMES);
        sick.deactivate(Condition.FAILING_METHODS);
        slower.deactivate(Condition.SLOW_LOCKING);
        endStep(name, Kind.ORDERLY, began, began, nodes());
    }

    private void lockTables() throws SQLException {
        Database database = run.cluster().database();
        try (Connection connection = jdbc.getDataSource().getConnection();
                Statement statement = connection.createStatement()) {
            // The library may take its locks in another order.
            statement.execute("SET lock_timeout = 300");
            connection.setAutoCommit(false);
            Run.polling("the library's tables are locked")
                    .pollDelay(Duration.ZERO)
                    .ignoreExceptionsInstanceOf(SQLException.class)
                    .untilAsserted(() -> {
                        connection.rollback();
                        statement.execute("LOCK TABLE "
                                + String.join(", ", database.tables().withKeys()));
                    });
            proceedUntil(began + HEALED);
        }
        endStep("library's tables locked", Kind.LOG_OUTAGE, began, began, nodes());
    }

    private void killInRun(String name) throws IOException {
        Node node = awaitLongRun();
        node.kill();
        long struck = System.currentTimeMillis();
        run.start(List.of(node));
        proceedUntil(struck + LockedJob.LOCK_AT_MOST);
        endStep(name, Kind.STALL, struck, began, List.of(other(node)));
    }

    private void pauseInRun(String name) {
        Node node = awaitLongRun();
        node.pause();
        long struck = System.currentTimeMillis();
        proceedUntil(began + HEALED);
        node.resume();
        endStep(name, Kind.OUTAGE, struck, began, List.of(node, other(node)));
    }

    private void restartDatabase(String name) {
        proceedUntil(began + IN_RUN);
        run.cluster().database().server().stop();
        long struck = System.currentTimeMillis();
        run.proceed(1.2);
        run.cluster().database().server().start();
        long reconnected = meeting.attend() + RECONNECTION;
        proceedUntil(Math.max(reconnected + IN_RUN, struck + LockedJob.LOCK_AT_MOST));
        endStep(name, Kind.OUTAGE, struck, reconnected, nodes());
    }

    /** Waits until the long job runs alone, and returns its node. */
    private Node awaitLongRun() {
        // Reads ahead, so that the query does not delay the fault.
        proceedUntil(began + IN_RUN - LEAD);
        String replica = Execution.read(jdbc).stream()
                .filter(execution -> execution.job() == LockedJob.LONG)
                .reduce((earlier, later) -> later)
                .orElseThrow()
                .replica();
        proceedUntil(began + IN_RUN);
        return nodes().stream()
                .filter(node -> node.name().equals(replica))
                .findFirst()
                .orElseThrow();
    }

    private void endStep(String name, Kind kind, long struck, long from, List<Node> survivors) {
        awaitNextStep();
        nodes().forEach(Node::requireAlive);
        Step step = new Step(
                name,
                kind,
                struck,
                from,
                began,
                survivors.stream().map(Node::source).toList());
        steps.add(step);
        System.out.println(Thread.currentThread().getName() + ": " + step);
    }

    private void awaitNextStep() {
        began = LockedJob.LONG.timeAfter(meeting.attend() + LEAD) - LEAD;
        proceedUntil(began);
    }

    private static void proceedUntil(long instant) {
        Run.proceed(Duration.ofMillis(Math.max(0, instant - System.currentTimeMillis())));
    }

    private List<Node> nodes() {
        return run.cluster().nodes();
    }

    private Node other(Node node) {
        return run.cluster().nodesExcept(node).get(0);
    }

    /** Keeps the two clusters in step. If one fails, the other goes on alone. */
    private static final class Meeting extends Phaser {

        private volatile long instant;

        Meeting() {
            super(2);
        }

        /** Waits for the other cluster, and returns the same instant to both. */
        long attend() {
            arriveAndAwaitAdvance();
            return instant;
        }

        @Override
        protected boolean onAdvance(int phase, int parties) {
            instant = System.currentTimeMillis();
            return false;
        }
    }
}
