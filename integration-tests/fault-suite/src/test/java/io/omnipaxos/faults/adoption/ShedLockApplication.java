package io.omnipaxos.faults.adoption;

import com.zaxxer.hikari.HikariDataSource;
import io.omnipaxos.faults.application.ShedLockSetup;
import io.omnipaxos.faults.history.Event.Kind;
import io.omnipaxos.faults.history.Recorder;
import io.omnipaxos.faults.node.Condition;
import io.omnipaxos.faults.node.NodeApplication;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import net.javacrumbs.shedlock.core.LockAssert;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.provider.jdbctemplate.JdbcTemplateLockProvider;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.task.ThreadPoolTaskSchedulerBuilder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

/** The application of a node process, which starts with and without the library. */
@Configuration(proxyBeanMethods = false)
@EnableAutoConfiguration
@EnableScheduling
@EnableSchedulerLock(defaultLockAtMostFor = ShedLockSetup.LOCK_AT_MOST)
public class ShedLockApplication {

    private static final String CRON = "*/4 * * * * *";
    private static final Duration SLOW_LOCKING = Duration.ofMillis(1_000);
    private static final ThreadLocal<LockedJob> CALLED_AS = ThreadLocal.withInitial(() -> LockedJob.CALLED);

    public static void main(String[] arguments) {
        Environment settings =
                SpringApplication.run(ShedLockApplication.class, arguments).getEnvironment();
        new Recorder(Path.of(settings.getProperty("node.history")), settings.getProperty("node.source"))
                .record(Kind.STATE, NodeApplication.READY, 0);
    }

    @Bean
    LockProvider lockProvider(JdbcTemplate jdbc, @Value("${node.source}") String source) {
        return new JdbcTemplateLockProvider(JdbcTemplateLockProvider.Configuration.builder()
                .withJdbcTemplate(jdbc)
                .usingDbTime()
                .build()) {
            @Override
            public Optional<SimpleLock> lock(LockConfiguration configuration) {
                String name = configuration.getName();
                if (Impairments.has(Condition.SLOW_LOCKING) && !name.equals(LockedJob.FIXED_DELAY.lock)) {
                    LockSupport.parkNanos(SLOW_LOCKING.toNanos());
                }
                Optional<SimpleLock> lock = super.lock(configuration);
                if (lock.isEmpty()) {
                    new Refusal(name, source, System.currentTimeMillis()).write(jdbc);
                }
                return lock;
            }
        };
    }

    @Bean
    ThreadPoolTaskScheduler taskScheduler(ThreadPoolTaskSchedulerBuilder builder) {
        return builder.poolSize(LockedJob.values().length).build();
    }

    /** Has one thread, as Spring Boot's scheduler has by default. */
    @Bean
    ThreadPoolTaskScheduler serialScheduler(ThreadPoolTaskSchedulerBuilder builder) {
        return builder.poolSize(1).threadNamePrefix("serial-").build();
    }

    @Bean
    ThreadPoolTaskScheduler impairmentScheduler(ThreadPoolTaskSchedulerBuilder builder) {
        return builder.poolSize(1).threadNamePrefix("impairment-").build();
    }

    @Bean
    Impairments impairments(
            HikariDataSource pool,
            @Qualifier("taskScheduler") ThreadPoolTaskScheduler common,
            @Qualifier("serialScheduler") ThreadPoolTaskScheduler serial) {
        return new Impairments(pool, List.of(common, serial));
    }

    @Bean
    Jobs jobs(JdbcTemplate jdbc, @Value("${node.source}") String source) {
        return new Jobs(jdbc, source);
    }

    @Bean
    Caller caller(Jobs jobs) {
        return new Caller(jobs);
    }

    /** The methods of each {@link LockedJob}. */
    public static class Jobs {

        private final JdbcTemplate jdbc;
        private final String source;

        Jobs(JdbcTemplate jdbc, String source) {
            this.jdbc = jdbc;
            this.source = source;
        }

        @Scheduled(cron = CRON)
        @SchedulerLock(name = "short")
        public void brief() throws InterruptedException {
            perform(LockedJob.SHORT);
        }

        @Scheduled(cron = CRON)
        @SchedulerLock(name = "at-least", lockAtLeastFor = "2s")
        public void atLeast() throws InterruptedException {
            perform(LockedJob.AT_LEAST);
        }

        @Scheduled(fixedDelay = 4_000)
        @SchedulerLock(name = "fixed-delay")
        public void fixedDelay() throws InterruptedException {
            perform(LockedJob.FIXED_DELAY);
        }

        @Scheduled(cron = "*/12 * * * * *")
        @SchedulerLock(name = "long")
        public void lengthy() throws InterruptedException {
            perform(LockedJob.LONG);
        }

        @Scheduled(cron = CRON, scheduler = "serialScheduler")
        @SchedulerLock(name = "shared")
        public void sharedA() throws InterruptedException {
            perform(LockedJob.SHARED_A);
        }

        @Scheduled(cron = CRON, scheduler = "serialScheduler")
        @SchedulerLock(name = "shared")
        public void sharedB() throws InterruptedException {
            perform(LockedJob.SHARED_B);
        }

        @Scheduled(cron = CRON)
        @SchedulerLock(name = "called")
        public void called() throws InterruptedException {
            perform(CALLED_AS.get());
        }

        private void perform(LockedJob job) throws InterruptedException {
            LockAssert.assertLocked();
            Execution.perform(job, source, jdbc);
        }
    }

    /** Has no lock, so it runs on all replicas. */
    record Caller(Jobs jobs) {

        @Scheduled(cron = "2/4 * * * * *")
        void call() throws InterruptedException {
            CALLED_AS.set(LockedJob.DIRECT_CALL);
            try {
                jobs.called();
            } finally {
                CALLED_AS.remove();
            }
        }
    }
}
