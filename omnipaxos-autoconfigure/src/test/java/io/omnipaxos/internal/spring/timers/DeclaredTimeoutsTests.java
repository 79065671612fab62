package io.omnipaxos.internal.spring.timers;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.OmniPaxosStartupException;
import io.omnipaxos.spring.autoconfigure.OmniPaxosAutoConfiguration;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.annotation.AliasFor;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

@ExtendWith(OutputCaptureExtension.class)
class DeclaredTimeoutsTests {

    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(OmniPaxosAutoConfiguration.class))
            .withPropertyValues("omnipaxos.storage.type=memory");

    @Test
    void theMethodPrecedesItsClassAndTheProperty() {
        new ApplicationContextRunner()
                .withPropertyValues("omnipaxos.scheduling.timeout=2h", "limit=PT5M")
                .run(context -> {
                    DeclaredTimeouts timeouts = new DeclaredTimeouts(context.getBeanFactory());

                    assertThat(of(timeouts, Limited.class, "placeholder")).hasMinutes(5);
                    assertThat(of(timeouts, Limited.class, "composed")).hasSeconds(7);
                    assertThat(of(timeouts, Limited.class, "unlimited")).isZero();
                    assertThat(of(timeouts, Limited.class, "ofClass")).hasMinutes(30);
                    assertThat(of(timeouts, Limited.class, "withOtherAttribute"))
                            .hasMinutes(30);
                    assertThat(of(timeouts, Plain.class, "run")).hasHours(2);
                });
    }

    @Test
    void thereIsNoTimeoutByDefault() {
        new ApplicationContextRunner()
                .run(context -> assertThat(of(new DeclaredTimeouts(context.getBeanFactory()), Plain.class, "run"))
                        .isZero());
    }

    @Test
    void startupFailsForEachTimeoutThatCannotWork() {
        application
                .withBean(Faulty.class)
                .withBean(WithoutJobs.class)
                .withBean(Limited.class, Limited::new, bean -> bean.setScope(BeanDefinition.SCOPE_PROTOTYPE))
                .run(context -> assertThat(context)
                        .getFailure()
                        .isInstanceOf(OmniPaxosStartupException.class)
                        .hasMessageContainingAll(
                                "The timeout \"30 minutes\" of " + Faulty.class.getName() + ".unreadable()",
                                "negative() cannot be used: it is negative",
                                "undefined() cannot be used",
                                "notScheduled() has a timeout, but is not a job",
                                "once() has a timeout, but is not a job",
                                "waitsForever() has waitForUnfinished but no timeout",
                                "waitsWithoutSchedule() has waitForUnfinished, but is not a job",
                                "Limited.composed() has a timeout, but is not a job",
                                "WithoutJobs has a timeout, but none of its methods is a job"));
    }

    @Test
    void startupFailsForAWaitWithoutRunRecords() {
        application
                .withBean(Frequent.class)
                .run(context ->
                        assertThat(context).getFailure().hasStackTraceContaining("under ten seconds are not recorded"));
        application
                .withBean(Frequent.class)
                .withPropertyValues("omnipaxos.scheduling.record-runs=false")
                .run(context -> assertThat(context).getFailure().hasMessageContaining("which needs run records"));
    }

    @Test
    void refusesATimeoutWithoutRunRecords() {
        application
                .withBean(Plain.class)
                .withPropertyValues("omnipaxos.scheduling.timeout=1m", "omnipaxos.scheduling.record-runs=false")
                .run(context -> assertThat(context.getStartupFailure())
                        .hasMessageContaining("Plain.run() has a timeout, which needs run records"));
    }

    private static Duration of(DeclaredTimeouts timeouts, Class<?> type, String method) throws Exception {
        return timeouts.of(type, type.getDeclaredMethod(method));
    }

    @Retention(RetentionPolicy.RUNTIME)
    @LeaderOnly
    @Scheduled(cron = "@daily")
    @interface Nightly {

        @AliasFor(annotation = LeaderOnly.class, attribute = "timeout")
        String value();
    }

    @LeaderOnly(timeout = "30m")
    static class Limited {

        @LeaderOnly(timeout = "${limit}")
        void placeholder() {}

        @Nightly("7s")
        void composed() {}

        @LeaderOnly(timeout = "0")
        void unlimited() {}

        void ofClass() {}

        @LeaderOnly(catchUp = true)
        void withOtherAttribute() {}
    }

    static class Plain {

        @LeaderOnly
        @Scheduled(cron = "@daily")
        void run() {}
    }

    @EnableScheduling
    static class Frequent {

        @LeaderOnly(timeout = "1m", waitForUnfinished = true)
        @Scheduled(fixedDelay = 5000)
        void run() {}
    }

    static class Faulty {

        @Nightly("30 minutes")
        void unreadable() {}

        @Nightly("-1s")
        void negative() {}

        @Nightly("${undefined}")
        void undefined() {}

        @LeaderOnly(timeout = "1m")
        void notScheduled() {}

        @LeaderOnly(timeout = "1m")
        @Scheduled(initialDelay = 1)
        void once() {}

        @LeaderOnly(waitForUnfinished = true)
        @Scheduled(cron = "@daily")
        void waitsForever() {}

        @LeaderOnly(waitForUnfinished = true)
        void waitsWithoutSchedule() {}
    }

    @LeaderOnly(timeout = "1m")
    static class WithoutJobs {

        void call() {}
    }
}
