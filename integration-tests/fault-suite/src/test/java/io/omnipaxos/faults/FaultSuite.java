package io.omnipaxos.faults;

import io.omnipaxos.faults.application.Job;
import io.omnipaxos.faults.check.Rule;
import io.omnipaxos.faults.cluster.Cluster;
import io.omnipaxos.faults.cluster.Release;
import io.omnipaxos.faults.history.Event;
import io.omnipaxos.faults.history.Event.Kind;
import io.omnipaxos.faults.history.History;
import io.omnipaxos.faults.history.HistoryReader;
import io.omnipaxos.faults.history.Recorder;
import io.omnipaxos.internal.node.apply.Services;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Locale;
import java.util.Random;
import java.util.stream.Stream;

/** Starts a cluster, injects faults until the time is up or a rule is violated, and checks the history. */
public final class FaultSuite {

    private final Settings settings;
    private final String name;

    FaultSuite(Settings settings) {
        this.settings = settings;
        this.name = settings.target().name().toLowerCase(Locale.ROOT) + "-" + settings.seed();
    }

    /** Runs with the {@code faults.*} system properties. */
    public static void main(String[] arguments) throws IOException {
        new FaultSuite(Settings.fromSystemProperties()).run();
    }

    /** Throws an {@link AssertionError} with the report if the run fails. */
    void run() throws IOException {
        if (settings.work() == Job.Selection.ADOPTION) {
            AdoptionScenario.compare(settings);
            return;
        }
        if (settings.work() == Job.Selection.RELAY) {
            RelayScenario.run(settings);
            return;
        }
        if (settings.work() == Job.Selection.RETRIES) {
            RetryScenario.run(settings);
            return;
        }
        if (settings.work() == Job.Selection.DEFAULTS) {
            DefaultsScenario.run(settings);
            return;
        }
        Report report = record();
        if (!report.isClean()) {
            throw new AssertionError(report.details());
        }
        log("Passed: " + report.summary());
    }

    /** Returns the report of a run, and throws an {@link AssertionError} only if the run was aborted. */
    Report record() throws IOException {
        Path directory = Files.createTempDirectory(Files.createDirectories(settings.directory()), name + "-");
        Path events = Files.createDirectory(directory.resolve("history"));
        HistoryReader history = new HistoryReader(events);
        Release release = settings.firstRelease();
        log("Running with " + settings + " in " + directory);
        try (Cluster cluster = new Cluster(settings.target(), settings.url(), settings.nodes(), release, directory)) {
            Recorder recorder = new Recorder(events, "suite");
            configure(settings, cluster, recorder);
            cluster.open(events);
            Random random = new Random(settings.seed());
            injectFaults(new Run(cluster, release, random, recorder, history, new AimedFaults(settings, random)));
            cluster.recordEffects(recorder);
        } catch (IOException | SQLException | RuntimeException | AssertionError aborted) {
            String details = new Report(settings, directory, history.read()).details();
            throw new AssertionError(details + "\nAborted: " + aborted, aborted);
        }
        return new Report(settings, directory, history.read());
    }

    static void configure(Settings settings, Cluster cluster, Recorder recorder) {
        if (settings.keys() || (settings.release() == null && !settings.hasWork() && !settings.hasAppends())) {
            cluster.addJobs();
        }
        if (settings.hasWork()) {
            cluster.addWork(settings.work(), recorder);
        }
        if (settings.keys()) {
            cluster.addKeys(recorder);
        }
        if (settings.hasAppends()) {
            cluster.addAppends(settings.appends(), settings.snapshots());
        }
        if (settings.faults().contains(Fault.MAJORITY_LOSS)) {
            cluster.useFlexibleQuorums();
        }
        if (settings.hasAimedFaults()) {
            cluster.addTransactions(settings.fenced());
        }
        if (settings.faults().contains(Fault.HUNG_JOB)) {
            cluster.addTimeouts();
        }
        if (settings.faults().contains(Fault.LOCK_SWITCH)) {
            cluster.setFeatureLevel(Services.OPERATIONS_LEVEL);
        } else if (settings.release() != null) {
            // A rollback needs a level that the release supports.
            cluster.setFeatureLevel(Services.LOCK_SLOTS_LEVEL);
        }
        if (settings.suspending()) {
            cluster.useSuspendingRelay();
        }
        if (settings.applicationPort()) {
            cluster.useApplicationPort();
        }
        if (settings.virtualThreads()) {
            cluster.useVirtualThreads();
        }
        if (settings.javaHome() != null) {
            cluster.useJava(settings.javaHome());
        }
    }

    private void injectFaults(Run run) throws IOException, SQLException {
        run.start(run.cluster().nodes());
        run.awaitProgress();
        run.awaitSettledJob();
        if (settings.hasWork()) {
            WorkFaults.awaitControl(run);
        }
        Deck<Fault> deck = new Deck<>(settings.faults(), run.random());
        long end = System.nanoTime() + settings.duration().toNanos();
        int count = Math.max(settings.count(), settings.faults().size());
        for (int number = 1; number <= count || System.nanoTime() < end; number++) {
            Fault fault = deck.draw();
            Event begun = run.recorder().record(Kind.FAULT, fault.name(), number);
            log(run.history().read().describe(begun));
            if (settings.hasWork()) {
                WorkFaults.inject(run, fault, settings.work());
            } else {
                fault.inject(run);
            }
            run.awaitProgress();
            run.proceed(0.2, 0.5);
            if (settings.fenced() && isViolated(run.history().read())) {
                return;
            }
        }
        if (settings.work() == Job.Selection.COMPARISON) {
            WorkFaults.awaitNextTime(run);
        }
        run.awaitAccounts();
        run.awaitSettledJob();
        if (settings.hasAppends()) {
            long lastIndex = run.awaitCommandReport();
            if (!settings.snapshots()) {
                run.stop(run.cluster().nodes());
                try (StoredLogs logs = new StoredLogs(run.cluster(), lastIndex)) {
                    logs.check(run.history().read());
                }
            }
        }
    }

    private static boolean isViolated(History history) {
        return Stream.of(Rule.values())
                .anyMatch(
                        rule -> rule != Rule.ENOUGH_WORK && !rule.check(history).isEmpty());
    }

    private void log(String message) {
        System.out.println("[" + name + "] " + message);
    }
}
