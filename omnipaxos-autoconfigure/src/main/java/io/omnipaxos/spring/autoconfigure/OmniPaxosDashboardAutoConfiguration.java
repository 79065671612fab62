package io.omnipaxos.spring.autoconfigure;

import io.omnipaxos.internal.coordination.Coordinator;
import io.omnipaxos.internal.operations.actuate.NodeDescription;
import io.omnipaxos.internal.operations.actuate.OmniPaxosEndpoint;
import io.omnipaxos.internal.operations.dashboard.DashboardController;
import io.omnipaxos.internal.operations.dashboard.DashboardDataController;
import io.omnipaxos.internal.operations.dashboard.EndpointPageActions;
import io.omnipaxos.internal.operations.dashboard.PageActions;
import io.omnipaxos.internal.operations.overview.BriefSupplier;
import io.omnipaxos.internal.operations.overview.Overview;
import io.omnipaxos.internal.operations.overview.PageDetails;
import io.omnipaxos.internal.spring.node.AdvertisedUrls;
import io.omnipaxos.internal.spring.node.PeerUrls;
import io.omnipaxos.internal.spring.node.RestartableNode;
import io.omnipaxos.spring.dashboard.DashboardActions;
import io.omnipaxos.spring.scheduling.ScheduledJobs;
import org.jspecify.annotations.Nullable;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.autoconfigure.web.server.ManagementPortType;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.EndpointAccessResolver;
import org.springframework.boot.actuate.endpoint.EndpointId;
import org.springframework.boot.actuate.endpoint.web.PathMappedEndpoints;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.ImportRuntimeHints;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

/** Auto-configuration for the page that shows the node; switched off by default. */
@AutoConfiguration(
        after = {OmniPaxosAutoConfiguration.class, OmniPaxosEndpointAutoConfiguration.class},
        afterName = "org.springframework.boot.actuate.autoconfigure.endpoint.EndpointAutoConfiguration")
@Conditional(PropertyCondition.DashboardIsEnabled.class)
@ConditionalOnWebApplication
@ConditionalOnBean(RestartableNode.class)
@ImportRuntimeHints(OmniPaxosDashboardAutoConfiguration.Files.class)
public final class OmniPaxosDashboardAutoConfiguration {

    @Bean
    DashboardController omniPaxosDashboardController(
            RestartableNode omniPaxosNode,
            PeerUrls omniPaxosPeerUrls,
            AdvertisedUrls omniPaxosAdvertisedUrls,
            DerivedSettings omniPaxosDerivedSettings,
            Environment environment,
            ObjectProvider<DashboardActions> omniPaxosDashboardActions,
            ObjectProvider<ScheduledJobs> omniPaxosScheduledJobs,
            ObjectProvider<Coordinator> omniPaxosCoordinator) {
        ScheduledJobs jobs = omniPaxosScheduledJobs.getIfAvailable();
        Coordinator coordinator = omniPaxosCoordinator.getIfAvailable();
        return new DashboardController(
                new BriefSupplier<NodeDescription>(
                        () -> omniPaxosNode
                                .status()
                                .map(status -> NodeDescription.of(
                                        status, omniPaxosPeerUrls, omniPaxosAdvertisedUrls, jobs, coordinator))
                                .orElse(null),
                        () -> omniPaxosNode
                                .status()
                                .map(status -> NodeDescription.of(status, omniPaxosPeerUrls, omniPaxosAdvertisedUrls))
                                .orElse(null)),
                omniPaxosNode::runningWork,
                omniPaxosDerivedSettings.leaseDuration(),
                StringUtils.trimTrailingCharacter(environment.getProperty("spring.mvc.servlet.path", ""), '/'),
                omniPaxosDashboardActions.getIfAvailable(),
                details(omniPaxosDerivedSettings));
    }

    @Bean
    @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
    DashboardDataController.ForServlet omniPaxosDashboardDataController(
            Overview omniPaxosOverview,
            DerivedSettings omniPaxosDerivedSettings,
            ObjectProvider<PageActions> omniPaxosDashboardActions) {
        return new DashboardDataController.ForServlet(
                omniPaxosOverview::read, omniPaxosDashboardActions.getIfAvailable(), details(omniPaxosDerivedSettings));
    }

    @Bean
    @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.REACTIVE)
    DashboardDataController.ForWebFlux omniPaxosReactiveDashboardDataController(
            Overview omniPaxosOverview,
            DerivedSettings omniPaxosDerivedSettings,
            ObjectProvider<PageActions> omniPaxosDashboardActions) {
        return new DashboardDataController.ForWebFlux(
                omniPaxosOverview::read, omniPaxosDashboardActions.getIfAvailable(), details(omniPaxosDerivedSettings));
    }

    private static PageDetails details(DerivedSettings settings) {
        return new PageDetails(
                settings.properties().dashboard().showDetails() == OmniPaxosConfig.Dashboard.ShowDetails.ALWAYS);
    }

    /** The page, for native images. */
    static final class Files implements RuntimeHintsRegistrar {

        @Override
        public void registerHints(RuntimeHints hints, @Nullable ClassLoader classLoader) {
            hints.resources().registerPattern("META-INF/omnipaxos/dashboard/*");
        }
    }

    /** Apart, as an application may have no actuator. */
    @AutoConfiguration
    @ConditionalOnClass(EndpointAccessResolver.class)
    @ConditionalOnBean({OmniPaxosEndpoint.class, EndpointAccessResolver.class})
    static class DashboardActionsConfiguration {

        private static final EndpointId ENDPOINT = EndpointId.of("omnipaxos");
        private static final String REACTIVE_SECURITY_FILTER =
                "org.springframework.security.web.server.WebFilterChainProxy";

        /** Null, unless the write operations of the endpoint are permitted. */
        @Bean
        @Nullable
        PageActions omniPaxosDashboardActions(
                OmniPaxosEndpoint omniPaxosEndpoint,
                EndpointAccessResolver access,
                OmniPaxosConfig properties,
                ObjectProvider<PathMappedEndpoints> webEndpoints,
                ApplicationContext context) {
            if (access.accessFor(ENDPOINT, Access.READ_ONLY) != Access.UNRESTRICTED) {
                return null;
            }
            boolean samePort = ManagementPortType.get(context.getEnvironment()) == ManagementPortType.SAME;
            return new EndpointPageActions(
                    omniPaxosEndpoint,
                    properties.dashboard().directActions(),
                    () -> {
                        PathMappedEndpoints paths = samePort ? webEndpoints.getIfUnique() : null;
                        return paths == null ? null : paths.getPath(ENDPOINT);
                    },
                    () -> hasSecurityFilter(context));
        }

        private static boolean hasSecurityFilter(ApplicationContext context) {
            ClassLoader loader = context.getClassLoader();
            if (context.containsBean("springSecurityFilterChain")) {
                return true;
            } else if (!ClassUtils.isPresent(REACTIVE_SECURITY_FILTER, loader)) {
                return false;
            }
            Class<?> filter = ClassUtils.resolveClassName(REACTIVE_SECURITY_FILTER, loader);
            return BeanFactoryUtils.beanNamesForTypeIncludingAncestors(context, filter, false, false).length > 0;
        }
    }
}
