package io.omnipaxos.internal.operations.actuate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.internal.spring.node.ComponentProblem;
import io.omnipaxos.spring.LeaderLifecycle;
import io.omnipaxos.spring.autoconfigure.OmniPaxosAutoConfiguration;
import io.omnipaxos.spring.autoconfigure.OmniPaxosHealthAutoConfiguration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.SmartLifecycle;

class ComponentHealthTests {

    @Test
    void isDownFromTheThirdFailureInARow() {
        assertThat(statusAfter(0)).isEqualTo("UP");
        assertThat(statusAfter(2)).isEqualTo("UP");
        assertThat(statusAfter(3)).isEqualTo("DOWN");
    }

    @Test
    @Tag("feature")
    void indicatorNamesAFailedBean() {
        new ApplicationContextRunner()
                .withConfiguration(
                        AutoConfigurations.of(OmniPaxosAutoConfiguration.class, OmniPaxosHealthAutoConfiguration.class))
                .withPropertyValues("omnipaxos.storage.type=memory")
                .withBean("importer", NeverRuns.class)
                .run(context -> await().untilAsserted(() -> assertThat(context.getBean(OmniPaxosHealthIndicator.class)
                                .health()
                                .getDetails())
                        .containsEntry("failedComponents", List.of("bean 'importer'"))));
    }

    private static String statusAfter(int failures) {
        Health.Builder report = Health.up();
        new ComponentHealth(() -> List.of(new ComponentProblem("bean", failures))).check(report);
        return report.build().getStatus().getCode();
    }

    @LeaderLifecycle
    static class NeverRuns implements SmartLifecycle {

        @Override
        public void start() {}

        @Override
        public void stop() {}

        @Override
        public boolean isRunning() {
            return false;
        }
    }
}
