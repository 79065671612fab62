package io.omnipaxos.internal.database;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.apply.Services;
import io.omnipaxos.log.Command;
import io.omnipaxos.log.ProposalId;
import io.omnipaxos.service.job.JobService;
import org.junit.jupiter.api.Test;

class RecentCommandsTest {

    private static Command command(long fencingToken) {
        return new Command(new ProposalId(1, 1, 1), 1, fencingToken, new byte[1]);
    }

    @Test
    void onlyCommandsThatASubscriberCanReceiveAreKept() {
        RecentCommands recent = new RecentCommands();
        Command plain = command(0);
        Command addressed = command(Command.address(Services.APPLICATION, 0));

        recent.add(1, plain);
        recent.add(2, command(Command.address(JobService.ID, 0)));
        recent.add(3, addressed);

        assertThat(recent.read(1, 3, Long.MAX_VALUE)).containsExactly(plain, RecentCommands.SKIPPED, addressed);
    }
}
