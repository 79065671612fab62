package io.omnipaxos.kubernetes;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.extended.leaderelection.LeaderCallbacks;
import io.fabric8.kubernetes.client.extended.leaderelection.LeaderElectionConfigBuilder;
import io.fabric8.kubernetes.client.extended.leaderelection.resourcelock.LeaseLock;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** The loop and the job of {@link ClusterApplication} under fabric8's election on a Lease, with the default times of Spring Cloud Kubernetes. */
@EnableAutoConfiguration
@EnableScheduling
public class LeaseApplication {

    private final KubernetesClient client = new KubernetesClientBuilder().build();

    private volatile boolean leads;
    private volatile boolean closed;
    private volatile CompletableFuture<?> election = new CompletableFuture<>();

    public static void main(String[] arguments) {
        SpringApplication.run(LeaseApplication.class, arguments);
    }

    @EventListener(ApplicationReadyEvent.class)
    public void ready() {
        Journal.add(Journal.Kind.READY, 0);
        campaign();
    }

    /** An election ends with the leadership. */
    private void campaign() {
        if (closed) {
            return;
        }
        election = client.leaderElector()
                .withConfig(new LeaderElectionConfigBuilder()
                        .withName("app")
                        .withLock(
                                new LeaseLock(System.getenv("KUBERNETES_NAMESPACE"), "app", System.getenv("HOSTNAME")))
                        .withLeaseDuration(Duration.ofSeconds(15))
                        .withRenewDeadline(Duration.ofSeconds(10))
                        .withRetryPeriod(Duration.ofSeconds(2))
                        .withReleaseOnCancel()
                        .withLeaderCallbacks(new LeaderCallbacks(() -> leads = true, () -> leads = false, holder -> {}))
                        .build())
                .build()
                .start();
        Future<?> unused = election.whenCompleteAsync((result, failure) -> campaign());
    }

    @EventListener(ContextClosedEvent.class)
    public void release() {
        closed = true;
        election.cancel(true);
    }

    @Scheduled(fixedDelay = 50)
    public void work() {
        if (leads) {
            Journal.add(Journal.Kind.STEP, 0);
        }
    }

    @Scheduled(cron = "* * * * * *")
    public void job() {
        if (leads) {
            Journal.add(Journal.Kind.JOB, Instant.now().getEpochSecond());
        }
    }
}
