package io.omnipaxos.internal.spring.callback;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.internal.spring.guard.LeaderOnlyPostProcessor;
import io.omnipaxos.internal.spring.guard.common.LeaderOnlyRules;
import io.omnipaxos.internal.spring.guard.leaderonly.LeaderOnlyCalls;
import io.omnipaxos.internal.spring.scope.TenureScope;
import io.omnipaxos.leadership.LeaderChange;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.Tenure;
import io.omnipaxos.spring.FakeLeadership;
import io.omnipaxos.spring.LeaderChangedEvent;
import io.omnipaxos.spring.LeaderElectedEvent;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.LeaderRevokedEvent;
import io.omnipaxos.spring.OmniPaxosStartupException;
import io.omnipaxos.spring.OnLeaderChanged;
import io.omnipaxos.spring.OnLeaderElected;
import io.omnipaxos.spring.OnLeaderRevoked;
import io.omnipaxos.spring.TestBeans;
import io.omnipaxos.spring.callback.inherited.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.EventListener;
import org.springframework.core.Ordered;
import org.springframework.core.PriorityOrdered;
import org.springframework.core.annotation.Order;
import org.springframework.scheduling.annotation.Scheduled;

class CallbackTests {

    private static final Tenure TENURE = new Tenure(new Ballot(1, 3, 0, 1), 42);
    private static final LeaderChange CHANGE =
            new LeaderChange(Instant.parse("2026-01-01T00:00:00Z"), FakeLeadership.leader(2), "a test");

    private final FakeLeadership leadership = new FakeLeadership();
    private final ApplicationContextRunner contextRunner = new ApplicationContextRunner()
            .withBean(Leadership.class, () -> leadership)
            .withBean(Told.class)
            .withUserConfiguration(CallbackConfiguration.class);

    @Test
    void handsOverArgumentsInAnyOrder() {
        contextRunner.withBean(AllArguments.class).run(context -> {
            LeadershipCallbacks callbacks = context.getBean(LeadershipCallbacks.class);
            callbacks.elected(TENURE);
            callbacks.revoked(TENURE, "a test");
            callbacks.changed(CHANGE);
            assertThat(context.getBean(AllArguments.class).arguments)
                    .containsExactly(leadership, TENURE, TENURE, leadership, CHANGE, leadership);
        });
    }

    @Test
    void callsAnObjectOnceThatIsABeanUnderTwoNames() {
        AllArguments one = new AllArguments();
        contextRunner
                .withBean("one", AllArguments.class, () -> one)
                .withBean("same", Object.class, () -> one)
                .run(context -> {
                    context.getBean(LeadershipCallbacks.class).changed(CHANGE);
                    assertThat(one.arguments).containsExactly(CHANGE, leadership);
                });
    }

    @Test
    void callsOneAfterAnotherAndThenTheListenersOfTheEvent() {
        contextRunner
                .withBean(Listener.class)
                .withBean(Second.class)
                .withBean(First.class)
                .run(context -> {
                    context.getBean(LeadershipCallbacks.class).elected(TENURE);
                    assertThat(context.getBean(Told.class))
                            .containsExactly("first", "second", new LeaderElectedEvent(TENURE));
                });
    }

    @Test
    void publishesTheSameFactsAsEvents() {
        contextRunner.withBean(Listener.class).run(context -> {
            LeadershipCallbacks callbacks = context.getBean(LeadershipCallbacks.class);
            callbacks.elected(TENURE);
            callbacks.revoked(TENURE, "a test");
            callbacks.changed(CHANGE);
            assertThat(context.getBean(Told.class))
                    .containsExactly(
                            new LeaderElectedEvent(TENURE),
                            new LeaderRevokedEvent(TENURE, "a test"),
                            new LeaderChangedEvent(CHANGE));
        });
    }

    @Test
    void goesOnAfterACallbackThatThrows() {
        contextRunner
                .withBean(Throwing.class)
                .withBean(First.class)
                .withBean(Listener.class)
                .run(context -> {
                    LeadershipCallbacks callbacks = context.getBean(LeadershipCallbacks.class);
                    callbacks.elected(TENURE);
                    assertThat(context.getBean(Told.class)).hasSize(2);
                    assertThat(callbacks.failures()).isOne();
                });
    }

