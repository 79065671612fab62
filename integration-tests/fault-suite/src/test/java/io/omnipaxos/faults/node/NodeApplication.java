package io.omnipaxos.faults.node;

import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import io.omnipaxos.faults.application.Bookkeeping;
import io.omnipaxos.faults.application.Comparison;
import io.omnipaxos.faults.application.Guides;
import io.omnipaxos.faults.application.Job;
import io.omnipaxos.faults.application.Variants;
import io.omnipaxos.faults.history.Event.Kind;
import io.omnipaxos.faults.history.Recorder;
import io.omnipaxos.faults.workload.AppliedCommands;
import io.omnipaxos.faults.workload.JobObserver;
import io.omnipaxos.faults.workload.KeyRemains;
import io.omnipaxos.faults.workload.OnceWork;
import io.omnipaxos.faults.workload.ShutdownLockHolder;
import io.omnipaxos.faults.workload.Transactions;
import io.omnipaxos.faults.workload.Workload;
import io.omnipaxos.faults.workload.Workload.Group;
import io.omnipaxos.internal.coordination.Coordinator;
import io.omnipaxos.internal.spring.node.RestartableNode;
import io.omnipaxos.lock.FencedLocks;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.scheduling.annotation.EnableScheduling;

/** The application of a node process. Its working directory holds its properties and its {@link Condition} files. */
@Configuration(proxyBeanMethods = false)
@EnableAutoConfiguration
@EnableScheduling
public class NodeApplication {

    /** The state of a node that has caught up and, in embedded mode, votes. */
    public static final String READY = "READY";

    /** Whether a node with appends compacts its log. */
    public static final String SNAPSHOTS = "node.snapshots";

    /** The schema that has the same tables as the cluster, but empty. */
    public static final String TENANT = "tenant";

    private static final Path DIRECTORY = Path.of("");

    /** Long enough for a session to expire, and for another node to enter the lock. */
    private static final Duration SHUTDOWN_STAY = Duration.ofMillis(6_500);

    public static void main(String[] arguments) {
        SpringApplication application = new SpringApplication(NodeApplication.class);
        application.addInitializers((GenericApplicationContext context) -> {
            List<Group> groups = List.of(context.getEnvironment().getRequiredProperty(Group.PROPERTY, Group[].class));
            if (groups.stream().anyMatch(Group::hasTransactions)) {
                context.registerBean(Transactions.class);
            }
            if (groups.contains(Group.JOBS)) {
                context.registerBean(JobObserver.class);
            }
            if (groups.contains(Group.KEYS)) {
                context.registerBean(KeyRemains.class);
                context.registerBean(OnceWork.class);
                context.registerBean(OnceWork.Startup.class);
            }
            if (groups.contains(Group.APPENDS)) {
                context.registerBean(AppliedCommands.class);
                context.registerBean(StatusSampler.class);
                context.registerBean(MemberOperator.class);
                if (context.getEnvironment().getRequiredProperty(SNAPSHOTS, Boolean.class)) {
                    context.registerBean(DiskSampler.class);
                }
            }
            Job.Selection work = context.getEnvironment()
                    .getProperty(Job.Selection.PROPERTY, Job.Selection.class, Job.Selection.NONE);
            if (work != Job.Selection.NONE) {
                context.registerBean(Bookkeeping.class);
                Class<?> jobs = work == Job.Selection.COMPARISON ? Comparison.class : Guides.class;
                context.registerBean(jobs);
            }
            if (work == Job.Selection.ALL) {
                context.registerBean(Variants.class);
            }
            for (Workload workload : Workload.values()) {
                if (groups.contains(workload.group())) {
                    context.registerBean(workload.name(), workload.bean());
                }
            }
        });
        ApplicationContext context = application.run(arguments);
        repeat(context.getBeansOfType(Workload.Step.class).values());
        RestartableNode node = context.getBean(RestartableNode.class);
        await().dontCatchUncaughtExceptions().forever().until(node::isInSync);
        context.getBean(Recorder.class).record(Kind.STATE, READY, 0);
    }

    /** Uses threads that Spring does not manage, so that the workloads continue during a graceful shutdown. */
    private static void repeat(Collection<Workload.Step> steps) {
        ScheduledExecutorService threads = Executors.newScheduledThreadPool(steps.size());
        steps.forEach(step -> threads.scheduleWithFixedDelay(
                () -> run(step), 0, Workload.Step.INTERVAL_MILLIS, TimeUnit.MILLISECONDS));
    }

    private static void run(Workload.Step step) {
        try {
            step.run();
        } catch (Exception failure) {
            LoggerFactory.getLogger(step.getClass())
                    .info(
                            "Step failed: {}",
                            NestedExceptionUtils.getMostSpecificCause(failure).toString());
        }
    }

    @Bean
    Recorder recorder(@Value("${node.history}") String directory, @Value("${node.source}") String source) {
        return new Recorder(Path.of(directory), source);
    }

    /** The holder would delay the deployments of the application's work. */
    @Bean
    @ConditionalOnProperty(name = Job.Selection.PROPERTY, havingValue = "NONE", matchIfMissing = true)
    ShutdownLockHolder shutdownLockHolder(FencedLocks locks, Recorder recorder) {
        return new ShutdownLockHolder(locks, recorder, SHUTDOWN_STAY);
    }

    @Bean
    LockOperator lockOperator(Coordinator coordinator, Recorder recorder) {
        return new LockOperator(coordinator, DIRECTORY, recorder);
    }

    @Bean
    static FaultyDisk faultyDisk() {
        return new FaultyDisk(DIRECTORY);
    }

    @Bean
    PoolFaults poolFaults(HikariDataSource pool, Recorder recorder) {
        return new PoolFaults(pool, DIRECTORY, recorder);
    }
}
