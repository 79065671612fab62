package io.omnipaxos.internal.spring.once;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.omnipaxos.lock.LockException;
import io.omnipaxos.spring.Exclusive;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.RunOnce;
import io.omnipaxos.spring.RunOnceTasks;
import io.omnipaxos.spring.autoconfigure.OmniPaxosAutoConfiguration;
import jakarta.annotation.PostConstruct;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.boot.CommandLineRunner;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Declarations that cannot work fail the startup before their work runs. */
@SuppressWarnings("UnusedMethod")
class RunOnceStartupTests {

    private static final AtomicInteger RUNS = new AtomicInteger();

    private final ApplicationContextRunner disabled = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(OmniPaxosAutoConfiguration.class))
            .withPropertyValues("omnipaxos.enabled=false");

    @AfterEach
    void nothingHasRun() {
        assertThat(RUNS.getAndSet(0)).isZero();
    }

    static Stream<Arguments> refused() {
        return Stream.of(
                Arguments.of(OnPostConstruct.class, "without a proxy"),
                Arguments.of(OnAfterPropertiesSet.class, "without a proxy"),
                Arguments.of(CalledByOwnInitializer.class, "is called by init() of its own object"),
                Arguments.of(OnBeanMethod.class, "is a @Bean method"),
                Arguments.of(Private.class, "is private"),
                Arguments.of(FinalClass.class, "@RunOnce is on the final class"),
                Arguments.of(WithResult.class, "returns a value"),
                Arguments.of(AlsoLeaderOnly.class, "is also @LeaderOnly"),
                Arguments.of(AlsoExclusive.class, "is also @Exclusive"),
                Arguments.of(SameId.class, "have the same id \"seed\""));
    }

    @ParameterizedTest
    @MethodSource("refused")
    void refusesAMethodThatCannotBeGuarded(Class<?> type, String message) {
        assertFails(disabled.withBean(type), message);
    }

    @Test
    void refusesTheInitMethodOfABeanDefinition() {
        assertFails(
                disabled.withPropertyValues("id=seed")
                        .withBean(Configured.class, Configured::new, bean -> bean.setInitMethodName("seed")),
                "without a proxy");
    }

    @Test
    void refusesUnusableAttributesEvenOnALazyBean() {
        ApplicationContextRunner lazy =
                disabled.withBean(Configured.class, Configured::new, bean -> bean.setLazyInit(true));

        assertFails(lazy, "unresolved placeholder");
        assertFails(lazy.withPropertyValues("id="), "must not be blank");
        assertFails(lazy.withPropertyValues("id=" + "x".repeat(161)), "at most 160 characters");
        assertFails(lazy.withPropertyValues("id=seed", "wait=-1s"), "It is negative");
    }

    @Test
    void aLazyBeanMayHaveAMoreSpecificClassThanItDeclares() {
        disabled.withBean(Plain.class, Specific::new, bean -> bean.setLazyInit(true))
                .run(context -> assertThat(context.getBean(Plain.class)).isInstanceOf(Specific.class));
    }

    @Test
    void refusesWorkInAMigrationThatTheNodeWaitsFor() {
        assertFails(
                disabled.withPropertyValues(
                                "omnipaxos.enabled=true", "omnipaxos.mode=database", "omnipaxos.cluster-id=once")
                        .withBean("migration", Migration.class)
                        .withBean(DataSource.class, () -> new DriverManagerDataSource("jdbc:h2:mem:"))
                        .withBean(
                                BeanFactoryPostProcessor.class,
                                () -> beans -> beans.getBeanDefinition("omniPaxosLogDatabase")
                                        .setDependsOn("migration")),
                "cannot start before the bean 'migration' is created");
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void aDisabledNodeSkipsWithAWarningAndFailsACallThatWaits(CapturedOutput output) {
        disabled.withBean(Plain.class).run(context -> {
            context.getBean(Plain.class).seed();

            assertThat(output).contains("Skipped run-once work 'seed': omnipaxos.enabled is false");
            assertThatExceptionOfType(LockException.class)
                    .isThrownBy(
                            () -> context.getBean(RunOnceTasks.class).run("task", Duration.ZERO, RUNS::incrementAndGet))
                    .withMessageContaining("omnipaxos.enabled is false");
        });
    }

    private static void assertFails(ApplicationContextRunner application, String message) {
        application.run(context -> assertThat(context).getFailure().hasStackTraceContaining(message));
    }

    record Migration(RunOnceTasks once) implements InitializingBean {
        @Override
        public void afterPropertiesSet() {
            once.run("schema", Duration.ZERO, RUNS::incrementAndGet);
        }
    }

    static class Plain {
        @RunOnce("seed")
        void seed() {
            RUNS.incrementAndGet();
        }
    }

    static class Specific extends Plain {}

    static class Configured {
        @RunOnce(value = "${id}", waitFor = "${wait:1s}")
        void seed() {
            RUNS.incrementAndGet();
        }
    }

    static class OnPostConstruct {
        @PostConstruct
        @RunOnce("seed")
        void seed() {
            RUNS.incrementAndGet();
        }
    }

    static class OnAfterPropertiesSet implements InitializingBean {
        @Override
        @RunOnce("seed")
        public void afterPropertiesSet() {
            RUNS.incrementAndGet();
        }
    }

    static class CalledByOwnInitializer extends Plain {
        @PostConstruct
        private void init() {
            seed();
        }
    }

    static class OnBeanMethod {
        @Bean
        @RunOnce("seed")
        CommandLineRunner seed() {
            return arguments -> RUNS.incrementAndGet();
        }
    }

    static class Private {
        @RunOnce("seed")
        private void seed() {}
    }

    static final class FinalClass extends Plain {}

    static class WithResult {
        @RunOnce("seed")
        CompletableFuture<Void> seed() {
            return new CompletableFuture<>();
        }
    }

    @LeaderOnly
    static class AlsoLeaderOnly extends Plain {}

    static class AlsoExclusive {
        @Exclusive
        @RunOnce("seed")
        void seed() {}
    }

    static class SameId extends Plain {
        @RunOnce("seed")
        void other() {}
    }
}
