package io.omnipaxos.internal.spring.guard;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.spring.Exclusive;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.OmniPaxosStartupException;
import io.omnipaxos.spring.OnLeaderElected;
import io.omnipaxos.spring.autoconfigure.OmniPaxosAutoConfiguration;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.function.Supplier;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.OverridingClassLoader;
import org.springframework.util.ClassUtils;

/** Beans whose type mentions a class of a library that the application does not have. */
class MissingClassTests {

    private final ApplicationContextRunner contextRunner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(OmniPaxosAutoConfiguration.class))
            .withPropertyValues("omnipaxos.storage.type=memory");

    @ParameterizedTest
    @ValueSource(classes = {Unrelated.class, HeirOfUnrelated.class, WithTypeArgument.class})
    void unrelatedBeanDoesNotPreventStartup(Class<?> type) {
        withNullBean(type).run(context -> assertThat(context).hasNotFailed());
    }

    @ParameterizedTest
    @ValueSource(classes = {Unrelated.class, WithTypeArgument.class})
    void unrelatedLazyBeanDoesNotPreventStartupOfDisabledNode(Class<?> type) {
        withNullBean(type)
                .withPropertyValues("omnipaxos.enabled=false")
                .withInitializer(context ->
                        context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor()))
                .run(context -> assertThat(context).hasNotFailed());
    }

    @ParameterizedTest
    @ValueSource(classes = {OnClass.class, Composed.class, WithCallback.class, GuardedHeir.class})
    void annotatedBeanIsRefused(Class<?> type) {
        withNullBean(type)
                .run(context -> assertThat(NestedExceptionUtils.getMostSpecificCause(context.getStartupFailure()))
                        .isInstanceOf(OmniPaxosStartupException.class)
                        .hasMessageContainingAll(type.getName(), "MissingClassTests$Absent"));
    }

    private ApplicationContextRunner withNullBean(Class<?> type) {
        RootBeanDefinition definition = new RootBeanDefinition();
        definition.setTargetType(ClassUtils.resolveClassName(type.getName(), new WithoutAbsent()));
        definition.setInstanceSupplier(() -> null);
        return contextRunner.withInitializer(
                context -> ((BeanDefinitionRegistry) context).registerBeanDefinition("extension", definition));
    }

    private static final class WithoutAbsent extends OverridingClassLoader {

        WithoutAbsent() {
            super(MissingClassTests.class.getClassLoader());
        }

        @Override
        protected boolean isEligibleForOverriding(String className) {
            return className.startsWith(MissingClassTests.class.getName());
        }

        @Override
        protected Class<?> loadClassForOverriding(String name) throws ClassNotFoundException {
            if (name.equals(Absent.class.getName())) {
                throw new ClassNotFoundException(name);
            }
            return super.loadClassForOverriding(name);
        }
    }

    static class Absent {}

    static class Unrelated {
        void use(Absent absent) {}
    }

    static class HeirOfUnrelated extends Unrelated {}

    interface WithTypeArgument extends Supplier<Absent> {}

    @LeaderOnly
    static class OnClass {
        void use(Absent absent) {}
    }

    @Retention(RetentionPolicy.RUNTIME)
    @Exclusive(key = "'a'")
    @interface Locked {}

    static class Composed {
        @Locked
        void use(Absent absent) {}
    }

    static class WithCallback {
        @OnLeaderElected
        void elected() {}

        void use(Absent absent) {}
    }

    static class GuardedHeir extends Unrelated {
        @LeaderOnly
        void work() {}
    }
}
