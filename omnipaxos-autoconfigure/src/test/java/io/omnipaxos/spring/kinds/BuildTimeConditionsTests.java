package io.omnipaxos.spring.kinds;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.omnipaxos.internal.spring.node.RestartableNode;
import io.omnipaxos.spring.OmniPaxosStartupException;
import io.omnipaxos.spring.autoconfigure.OmniPaxosAutoConfiguration;
import io.omnipaxos.spring.autoconfigure.OmniPaxosEndpointAutoConfiguration;
import io.omnipaxos.spring.autoconfigure.OmniPaxosHealthAutoConfiguration;
import io.omnipaxos.spring.autoconfigure.OmniPaxosInfoAutoConfiguration;
import io.omnipaxos.spring.autoconfigure.OmniPaxosRedisStorageAutoConfiguration;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.aot.test.generate.TestGenerationContext;
import org.springframework.boot.actuate.autoconfigure.endpoint.EndpointAutoConfiguration;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.aot.ApplicationContextAotGenerator;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.test.tools.CompileWithForkedClassLoader;
import org.springframework.core.test.tools.TestCompiler;
import org.springframework.javapoet.ClassName;

/** An AOT-processed application starts only with properties that select the beans that it was built with. */
@CompileWithForkedClassLoader
@Tag("long")
class BuildTimeConditionsTests {

    private static final TestPropertyValues IN_MEMORY = TestPropertyValues.of("omnipaxos.storage.type=memory");

    @Test
    void rejectsPropertiesThatSelectOtherBeansThanTheDefaults() {
        build(IN_MEMORY, application -> {
            application.assertRejects("omnipaxos.mode=database", "omnipaxos.mode is DATABASE");
            application.assertRejects("omnipaxos.enabled=off", "omnipaxos.enabled is false");
            application.assertRejects("omnipaxos.storage.type=redis", "omnipaxos.storage.type is REDIS");
            application.assertRejects("omnipaxos.handover.failback-delay=1m", "omnipaxos.handover.failback-delay");
            application.assertRejects("management.health.defaults.enabled=false", "management.health.defaults.enabled");
            application.assertRejects("management.info.omnipaxos.enabled=true", "management.info.omnipaxos.enabled");
            application.assertRejects("management.endpoints.web.exposure.include=omnipaxos", "exposure");

            application.assertStarts("omnipaxos.mode=embedded", "omnipaxos.enabled=on", "omnipaxos.cluster-id=other");
        });
    }

    @Test
    void rejectsTheAbsenceOfABuildTimePropertyButAllowsHidingTheEndpoint() {
        String failback = "omnipaxos.handover.failback-delay=1m";
        build(IN_MEMORY.and(failback, "management.endpoints.web.exposure.include=omnipaxos"), application -> {
            application.assertRejects("omnipaxos.cluster-id=other", "omnipaxos.handover.failback-delay");

            application.assertStarts(failback, "omnipaxos.step-aside.enabled=true");
        });
    }

    @SuppressWarnings("unchecked")
    private static void build(TestPropertyValues properties, Consumer<BuiltApplication> test) {
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        properties.applyTo(context);
        context.register(Application.class);
        TestGenerationContext generation = new TestGenerationContext(Application.class);
        ClassName initializer = new ApplicationContextAotGenerator().processAheadOfTime(context, generation);
        generation.writeGeneratedContent();
        TestCompiler.forSystem()
                .with(generation)
                .compile(compiled -> test.accept(new BuiltApplication(
                        compiled.getInstance(ApplicationContextInitializer.class, initializer.toString()))));
    }

    private record BuiltApplication(ApplicationContextInitializer<GenericApplicationContext> initializer) {

        void assertRejects(String property, String description) {
            assertThatExceptionOfType(OmniPaxosStartupException.class)
                    .as(property)
                    .isThrownBy(() -> start(List.of(property)).close())
                    .satisfies(failure -> assertThat(failure.faults())
                            .singleElement()
                            .satisfies(fault -> {
                                assertThat(fault.description()).contains(description, "at build time");
                                assertThat(fault.action()).contains("process-aot");
                            }));
        }

        void assertStarts(String... properties) {
            try (GenericApplicationContext context = start(List.of(properties))) {
                assertThat(context.getBean(RestartableNode.class).status()).isPresent();
            }
        }

        /** Adds the properties last, because other initializers run after the generated one. */
        private GenericApplicationContext start(List<String> properties) {
            GenericApplicationContext context = new GenericApplicationContext();
            initializer.initialize(context);
            IN_MEMORY.and(properties).applyTo(context);
            context.refresh();
            return context;
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration({
        OmniPaxosAutoConfiguration.class,
        OmniPaxosRedisStorageAutoConfiguration.class,
        OmniPaxosEndpointAutoConfiguration.class,
        OmniPaxosHealthAutoConfiguration.class,
        OmniPaxosInfoAutoConfiguration.class,
        EndpointAutoConfiguration.class
    })
    static class Application {}
}
