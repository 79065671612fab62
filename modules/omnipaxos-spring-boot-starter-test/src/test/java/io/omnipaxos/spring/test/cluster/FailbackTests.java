package io.omnipaxos.spring.test.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.Leadership;
import java.time.Duration;
import java.util.OptionalLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Configuration;

@Tag("long")
@ExtendWith(OutputCaptureExtension.class)
class FailbackTests {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @Test
    void leadershipReturnsAfterRunningWorkButNotAfterATransfer(CapturedOutput output) {
        try (TestCluster cluster = TestCluster.of(3)
                .application(Application.class)
                .property("omnipaxos.lease.duration", "3s")
                .property("omnipaxos.election-tick-timeout", 30)
                .property("omnipaxos.tick-interval", "100ms")
                .property("omnipaxos.handover.failback-delay", "1s")
                .property(1, "omnipaxos.leader-priority", 10)
                .start()) {
            awaitPreferred(cluster);
            cluster.stop(1);
            Leadership interim = cluster.bean(cluster.awaitLeader(TIMEOUT), Leadership.class);
            try (Admission run = interim.admit()) {
                restartAndAwait(cluster, output, "node 1 is stable and has the higher priority 10");
                long token = interim.call(current -> current);
                assertThat(token).isEqualTo(run.fencingToken());
            }
            awaitPreferred(cluster);

            await().atMost(TIMEOUT)
                    .until(() -> cluster.bean(1, Leadership.class).transferTo(2).join());
            cluster.kill(1);
            restartAndAwait(cluster, output, "node 2 keeps the leadership");

            cluster.stop(2);
            awaitPreferred(cluster);
        }
    }

    private static void restartAndAwait(TestCluster cluster, CapturedOutput output, String message) {
        int before = output.length();
        cluster.restart(1);
        await().atMost(TIMEOUT).until(() -> output.getAll().indexOf(message, before) >= 0);
    }

    private static void awaitPreferred(TestCluster cluster) {
        await().atMost(TIMEOUT).until(cluster::leader, OptionalLong.of(1)::equals);
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {}
}
