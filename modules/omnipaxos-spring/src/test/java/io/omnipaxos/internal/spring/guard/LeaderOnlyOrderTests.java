package io.omnipaxos.internal.spring.guard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.omnipaxos.internal.spring.guard.leaderonly.LeaderOnlyCalls;
import io.omnipaxos.internal.spring.guard.leaderonly.LeaderOnlyCalls.Outcome;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.NotLeaderException;
import io.omnipaxos.spring.FakeLeadership;
import io.omnipaxos.spring.LeaderOnly;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.framework.autoproxy.BeanNameAutoProxyCreator;
import org.springframework.aop.framework.autoproxy.DefaultAdvisorAutoProxyCreator;
import org.springframework.aop.support.NameMatchMethodPointcutAdvisor;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.Ordered;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.core.task.TaskExecutor;
import org.springframework.resilience.annotation.EnableResilientMethods;
import org.springframework.resilience.annotation.Retryable;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;

class LeaderOnlyOrderTests {

    private final FakeLeadership leadership = new FakeLeadership();
    private final ApplicationContextRunner contextRunner = new ApplicationContextRunner()
            .withBean(Leadership.class, () -> leadership)
            .withUserConfiguration(GuardConfiguration.class);

    @ParameterizedTest
    @ValueSource(classes = {AsyncConfiguration.class, EarlyAsyncConfiguration.class})
    void checksOnTheThreadThatDoesAsynchronousWork(Class<?> configuration) {
        leadership.lead(7);

        contextRunner.withUserConfiguration(configuration).run(context -> {
            assertThat(context.getBean(Work.class).asynchronous().join()).isEqualTo(7);
            assertThat(leadership.admittedOn())
                    .singleElement()
                    .satisfies(thread -> assertThat(thread.getName()).startsWith("work-"));
        });
    }

    @ParameterizedTest
    @ValueSource(classes = {RetryConfiguration.class, EarlyRetryConfiguration.class})
    void checksAgainForEachAttempt(Class<?> configuration) {
        leadership.lead(7);

        contextRunner.withUserConfiguration(configuration).run(context -> {
            context.getBean(Work.class).retried();
            assertThat(leadership.admittedOn()).hasSize(2);
        });
    }

    @Test
    void checksAgainForEachAttemptOfAnAspect() {
        leadership.lead(7);
        AtomicInteger attempts = new AtomicInteger();
        Transfer transfer = new Transfer(() -> {
            attempts.incrementAndGet();
            leadership.follow(2);
            throw new IllegalStateException("the first attempt");
        });

        contextRunner
                .withUserConfiguration(RepeatingConfiguration.class)
                .withBean(Transfer.class, () -> transfer)
                .run(context -> {
                    assertThatExceptionOfType(NotLeaderException.class)
                            .isThrownBy(context.getBean(Transfer.class)::transfer);
                    assertThat(attempts).hasValue(1);
                });
    }

    @Test
    void anAspectMayCallAgainAsLongAsThisNodeLeads() {
        leadership.lead(7);
        AtomicInteger attempts = new AtomicInteger();
        Transfer transfer = new Transfer(() -> {
            if (attempts.incrementAndGet() == 1) {
                throw new IllegalStateException("the first attempt");
            }
        });

        contextRunner
                .withUserConfiguration(RepeatingConfiguration.class)
                .withBean(Transfer.class, () -> transfer)
                .run(context -> {
                    context.getBean(Transfer.class).transfer();
                    assertThat(attempts).hasValue(2);
                    assertThat(context.getBean(LeaderOnlyCalls.class).count(Outcome.RUN))
                            .isEqualTo(2);
                    assertThat(leadership.openAdmissions()).isZero();
                });
    }

    static class Transfer {

        private final Runnable attempt;

        Transfer(Runnable attempt) {
            this.attempt = attempt;
        }

        @LeaderOnly
        public void transfer() {
            attempt.run();
        }
    }

    /** Stands for {@code @Retryable} of Spring Retry: advice by the automatic proxy creator. */
    @Configuration(proxyBeanMethods = false)
    static class RepeatingConfiguration {

        @Bean
        static DefaultAdvisorAutoProxyCreator proxyCreator() {
            return AdviceConfiguration.proxyCreator();
        }

        @Bean
        static NameMatchMethodPointcutAdvisor advisor() {
            NameMatchMethodPointcutAdvisor advisor =
                    new NameMatchMethodPointcutAdvisor((MethodInterceptor) invocation -> {
                        try {
                            return ((ProxyMethodInvocation) invocation)
                                    .invocableClone()
                                    .proceed();
                        } catch (IllegalStateException first) {
                            return invocation.proceed();
                        }
                    });
            advisor.setMappedName("transfer");
            return advisor;
        }
    }

