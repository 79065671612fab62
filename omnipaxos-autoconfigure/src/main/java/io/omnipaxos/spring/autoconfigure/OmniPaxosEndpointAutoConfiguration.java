package io.omnipaxos.spring.autoconfigure;

import io.omnipaxos.internal.coordination.Coordinator;
import io.omnipaxos.internal.operations.actions.EndpointActionLog;
import io.omnipaxos.internal.operations.actuate.ActionBodyAdvice;
import io.omnipaxos.internal.operations.actuate.ActionFields;
import io.omnipaxos.internal.operations.actuate.BackupEndpointExtension;
import io.omnipaxos.internal.operations.actuate.OmniPaxosEndpoint;
import io.omnipaxos.internal.operations.overview.Overview;
import io.omnipaxos.internal.spring.node.AdvertisedUrls;
import io.omnipaxos.internal.spring.node.PeerUrls;
import io.omnipaxos.internal.spring.node.RestartableNode;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.spring.node.ClusterReconfiguration;
import io.omnipaxos.spring.scheduling.ScheduledJobs;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.actuate.autoconfigure.endpoint.expose.EndpointExposure;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.EndpointAccessResolver;
import org.springframework.boot.actuate.endpoint.EndpointId;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.Environment;
import org.springframework.web.servlet.DispatcherServlet;

/** Auto-configuration for the actuator endpoint {@code omnipaxos}. */
@AutoConfiguration(after = OmniPaxosAutoConfiguration.class)
@ConditionalOnClass(ConditionalOnAvailableEndpoint.class)
@ConditionalOnAvailableEndpoint(OmniPaxosEndpoint.class)
@ConditionalOnBean(RestartableNode.class)
public final class OmniPaxosEndpointAutoConfiguration {

    @Bean
    @ConditionalOnMissingBean
    OmniPaxosEndpoint omniPaxosEndpoint(
            RestartableNode omniPaxosNode,
            PeerUrls omniPaxosPeerUrls,
            AdvertisedUrls omniPaxosAdvertisedUrls,
            Leadership omniPaxosLeadership,
            ClusterReconfiguration omniPaxosClusterReconfiguration,
            ObjectProvider<ScheduledJobs> omniPaxosScheduledJobs,
            ObjectProvider<Coordinator> omniPaxosCoordinator) {
        return new OmniPaxosEndpoint(
                omniPaxosNode::status,
                omniPaxosPeerUrls,
                omniPaxosAdvertisedUrls,
                omniPaxosLeadership,
                omniPaxosClusterReconfiguration,
                omniPaxosNode::snapshot,
                omniPaxosScheduledJobs.getIfAvailable(),
                omniPaxosCoordinator.getIfAvailable());
    }

    @Bean
    @ConditionalOnMissingBean
    @ConditionalOnAvailableEndpoint(exposure = EndpointExposure.WEB)
    BackupEndpointExtension omniPaxosBackupEndpointExtension(RestartableNode omniPaxosNode) {
        return new BackupEndpointExtension(omniPaxosNode::backup);
    }

    @Bean
    Overview.WriteAccess omniPaxosWriteAccess(ObjectProvider<EndpointAccessResolver> resolver) {
        EndpointAccessResolver access = resolver.getIfAvailable();
        return new Overview.WriteAccess(access != null
                && access.accessFor(EndpointId.of("omnipaxos"), Access.READ_ONLY) == Access.UNRESTRICTED);
    }

    @Bean
    EndpointActionLog omniPaxosEndpointActionLog() {
        return new EndpointActionLog();
    }

    /** Later advisors enclose earlier ones, so the log also has the actions that this one refuses. */
    @Bean
    @Order(0)
    ActionFields omniPaxosActionFields() {
        return new ActionFields();
    }

    /** Apart, as an application may have no Spring MVC. */
    @AutoConfiguration
    @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
    @ConditionalOnClass(DispatcherServlet.class)
    static class ActionBodyConfiguration {

        @Bean
        ActionBodyAdvice omniPaxosActionBodyAdvice(Environment environment) {
            return new ActionBodyAdvice(
                    environment.getProperty("management.endpoints.web.path-mapping.omnipaxos", "omnipaxos"));
        }
    }
}
