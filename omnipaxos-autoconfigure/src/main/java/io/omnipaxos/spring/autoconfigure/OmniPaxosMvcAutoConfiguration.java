package io.omnipaxos.spring.autoconfigure;

import io.omnipaxos.internal.autoconfigure.tls.LeaderTls;
import io.omnipaxos.internal.spring.guard.RoutingCheck;
import io.omnipaxos.internal.spring.guard.common.LeaderOnlyRules;
import io.omnipaxos.internal.spring.guard.leaderonly.LeaderOnlyCalls;
import io.omnipaxos.internal.spring.names.LeadershipNames;
import io.omnipaxos.internal.spring.node.AdvertisedUrls;
import io.omnipaxos.internal.spring.web.ApplicationHandlers;
import io.omnipaxos.internal.spring.web.NotLeaderExceptionResolver;
import io.omnipaxos.internal.spring.web.routing.LeaderRouting;
import io.omnipaxos.internal.spring.web.routing.RequestForwarder;
import io.omnipaxos.internal.spring.web.routing.TruncatedAnswerResolver;
import io.omnipaxos.spring.OmniPaxosConnectionDetails;
import io.omnipaxos.spring.routing.LeaderAddress;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.web.servlet.DispatcherServlet;
import org.springframework.web.servlet.config.annotation.InterceptorRegistry;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurer;

/**
 * Auto-configuration for what Spring MVC does with requests for leader-only handlers on other nodes: the answer to
 * {@link io.omnipaxos.leadership.NotLeaderException}, and the way to the leader.
 */
@AutoConfiguration(after = OmniPaxosAutoConfiguration.class)
@ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
@ConditionalOnClass(DispatcherServlet.class)
@ConditionalOnBean(DerivedSettings.class)
public final class OmniPaxosMvcAutoConfiguration {

    /** Lazy, as Spring MVC asks for it at the first request. */
    @Bean
    @Lazy
    @ConditionalOnMissingBean
    NotLeaderExceptionResolver omniPaxosNotLeaderExceptionResolver(
            DerivedSettings omniPaxosDerivedSettings,
            AdvertisedUrls omniPaxosAdvertisedUrls,
            ListableBeanFactory beanFactory) {
        return new NotLeaderExceptionResolver(
                omniPaxosDerivedSettings.pid(),
                omniPaxosAdvertisedUrls,
                new ApplicationHandlers(beanFactory),
                omniPaxosDerivedSettings.electionTimeout());
    }

    /** Lazy, as few applications have a method whose calls are routed. */
    @Bean
    @Lazy
    RoutingCheck omniPaxosRoutingCheck(
            DerivedSettings omniPaxosDerivedSettings,
            OmniPaxosConnectionDetails omniPaxosConnectionDetails,
            AdvertisedUrls omniPaxosAdvertisedUrls) {
        return new AdvertisedUrlCheck(omniPaxosDerivedSettings, omniPaxosConnectionDetails, omniPaxosAdvertisedUrls);
    }

    /** Lazy, as it brings an HTTP client that a node without peers never uses. */
    @Bean
    @Lazy
    RequestForwarder omniPaxosRequestForwarder(
            DerivedSettings omniPaxosDerivedSettings, ObjectProvider<SslBundles> bundles) {
        OmniPaxosConfig properties = omniPaxosDerivedSettings.properties();
        return new RequestForwarder(
                new RequestForwarder.Settings(
                        omniPaxosDerivedSettings.pid(),
                        properties.transport().connectTimeout(),
                        properties.routing().responseTimeout(),
                        properties.routing().maxConnections()),
                LeaderTls.of(
                        properties.routing().sslBundle(), properties.transport().sslBundle(), bundles));
    }

    @Bean
    LeaderRouting omniPaxosLeaderRouting(
            LeaderOnlyRules omniPaxosLeaderOnlyRules,
            LeaderAddress omniPaxosLeaderAddress,
            LeaderOnlyCalls omniPaxosLeaderOnlyCalls,
            ObjectProvider<RequestForwarder> omniPaxosRequestForwarder,
            DerivedSettings omniPaxosDerivedSettings,
            ObjectProvider<SslBundles> bundles,
            ConfigurableBeanFactory beanFactory) {
        OmniPaxosConfig properties = omniPaxosDerivedSettings.properties();
        if (properties.enabled()) {
            LeaderTls.check(properties.routing().sslBundle(), bundles);
        }
        return new LeaderRouting(
                omniPaxosLeaderOnlyRules,
                omniPaxosLeaderAddress,
                omniPaxosLeaderOnlyCalls,
                omniPaxosRequestForwarder::getObject,
                new LeadershipNames(beanFactory)::get);
    }

    /** Lazy, as Spring MVC asks for it at the first request. */
    @Bean
    @Lazy
    TruncatedAnswerResolver omniPaxosTruncatedAnswerResolver() {
        return new TruncatedAnswerResolver();
    }

    /** Behind the interceptors of the application. */
    @Bean
    @Order(Ordered.LOWEST_PRECEDENCE)
    WebMvcConfigurer omniPaxosWebMvcConfigurer(LeaderRouting omniPaxosLeaderRouting) {
        return new WebMvcConfigurer() {
            @Override
            public void addInterceptors(InterceptorRegistry registry) {
                registry.addInterceptor(omniPaxosLeaderRouting).order(Ordered.LOWEST_PRECEDENCE);
            }
        };
    }
}
