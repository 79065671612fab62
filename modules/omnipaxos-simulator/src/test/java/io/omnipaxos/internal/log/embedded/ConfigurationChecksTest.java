package io.omnipaxos.internal.log.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.effect.LogWrite;
import io.omnipaxos.effect.WriteBatch;
import io.omnipaxos.leadership.LeadershipListener;
import io.omnipaxos.log.Command;
import io.omnipaxos.log.ProposalId;
import io.omnipaxos.node.ApplyOnly;
import io.omnipaxos.node.InMemoryNetwork;
import io.omnipaxos.node.NodeSettings;
import io.omnipaxos.node.NodeStatus;
import io.omnipaxos.node.OmniPaxosNode;
import io.omnipaxos.simulation.Scenario;
import io.omnipaxos.storage.EntriesTooLargeException;
import io.omnipaxos.storage.memory.MemoryStorage;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

class ConfigurationChecksTest {

    private final Logger logger = (Logger) LoggerFactory.getLogger(ConfigurationChecks.class);
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private final MemoryStorage storage = new MemoryStorage();

    @BeforeEach
    void captureLog() {
        log.start();
        logger.addAppender(log);
    }

    @AfterEach
    void releaseLog() {
        logger.detachAppender(log);
    }

    @Test
    void startupFailsBelowTheSizeThatAStoredEntryNeeds() {
        append(30, 50_000);
        append(1, 100_000);
        append(1, 10);
        storage.write(WriteBatch.decided(32));

        assertThatExceptionOfType(EntriesTooLargeException.class)
                .isThrownBy(() -> start(65_536, 1L, 2L, 3L))
                .withMessageContainingAll("100968 bytes", "65536 bytes");
        assertThat(start(100_968, 1L, 2L, 3L)).isEqualTo(NodeStatus.State.RUNNING);
    }

    @Test
    void smallEntriesCountTogetherUntilTheyAreDecided() {
        append(100, 1000);
        assertThatExceptionOfType(EntriesTooLargeException.class).isThrownBy(() -> start(65_536, 1L, 2L, 3L));

        storage.write(WriteBatch.decided(90));

        assertThat(start(65_536, 1L, 2L, 3L)).isEqualTo(NodeStatus.State.RUNNING);
    }

    @Test
    void nodeWithoutPeersStartsWithAWarning() {
        append(1, 100_000);

        assertThat(start(65_536, 1L)).isEqualTo(NodeStatus.State.RUNNING);
        assertThat(logged("before you add nodes")).isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "nodes 1, false",
        "nodes 2, true",
        "nodes 3, false",
        "read-quorum 3, true",
        "3000 reconfigure 3 2 1 2 3, true"
    })
    void warnsWhenTheReadQuorumIsAllNodes(String plan, boolean warns) {
        Scenario.parse(plan).run();

        assertThat(logged("The read quorum is all")).isEqualTo(warns);
    }

    private boolean logged(String text) {
        return List.copyOf(log.list).stream()
                .anyMatch(event -> event.getFormattedMessage().contains(text));
    }

    private void append(int count, int bytes) {
        for (int i = 0; i < count; i++) {
            long index = storage.state().acceptedIndex() + 1;
            Command command = new Command(new ProposalId(2, 1, index), index, 0, new byte[bytes]);
            storage.write(WriteBatch.entries(new LogWrite(index, List.of(command))));
        }
    }

    private NodeStatus.State start(int maxMessageBytes, Long... members) {
        NodeSettings settings =
                NodeSettings.defaults("test", 1, ClusterConfiguration.majority(1, List.of(members))).toBuilder()
                        .maxMessageBytes(maxMessageBytes)
                        .build();
        ApplyOnly machine = (index, command) -> new byte[0];
        try (OmniPaxosNode node = new OmniPaxosNode(
                settings, storage::copy, new InMemoryNetwork().transportOf(1), machine, LeadershipListener.NONE)) {
            node.start();
            return node.status().state();
        }
    }
}