    @Test
    void checksBeforeATransactionWouldBegin() {
        leadership.follow(2);

        contextRunner.withUserConfiguration(AdviceConfiguration.class).run(context -> {
            assertThatExceptionOfType(NotLeaderException.class).isThrownBy(context.getBean(Work.class)::transactional);
            assertThat(context.getBean(AtomicInteger.class)).hasValue(0);
        });
    }

    /** As Spring's own creators with an order of their own do it, and libraries that declare one. */
    @Test
    void anotherProxyAroundTheGuardedOneHidesNothing() {
        leadership.follow(2);

        contextRunner.withUserConfiguration(OuterProxyConfiguration.class).run(context -> {
            assertThat(context).hasNotFailed();
            assertThat(context.getBean(Work.class))
                    .isNotNull()
                    .satisfies(work ->
                            assertThat(LeaderOnlyVerifier.isGuarded(work)).isTrue());
            assertThatExceptionOfType(NotLeaderException.class).isThrownBy(context.getBean(Work.class)::transactional);
        });
    }

    @Configuration(proxyBeanMethods = false)
    static class OuterProxyConfiguration {

        @Bean
        Work work(Leadership leadership) {
            return new Work(leadership);
        }

        @Bean
        MethodInterceptor timing() {
            return MethodInvocation::proceed;
        }

        @Bean
        static BeanNameAutoProxyCreator creator() {
            BeanNameAutoProxyCreator creator = new BeanNameAutoProxyCreator();
            creator.setProxyTargetClass(true);
            creator.setBeanNames("work");
            creator.setInterceptorNames("timing");
            return creator;
        }
    }

    static class Work {

        private final Leadership leadership;
        private int attempts;

        Work(Leadership leadership) {
            this.leadership = leadership;
        }

        @Async
        @LeaderOnly
        CompletableFuture<Long> asynchronous() {
            return CompletableFuture.completedFuture(leadership.fencingToken());
        }

        @Retryable(delay = 0)
        @LeaderOnly
        public void retried() {
            if (++attempts == 1) {
                throw new IllegalStateException("the first attempt");
            }
        }

        @LeaderOnly
        public void transactional() {}
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAsync
    static class AsyncConfiguration {

        @Bean
        Work work(Leadership leadership) {
            return new Work(leadership);
        }

        @Bean
        TaskExecutor taskExecutor() {
            return new SimpleAsyncTaskExecutor("work-");
        }
    }

    /** Before other advice, as applications want it that measure or secure each call on the thread of the caller. */
    @Configuration(proxyBeanMethods = false)
    @EnableAsync(order = 0)
    static class EarlyAsyncConfiguration {

        @Bean
        Work work(Leadership leadership) {
            return new Work(leadership);
        }

        @Bean
        TaskExecutor taskExecutor() {
            return new SimpleAsyncTaskExecutor("work-");
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableResilientMethods
    static class RetryConfiguration {

        @Bean
        Work work(Leadership leadership) {
            return new Work(leadership);
        }
    }

    /** Its advice is there before the guard. */
    @Configuration(proxyBeanMethods = false)
    @EnableResilientMethods(order = 0)
    static class EarlyRetryConfiguration {

        @Bean
        Work work(Leadership leadership) {
            return new Work(leadership);
        }
    }

    /** Stands for {@code @Transactional}: advice by the automatic proxy creator. */
    @Configuration(proxyBeanMethods = false)
    static class AdviceConfiguration {

        @Bean
        Work work(Leadership leadership) {
            return new Work(leadership);
        }

        @Bean
        AtomicInteger begun() {
            return new AtomicInteger();
        }

        @Bean
        static DefaultAdvisorAutoProxyCreator proxyCreator() {
            DefaultAdvisorAutoProxyCreator creator = new DefaultAdvisorAutoProxyCreator();
            creator.setOrder(Ordered.HIGHEST_PRECEDENCE);
            creator.setProxyTargetClass(true);
            return creator;
        }

        @Bean
        static NameMatchMethodPointcutAdvisor advisor(AtomicInteger begun) {
            NameMatchMethodPointcutAdvisor advisor =
                    new NameMatchMethodPointcutAdvisor((MethodInterceptor) invocation -> {
                        begun.incrementAndGet();
                        return invocation.proceed();
                    });
            advisor.setMappedName("transactional");
            return advisor;
        }
    }
}
