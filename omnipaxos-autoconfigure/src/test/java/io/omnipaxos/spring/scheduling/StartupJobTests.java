package io.omnipaxos.spring.scheduling;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.RunOnce;
import io.omnipaxos.spring.autoconfigure.OmniPaxosAutoConfiguration;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** Scheduled methods that are meant to run once after each deployment. */
class StartupJobTests {

    private final String url = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";

    private final ApplicationContextRunner replica = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(OmniPaxosAutoConfiguration.class))
            .withPropertyValues("omnipaxos.mode=database")
            .withBean(DataSource.class, () -> new DriverManagerDataSource(url))
            .withUserConfiguration(Scheduling.class);

    @ParameterizedTest
    @ValueSource(classes = {OneTime.class, EndlessDelay.class, ConfiguredRate.class})
    void eachLeaderOnlyFormIsRefused(Class<?> form) {
        replica.withBean("recovery", form)
                .run(context -> assertThat(context.getStartupFailure())
                        .hasStackTraceContaining("recovery.run runs only at startup"));
    }

    @Test
    void otherSchedulesAreAccepted() {
        replica.withBean(Others.class).run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void theAdvisedFormRunsOnAFollowerOfTheNextVersion() {
        ApplicationContextRunner advised = replica.withBean(Advised.class);

        advised.withPropertyValues("app.version=1").run(old -> {
            await().until(() -> old.getBean(Leadership.class).isLeader()
                    && old.getBean(Advised.class).runs() == 1);

            advised.withPropertyValues("app.version=2", "omnipaxos.participate=false")
                    .run(next -> await().until(() -> next.getBean(Advised.class).runs() == 1));
        });
    }

    @EnableScheduling
    static class Scheduling {}

    static class OneTime {

        @LeaderOnly
        @Scheduled(initialDelay = 2000)
        void run() {}
    }

    static class EndlessDelay {

        @LeaderOnly
        @Scheduled(initialDelay = 2000, fixedDelay = Long.MAX_VALUE)
        void run() {}
    }

    static class ConfiguredRate {

        @LeaderOnly
        @Scheduled(fixedRateString = "${recovery.rate:P9999D}")
        void run() {}
    }

    static class Others {

        @Scheduled(initialDelay = 2000)
        void onEachNode() {}

        @LeaderOnly(otherwise = LeaderOnly.Otherwise.SKIP)
        @Scheduled(initialDelay = 2000)
        void dispensable() {}

        @LeaderOnly
        @Scheduled(fixedDelayString = "P365D")
        void yearly() {}

        @LeaderOnly
        @Scheduled(initialDelayString = "P9999D", fixedDelay = Long.MAX_VALUE)
        void onlyOnRequest() {}
    }

    static class Advised {

        private final AtomicInteger runs = new AtomicInteger();

        @RunOnce("recover-${app.version}")
        @Scheduled(initialDelay = 1)
        void recover() {
            runs.incrementAndGet();
        }

        int runs() {
            return runs.get();
        }
    }
}
