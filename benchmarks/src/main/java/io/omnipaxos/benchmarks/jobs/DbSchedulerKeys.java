package io.omnipaxos.benchmarks.jobs;

import com.github.kagkarlsson.scheduler.Scheduler;
import com.github.kagkarlsson.scheduler.SchedulerBuilder;
import com.github.kagkarlsson.scheduler.task.SchedulableInstance;
import com.github.kagkarlsson.scheduler.task.helper.PlainScheduleAndData;
import com.github.kagkarlsson.scheduler.task.helper.RecurringTaskWithPersistentSchedule;
import com.github.kagkarlsson.scheduler.task.helper.Tasks;
import com.github.kagkarlsson.scheduler.task.schedule.CronSchedule;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import javax.sql.DataSource;
import org.springframework.jdbc.core.JdbcTemplate;

/** The same keys in db-scheduler, as instances of a recurring task with a persistent schedule, which it recommends for tenants. */
final class DbSchedulerKeys implements KeyNode.Keys {

    /** The table and the indexes that db-scheduler documents for PostgreSQL. */
    static final String SCHEMA = """
            drop table if exists scheduled_tasks;
            create table scheduled_tasks (
                task_name text not null, task_instance text not null, task_data bytea, execution_time timestamptz not null,
                picked boolean not null, picked_by text, last_success timestamptz, last_failure timestamptz,
                consecutive_failures int, last_heartbeat timestamptz, version bigint not null, priority smallint,
                primary key (task_name, task_instance));
            create index on scheduled_tasks (execution_time);
            create index on scheduled_tasks (last_heartbeat)""";

    private final JdbcTemplate jdbc;
    private final RecurringTaskWithPersistentSchedule<PlainScheduleAndData> task;
    private final Scheduler scheduler;
    private KeyPlan plan = KeyPlan.idle(0);

    private DbSchedulerKeys(
            DataSource dataSource,
            int threads,
            BiConsumer<String, Instant> work,
            UnaryOperator<SchedulerBuilder> settings) {
        this.jdbc = new JdbcTemplate(dataSource);
        this.task = Tasks.recurringWithPersistentSchedule("export", PlainScheduleAndData.class)
                .execute((instance, context) -> work.accept(instance.getId(), context.getExecution().executionTime));
        this.scheduler = settings.apply(Scheduler.create(dataSource, task).threads(threads))
                .build();
        scheduler.start();
    }

    static DbSchedulerKeys withDefaults(DataSource dataSource, int threads, BiConsumer<String, Instant> work) {
        return new DbSchedulerKeys(dataSource, threads, work, builder -> builder);
    }

    /** Uses the batch sizes with which its own benchmark reaches the highest throughput with few threads. */
    static DbSchedulerKeys tuned(
            DataSource dataSource, int threads, long pollingMillis, BiConsumer<String, Instant> work) {
        return new DbSchedulerKeys(
                dataSource,
                threads,
                work,
                builder -> builder.pollUsingLockAndFetch(4.0, 20.0).pollingInterval(Duration.ofMillis(pollingMillis)));
    }

    @Override
    public void prepare(KeyPlan next) {
        plan = next;
    }

    @Override
    public void publish() {
        jdbc.execute("truncate scheduled_tasks");
        List<SchedulableInstance<?>> instances = new ArrayList<>();
        for (int key = 0; key < plan.keys(); key++) {
            instances.add(task.schedulableInstance(
                    KeyPlan.name(key), new PlainScheduleAndData(new CronSchedule(plan.cron(key), ZoneOffset.UTC))));
        }
        scheduler.scheduleBatch(instances);
        jdbc.execute("vacuum analyze scheduled_tasks");
    }

    @Override
    public long state() {
        return 0;
    }
}
