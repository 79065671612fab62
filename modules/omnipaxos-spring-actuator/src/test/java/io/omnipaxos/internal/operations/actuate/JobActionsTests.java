package io.omnipaxos.internal.operations.actuate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.omnipaxos.internal.spring.node.AdvertisedUrls;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.node.AppendException;
import io.omnipaxos.spring.actuate.ActionDescription;
import io.omnipaxos.spring.node.ClusterReconfiguration;
import io.omnipaxos.spring.scheduling.JobStatus;
import io.omnipaxos.spring.scheduling.ScheduledJobs;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;

/** The responses to job actions that the cluster cannot accept. */
class JobActionsTests {

    private static final String JOB = "billing.close";

    private final Leadership leadership = mock();
    private final ScheduledJobs jobs = mock();

    @BeforeEach
    void declareJob() {
        JobStatus status = mock();
        when(status.name()).thenReturn(JOB);
        when(jobs.find(JOB)).thenReturn(Optional.of(status));
    }

    @Test
    void anOutageIsReportedAsUnavailable() {
        when(jobs.pause(JOB))
                .thenReturn(CompletableFuture.failedFuture(
                        new AppendException(AppendException.Outcome.NO_LEADER, "Nothing was sent")));

        WebEndpointResponse<ActionDescription> response = pause();

        assertThat(response.getStatus()).isEqualTo(503);
        assertThat(response.getBody().message()).isEqualTo("Nothing was sent");
    }

    private WebEndpointResponse<ActionDescription> pause() {
        return new NodeActions(
                        Optional::empty,
                        leadership,
                        mock(ClusterReconfiguration.class),
                        CompletableFuture::new,
                        mock(AdvertisedUrls.class),
                        Duration.ofSeconds(10))
                .actOnJob("pause-job", JOB, null, null, null, jobs, null);
    }
}
