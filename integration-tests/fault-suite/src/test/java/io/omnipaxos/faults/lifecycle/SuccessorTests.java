package io.omnipaxos.faults.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The preferred node is the last choice while it is starting, and while its task is stuck. */
@Tag("long")
@Tag("scenario")
@Isolated("Beside another cluster, the default lease of embedded mode could run out without a fault")
class SuccessorTests {

    private static final String FAILBACK = "omnipaxos.handover.failback-delay=1s";

    /** Longer than the delay of a failback and its confirmation. */
    private static final Duration NO_FAILBACK = Duration.ofSeconds(5);

    @ParameterizedTest
    @CsvSource({"embedded, ''", "embedded, feed", "database, ''", "database, feed"})
    void aStartingNodeLeadsOnlyOnceItIsReady(String mode, String name) throws IOException {
        try (Nodes nodes = new Nodes(mode, name, FAILBACK)) {
            nodes.start(2);
            nodes.start(3);
            int leader = nodes.leader();
            nodes.start(1, "work.cold=true", "omnipaxos.names.preferred=feed");
            nodes.patiently("no failback").during(NO_FAILBACK).until(() -> nodes.leader() != 1);

            long since = Nodes.now();
            nodes.node(leader).stop();
            int successor = nodes.awaitEvent(0, "elected", since).node();
            assertThat(successor).as("the successor in a handover").isEqualTo(5 - leader);

            nodes.start(leader);
            nodes.transfer(leader);
            since = Nodes.now();
            nodes.node(leader).kill();
            nodes.awaitEvent(0, "elected", since);
            assertThat(nodes.events(0))
                    .noneMatch(event -> event.node() == 1 && event.text().equals("elected"));

            nodes.post(1, "/load");
            nodes.awaitEvent(1, "elected", since);
        }
    }

    @Test
    void aStartingNodeKeepsTheNameThatItHolds() throws IOException {
        try (Nodes nodes = new Nodes("database", "feed")) {
            nodes.start(1, "work.cold=true");
            nodes.awaitEvent(1, "elected", 0);

            nodes.start(2);

            nodes.patiently("no rebalancing").during(NO_FAILBACK).until(() -> nodes.leader() == 1);
        }
    }

    @ParameterizedTest
    @CsvSource({"embedded, ''", "database, ''", "database, feed"})
    void aNodeWithAStuckTaskLeadsOnlyIfNoOtherCan(String mode, String name) throws IOException {
        try (Nodes nodes = new Nodes(mode, name, FAILBACK)) {
            nodes.start(1, "spring.profiles.active=stuck", "omnipaxos.names.preferred=feed");
            nodes.start(2);
            nodes.start(3);
            nodes.awaitEvent(1, "elected", 0);
            nodes.patiently("a third member").until(() -> nodes.node(3).output().contains("leads with token"));

            long since = Nodes.now();
            nodes.node(1).pause();
            int leader = nodes.awaitEvent(0, "elected", since).node();
            nodes.node(1).resume();
            nodes.patiently("the report").until(() -> nodes.node(1).output().contains("ignores its interrupt"));
            nodes.patiently("no failback").during(NO_FAILBACK).until(() -> nodes.leader() == leader);

            assertThat(nodes.transfer(0)).isEqualTo(5 - leader);
            nodes.node(leader).stop();
            // The leader may not have noticed the shutdown yet.
            nodes.patiently("the last choice").until(() -> nodes.transfer(0) == 1);
        }
    }
}