    @Test
    void tellsOfFailuresInWords() {
        contextRunner.withBean(Throwing.class).withBean(First.class).run(context -> {
            LeadershipCallbacks callbacks = context.getBean(LeadershipCallbacks.class);
            List<String> failures = new ArrayList<>();
            callbacks.onFailure((what, thrown) -> failures.add(what + " " + (thrown != null)));
            callbacks.elected(TENURE);
            assertThat(failures).singleElement().asString().matches("@OnLeaderElected Throwing\\..*\\(\\) true");
        });
    }

    @Test
    void tellsALateBeanThePresentStateOnce() {
        contextRunner
                .withInitializer(TestBeans.bean(Late.class, definition -> definition.setLazyInit(true)))
                .run(context -> {
                    LeadershipCallbacks callbacks = context.getBean(LeadershipCallbacks.class);
                    callbacks.changed(CHANGE);
                    callbacks.elected(TENURE);
                    context.getBean(Late.class);
                    assertThat(context.getBean(Told.class)).containsExactlyInAnyOrder("elected", "changed");
                    callbacks.revoked(TENURE, "a test");
                    assertThat(context.getBean(Told.class)).hasSize(3).last().isEqualTo("revoked");
                });
    }

    @Test
    void callsThoseOfALateBeanInOrderAsWell() {
        contextRunner
                .withInitializer(TestBeans.bean(Steps.class, definition -> definition.setLazyInit(true)))
                .run(context -> {
                    context.getBean(LeadershipCallbacks.class).elected(TENURE);
                    context.getBean(Steps.class);
                    assertThat(context.getBean(Told.class)).containsExactly(1, 2, 3, 4, 5);
                });
    }

    record Steps(Told told) {

        @OnLeaderElected
        @Order(4)
        void fourth() {
            told.add(4);
        }

        @OnLeaderElected
        @Order(2)
        void second() {
            told.add(2);
        }

        @OnLeaderElected
        @Order(5)
        void fifth() {
            told.add(5);
        }

        @OnLeaderElected
        @Order(1)
        void first() {
            told.add(1);
        }

        @OnLeaderElected
        @Order(3)
        void third() {
            told.add(3);
        }
    }

    @Test
    void tellsALateBeanTheEndOfWhateverItWasToldOf() {
        List<Runnable> laterOn = new ArrayList<>();
        contextRunner
                .withBean(Executor.class, () -> laterOn::add)
                .withInitializer(TestBeans.bean(Late.class, definition -> definition.setLazyInit(true)))
                .run(context -> {
                    LeadershipCallbacks callbacks = context.getBean(LeadershipCallbacks.class);
                    callbacks.elected(TENURE);
                    context.getBean(Late.class);
                    laterOn.get(0).run();
                    callbacks.revoked(TENURE, "a test");
                    laterOn.subList(1, laterOn.size()).forEach(Runnable::run);
                    assertThat(context.getBean(Told.class)).containsExactly("elected", "revoked");
                });
    }

    @Test
    void tellsALateBeanNothingOfALeadershipThatEnded() {
        contextRunner
                .withInitializer(TestBeans.bean(Late.class, definition -> definition.setLazyInit(true)))
                .run(context -> {
                    LeadershipCallbacks callbacks = context.getBean(LeadershipCallbacks.class);
                    callbacks.elected(TENURE);
                    callbacks.revoked(TENURE, "a test");
                    context.getBean(Late.class);
                    assertThat(context.getBean(Told.class)).isEmpty();
                });
    }

    @Test
    void doesNotMakeALazyBean() {
        contextRunner
                .withInitializer(TestBeans.bean(Late.class, definition -> definition.setLazyInit(true)))
                .run(context -> {
                    context.getBean(LeadershipCallbacks.class).elected(TENURE);
                    assertThat(context.getBeanFactory().getSingletonNames()).noneMatch(name -> name.contains("Late"));
                });
    }

    @Test
    void callsPackageVisibleAndPrivateMethodsOfABeanWithAProxy() {
        contextRunner
                .withBean(
                        LeaderOnlyPostProcessor.class,
                        () -> new LeaderOnlyPostProcessor(
                                new LeaderOnlyRules(), () -> leadership, LeaderOnlyCalls::new))
                .withBean(WithProxy.class)
                .run(context -> {
                    assertThat(AopUtils.isCglibProxy(context.getBean(WithProxy.class)))
                            .isTrue();
                    context.getBean(LeadershipCallbacks.class).elected(TENURE);
                    assertThat(context.getBean(Told.class)).containsExactlyInAnyOrder("package", "private", "final");
                });
    }

