package io.omnipaxos.sample.settlement;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.sample.node.NodeApplication;
import io.omnipaxos.service.job.RunRecord.Outcome;
import io.omnipaxos.spring.test.AutoConfigureTestLeadership;
import io.omnipaxos.spring.test.TestJobs;
import io.omnipaxos.spring.test.TestLeadership;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

@SpringBootTest(classes = NodeApplication.class)
@AutoConfigureTestLeadership
class SettlementScheduleTests {

    private static final Instant DUE = Instant.parse("2030-01-01T02:00:00Z");

    @Autowired
    private TestLeadership leadership;

    @Autowired
    private TestJobs jobs;

    @Autowired
    private SettlementBook book;

    @Test
    void onlyTheLeaderSettles() {
        assertThat(jobs.run("settlementJob.settle", DUE).outcome()).isEqualTo(Outcome.SKIPPED);

        long token = leadership.elect().fencingToken();
        jobs.run("settlementJob.settle", DUE).assertSucceeded();

        assertThat(book.last()).isEqualTo(1);
        assertThat(book.between(1, 1)).extracting(Settlement::token).containsExactly(token);
    }
}
