package io.omnipaxos.spring.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.fixtures.FreePorts;
import io.omnipaxos.internal.spring.node.RestartableNode;
import io.omnipaxos.leadership.Leadership;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** A node without peers that starts on the files of an earlier run. */
@ExtendWith(OutputCaptureExtension.class)
class MissingPeersTests {

    private final List<Integer> ports = FreePorts.find(2);

    @TempDir
    Path directory;

    @Test
    void aFormerMemberKeepsItsClusterAndNamesItsDirectory(CapturedOutput output) {
        member(1)
                .run(first -> member(2)
                        .run(second -> await().until(() ->
                                first.getBean(Leadership.class).leader().isPresent())));
        member(1).run(restarted -> assertThat(restarted).hasNotFailed());
        assertThat(warnings(output)).isEmpty();

        withoutPeers(1)
                .run(context -> assertThat(context.getBean(RestartableNode.class)
                                .status()
                                .orElseThrow()
                                .configuration()
                                .nodes())
                        .containsExactly(1L, 2L));

        assertThat(warnings(output))
                .singleElement()
                .asString()
                .contains(
                        "WARN",
                        directory.resolve("1").toString(),
                        "[1, 2]",
                        "omnipaxos.peers",
                        "omnipaxos.storage.directory");
    }

    @Test
    void aSingleNodeLeadsAgainWithoutAWarning(CapturedOutput output) {
        withoutPeers(1).run(context -> await().until(context.getBean(Leadership.class)::isLeader));

        withoutPeers(1).run(context -> await().until(context.getBean(Leadership.class)::isLeader));

        assertThat(warnings(output)).isEmpty();
    }

    private ApplicationContextRunner withoutPeers(int node) {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(OmniPaxosAutoConfiguration.class))
                .withPropertyValues("omnipaxos.storage.directory=" + directory.resolve(String.valueOf(node)));
    }

    private ApplicationContextRunner member(int node) {
        return withoutPeers(node)
                .withPropertyValues(
                        "omnipaxos.pid=" + node,
                        "omnipaxos.transport.address=127.0.0.1",
                        "omnipaxos.transport.port=" + ports.get(node - 1),
                        "omnipaxos.peers.1=http://127.0.0.1:" + ports.get(0),
                        "omnipaxos.peers.2=http://127.0.0.1:" + ports.get(1));
    }

    private static Stream<String> warnings(CapturedOutput output) {
        return output.getAll().lines().filter(line -> line.contains("belong to a cluster of the nodes"));
    }
}
