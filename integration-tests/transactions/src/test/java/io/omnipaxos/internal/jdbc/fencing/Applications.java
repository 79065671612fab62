package io.omnipaxos.internal.jdbc.fencing;

import io.omnipaxos.spring.FakeLeadership;
import io.omnipaxos.spring.autoconfigure.OmniPaxosAutoConfiguration;
import javax.sql.DataSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.transaction.annotation.EnableTransactionManagement;

/** Applications without a node, whose leadership the test controls. */
final class Applications {

    private Applications() {}

    static ApplicationContextRunner withoutManager(FakeLeadership leadership) {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(OmniPaxosAutoConfiguration.class))
                .withUserConfiguration(Transactions.class)
                .withPropertyValues("omnipaxos.enabled=false")
                .withBean(FakeLeadership.class, () -> leadership);
    }

    static ApplicationContextRunner on(DataSource dataSource, FakeLeadership leadership) {
        return withoutManager(leadership)
                .withBean(
                        "transactionManager",
                        JdbcTransactionManager.class,
                        () -> new JdbcTransactionManager(dataSource),
                        definition -> definition.setPrimary(true));
    }

    @Configuration(proxyBeanMethods = false)
    @EnableTransactionManagement(proxyTargetClass = true)
    @EnableAsync(proxyTargetClass = true)
    static class Transactions {}
}
