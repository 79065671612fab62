package io.omnipaxos.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.QuietNodes;
import io.omnipaxos.Share;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The random scenarios in a cluster of two releases. Each node with an odd pid follows the rules of 0.4.0: it counts its own
 * outages against all sessions, and gives up its session and its leadership when the lease runs out.
 */
@QuietNodes
@Tag("component")
class EarlierExpiryRulesTest {

    private static final long USUAL_FROM = 20_000;
    private static final long FROM = Share.from(USUAL_FROM);
    private static final long SEEDS = Long.getLong("seeds", 100);

    private static final String[] EDITS = {
        "database/DatabaseReplica",
        "new SessionWatch(pollNanos, leaseNanos / 2)",
        "new SessionWatch(pollNanos, self.pid() % 2 == 1 ? Long.MAX_VALUE : leaseNanos / 2)",
        "database/DatabaseReplica",
        "watch.statementFailed();",
        "if (self.pid() % 2 == 0) { watch.statementFailed(); }",
        "internal/database/DatabaseLeadership",
        "lease == null || !lease.ballot().equals(current)",
        "lease == null || !lease.ballot().equals(current) || (!valid && pid % 2 == 1)",
        "internal/embedded/PeerSessions",
        "settings.leaseDuration().toNanos());",
        "settings.pid() % 2 == 1 ? Long.MAX_VALUE / 2 : settings.leaseDuration().toNanos());",
        "coordination/SessionKeeper",
        "if (attachment.log.isLost(session)) {",
        "if (attachment.log.isLost(session) || (current != null && lease == null && attachment.node.pid() % 2 == 1)) {"
    };

    @Test
    void fitTheSources() throws IOException {
        assertThat(Mutant.edited("0.4.0", EDITS)).hasSize(4);
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(
            strings = {
                "simulation.SessionSimulation",
                "database.DatabaseSimulation",
                "database.DatabaseSimulation$WithSessions"
            })
    @Tag("seeded")
    void breakNothingBesideNodesThatResume(String simulator, @TempDir Path directory) {
        Mutant mixed = Mutant.of("0.4.0", simulator, EDITS, directory);

        List<String> failures = LongStream.range(FROM, FROM + SEEDS)
                .mapToObj(seed -> mixed.find(seed, 1, 1))
                .filter(Objects::nonNull)
                .toList();

        // A failure shows that the edits take effect. Few seeds draw the outage that causes one, so other ranges may
        // have none.
        if (FROM == USUAL_FROM) {
            assertThat(failures).isNotEmpty();
        }
        assertThat(failures)
                .as("only the last check of a scenario fails, which the earlier rules cannot pass")
                .allSatisfy(found -> assertThat(found)
                        .containsAnyOf("a lost quorum costs a living node", "an outage of all replicas moved"));
    }
}
