package io.omnipaxos.spring.docs;

import com.zaxxer.hikari.HikariDataSource;
import io.omnipaxos.spring.Exclusive;
import io.omnipaxos.spring.LeaderLifecycle;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.LeadershipScope;
import io.omnipaxos.spring.OmniPaxosDataSource;
import io.omnipaxos.spring.OnLeaderChanged;
import io.omnipaxos.spring.OnLeaderElected;
import io.omnipaxos.spring.OnLeaderRevoked;
import io.omnipaxos.spring.RunOnce;
import io.omnipaxos.spring.WhileLeader;
import java.util.concurrent.CountDownLatch;
import javax.sql.DataSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;

/** Uses every annotation, and prints what runs. */
@Configuration(proxyBeanMethods = false)
@EnableAutoConfiguration
@EnableScheduling
@EnableTransactionManagement(proxyTargetClass = true)
@Import({
    AnnotatedApplication.Work.class,
    AnnotatedApplication.Orders.class,
    AnnotatedApplication.Cache.class,
    AnnotatedApplication.Client.class
})
public class AnnotatedApplication {

    public static void main(String[] arguments) {
        SpringApplication.run(AnnotatedApplication.class, arguments);
    }

    private static void print(String event) {
        System.out.println("<" + event + ">");
    }

    @Bean
    @OmniPaxosDataSource
    HikariDataSource dataSource() {
        HikariDataSource dataSource = new HikariDataSource();
        dataSource.setJdbcUrl("jdbc:h2:mem:shop;DB_CLOSE_ON_EXIT=FALSE");
        return dataSource;
    }

    @Bean
    JdbcTransactionManager transactionManager(DataSource dataSource) {
        return new JdbcTransactionManager(dataSource);
    }

    @Bean
    @LeaderLifecycle
    Feed prices() {
        return new Feed("prices");
    }

    @Bean
    @LeaderLifecycle(name = "rates")
    Feed rates() {
        return new Feed("rates");
    }

    /** The build cannot know the class. */
    @Bean
    @LeaderLifecycle
    SmartLifecycle news() {
        return new Feed("news") {};
    }

    static class Feed implements SmartLifecycle {

        private final String name;
        private volatile boolean running;

        Feed(String name) {
            this.name = name;
        }

        @Override
        public void start() {
            running = true;
            print(name + " started");
        }

        @Override
        public void stop() {
            running = false;
            print(name + " stopped");
        }

        @Override
        public boolean isRunning() {
            return running;
        }
    }

    /** Has a proxy of Spring's too. */
    @LeaderLifecycle(usedByWork = true)
    static class Client extends Feed {

        Client() {
            super("client");
        }

        @Transactional
        public void send() {
            print("sent");
        }
    }

    @LeadershipScope
    static class Cache {

        public void read() {
            print("scope");
        }
    }

    static class Orders {

        @Exclusive(key = "'order-' + #p0")
        public void ship(int order) {
            print("exclusive");
        }

        @RunOnce(value = "migration", waitFor = "1m")
        public void migrate() {
            print("once");
        }
    }

    static class Work {

        private final Orders orders;
        private final Cache cache;
        private final Client client;
        private final JdbcTemplate jdbc;

        Work(Orders orders, Cache cache, Client client, DataSource dataSource) {
            this.orders = orders;
            this.cache = cache;
            this.client = client;
            this.jdbc = new JdbcTemplate(dataSource);
        }

        @OnLeaderElected
        void elected() {
            print("elected");
        }

        @OnLeaderChanged
        void changed() {
            print("changed");
        }

        @OnLeaderRevoked(usedByWork = true)
        void revoked() {
            print("revoked");
        }

        @LeaderOnly(fenced = true)
        @Transactional
        @Scheduled(cron = "* * * * * *")
        public void job() {
            jdbc.execute("select 1");
            cache.read();
            print("job");
        }

        @WhileLeader
        public void task() throws InterruptedException {
            orders.migrate();
            orders.ship(1);
            client.send();
            try {
                new CountDownLatch(1).await();
            } finally {
                print("task ended");
            }
        }
    }
}