    @Test
    void findsAComposedAnnotationAndOneOnAnInterface() {
        contextRunner.withBean(Composed.class).run(context -> {
            context.getBean(LeadershipCallbacks.class).elected(TENURE);
            assertThat(context.getBean(Told.class)).containsExactlyInAnyOrder("composed", "interface");
        });
    }

    static Stream<Arguments> faults() {
        return Stream.of(
                Arguments.of(UnknownParameter.class, "has a parameter of java.lang.String"),
                Arguments.of(ParameterOfAnotherKind.class, "has a parameter of " + LeaderChange.class.getName()));
    }

    @ParameterizedTest
    @MethodSource("faults")
    void refusesParametersThatNobodyCanFill(Class<?> type, String description) {
        contextRunner
                .withBean(type)
                .run(context -> assertThat(context.getStartupFailure())
                        .rootCause()
                        .isInstanceOf(OmniPaxosStartupException.class)
                        .hasMessageContaining(description));
    }

    @ParameterizedTest
    @MethodSource("faults")
    void refusesThemOnALazyBeanAsWell(Class<?> type, String description) {
        contextRunner
                .withInitializer(TestBeans.bean(type, definition -> definition.setLazyInit(true)))
                .run(context -> assertThat(context.getStartupFailure()).hasMessageContaining(description));
    }

    /** It would not run before something else uses the bean. */
    @Test
    void refusesScheduledWorkInABeanOfOneLeadership() {
        contextRunner
                .withInitializer(TestBeans.bean(Poller.class, definition -> definition.setScope(TenureScope.NAME)))
                .withBean("singleton", Poller.class)
                .run(context -> assertThat(context.getStartupFailure())
                        .hasMessageContaining("Poller.poll() is @Scheduled in a bean of @LeadershipScope"));
    }

    static class Poller {

        @Scheduled(fixedDelay = 1000)
        void poll() {}
    }

    @Test
    void refusesCallbacksOfAPrototype() {
        contextRunner
                .withInitializer(
                        TestBeans.bean(First.class, definition -> definition.setScope(BeanDefinition.SCOPE_PROTOTYPE)))
                .run(context -> assertThat(context.getStartupFailure()).hasMessageContaining("is not a singleton"));
    }

    /** The bean factory must not be asked for a factory that it is making, which is what its {@code isSingleton} does. */
    @Test
    void leavesFactoriesOfBeansAlone() {
        contextRunner
                .withBean("made", Factory.class, () -> new Factory(new Object(), true))
                .run(context -> assertThat(context).hasNotFailed().hasBean("made"));
    }

    @Test
    void callsWhatAFactoryMakes() {
        contextRunner.withUserConfiguration(FactoryConfiguration.class).run(context -> {
            context.getBean(LeadershipCallbacks.class).elected(TENURE);
            assertThat(context.getBean(Told.class)).containsExactly("first");
        });
    }

    /** Which a proxy in another package has no way to pass on. */
    @Test
    void callsTheBeanBehindAProxyForWhatIsPrivateToAnotherPackage() {
        Heir heir = new Heir();
        ProxyFactory proxies = new ProxyFactory(heir);
        proxies.setProxyTargetClass(true);
        contextRunner.withBean(Heir.class, () -> (Heir) proxies.getProxy()).run(context -> {
            context.getBean(LeadershipCallbacks.class).elected(TENURE);
            assertThat(heir.told()).containsExactly("elected");
        });
    }

    static class Heir extends Inherited {}

    @Test
    void aBeanThatIsDestroyedWhileAnotherIsCalledIsNotCalled() {
        contextRunner
                .withBean("destroying", Destroying.class)
                .withBean("destroyed", Destroyed.class)
                .run(context -> {
                    Destroyed destroyed = context.getBean(Destroyed.class);
                    context.getBean(LeadershipCallbacks.class).elected(TENURE);
                    assertThat(destroyed.elections).isZero();
                });
    }

    static class Destroying {

        private final ApplicationContext context;

        Destroying(ApplicationContext context) {
            this.context = context;
        }

        @OnLeaderElected
        @Order(1)
        void elected() {
            ((DefaultListableBeanFactory) context.getAutowireCapableBeanFactory()).destroySingleton("destroyed");
        }
    }

    static class Destroyed {

        private int elections;

        @OnLeaderElected
        @Order(2)
        void elected() {
            elections++;
        }
    }

    @Test
    void callsAFactoryItself() {
        contextRunner.withBean(FactoryWithCallback.class).run(context -> {
            context.getBean(LeadershipCallbacks.class).elected(TENURE);
            assertThat(context.getBean(FactoryWithCallback.class).elections).isOne();
        });
    }

