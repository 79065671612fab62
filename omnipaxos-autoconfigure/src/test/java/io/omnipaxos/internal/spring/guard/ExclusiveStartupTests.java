package io.omnipaxos.internal.spring.guard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.omnipaxos.internal.spring.node.NeverLeader;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.lock.LockException;
import io.omnipaxos.spring.Exclusive;
import io.omnipaxos.spring.Exclusive.Otherwise;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.OmniPaxosStartupException;
import io.omnipaxos.spring.autoconfigure.OmniPaxosAutoConfiguration;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.web.bind.annotation.PostMapping;

@ExtendWith(OutputCaptureExtension.class)
class ExclusiveStartupTests {

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withUserConfiguration(GuardConfiguration.class)
            .withBean(Leadership.class, () -> new NeverLeader("this is a test"));

    static Stream<Arguments> refusals() {
        return Stream.of(
                arguments(FinalClass.class, "@Exclusive is on the final class"),
                arguments(Unreachable.class, "Unreachable.isFinal() is final"),
                arguments(Unreachable.class, "Unreachable.isStatic() is static"),
                arguments(Unreachable.class, "Unreachable.isPrivate() is private"),
                arguments(Results.class, "Results.future() returns Future, so the work continues"),
                arguments(Results.class, "Results.value() returns a value and is to be skipped"),
                arguments(Results.class, "Results.handler() handles requests and is to be skipped"),
                arguments(Attributes.class, "Attributes.syntax(long) cannot be used"),
                arguments(Attributes.class, "#di is not a parameter. The variables are #id, #p0, #a0"),
                arguments(Attributes.class, "'soon' is not a valid duration"),
                arguments(Attributes.class, "negative() cannot be used: it is negative"),
                arguments(Attributes.class, "undefined() cannot be used: it contains an unresolved placeholder"),
                arguments(Crons.class, "Crons.plain() has a cron schedule, so each node would run it"),
                arguments(Crons.class, "Crons.placeholder() has a cron schedule"),
                arguments(Crons.class, "Crons.repeated() has a cron schedule"),
                arguments(SelfInvoking.class, "SelfInvoking.ship() is called by direct() of its own object"),
                arguments(SelfInvoking.class, "SelfInvoking.ship() is called by timer() of its own object"),
                arguments(SelfInvoking.class, "SelfInvoking.ship() is called by otherKey() of its own object"),
                arguments(LazyBean.class, "Write 'orders' for text"));
    }

    @ParameterizedTest
    @MethodSource("refusals")
    void whatCannotWorkFailsAtStartup(Class<?> bean, String message) {
        runner.withUserConfiguration(bean)
                .run(context -> assertThat(NestedExceptionUtils.getMostSpecificCause(context.getStartupFailure()))
                        .isInstanceOf(OmniPaxosStartupException.class)
                        .hasMessageContainingAll("@Exclusive", message));
    }

    @Test
    void harmlessSchedulesAndSelfInvocationsStartWithoutAWarning(CapturedOutput output) {
        runner.withUserConfiguration(Jobs.class)
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(output).doesNotContain("Jobs.");
    }

    @Test
    void aDisabledNodeRunsNoExclusiveMethod() {
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(OmniPaxosAutoConfiguration.class))
                .withPropertyValues("omnipaxos.enabled=false")
                .withUserConfiguration(Jobs.class)
                .run(context -> assertThatExceptionOfType(LockException.class)
                        .isThrownBy(context.getBean(Jobs.class)::inTurn)
                        .withMessageContaining("omnipaxos.enabled is false"));
    }

    static final class FinalClass {

        @Exclusive
        void work() {}
    }

    static class Unreachable {

        @Exclusive
        final void isFinal() {}

        @Exclusive
        static void isStatic() {}

        @Exclusive
        @SuppressWarnings("unused")
        private void isPrivate() {}
    }

    static class Results {

        @Exclusive
        Future<String> future() {
            throw new UnsupportedOperationException();
        }

        @Exclusive(otherwise = Otherwise.SKIP)
        String value() {
            return "";
        }

        @Exclusive(otherwise = Otherwise.SKIP)
        @PostMapping
        void handler() {}
    }

    static class Attributes {

        @Exclusive(key = "'order-' + ")
        void syntax(long id) {}

        @Exclusive(key = "'order-' + #di")
        void variable(long id) {}

        @Exclusive(waitFor = "soon")
        void duration() {}

        @Exclusive(waitFor = "-1s")
        void negative() {}

        @Exclusive(key = "'${undefined}'")
        void undefined() {}
    }

    @Lazy
    static class LazyBean {

        @Exclusive(key = "orders")
        void work() {}
    }

    static class Crons {

        @Exclusive(otherwise = Otherwise.SKIP)
        @Scheduled(cron = "@yearly")
        void plain() {}

        @Exclusive
        @Scheduled(cron = "${billing.cron:@yearly}")
        void placeholder() {}

        @Exclusive
        @Scheduled(fixedDelay = 60_000)
        @Scheduled(cron = "@yearly")
        void repeated() {}
    }

    static class SelfInvoking {

        @Exclusive(key = "'orders'")
        void ship() {}

        void direct() {
            ship();
        }

        @Scheduled(fixedDelay = 60_000)
        @SuppressWarnings("unused")
        private void timer() {
            ship();
        }

        @Exclusive
        void otherKey() {
            ship();
        }
    }

    static class Jobs {

        @Exclusive(otherwise = Otherwise.SKIP)
        @Scheduled(fixedDelay = 60_000)
        @Scheduled(fixedRate = 60_000)
        void inTurn() {}

        @Exclusive
        @Scheduled(cron = "-")
        @Scheduled(cron = "${billing.cron:-}")
        void disabled() {}

        @Exclusive
        @SchedulerLock(name = "billing")
        @Scheduled(cron = "@yearly")
        void withShedLock() {}

        @Exclusive
        @LeaderOnly
        @Scheduled(cron = "@yearly")
        void once() {}

        @Exclusive
        void inTurn(int times) {
            inTurn();
        }

        @Exclusive(key = "'order-' + #id")
        void ship(long id) {}

        @Exclusive(key = "'order-' + #number")
        void shipAgain(long number) {
            ship(number);
        }
    }
}
