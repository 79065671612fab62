package io.omnipaxos.spring.cluster;

import io.omnipaxos.internal.spring.node.RestartableNode;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.autoconfigure.OmniPaxosAutoConfiguration;
import io.omnipaxos.spring.node.Standby;
import io.omnipaxos.spring.scheduling.JobKey;
import io.omnipaxos.spring.scheduling.KeyedJobOptions;
import io.omnipaxos.spring.scheduling.KeyedJobs;
import io.omnipaxos.spring.scheduling.ScheduledJobs;
import io.omnipaxos.spring.scheduling.ScheduledRun;
import io.omnipaxos.spring.scheduling.UnfinishedTimes;
import io.omnipaxos.spring.state.ReplicatedMap;
import io.omnipaxos.spring.state.ReplicatedMaps;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/**
 * A node of an application with a job and a keyed job, which are due every second. The recordings of the releases contain its names,
 * so they must not change.
 */
final class OperationsApplication implements AutoCloseable {

    static final List<String> JOBS = List.of("bill", "export");

    /** The job and the keys that have times. */
    static final List<String> NAMES = List.of("bill", "export/north", "export/south");

    private static final String EVERY_SECOND = "* * * * * *";

    private final ConfigurableApplicationContext context;

    /**
     * Starts the node.
     *
     * @param database null in embedded mode
     * @param work gets the name and the scheduled time of each run
     */
    OperationsApplication(@Nullable DataSource database, BiConsumer<String, Instant> work, String... properties) {
        context = new SpringApplicationBuilder(OmniPaxosAutoConfiguration.class)
                .web(WebApplicationType.NONE)
                .bannerMode(Banner.Mode.OFF)
                .properties("omnipaxos.cluster-id=recorded")
                .properties(properties)
                .initializers((GenericApplicationContext beans) -> {
                    if (database != null) {
                        beans.registerBean(DataSource.class, () -> database);
                    }
                    beans.registerBean("billing", Billing.class, () -> new Billing(work));
                })
                .run();
        context.getBean(KeyedJobs.class)
                .declare(
                        "export",
                        KeyedJobOptions.defaults(),
                        () -> List.of(
                                JobKey.cron("north", EVERY_SECOND, "UTC"), JobKey.cron("south", EVERY_SECOND, "UTC")),
                        run -> work.accept("export/" + run.key(), run.scheduledTime()));
    }

    /** Describes the unfinished times as far as this node has applied the log. */
    List<String> unfinished() {
        List<String> lines = new ArrayList<>();
        for (String name : NAMES) {
            UnfinishedTimes unfinished = jobs().unfinished(name);
            lines.add(name + ": " + unfinished.count() + " unfinished, " + unfinished.dropped() + " dropped");
            unfinished.times().forEach(time -> lines.add(name + " at " + time.scheduledTime() + ": " + time.reason()));
        }
        return lines;
    }

    List<Instant> unfinishedTimes(String name) {
        return jobs().unfinished(name).times().stream()
                .map(UnfinishedTimes.Time::scheduledTime)
                .toList();
    }

    ReplicatedMap<String> standbyRecords() {
        return context.getBean(ReplicatedMaps.class).get("omnipaxos.standby");
    }

    Standby standby() {
        return context.getBean(Standby.class);
    }

    ScheduledJobs jobs() {
        return context.getBean(ScheduledJobs.class);
    }

    RestartableNode node() {
        return context.getBean(RestartableNode.class);
    }

    @Override
    public void close() {
        context.close();
    }

    @EnableScheduling
    static class Billing {

        private final BiConsumer<String, Instant> work;

        Billing(BiConsumer<String, Instant> work) {
            this.work = work;
        }

        @LeaderOnly(job = "bill")
        @Scheduled(cron = EVERY_SECOND, zone = "UTC")
        public void bill() {
            work.accept("bill", ScheduledRun.current().orElseThrow().scheduledTime());
        }
    }
}