    @Test
    void refusesCallbacksOfWhatAFactoryMakesAnewEachTime() {
        contextRunner
                .withBean("made", Factory.class, () -> new Factory(new Composed(new Told()), false))
                .run(context -> assertThat(context.getStartupFailure()).hasMessageContaining("is not a singleton"));
    }

    /** A processor that needs it has it made before ours is there. */
    @Test
    void callsWhatWasMadeTooEarlyForIt() {
        contextRunner.withUserConfiguration(EarlyConfiguration.class).run(context -> {
            context.getBean(LeadershipCallbacks.class).elected(TENURE);
            assertThat(context.getBean(Told.class)).containsExactly("first");
        });
    }

    /** What was told, in order. */
    static class Told extends ArrayList<Object> {}

    static class AllArguments {

        private final List<Object> arguments = new ArrayList<>();

        @OnLeaderElected
        void elected(Leadership leadership, Tenure tenure) {
            arguments.addAll(List.of(leadership, tenure));
        }

        @OnLeaderRevoked
        void revoked(Tenure tenure, Leadership leadership) {
            arguments.addAll(List.of(tenure, leadership));
        }

        @OnLeaderChanged
        void changed(LeaderChange change, Leadership leadership) {
            arguments.addAll(List.of(change, leadership));
        }
    }

    record First(Told told) {
        @OnLeaderElected
        @Order(1)
        void elected() {
            told.add("first");
        }
    }

    record Second(Told told) {
        @OnLeaderElected
        @Order(2)
        void elected() {
            told.add("second");
        }
    }

    static class Throwing {
        @OnLeaderElected
        @Order(0)
        void elected() {
            throw new IllegalStateException("on purpose");
        }
    }

    record Listener(Told told) {

        @EventListener({LeaderElectedEvent.class, LeaderRevokedEvent.class, LeaderChangedEvent.class})
        void on(Object event) {
            told.add(event);
        }
    }

    record Late(Told told) {

        @OnLeaderElected
        void elected() {
            told.add("elected");
        }

        @OnLeaderRevoked
        void revoked() {
            told.add("revoked");
        }

        @OnLeaderChanged
        void changed() {
            told.add("changed");
        }
    }

    static class WithProxy {

        private final Told told;

        WithProxy(Told told) {
            this.told = told;
        }

        @LeaderOnly
        public void work() {}

        @OnLeaderElected
        void packageVisible() {
            told.add("package");
        }

        @OnLeaderElected
        private void hidden() {
            told.add("private");
        }

        @OnLeaderElected
        public final void unchangeable() {
            told.add("final");
        }
    }

    @OnLeaderElected
    @Retention(RetentionPolicy.RUNTIME)
    @interface WarmUp {}

    interface Elected {
        @OnLeaderElected
        void elected();
    }

    record Composed(Told told) implements Elected {

        @WarmUp
        void warmUp() {
            told.add("composed");
        }

        @Override
        public void elected() {
            told.add("interface");
        }
    }

    /** A factory that knows the type of its product only once it has made it, as those of Spring Data do. */
    static class Factory implements FactoryBean<Object> {

        private final Object product;
        private final boolean isSingleton;

        Factory(Object product, boolean isSingleton) {
            this.product = product;
            this.isSingleton = isSingleton;
        }

        @Override
        public Object getObject() {
            return product;
        }

        @Override
        public Class<?> getObjectType() {
            return product.getClass();
        }

        @Override
        public boolean isSingleton() {
            return isSingleton;
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class FactoryConfiguration {

        @Bean
        Factory made(Told told) {
            return new Factory(new First(told), true);
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class EarlyConfiguration {

        @Bean
        static First audit(Told told) {
            return new First(told);
        }

        @Bean
        static Auditing auditing(First audit) {
            return new Auditing();
        }
    }

    static class Auditing implements BeanPostProcessor, PriorityOrdered {
        @Override
        public int getOrder() {
            return Ordered.HIGHEST_PRECEDENCE;
        }
    }

    static class FactoryWithCallback extends Factory {

        private int elections;

        FactoryWithCallback() {
            super(new Object(), true);
        }

        @OnLeaderElected
        void elected() {
            elections++;
        }
    }

    static class UnknownParameter {
        @OnLeaderElected
        void elected(String what) {}
    }

    static class ParameterOfAnotherKind {
        @OnLeaderElected
        void elected(LeaderChange change) {}
    }
}
