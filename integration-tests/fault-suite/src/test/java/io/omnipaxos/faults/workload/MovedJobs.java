package io.omnipaxos.faults.workload;

import static org.awaitility.Awaitility.await;

import io.omnipaxos.faults.history.Event.Kind;
import io.omnipaxos.faults.history.Recorder;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.scheduling.ScheduledRun;
import java.time.Duration;
import java.util.List;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.scheduling.annotation.Scheduled;

/** Two jobs in two versions of the application. Each change of the version adds a name to one, and removes that of the other. */
@Configuration(proxyBeanMethods = false)
public class MovedJobs {

    /** Is {@code 0} or {@code 1}. */
    public static final String VERSION = "node.version";

    private static final String FIRST = "moved-job-a";
    private static final String SECOND = "moved-job-b";

    static final List<String> JOBS = List.of(FIRST, SECOND);

    /** Longer than the period, so that a leadership that does not wait for a run overlaps with it. */
    private static final Duration RUN = Duration.ofMillis(1_400);

    private final Runnable work;

    MovedJobs(JobObserver observer, Leadership leadership, Recorder recorder) {
        work = () -> {
            observer.recordStart();
            String job = ScheduledRun.current().orElseThrow().job();
            long token = leadership.fencingToken();
            long end = System.nanoTime() + RUN.toNanos();
            await().dontCatchUncaughtExceptions()
                    .pollInSameThread()
                    .pollDelay(Duration.ZERO)
                    .pollInterval(RUN.dividedBy(4))
                    .forever()
                    .until(() -> {
                        long start = System.nanoTime();
                        if (leadership.holdsLease(token)) {
                            recorder.record(Kind.HOLD, job, token, start);
                        }
                        return start - end >= 0;
                    });
        };
    }

    @Bean
    @ConditionalOnProperty(name = VERSION, havingValue = "0")
    Original originalJobs() {
        return new Original(work);
    }

    @Bean
    @ConditionalOnProperty(name = VERSION, havingValue = "1")
    Updated updatedJobs() {
        return new Updated(work);
    }

    static class Original {

        private final Runnable work;

        Original(Runnable work) {
            this.work = work;
        }

        @LeaderOnly(job = FIRST)
        @Scheduled(cron = CronJobs.EVERY_SECOND)
        public void first() {
            work.run();
        }

        @LeaderOnly(job = SECOND, name = "moved-b")
        @Scheduled(cron = CronJobs.EVERY_SECOND)
        public void second() {
            work.run();
        }
    }

    static class Updated {

        private final Runnable work;

        Updated(Runnable work) {
            this.work = work;
        }

        @LeaderOnly(job = FIRST, name = "moved-a")
        @Scheduled(cron = CronJobs.EVERY_SECOND)
        public void first() {
            work.run();
        }

        @LeaderOnly(job = SECOND)
        @Scheduled(cron = CronJobs.EVERY_SECOND)
        public void second() {
            work.run();
        }
    }
}
