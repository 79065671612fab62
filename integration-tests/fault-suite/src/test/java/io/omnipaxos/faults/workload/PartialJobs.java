package io.omnipaxos.faults.workload;

import io.omnipaxos.spring.LeaderOnly;
import java.util.List;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.scheduling.annotation.Scheduled;

/** Jobs that only the web node or only the workers have. Whichever node leads the cluster lacks one of them. */
@Configuration(proxyBeanMethods = false)
public class PartialJobs {

    /** Is {@code web} or {@code worker}. */
    public static final String ROLE = "node.role";

    /** Is set on the workers. The web node has the method, but its schedule is switched off. */
    public static final String WORKER_CRON = "node.worker-cron";

    public static final String OF_NAME = "worker-named-job";

    private static final String WEB = "web-leader-job";
    private static final String WORKER = "worker-leader-job";

    static final List<String> OF_LEADER = List.of(WEB, WORKER);

    @Bean
    @ConditionalOnProperty(name = ROLE, havingValue = "web")
    Web webJob(JobObserver observer) {
        return new Web(observer);
    }

    @Bean
    @ConditionalOnProperty(name = ROLE, havingValue = "worker")
    Worker workerJob(JobObserver observer) {
        return new Worker(observer);
    }

    @Bean
    Named namedWorkerJob(JobObserver observer) {
        return new Named(observer);
    }

    static class Web {

        private final JobObserver observer;

        Web(JobObserver observer) {
            this.observer = observer;
        }

        @LeaderOnly(job = WEB)
        @Scheduled(cron = CronJobs.EVERY_SECOND)
        public void run() {
            observer.recordStart();
        }
    }

    static class Worker {

        private final JobObserver observer;

        Worker(JobObserver observer) {
            this.observer = observer;
        }

        @LeaderOnly(job = WORKER)
        @Scheduled(cron = CronJobs.EVERY_SECOND)
        public void run() {
            observer.recordStart();
        }
    }

    static class Named {

        private final JobObserver observer;

        Named(JobObserver observer) {
            this.observer = observer;
        }

        @LeaderOnly(job = OF_NAME, name = "workers")
        @Scheduled(cron = "${" + WORKER_CRON + ":-}")
        public void run() {
            observer.recordStart();
        }
    }
}
