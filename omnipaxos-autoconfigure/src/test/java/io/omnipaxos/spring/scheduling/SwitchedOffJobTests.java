package io.omnipaxos.spring.scheduling;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.internal.service.job.JobService;
import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.service.job.PassedTimes;
import io.omnipaxos.service.job.PassedTimes.Reason;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.autoconfigure.OmniPaxosAutoConfiguration;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** A real node learns of {@code cron = "-"}, for which Spring registers no task. {@link JobTimingTests} has the rules. */
class SwitchedOffJobTests {

    @Test
    void aRestartWithTheExpressionSwitchedOffSkipsItsTimes(@TempDir Path storage) {
        ApplicationContextRunner runner = new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(OmniPaxosAutoConfiguration.class))
                .withUserConfiguration(Scheduling.class)
                .withBean("job", Purge.class)
                .withPropertyValues("omnipaxos.single-node=true", "omnipaxos.storage.directory=" + storage);
        runner.withPropertyValues("cron=* * * * * *")
                .run(context -> await().until(() -> !record(context).schedules().isEmpty()));

        runner.withPropertyValues("cron=-").run(context -> {
            await().untilAsserted(() -> assertThat(record(context).passedTimes())
                    .extracting(PassedTimes::reason)
                    .contains(Reason.DISABLED));
            assertThat(record(context).totals().missed()).isZero();
        });
    }

    private static JobRecord record(ApplicationContext context) {
        return context.getBean(JobService.class).record("job.run");
    }

    @EnableScheduling
    @Configuration(proxyBeanMethods = false)
    static class Scheduling {}

    static class Purge {

        @LeaderOnly(catchUp = true)
        @Scheduled(cron = "${cron}")
        void run() {}
    }
}
