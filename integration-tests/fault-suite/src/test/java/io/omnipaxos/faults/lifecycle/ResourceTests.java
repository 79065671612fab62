package io.omnipaxos.faults.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("long")
@Tag("scenario")
@Isolated("Beside another cluster, the default lease of embedded mode could run out without a fault")
class ResourceTests {

    /** The revoke timeout exceeds the test's patience, so that no handover can depend on it. */
    @ParameterizedTest
    @ValueSource(strings = {"embedded", "database"})
    void aJobHasItsResourcesThroughAShutdownAndAnExitInACallback(String mode) throws IOException {
        try (Nodes nodes = new Nodes(
                mode,
                "feed",
                "spring.profiles.active=resources,exit",
                "omnipaxos.names.rebalance-interval=0",
                "omnipaxos.callback.revoke-timeout=5m",
                "spring.lifecycle.timeout-per-shutdown-phase=10m")) {
            nodes.startAll();
            long since = Nodes.now();
            int first = nodes.transfer(0);

            int second = endTerm(nodes, first, since, () -> nodes.node(first).stop());
            nodes.start(first);
            nodes.post(second, "/arm");
            since = nodes.awaitEvent(second, "lifecycle began", since).micros();
            endTerm(nodes, second, since, () -> {
                CompletableFuture<?> unused = CompletableFuture.runAsync(() -> nodes.post(second, "/transfer/0"));
            });

            assertThat(nodes.node(second).process().awaitExit()).isOne();
        }
    }

    private static int endTerm(Nodes nodes, int leader, long since, Runnable end) {
        long working = nodes.awaitEvent(leader, "job began", since).micros();
        end.run();
        int successor = nodes.awaitEvent(0, "lifecycle began", working).node();

        List<String> events = nodes.events(since).stream()
                .filter(event -> event.node() == leader)
                .map(Nodes.Event::text)
                .filter(text -> text.matches("(job|journal|lifecycle) .*"))
                .toList();
        assertThat(events)
                .startsWith("lifecycle began", "job began")
                .endsWith("job finished", "journal closed", "lifecycle ended");
        return successor;
    }
}
