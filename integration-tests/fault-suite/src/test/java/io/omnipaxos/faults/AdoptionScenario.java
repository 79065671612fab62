package io.omnipaxos.faults;

import static org.awaitility.Awaitility.await;

import io.omnipaxos.faults.adoption.Execution;
import io.omnipaxos.faults.adoption.LockedJob;
import io.omnipaxos.faults.adoption.Tally;
import io.omnipaxos.faults.check.Progress;
import io.omnipaxos.faults.cluster.Node;
import io.omnipaxos.faults.cluster.Release;
import java.io.IOException;
import java.nio.file.Files;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Rolls the library into a ShedLock application, back, and in again. The control never adds the library. */
final class AdoptionScenario {

    /** The offset from a time of the long job at which it runs alone, so that a fault hits the same work in the control. */
    private static final long IN_RUN = 3_000;

    /** The offset at which no cron job runs, even if the long job began late. */
    private static final long BETWEEN_RUNS = 11_000;

    /** The least time between the end of a step and the next one. */
    private static final long CALM = 6_000;

    private final Run run;
    private final List<Long> strikes = new ArrayList<>();

    private AdoptionScenario(Run run) {
        this.run = run;
    }

    /** Throws an {@link AssertionError} if a job does worse with adoption than in the control. */
    static void compare(Settings settings) throws IOException {
        Tally control = record(settings, "control", Release.absent());
        Tally adopted = record(settings, "adopted", Release.current());
        System.out.println("ShedLock alone / with adoption\n\n" + adopted.table(control));
        List<String> violations = adopted.violations(control);
        if (!violations.isEmpty()) {
            throw new AssertionError(String.join("\n", violations) + "\nRepeat with " + settings);
        }
    }

    static Tally record(Settings settings, String name, Release update) throws IOException {
        return Scenario.onNewCluster(settings, name, run -> {
            Execution.createTable(run.cluster().database().jdbc());
            Tally tally = new AdoptionScenario(run).rollOutTwice(update);
            Files.write(
                    run.cluster().directory().resolve("executions"),
                    tally.executions().stream().map(Execution::toString).toList());
            return tally;
        });
    }

    private Tally rollOutTwice(Release update) throws IOException, SQLException {
        List<Node> nodes = run.cluster().nodes();
        Node first = run.anyOf(nodes);
        Node second = run.cluster().nodesExcept(first).get(0);
        Release original = Release.absent();
        nodes.forEach(node -> node.install(original));
        run.start(nodes);
        long from = System.currentTimeMillis();

        deploy(first, update);
        restartDatabase();
        killBetweenRuns(first);
        deploy(second, update);
        killInRun();
        killBetweenRuns(first);
        restartDatabase();
        pauseInRun();

        Node busy = awaitLongRun();
        replace(busy, original);
        killInRun();
        deploy(run.cluster().nodesExcept(busy).get(0), original);

        deploy(second, update);
        pauseInRun();
        deploy(first, update);

        long until = awaitOffset(BETWEEN_RUNS);
        // The last times may still run late.
        run.proceed(1);
        return new Tally(executions(), strikes, from, until);
    }

    private void deploy(Node node, Release release) throws IOException {
        awaitOffset(BETWEEN_RUNS);
        replace(node, release);
    }

    private void replace(Node node, Release release) throws IOException {
        strike("deploys " + node.name() + " with the library " + release.name());
        run.stop(List.of(node));
        node.install(release);
        run.start(List.of(node));
    }

    private void killBetweenRuns(Node node) throws IOException {
        awaitOffset(BETWEEN_RUNS);
        kill(node, "between runs");
    }

    private void killInRun() throws IOException {
        kill(awaitLongRun(), "in a run");
    }

    private void kill(Node node, String when) throws IOException {
        strike("kills " + node.source() + " " + when);
        node.process().kill();
        run.start(List.of(node));
    }

    private void pauseInRun() {
        Node node = awaitLongRun();
        strike("pauses " + node.source());
        node.process().pause();
        run.proceed(1.5, 2);
        node.process().resume();
    }

    private void restartDatabase() throws IOException, SQLException {
        awaitLongRun();
        strike("restarts the database");
        Fault.DATABASE_OUTAGE.inject(run);
    }

    /** Waits until the long job runs alone, and returns its node. */
    private Node awaitLongRun() {
        return await("the long job runs")
                .atMost(Progress.BOUND)
                .until(() -> longRunner(LockedJob.LONG.timeAt(awaitOffset(IN_RUN))), Optional::isPresent)
                .orElseThrow();
    }

    private Optional<Node> longRunner(long time) {
        return executions().stream()
                .filter(execution ->
                        execution.job() == LockedJob.LONG && LockedJob.LONG.timeAt(execution.began()) == time)
                .flatMap(execution -> run.cluster().nodes().stream()
                        .filter(node -> node.source().equals(execution.source())))
                .findFirst();
    }

    /** Lets the jobs run until an offset from a time of the long job, and returns that instant. */
    private static long awaitOffset(long offset) {
        long now = System.currentTimeMillis();
        long instant = LockedJob.LONG.timeAfter(now + CALM - offset) + offset;
        Run.proceed(Duration.ofMillis(instant - now));
        return instant;
    }

    private void strike(String description) {
        long now = System.currentTimeMillis();
        strikes.add(now);
        System.out.println(now + " " + description);
    }

    private List<Execution> executions() {
        return Execution.read(run.cluster().database().jdbc());
    }
}
