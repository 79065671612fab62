package io.omnipaxos.spring.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.internal.operations.dashboard.DashboardController;
import io.omnipaxos.spring.dashboard.DashboardActions;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.actuate.autoconfigure.endpoint.EndpointAutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.context.runner.ReactiveWebApplicationContextRunner;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;

class DashboardAutoConfigurationTests {

    private static final String ON = "omnipaxos.dashboard.enabled=true";
    private static final AutoConfigurations ALL = AutoConfigurations.of(
            OmniPaxosAutoConfiguration.class,
            OmniPaxosEndpointAutoConfiguration.class,
            OmniPaxosDashboardAutoConfiguration.class,
            EndpointAutoConfiguration.class);

    private final WebApplicationContextRunner servlet = new WebApplicationContextRunner()
            .withConfiguration(ALL)
            .withUserConfiguration(TestNodes.class)
            .withPropertyValues("management.endpoints.web.exposure.include=*");
    private final ReactiveWebApplicationContextRunner reactive =
            new ReactiveWebApplicationContextRunner().withConfiguration(ALL).withUserConfiguration(TestNodes.class);

    @Test
    void isOffByDefault() {
        servlet.run(context ->
                assertThat(context).hasNotFailed().doesNotHaveBean(OmniPaxosDashboardAutoConfiguration.class));
        reactive.run(context ->
                assertThat(context).hasNotFailed().doesNotHaveBean(OmniPaxosDashboardAutoConfiguration.class));
    }

    @Test
    @Tag("feature")
    void isSwitchedOnInBothKindsOfWebApplications() {
        servlet.withPropertyValues(ON).run(context -> assertThat(context).hasSingleBean(DashboardController.class));
        reactive.withPropertyValues(ON).run(context -> assertThat(context).hasSingleBean(DashboardController.class));
    }

    @Test
    void knowsWhereSpringMvcIs() {
        servlet.withPropertyValues(ON)
                .run(context -> assertThat(state(context)).contains("\"page\":\"/omnipaxos-dashboard/\""));
        servlet.withPropertyValues(ON, "spring.mvc.servlet.path=/api/")
                .run(context -> assertThat(state(context)).contains("\"page\":\"/api/omnipaxos-dashboard/\""));
    }

    private static String state(ApplicationContext context) {
        return new String(
                context.getBean(DashboardController.class)
                        .state(() -> "operator")
                        .getBody(),
                StandardCharsets.UTF_8);
    }

    @Test
    void needsAWebServerAndANode() {
        new ApplicationContextRunner()
                .withConfiguration(ALL)
                .withUserConfiguration(TestNodes.class)
                .withPropertyValues(ON)
                .run(context -> assertThat(context).hasNotFailed().doesNotHaveBean(DashboardController.class));
        new WebApplicationContextRunner()
                .withConfiguration(ALL)
                .withPropertyValues(ON, "omnipaxos.enabled=false")
                .run(context -> assertThat(context).hasNotFailed().doesNotHaveBean(DashboardController.class));
    }

    @Test
    void mayChangeWhatTheEndpointMayChange() {
        String unrestricted = "management.endpoint.omnipaxos.access=UNRESTRICTED";

        servlet.withPropertyValues(ON)
                .run(context -> assertThat(
                                context.getBeanProvider(DashboardActions.class).getIfAvailable())
                        .isNull());
        servlet.withPropertyValues(ON, unrestricted)
                .run(context -> assertThat(
                                context.getBeanProvider(DashboardActions.class).getIfAvailable())
                        .isNotNull());
        servlet.withPropertyValues(ON, unrestricted, "management.endpoints.access.max-permitted=READ_ONLY")
                .run(context -> assertThat(
                                context.getBeanProvider(DashboardActions.class).getIfAvailable())
                        .isNull());
    }

    @ParameterizedTest
    @CsvSource({"true, UNRESTRICTED, true", "false, UNRESTRICTED, false", "true, READ_ONLY, false"})
    @ExtendWith(OutputCaptureExtension.class)
    void warnsOfDirectActionsWithoutSpringSecurity(
            boolean direct, String access, boolean warns, CapturedOutput output) {
        servlet.withPropertyValues(
                        ON,
                        "omnipaxos.dashboard.direct-actions=" + direct,
                        "management.endpoint.omnipaxos.access=" + access)
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(output.getOut().lines().filter(line -> line.contains("Every client that reaches the live view")))
                .hasSize(warns ? 1 : 0)
                .allSatisfy(line ->
                        assertThat(line).contains("WARN", "direct-actions", "restrict /omnipaxos-dashboard/**"));
    }

    @Test
    void isReadOnlyWithoutTheActuator() {
        new WebApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        OmniPaxosAutoConfiguration.class, OmniPaxosDashboardAutoConfiguration.class))
                .withUserConfiguration(TestNodes.class)
                .withPropertyValues(ON)
                .withClassLoader(new FilteredClassLoader("org.springframework.boot.actuate"))
                .run(context -> assertThat(context)
                        .hasSingleBean(DashboardController.class)
                        .doesNotHaveBean(DashboardActions.class));
    }
}
