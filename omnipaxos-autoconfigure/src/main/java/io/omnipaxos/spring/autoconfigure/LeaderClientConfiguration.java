package io.omnipaxos.spring.autoconfigure;

import io.omnipaxos.internal.spring.node.AdvertisedUrls;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.spring.routing.LeaderAddress;
import io.omnipaxos.spring.routing.LeaderHttpRequestInterceptor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.http.client.ClientHttpRequestInterceptor;

/** Where the leader is, for requests that come in and for HTTP clients of the application. */
@AutoConfiguration
class LeaderClientConfiguration {

    @Bean
    LeaderAddress omniPaxosLeaderAddress(
            DerivedSettings omniPaxosDerivedSettings,
            Leadership omniPaxosLeadership,
            AdvertisedUrls omniPaxosAdvertisedUrls) {
        return new LeaderAddress(omniPaxosDerivedSettings.pid(), omniPaxosLeadership, omniPaxosAdvertisedUrls);
    }

    /** Apart, as an application may have no HTTP client of Spring's. */
    @AutoConfiguration
    @ConditionalOnClass(ClientHttpRequestInterceptor.class)
    static class InterceptorConfiguration {

        @Bean
        @Lazy
        @ConditionalOnMissingBean
        LeaderHttpRequestInterceptor omniPaxosLeaderHttpRequestInterceptor(LeaderAddress omniPaxosLeaderAddress) {
            return new LeaderHttpRequestInterceptor(omniPaxosLeaderAddress);
        }
    }
}
