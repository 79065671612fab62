package io.omnipaxos.spring.cluster;

import static org.awaitility.Awaitility.await;

import io.omnipaxos.internal.spring.node.RestartableNode;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.service.job.RunRecord.Outcome;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.RunOnce;
import io.omnipaxos.spring.RunOnceTasks;
import io.omnipaxos.spring.autoconfigure.OmniPaxosAutoConfiguration;
import io.omnipaxos.spring.scheduling.JobKey;
import io.omnipaxos.spring.scheduling.JobStatus;
import io.omnipaxos.spring.scheduling.KeyedJob;
import io.omnipaxos.spring.scheduling.KeyedJobOptions;
import io.omnipaxos.spring.scheduling.KeyedJobs;
import io.omnipaxos.spring.scheduling.ScheduledJobs;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * An application with a fenced job, a transactional keyed job and run-once ids, whose work inserts rows into one table. The
 * recordings of the releases contain its names, so they must not change.
 */
final class WorkApplication implements AutoCloseable {

    static final String SCHEMA = "CREATE TABLE effect (kind VARCHAR(10), name VARCHAR(100))";
    static final Instant DUE = Instant.parse("2020-01-02T03:04:05Z");

    private final Map<String, JobKey> keys = new ConcurrentHashMap<>();
    private final Effects effects;
    private final ConfigurableApplicationContext context;
    private final KeyedJob export;

    WorkApplication(DataSource database, List<JobKey> listed, String... properties) {
        listed.forEach(key -> keys.put(key.key(), key));
        effects = new Effects(new JdbcTemplate(database));
        context = new SpringApplicationBuilder(OmniPaxosAutoConfiguration.class)
                .web(WebApplicationType.NONE)
                .bannerMode(Banner.Mode.OFF)
                .properties("omnipaxos.cluster-id=recorded", "omnipaxos.fencing.initialize-schema=never")
                .properties(properties)
                .initializers((GenericApplicationContext beans) -> {
                    beans.registerBean(DataSource.class, () -> database);
                    beans.registerBean(
                            DataSourceTransactionManager.class, () -> new DataSourceTransactionManager(database));
                    beans.registerBean("billing", Billing.class, () -> new Billing(effects));
                })
                .run();
        export = context.getBean(KeyedJobs.class)
                .declare(
                        "export",
                        KeyedJobOptions.defaults().transactional().rerunInterrupted(),
                        () -> List.copyOf(keys.values()),
                        run -> effects.add("key", run.key() + " at " + run.scheduledTime()));
        await().atMost(ThreeNodes.PATIENCE).until(context.getBean(Leadership.class)::isLeader);
    }

    /** Completes some work before a snapshot and some after it. Leaves the rest stuck, before or after its commit. */
    void fill() {
        complete("in the snapshot");
        list(JobKey.cron("paused", "0 0 0 29 2 *", "UTC"));
        jobs().pause(export.nameOf("paused")).join();
        node().snapshot().join();
        complete("in the log");

        effects.stick(false, () -> list(JobKey.at("uncommitted", DUE)));
        effects.stick(true, () -> list(JobKey.at("committed", DUE)));
        effects.stick(true, () -> jobs().requestRun("bill").join());
        effects.stick(true, () -> new Thread(this::migrate).start());
    }

    private void complete(String stage) {
        runOnce(stage);
        list(JobKey.at(stage, DUE));
        awaitSuccess(export.nameOf(stage), 1);
    }

    void list(JobKey key) {
        keys.put(key.key(), key);
        export.refresh().join();
    }

    boolean runOnce(String id) {
        return context.getBean(RunOnceTasks.class).run(id, ThreeNodes.PATIENCE, () -> effects.add("once", id));
    }

    void migrate() {
        context.getBean(Billing.class).migrate();
    }

    /** Waits until the job has started that many runs, of which the last has succeeded. */
    JobStatus awaitSuccess(String job, int runs) {
        return await(job)
                .atMost(ThreeNodes.PATIENCE)
                .pollInterval(Duration.ofMillis(20))
                .until(
                        () -> jobs().find(job).orElseThrow(),
                        status -> status.runs().size() == runs
                                && status.runs().get(runs - 1).outcome() == Outcome.SUCCEEDED);
    }

    ScheduledJobs jobs() {
        return context.getBean(ScheduledJobs.class);
    }

    RestartableNode node() {
        return context.getBean(RestartableNode.class);
    }

    @Override
    public void close() {
        effects.released.complete(null);
        context.close();
    }

    static final class Effects {

        private final JdbcTemplate sql;
        private final CompletableFuture<Void> released = new CompletableFuture<>();
        private final AtomicInteger stuck = new AtomicInteger();
        private volatile TransactionSynchronization obstacle;

        Effects(JdbcTemplate sql) {
            this.sql = sql;
        }

        void add(String kind, String name) {
            sql.update("INSERT INTO effect VALUES (?, ?)", kind, name);
            if (obstacle != null) {
                TransactionSynchronizationManager.registerSynchronization(obstacle);
            }
        }

        /** Starts work, and waits until it is stuck. It continues when the application closes. */
        void stick(boolean afterCommit, Runnable start) {
            int before = stuck.get();
            obstacle = new TransactionSynchronization() {
                @Override
                public void beforeCommit(boolean readOnly) {
                    if (!afterCommit) {
                        afterCommit();
                    }
                }

                @Override
                public void afterCommit() {
                    stuck.incrementAndGet();
                    released.join();
                }
            };
            start.run();
            await().atMost(ThreeNodes.PATIENCE).until(() -> stuck.get() > before);
        }
    }

    @EnableScheduling
    @EnableTransactionManagement
    static class Billing {

        private final Effects effects;

        Billing(Effects effects) {
            this.effects = effects;
        }

        @LeaderOnly(job = "bill", fenced = true, rerunInterrupted = true)
        @Scheduled(cron = "0 0 0 29 2 *", zone = "UTC")
        @Transactional
        public void bill() {
            effects.add("job", "bill");
        }

        @RunOnce(value = "migration", waitFor = "1m", fenced = true)
        @Transactional
        public void migrate() {
            effects.add("once", "migration");
        }
    }
}
