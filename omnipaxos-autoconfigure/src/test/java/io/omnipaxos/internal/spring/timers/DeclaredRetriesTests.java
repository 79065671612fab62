package io.omnipaxos.internal.spring.timers;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.internal.service.job.Retries;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.autoconfigure.OmniPaxosAutoConfiguration;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.scheduling.annotation.Scheduled;

class DeclaredRetriesTests {

    private static final String RARELY = "0 0 0 29 2 *";

    @Test
    void theAttributesMayBePlaceholders() {
        new ApplicationContextRunner()
                .withPropertyValues("retries=3", "delay=PT2S")
                .run(context -> {
                    Retries retries = new DeclaredRetries(context.getBeanFactory())
                            .of(ScheduledMethod.of(Configured.class, Configured.class.getMethod("bill")));

                    assertThat(retries).isEqualTo(new Retries(3, 2000, 5000));
                    assertThat(retries.delayAfter(2)).isEqualTo(4000);
                    assertThat(retries.delayAfter(1000)).isEqualTo(5000);
                });
    }

    @Test
    void startupFailsForRetriesThatCannotWork() {
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(OmniPaxosAutoConfiguration.class))
                .withPropertyValues("omnipaxos.storage.type=memory")
                .withBean(Faulty.class)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasMessageContainingAll(
                                "period() has maxRetries, but no recorded cron times",
                                "call() has maxRetries, but no recorded cron times",
                                "onlyDelay() has a delay for retries, but no maxRetries",
                                "negative() cannot be used",
                                "unreadable() cannot be used"));
    }

    static class Configured {

        @LeaderOnly(maxRetriesString = "${retries}", delay = "${delay}", maxDelay = "5s")
        @Scheduled(cron = RARELY)
        public void bill() {}
    }

    static class Faulty {

        @LeaderOnly(maxRetries = 1)
        @Scheduled(fixedRateString = "1d")
        void period() {}

        @LeaderOnly(maxRetries = 1)
        void call() {}

        @LeaderOnly(delay = "1s")
        @Scheduled(cron = RARELY)
        void onlyDelay() {}

        @LeaderOnly(maxRetries = -1)
        @Scheduled(cron = RARELY)
        void negative() {}

        @LeaderOnly(maxRetries = 1, delay = "soon")
        @Scheduled(cron = RARELY)
        void unreadable() {}
    }
}
