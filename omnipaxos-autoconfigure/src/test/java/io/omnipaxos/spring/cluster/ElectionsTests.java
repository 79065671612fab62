package io.omnipaxos.spring.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.internal.spring.node.RestartableNode;
import io.omnipaxos.node.ElectionAlgorithm;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.EnumSource.Mode;
import org.springframework.context.ConfigurableApplicationContext;

/** Real nodes with the elections that are not the default. */
@Tag("long")
class ElectionsTests {

    @ParameterizedTest
    @EnumSource(mode = Mode.EXCLUDE, names = "BALLOT")
    void aLeaderIsElectedAndAnotherOneAfterItWithAHigherToken(ElectionAlgorithm election) {
        String name = election.name().toLowerCase(Locale.ROOT).replace('_', '-');
        try (ThreeNodes nodes = new ThreeNodes(
                false,
                "http",
                pid -> List.of(
                        "--omnipaxos.election=" + name,
                        "--omnipaxos.transport.shared-secret=a secret that only this test knows"))) {
            ConfigurableApplicationContext first = nodes.awaitLeader();
            long token = ThreeNodes.token(first);
            assertThat(first.getBean(RestartableNode.class)
                            .status()
                            .orElseThrow()
                            .election())
                    .isEqualTo(name);

            nodes.contexts().remove(first);
            first.close();

            ConfigurableApplicationContext second = nodes.awaitLeader();
            assertThat(ThreeNodes.token(second)).isGreaterThan(token);
            assertThat(ThreeNodes.map(second).get("first")).contains("written");
        }
    }
}
