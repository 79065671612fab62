package io.omnipaxos.faults.shop;

import static org.awaitility.Awaitility.await;

import io.omnipaxos.faults.application.ShedLockSetup;
import io.omnipaxos.faults.history.Event.Kind;
import io.omnipaxos.faults.history.Recorder;
import io.omnipaxos.faults.node.FaultyDisk;
import io.omnipaxos.faults.node.NodeApplication;
import io.omnipaxos.internal.spring.node.RestartableNode;
import io.omnipaxos.spring.Exclusive;
import io.omnipaxos.spring.scheduling.JobKey;
import io.omnipaxos.spring.scheduling.KeyedJob;
import io.omnipaxos.spring.scheduling.KeyedJobOptions;
import io.omnipaxos.spring.scheduling.KeyedJobs;
import java.nio.file.Path;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** The application of a node process, with long jobs, a keyed job, requests that take locks, and bystanders. */
@Configuration(proxyBeanMethods = false)
@EnableAutoConfiguration
@EnableScheduling
@EnableSchedulerLock(defaultLockAtMostFor = ShopApplication.LOCK_AT_MOST, order = 0)
@Import({ShopTables.class, ShopJobs.class, ShopControls.class, Bystanders.class})
public class ShopApplication {

    /** The state of a node whose web server runs, even if it reaches no peer. */
    public static final String STARTED = "STARTED";

    /** Longer than a run with the longest fault, as ShedLock requires. */
    static final String LOCK_AT_MOST = "PT45S";

    public static void main(String[] arguments) {
        ApplicationContext context = SpringApplication.run(ShopApplication.class, arguments);
        Recorder recorder = context.getBean(Recorder.class);
        recorder.record(Kind.STATE, STARTED, 0);
        await().dontCatchUncaughtExceptions().forever().until(context.getBean(RestartableNode.class)::isInSync);
        recorder.record(Kind.STATE, NodeApplication.READY, 0);
    }

    @Bean
    Recorder recorder(@Value("${node.history}") String directory, @Value("${node.source}") String source) {
        return new Recorder(Path.of(directory), source);
    }

    @Bean
    static FaultyDisk faultyDisk() {
        return new FaultyDisk(Path.of(""));
    }

    @Bean
    LockProvider lockProvider(JdbcTemplate jdbc) {
        return ShedLockSetup.providerWithStandby(jdbc);
    }

    @Bean
    KeyedJob export(KeyedJobs jobs, ShopTables tables) {
        return jobs.declare(
                "export",
                KeyedJobOptions.defaults().transactional().rerunInterrupted(),
                () -> ShopTables.TENANTS.stream()
                        .map(tenant -> JobKey.cron(tenant, "*/3 * * * * *", "UTC"))
                        .toList(),
                run -> tables.export(run.key(), run.scheduledTime()));
    }

    /** Serves the {@link Customers}. */
    @RestController
    public static class Sales {

        private final ShopTables tables;

        Sales(ShopTables tables) {
            this.tables = tables;
        }

        @PostMapping("/sales/{product}")
        @Exclusive(key = "'product-' + #p0", waitFor = "30s", fenced = true)
        @Transactional
        public void sell(@PathVariable("product") int product) {
            tables.sell(product);
        }
    }
}
