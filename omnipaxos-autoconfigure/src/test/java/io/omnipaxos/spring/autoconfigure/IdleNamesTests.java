package io.omnipaxos.spring.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.mockito.ArgumentMatchers.anyBoolean;
import static org.mockito.ArgumentMatchers.anyString;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.mock;

import io.omnipaxos.internal.coordination.Coordinator;
import io.omnipaxos.leadership.Leaderships;
import io.omnipaxos.spring.LeaderOnly;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** Which names are idle. {@code NamedLeadershipsTest} in the core shows where an idle name goes. */
class IdleNamesTests {

    private static final String RARELY = "0 0 0 29 2 *";

    private final Map<String, Boolean> idle = new HashMap<>();

    @Test
    void aNameIsIdleIfNoneOfItsSchedulesIsSwitchedOn() {
        with(Scheduling.class, Jobs.class)
                .withPropertyValues("cron=-")
                .run(context -> assertThat(idle).isEqualTo(Map.of("off", true, "partly", false, "twice", false)));
    }

    @Test
    void aNameWithAnExpressionIsNotIdle() {
        with(Scheduling.class, Jobs.class)
                .withPropertyValues("cron=" + RARELY)
                .run(context -> assertThat(idle).containsEntry("off", false));
    }

    @Test
    void withoutSchedulingAllNamesOfJobsAreIdle() {
        with(Jobs.class)
                .withPropertyValues("cron=" + RARELY)
                .run(context -> assertThat(idle).isEqualTo(Map.of("off", true, "partly", true, "twice", true)));
    }

    @Test
    void theNameOfALazyBeanIsIdleUntilTheBeanIsCreated() {
        with(Scheduling.class, LazyJob.class).run(context -> {
            assertThat(idle).containsEntry("lazy", true);

            context.getBean(LazyJob.class);

            assertThat(idle).containsEntry("lazy", false);
        });
    }

    @Test
    void aJobThatIsOffEverywhereCanStillBeCalledDirectly() {
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(OmniPaxosAutoConfiguration.class))
                .withUserConfiguration(Scheduling.class, Jobs.class)
                .withPropertyValues("omnipaxos.storage.type=memory", "omnipaxos.single-node=true", "cron=-")
                .run(context -> {
                    await().until(context.getBean(Leaderships.class).get("off")::isLeader);

                    context.getBean(Jobs.class).off();

                    assertThat(context.getBean(Jobs.class).calls()).isOne();
                });
    }

    private ApplicationContextRunner with(Class<?>... beans) {
        Coordinator coordinator = mock();
        doAnswer(call -> idle.put(call.getArgument(0), call.getArgument(1)))
                .when(coordinator)
                .setIdle(anyString(), anyBoolean());
        return new ApplicationContextRunner()
                .withBean(Coordinator.class, () -> coordinator)
                .withBean(IdleNames.class)
                .withUserConfiguration(beans);
    }

    @EnableScheduling
    @Configuration(proxyBeanMethods = false)
    static class Scheduling {}

    static class Jobs {

        private int calls;

        @LeaderOnly(name = "off")
        @Scheduled(cron = "${cron}")
        void off() {
            calls++;
        }

        @LeaderOnly(name = "off")
        void otherWork() {}

        @LeaderOnly(name = "partly")
        @Scheduled(cron = "${cron}")
        void first() {}

        @LeaderOnly(name = "partly")
        @Scheduled(fixedRateString = "1h", initialDelayString = "1h")
        void second() {}

        @LeaderOnly(name = "twice")
        @Scheduled(cron = RARELY)
        @Scheduled(cron = "${cron}")
        void twice() {}

        @LeaderOnly(name = "unscheduled")
        void unscheduled() {}

        int calls() {
            return calls;
        }
    }

    @Lazy
    @LeaderOnly(name = "lazy")
    static class LazyJob {

        @Scheduled(cron = RARELY)
        void run() {}
    }
}
