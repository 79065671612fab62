package io.omnipaxos.internal.spring.callback;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.spring.LeaderElectedEvent;
import io.omnipaxos.spring.LeaderLifecycle;
import io.omnipaxos.spring.OnLeaderElected;
import org.junit.jupiter.api.Test;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.event.EventListener;

class EagerCallbackBeansTests {

    @Test
    void looksBehindTheDeclaredTypeOfABeanMethod() {
        new ApplicationContextRunner()
                .withInitializer(context ->
                        context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor()))
                .withBean(EagerCallbackBeans.class)
                .withUserConfiguration(Beans.class)
                .run(context -> assertThat(context.getBeanFactory().getSingletonNames())
                        .contains("constructed", "fromFactory", "listener", "component", "annotatedMethod")
                        .doesNotContain("plain", "explicitlyLazy"));
    }

    interface Api {}

    static class Plain implements Api {}

    static class Elected implements Api {

        static Api create(int attempts) {
            return attempts > 0 ? create(attempts - 1) : new Elected();
        }

        @OnLeaderElected
        void elected() {}
    }

    static class Listener implements Api {

        @EventListener
        void elected(LeaderElectedEvent event) {}
    }

    @LeaderLifecycle
    static class Component implements Api {}

    static class Beans {

        @Bean
        Api constructed() {
            return new Elected();
        }

        @Bean
        static Api fromFactory() {
            return Elected.create(1);
        }

        @Bean
        Object listener() {
            return new Listener();
        }

        @Bean
        Api component() {
            return new Component();
        }

        @Bean
        @LeaderLifecycle
        Api annotatedMethod() {
            return new Plain();
        }

        @Bean
        Api plain() {
            return new Plain();
        }

        @Bean
        @Lazy
        Api explicitlyLazy() {
            return new Elected();
        }
    }
}
