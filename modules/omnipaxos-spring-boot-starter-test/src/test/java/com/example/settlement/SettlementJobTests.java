package com.example.settlement;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.spring.test.AutoConfigureTestLeadership;
import io.omnipaxos.spring.test.TestJobs;
import io.omnipaxos.spring.test.TestLeadership;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

@SpringBootTest
@AutoConfigureTestLeadership
class SettlementJobTests {

    @Autowired
    private TestLeadership leadership;

    @Autowired
    private TestJobs jobs;

    @Test
    void settlesOnce(@Autowired Settlement settlement) {
        leadership.elect();

        jobs.run("settlement.settle", Instant.parse("2030-01-01T02:00:00Z")).assertSucceeded();

        assertThat(settlement.last()).isEqualTo(1);
    }
}
