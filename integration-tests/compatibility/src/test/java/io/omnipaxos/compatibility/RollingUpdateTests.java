package io.omnipaxos.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.fixtures.PostgresServer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.util.FileSystemUtils;

/** Real processes with the default timings are updated from the previous release and rolled back during long fenced runs, with a retry pending. */
@Tag("long")
@Tag("releases")
class RollingUpdateTests {

    @RegisterExtension
    static final PostgresServer POSTGRES = new PostgresServer("fsync=off");

    @Test
    void noItemIsLostOrBookedTwice() throws IOException {
        Library release = Library.lastRelease();
        List<Path> application = List.of(CompiledPrograms.get().classes());
        String previous = release.classPath(application);
        String current = Library.current().classPath(CompiledPrograms.get().classesFor(Library.current()));
        Path directory = Path.of("target", "runs", "rolling-update");
        FileSystemUtils.deleteRecursively(directory);

        try (BillingCluster cluster = new BillingCluster(POSTGRES.url(POSTGRES.administrator()), directory)) {
            cluster.scheduleFees();
            cluster.start(previous);
            roll(cluster, previous, current);
            Instant retried = cluster.breakFee();
            roll(cluster, current, previous);
            cluster.rerunFee(retried);
        }
    }

    /** One pair of runs outlasts all replacements of followers. Another pair outlasts the leader's drain timeout. */
    private static void roll(BillingCluster cluster, String from, String to) {
        int leader = cluster.beginRuns();
        List<Integer> followers = cluster.others(leader);
        cluster.replace(followers.get(0), to);
        cluster.pauseBriefly(leader);
        cluster.replace(followers.get(0), from);
        followers.forEach(follower -> cluster.replace(follower, to));
        cluster.pauseBriefly(leader);
        cluster.finishRuns("SUCCEEDED");

        assertThat(cluster.beginRuns()).as("the leader").isEqualTo(leader);
        cluster.replace(leader, to);
        cluster.finishRuns("INTERRUPTED", "SUCCEEDED");
    }
}
