package io.omnipaxos.spring.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.internal.operations.actuate.OmniPaxosHealthIndicator;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.spring.Exclusive;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.OnLeaderElected;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;

/** Configurations that start, but probably do not do what was intended. */
@ExtendWith(OutputCaptureExtension.class)
class StartupWarningTests {

    private static final String SINGLE_NODE = "SINGLE-NODE CLUSTER";

    private final ApplicationContextRunner contextRunner = new ApplicationContextRunner()
            .withConfiguration(
                    AutoConfigurations.of(OmniPaxosAutoConfiguration.class, OmniPaxosHealthAutoConfiguration.class))
            .withPropertyValues("omnipaxos.storage.type=memory", "spring.main.cloud-platform=none");

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
    omnipaxos.handover.drain-timeout=15 | drain-timeout has no unit: 15 is read as 15ms
    omnipaxos.storage.snapshot-after-size=${UNSET:64} | snapshot-after-size has no unit: 64 is read as 64B
    spring.lifecycle.timeout-per-shutdown-phase=30 | (30ms) leaves no time
    spring.task.scheduling.shutdown.await-termination-period=60s | interrupted after 27500ms
    spring.task.execution.shutdown.await-termination-period=40s | Raise spring.lifecycle.timeout-per-shutdown-phase
    spring.quartz.wait-for-jobs-to-complete-on-shutdown=true | interrupted after 27500ms
    omnipaxos.pid=2 | omnipaxos.pid is set
    omnipaxos.transport.shared-secret=a-long-random-text-of-32-characters | omnipaxos.transport.shared-secret is set
    omnipaxos.join= | omnipaxos.join is empty
    """)
    void startsAndWarns(String property, String warning, CapturedOutput output) {
        contextRunner
                .withPropertyValues(property)
                .withBean(Work.class)
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(output.getAll().lines()).anyMatch(line -> line.contains("WARN") && line.contains(warning));
    }

    @Test
    void warnsAboutInterruptionsOnlyIfThereIsLeaderOnlyWork(CapturedOutput output) {
        ApplicationContextRunner patient =
                contextRunner.withPropertyValues("spring.task.scheduling.shutdown.await-termination-period=90s");

        patient.withBean(Orders.class).run(context -> assertThat(context).hasNotFailed());
        assertThat(output).doesNotContain("is interrupted after");

        patient.withBean(DirectUser.class).run(context -> assertThat(context).hasNotFailed());
        assertThat(output).contains("is interrupted after");
    }

    static class Work {

        @LeaderOnly
        public void run() {}
    }

    static class Orders {

        @Exclusive
        public void ship() {}
    }

    record DirectUser(Leadership leadership) {}

    @Test
    void doesNotWarnAboutDeliberateValues(CapturedOutput output) {
        contextRunner
                .withBean(Work.class)
                .withPropertyValues(
                        "omnipaxos.handover.drain-timeout=15s",
                        "omnipaxos.callback.revoke-timeout=0",
                        "omnipaxos.transport.shared-secret=",
                        "spring.lifecycle.timeout-per-shutdown-phase=90s",
                        "spring.task.scheduling.shutdown.await-termination-period=15s",
                        "logging.level.io.omnipaxos.transport=info")
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(output).doesNotContain("has no unit", "drain-timeout", SINGLE_NODE);
    }

    @Test
    void healthShowsAnUnconfirmedSingleNode() {
        contextRunner.run(context -> assertThat(healthDetails(context)).containsKey("singleNode"));
    }

    @Test
    void aConfirmedSingleNodeIsNotReported(CapturedOutput output) {
        contextRunner
                .withPropertyValues("omnipaxos.pid=2", "omnipaxos.single-node=true")
                .run(context -> assertThat(healthDetails(context)).doesNotContainKey("singleNode"));

        assertThat(output).doesNotContain(SINGLE_NODE);
    }

    @Test
    void aForbiddenSingleNodeFailsBeforeItWritesAnything(@TempDir Path directory) {
        contextRunner
                .withPropertyValues(
                        "omnipaxos.single-node=false",
                        "omnipaxos.storage.type=file",
                        "omnipaxos.storage.directory=" + directory)
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .hasMessageContaining("omnipaxos.single-node is false"));

        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void refusesCallbacksInAChildContextWithoutTheAutoConfiguration() {
        contextRunner.run(parent -> new ApplicationContextRunner()
                .withParent(parent)
                .withBean("poller", Poller.class)
                .run(child -> assertThat(child.getStartupFailure())
                        .hasMessageContaining("callbacks of bean 'poller' would never be called")));
    }

    private static Map<String, Object> healthDetails(ApplicationContext context) {
        return context.getBean(OmniPaxosHealthIndicator.class).health().getDetails();
    }

    static class Poller {
        @OnLeaderElected
        void start() {}
    }
}
