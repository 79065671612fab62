package io.omnipaxos.spring.autoconfigure;

import io.omnipaxos.internal.jdbc.Pools;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.Leaderships;
import io.omnipaxos.spring.jdbc.FencingToken;
import javax.sql.DataSource;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.simple.JdbcClient;

/** Auto-configuration for fencing tokens in SQL. */
@AutoConfiguration(
        after = OmniPaxosAutoConfiguration.class,
        afterName = "org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration")
@ConditionalOnClass(JdbcClient.class)
@ConditionalOnSingleCandidate(DataSource.class)
@ConditionalOnBean(Leadership.class)
public final class OmniPaxosJdbcAutoConfiguration {

    @Bean
    @ConditionalOnMissingBean
    @SuppressWarnings("ReferenceEquality")
    FencingToken omniPaxosFencingToken(
            Leadership omniPaxosLeadership,
            ObjectProvider<Leaderships> omniPaxosLeaderships,
            DataSource dataSource,
            ObjectProvider<JdbcTemplate> applicationTemplate) {
        JdbcTemplate template = applicationTemplate.getIfUnique();
        // The application's template has its query timeout, but may be for another database.
        if (template == null || Pools.bare(template.getDataSource()) != Pools.bare(dataSource)) {
            template = new JdbcTemplate(dataSource);
        }
        return new FencingToken(
                omniPaxosLeadership,
                NamesConfiguration.orNone(omniPaxosLeaderships),
                template,
                FencingToken.DEFAULT_TABLE);
    }
}
