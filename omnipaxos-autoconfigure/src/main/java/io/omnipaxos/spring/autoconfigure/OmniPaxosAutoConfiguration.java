package io.omnipaxos.spring.autoconfigure;

import io.omnipaxos.internal.autoconfigure.members.DerivedProperties;
import io.omnipaxos.internal.autoconfigure.members.PatternNames;
import io.omnipaxos.internal.autoconfigure.members.PeerPatternProperties;
import io.omnipaxos.internal.autoconfigure.validation.MisplacedProperties;
import io.omnipaxos.internal.protocol.directory.NodeDirectory;
import io.omnipaxos.internal.spring.binding.BoundValues;
import io.omnipaxos.internal.spring.binding.ForeignPeerVariables;
import io.omnipaxos.internal.spring.candidacy.StandbyRecords;
import io.omnipaxos.internal.spring.candidacy.StandbyRequests;
import io.omnipaxos.internal.spring.node.AdvertisedUrls;
import io.omnipaxos.internal.spring.node.ContextServices;
import io.omnipaxos.internal.spring.node.NodeLifeCycle;
import io.omnipaxos.internal.spring.node.PeerUrls;
import io.omnipaxos.internal.spring.node.RestartableNode;
import io.omnipaxos.spring.OmniPaxosConnectionDetails;
import io.omnipaxos.spring.node.Standby;
import io.omnipaxos.spring.state.ReplicatedMaps;
import org.springframework.aot.hint.annotation.RegisterReflectionForBinding;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Role;
import org.springframework.core.env.Environment;
import org.springframework.util.function.SingletonSupplier;

/**
 * Auto-configuration for the node, its leadership and the annotations. Each of its parts is one as well: Spring Boot leaves
 * them out where an application scans this package.
 */
@AutoConfiguration
@EnableConfigurationProperties(OmniPaxosConfig.class)
@RegisterReflectionForBinding({OmniPaxosConfig.class, PeerPatternProperties.class})
@Import({
    LeaderOnlyConfiguration.class,
    CallbackConfiguration.class,
    NamesConfiguration.class,
    LeaderLifecycleConfiguration.class,
    TransportConfiguration.class,
    SharedPortConfiguration.class,
    NodeConfiguration.class,
    DatabaseConfiguration.class,
    NodeLifecycleConfiguration.class,
    DisabledConfiguration.class,
    JobConfiguration.class,
    FencingConfiguration.class,
    RunOnceConfiguration.class,
    LeaderClientConfiguration.class,
    OverviewConfiguration.class
})
public final class OmniPaxosAutoConfiguration {

    /** Asked as soon as the first properties of any bean are bound, which may be before all post-processors are there. */
    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static ForeignPeerVariables omniPaxosForeignPeerVariables() {
        return new ForeignPeerVariables();
    }

    @Bean
    static OwnBeanDefinitions omniPaxosOwnBeanDefinitions() {
        return new OwnBeanDefinitions();
    }

    /** As early. */
    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static BoundValues omniPaxosBoundValues(Environment environment) {
        return new BoundValues(environment);
    }

    /** As early. */
    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static PatternNames omniPaxosPatternNames() {
        return new PatternNames();
    }

    @Bean
    DerivedSettings omniPaxosDerivedSettings(OmniPaxosConfig properties, ApplicationContext context) {
        DerivedProperties.verify(context);
        new MisplacedProperties(context.getEnvironment(), OmniPaxosConfig.class).warn();
        return new DerivedSettings(properties);
    }

    @Bean
    NodeDirectory omniPaxosNodeDirectory(DerivedSettings omniPaxosDerivedSettings, ApplicationContext context) {
        return LocalNode.directory(omniPaxosDerivedSettings, context);
    }

    @Bean
    ContextServices omniPaxosServices(
            ConfigurableListableBeanFactory beanFactory, DerivedSettings omniPaxosDerivedSettings) {
        return new ContextServices(
                beanFactory, omniPaxosDerivedSettings.properties().featureLevel());
    }

    @Bean
    @Lazy
    StandbyRecords omniPaxosStandbyRecords(
            ObjectProvider<ReplicatedMaps> omniPaxosReplicatedMaps,
            ContextServices omniPaxosServices,
            NodeDirectory omniPaxosNodeDirectory) {
        return new StandbyRecords(
                () -> omniPaxosReplicatedMaps.getObject().get(StandbyRecords.MAP),
                SingletonSupplier.of(() -> omniPaxosServices.maps().store()),
                omniPaxosNodeDirectory);
    }

    /** Also without a node, so that an application that injects it starts in its tests. */
    @Bean
    @Lazy
    @ConditionalOnMissingBean(name = "omniPaxosStandby")
    Standby omniPaxosStandby(
            StandbyRecords omniPaxosStandbyRecords,
            NodeDirectory omniPaxosNodeDirectory,
            ObjectProvider<NodeLifeCycle> omniPaxosNodeLifeCycle) {
        NodeLifeCycle lifeCycle = omniPaxosNodeLifeCycle.getIfAvailable();
        return new StandbyRequests(
                omniPaxosStandbyRecords, omniPaxosNodeDirectory, () -> lifeCycle == null ? null : lifeCycle.node());
    }

    @Bean
    @ConditionalOnMissingBean
    OmniPaxosConnectionDetails omniPaxosConnectionDetails(DerivedSettings omniPaxosDerivedSettings) {
        return new PropertiesConnectionDetails(omniPaxosDerivedSettings);
    }

    @Bean
    @ConditionalOnMissingBean
    PeerUrls omniPaxosPeerUrls(
            DerivedSettings omniPaxosDerivedSettings,
            OmniPaxosConnectionDetails omniPaxosConnectionDetails,
            ObjectProvider<RestartableNode> omniPaxosNode) {
        return new KnownPeerUrls(
                omniPaxosDerivedSettings,
                omniPaxosConnectionDetails,
                SingletonSupplier.of(omniPaxosNode::getIfAvailable));
    }

    @Bean
    @ConditionalOnMissingBean
    AdvertisedUrls omniPaxosAdvertisedUrls(
            DerivedSettings omniPaxosDerivedSettings,
            PeerUrls omniPaxosPeerUrls,
            ObjectProvider<HttpTransportFactory> omniPaxosTransportFactory) {
        return new KnownAdvertisedUrls(
                omniPaxosDerivedSettings,
                omniPaxosPeerUrls,
                SingletonSupplier.of(omniPaxosTransportFactory::getIfAvailable));
    }
}
