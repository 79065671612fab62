package io.omnipaxos.spring.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.mockito.Mockito.mock;

import io.omnipaxos.internal.jdbc.fencing.Fencing;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.autoconfigure.OmniPaxosAutoConfiguration;
import io.omnipaxos.spring.node.TransportFactory;
import io.omnipaxos.spring.test.cluster.TestCluster;
import io.omnipaxos.transport.Transport;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;

/** Tests and the application use one database, although their tokens come from different logs. */
class SharedDatabaseTests {

    private final String url = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";

    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(OmniPaxosAutoConfiguration.class))
            .withUserConfiguration(Shop.class)
            .withPropertyValues("url=" + url);

    private final ApplicationContextRunner inMemory = application.withPropertyValues("omnipaxos.storage.type=memory");

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"shop", "the-longest-id-that-a-cluster-can-have-has-sixty-three-letters1"})
    void aDurableLogFollowsOneInMemory(String clusterId) {
        inMemory.withPropertyValues("omnipaxos.cluster-id=" + clusterId).run(this::billWithAHighToken);

        durable().withPropertyValues("omnipaxos.cluster-id=" + clusterId).run(context -> bill(context, () -> {}));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void testsDoNotFenceOutARunningApplication(boolean testLeadership) {
        ApplicationContextRunner plain = application.withInitializer(
                context -> new TestDefaults(testLeadership).customizeContext(context, null));
        ApplicationContextRunner test = testLeadership
                ? plain.withConfiguration(AutoConfigurations.of(TestLeadershipAutoConfiguration.class))
                : plain;

        for (ApplicationContextRunner local : List.of(durable(), inMemory)) {
            new JdbcTemplate(new DriverManagerDataSource(url)).execute("drop table if exists omnipaxos_fence");
            local.run(context -> {
                // On another thread, which is outside the application's transaction.
                bill(
                        context,
                        () -> CompletableFuture.runAsync(() -> test.run(this::billWithAHighToken))
                                .join());
                bill(context, () -> {});
            });
        }
    }

    @Test
    @Tag("long")
    void aTestClusterFencesOutNeitherTheNextOneNorTheApplication() {
        for (int test = 1; test <= 2; test++) {
            try (TestCluster cluster = TestCluster.of(1)
                    .application(ShopWithNode.class)
                    .property("url", url)
                    .start()) {
                cluster.bean(cluster.awaitLeader(), Billing.class).bill(() -> {});
                raiseLatestToken();
            }
        }

        durable().run(context -> bill(context, () -> {}));
    }

    /** Its other nodes may have a durable log. */
    @Test
    void aNodeInMemoryWithPeersUsesTheRowsOfItsCluster() {
        inMemory.withPropertyValues(
                        "omnipaxos.pid=1",
                        "omnipaxos.peers.2=http://127.0.0.1:1",
                        "omnipaxos.transport.shared-secret=a secret that only this test knows")
                .withBean(TransportFactory.class, () -> () -> mock(Transport.class))
                .run(context -> assertThat(context.getBean(Fencing.class))
                        .extracting("settings.clusterId")
                        .isEqualTo("omnipaxos"));
    }

    private ApplicationContextRunner durable() {
        return application.withPropertyValues("omnipaxos.storage.directory=" + directory);
    }

    private void billWithAHighToken(ApplicationContext context) {
        bill(context, () -> {});
        raiseLatestToken();
    }

    /** As after many elections. */
    private void raiseLatestToken() {
        assertThat(
                        new JdbcTemplate(new DriverManagerDataSource(url))
                                .update(
                                        "update omnipaxos_fence set token = 1000 where _rowid_ = (select max(_rowid_) from omnipaxos_fence)"))
                .isOne();
    }

    private static void bill(ApplicationContext context, Runnable withinTransaction) {
        context.getBeanProvider(TestLeadership.class).ifAvailable(TestLeadership::elect);
        await().until(context.getBean(Leadership.class)::isLeader);
        context.getBean(Billing.class).bill(withinTransaction);
    }

    static class Billing {

        @LeaderOnly(fenced = true)
        @Transactional
        public void bill(Runnable work) {
            work.run();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableTransactionManagement
    @Import(Billing.class)
    static class Shop {

        @Bean
        DataSource dataSource(@Value("${url}") String url) {
            return new DriverManagerDataSource(url);
        }

        @Bean
        DataSourceTransactionManager transactionManager(DataSource dataSource) {
            return new DataSourceTransactionManager(dataSource);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration(OmniPaxosAutoConfiguration.class)
    @Import(Shop.class)
    static class ShopWithNode {}
}
