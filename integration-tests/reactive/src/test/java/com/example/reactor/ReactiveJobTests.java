package com.example.reactor;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.service.job.RunRecord.Outcome;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.scheduling.ScheduledRun;
import io.omnipaxos.spring.test.AutoConfigureTestLeadership;
import io.omnipaxos.spring.test.JobResult;
import io.omnipaxos.spring.test.TestJobs;
import io.omnipaxos.spring.test.TestLeadership;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.scheduling.annotation.Scheduled;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

@SpringBootTest(classes = ReactiveJobTests.Export.class, webEnvironment = SpringBootTest.WebEnvironment.NONE)
@AutoConfigureTestLeadership
@Timeout(60)
class ReactiveJobTests {

    @Test
    void testKitWaitsForTheMonoAndReturnsItsFailure(@Autowired TestLeadership leadership, @Autowired TestJobs jobs) {
        leadership.elect();

        JobResult result = jobs.run("export", Instant.EPOCH);

        assertThat(result.outcome()).isEqualTo(Outcome.FAILED);
        assertThat(result.failure()).hasMessage("no data for " + Instant.EPOCH);
    }

    static class Export {

        @LeaderOnly(job = "export")
        @Scheduled(cron = "@daily")
        Mono<Void> export() {
            return Mono.just("no data for ")
                    .publishOn(Schedulers.boundedElastic())
                    .flatMap(text -> Mono.error(new IllegalStateException(
                            text + ScheduledRun.current().orElseThrow().scheduledTime())));
        }
    }
}
