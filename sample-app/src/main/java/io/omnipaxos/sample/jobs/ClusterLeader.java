package io.omnipaxos.sample.jobs;

import io.omnipaxos.leadership.Tenure;
import io.omnipaxos.spring.OnLeaderElected;
import io.omnipaxos.spring.OnLeaderRevoked;
import io.omnipaxos.spring.WhileLeader;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.stereotype.Component;

/** The callbacks and the task of the cluster leader. The demo's page shows these methods. */
@Component
@ConditionalOnBooleanProperty("sample.named-jobs")
class ClusterLeader {

    private final Runs runs;

    ClusterLeader(Runs runs) {
        this.runs = runs;
    }

    @OnLeaderElected
    void elected(Tenure tenure) {
        runs.note("elected", tenure);
    }

    @OnLeaderRevoked(usedByWork = true)
    void revoked(Tenure tenure) {
        runs.note("revoked", tenure);
    }

    /** Stands for a loop such as an outbox relay. The end of the leadership interrupts it. */
    @WhileLeader
    void relay() throws InterruptedException {
        while (true) {
            runs.record("relay");
            Thread.sleep(1000);
        }
    }
}
