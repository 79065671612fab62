package io.omnipaxos.spring.scheduling;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.autoconfigure.OmniPaxosAutoConfiguration;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

class LeaderlessSchedulerTests {

    private static final AtomicInteger ORDINARY = new AtomicInteger();

    /** The only node is no candidate, and work may wait for a first leader for an hour. */
    @Test
    void jobsLeaveTheOnlySchedulerThreadToOrdinaryTasks() {
        try (ConfigurableApplicationContext context = new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .run(
                        "--spring.main.banner-mode=off",
                        "--omnipaxos.storage.type=memory",
                        "--omnipaxos.participate=false",
                        "--omnipaxos.health.leaderless-after=1h")) {
            await().atMost(Duration.ofSeconds(60)).until(() -> ORDINARY.get() >= 20);

            assertThat(context.getBean(Leadership.class).leader()).isEmpty();
        }
    }

    static class Tasks {

        @LeaderOnly
        @Scheduled(fixedRate = 10)
        @Scheduled(fixedRateString = "1h")
        void job() {}

        @Scheduled(fixedDelay = 10)
        void ordinary() {
            ORDINARY.incrementAndGet();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration(OmniPaxosAutoConfiguration.class)
    @EnableScheduling
    static class Application {

        @Bean
        Tasks tasks() {
            return new Tasks();
        }
    }
}
