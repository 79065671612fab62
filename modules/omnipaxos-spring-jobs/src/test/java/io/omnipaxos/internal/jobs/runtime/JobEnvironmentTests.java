package io.omnipaxos.internal.jobs.runtime;

import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyInt;
import static org.mockito.BDDMockito.given;
import static org.mockito.BDDMockito.then;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.times;

import io.omnipaxos.internal.node.runtime.ServiceLog;
import io.omnipaxos.internal.protocol.directory.NodeDirectory;
import io.omnipaxos.internal.service.job.JobCommand;
import io.omnipaxos.internal.service.job.JobService;
import io.omnipaxos.internal.spring.guard.leaderonly.LeaderOnlyCalls;
import io.omnipaxos.service.job.RunRecord.Claim;
import io.omnipaxos.service.job.RunRecord.Trigger;
import io.omnipaxos.service.job.Turn;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class JobEnvironmentTests {

    private static final JobCommand CLAIM =
            new JobCommand.Start(new Turn(1, 1), new Claim("cron", Trigger.SCHEDULE, 1000, 1000, 1, 1), 0, 1000);

    private final ServiceLog log = mock();
    private final JobThread thread = mock();
    private final JobService records = new JobService();
    private final JobEnvironment environment = new JobEnvironment(
            log,
            records,
            new LeaderOnlyCalls(),
            thread,
            Duration.ofMillis(50),
            Duration.ofMinutes(1),
            NodeDirectory.NONE,
            pid -> false,
            new JobEvents(records),
            new AppendWindow(() -> 0));

    @Test
    void theClaimOfAKeyDoesNotWaitForTheThreadOfTheJobs() {
        given(log.append(anyInt(), any())).willReturn(new CompletableFuture<>());

        var _ = environment.append("export/acme", CLAIM);

        then(log).should().append(anyInt(), any());
        then(thread).shouldHaveNoInteractions();
    }

    @Test
    void otherCommandsLeaveTheCallingThread() {
        var _ = environment.append("export", CLAIM);
        var _ = environment.append("export/acme", new JobCommand.RequestRerun(1000));

        then(log).shouldHaveNoInteractions();
        then(thread).should(times(2)).execute(any());
    }
}
