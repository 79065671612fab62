package io.omnipaxos.faults;

import io.omnipaxos.faults.cluster.Cluster;
import io.omnipaxos.faults.cluster.Release;
import io.omnipaxos.faults.history.HistoryReader;
import io.omnipaxos.faults.history.Recorder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Random;

/** A run with its own application, faults and checks. */
@FunctionalInterface
interface Scenario<T> {

    /** @param run has a running database, and nodes that are configured but not started */
    T play(Run run) throws IOException, SQLException;

    /** Plays a scenario on a new cluster. A failure becomes an {@link AssertionError} with the options that repeat it. */
    static <T> T onNewCluster(Settings settings, String name, Scenario<T> scenario) throws IOException {
        Path directory = Files.createTempDirectory(Files.createDirectories(settings.directory()), name + "-");
        Path events = Files.createDirectory(directory.resolve("history"));
        System.out.println("Running with " + settings + " in " + directory);
        Release release = settings.firstRelease();
        try (Cluster cluster = new Cluster(settings.target(), null, settings.nodes(), release, directory)) {
            Recorder recorder = new Recorder(events, "suite");
            FaultSuite.configure(settings, cluster, recorder);
            cluster.open(events);
            Random random = new Random(settings.seed());
            return scenario.play(new Run(cluster, release, random, recorder, new HistoryReader(events), null));
        } catch (SQLException | RuntimeException | AssertionError failure) {
            throw new AssertionError(failure + "\nSee " + directory + ", and repeat with " + settings, failure);
        }
    }
}
