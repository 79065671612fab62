package io.omnipaxos.spring.test;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.node.NodeSettings;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.support.GenericApplicationContext;

@ExtendWith(OutputCaptureExtension.class)
class PeerWarningTests {

    @Test
    void onlyANodeWithPeersIsReported(CapturedOutput output) {
        refresh(List.of(1L));
        assertThat(output).doesNotContain("@AutoConfigureTestLeadership");

        refresh(List.of(1L, 2L, 3L));
        assertThat(output).contains("contacts the configured peers as node 1", "@AutoConfigureTestLeadership");
    }

    private static void refresh(List<Long> nodes) {
        try (GenericApplicationContext context = new GenericApplicationContext()) {
            context.registerBean(
                    NodeSettings.class,
                    () -> NodeSettings.defaults("test", 1, ClusterConfiguration.majority(1, nodes)));
            context.addApplicationListener(new PeerWarning(context));
            context.refresh();
        }
    }
}
