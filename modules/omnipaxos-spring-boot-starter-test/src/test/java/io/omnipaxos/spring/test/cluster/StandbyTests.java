package io.omnipaxos.spring.test.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.Leaderships;
import io.omnipaxos.lock.FencedLock;
import io.omnipaxos.lock.FencedLocks;
import io.omnipaxos.spring.node.Standby;
import io.omnipaxos.spring.state.ReplicatedMaps;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Configuration;

class StandbyTests {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String NAME = "invoices";

    @AutoClose
    private final TestCluster cluster = TestCluster.of(3)
            .application(Application.class)
            .property("omnipaxos.step-aside.interval", "50ms")
            .property("omnipaxos.handover.drain-timeout", "5m")
            .property("spring.lifecycle.timeout-per-shutdown-phase", "10m")
            .start();

    @Test
    void onlyTheLastCandidateWorksAndAnotherNodeTakesOverWhenItFails() throws InterruptedException {
        long first = cluster.awaitLeader();
        long second = first % 3 + 1;
        long last = second % 3 + 1;

        begin(last, first);
        begin(first, second);

        awaitWorkOn(last);
        assertThat(standby(first).nodes()).extracting(Standby.Node::pid).containsExactlyInAnyOrder(first, second);
        assertThatThrownBy(standby(second).begin(last)::join).hasMessageContaining("is the last candidate");
        cluster.bean(first, ReplicatedMaps.class).get("prices").put("tea", "3");
        try (FencedLock lock =
                cluster.bean(first, FencedLocks.class).tryLock("tea", TIMEOUT).orElseThrow()) {
            assertThat(lock.isHeld()).isTrue();
        }

        cluster.kill(last);
        assertThat(cluster.awaitLeader(TIMEOUT)).isIn(first, second);
        await().atMost(TIMEOUT).until(() -> !standby(first).nodes().stream().allMatch(Standby.Node::workLeft));

        standby(first).resume(second).join();
        awaitWorkOn(second);
        cluster.restart(last);
        cluster.stop(first);
        cluster.restart(first);
        await().atMost(TIMEOUT).until(() -> standby(second).nodes().isEmpty());
    }

    @Test
    @Tag("long")
    void theWorkHasNotLeftWhileACallIsRunning() throws InterruptedException {
        long leader = cluster.awaitLeader();
        long other = leader % 3 + 1;
        CountDownLatch begun = new CountDownLatch(1);
        CompletableFuture<Void> mayEnd = new CompletableFuture<>();
        CompletableFuture<Void> call = CompletableFuture.runAsync(
                () -> cluster.bean(leader, Leadership.class).run(token -> {
                    begun.countDown();
                    mayEnd.join();
                }));
        begun.await();

        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> !standby(other).begin(leader).join());
        assertThat(standby(other).nodes()).singleElement().matches(node -> !node.workLeft());
        mayEnd.complete(null);
        call.join();

        begin(other, leader);
        assertThat(cluster.awaitLeader(TIMEOUT)).isNotEqualTo(leader);
    }

    @Test
    @Tag("long")
    @SuppressWarnings("try")
    void aLeaderThatIsResumedDuringItsDrainIsACandidateAfterwards() {
        long former = cluster.awaitLeader();
        Standby standby = standby(former);
        try (Admission work = cluster.bean(former, Leadership.class).admit()) {
            await().atMost(TIMEOUT)
                    .ignoreExceptions()
                    .until(() -> !standby.begin(former).join());
            standby.resume(former).join();
            // This request waits for several checks of another node, so the former leader has had its checks too.
            assertThat(standby.begin(former % 3 + 1)).succeedsWithin(TIMEOUT);
        }
        await().atMost(TIMEOUT).until(() -> cluster.leader().orElse(former) != former);

        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> cluster.bean(cluster.awaitLeader(), Leadership.class)
                        .transferTo(former)
                        .join());
    }

    @Test
    @Tag("long")
    void simultaneousRequestsLeaveACandidateAndAnUnknownNodeIsRefused() {
        cluster.awaitLeader();
        begin(1, 1);

        List<CompletableFuture<Boolean>> requests =
                List.of(standby(2).begin(2), standby(3).begin(3));

        await().atMost(TIMEOUT).until(() -> requests.stream().allMatch(CompletableFuture::isDone));
        assertThat(requests).anyMatch(CompletableFuture::isCompletedExceptionally);
        assertThatThrownBy(standby(1).begin(4)::join).hasCauseInstanceOf(IllegalArgumentException.class);
    }

    /** The others are candidates only once they have announced that they have started. */
    private void begin(long receiver, long pid) {
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> standby(receiver).begin(pid).join());
    }

    private void awaitWorkOn(long pid) {
        await().atMost(TIMEOUT).until(cluster::leader, OptionalLong.of(pid)::equals);
        await().atMost(TIMEOUT).until(() -> cluster.leader(NAME), OptionalLong.of(pid)::equals);
    }

    private Standby standby(long pid) {
        return cluster.bean(pid, Standby.class);
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {

        Application(Leaderships leaderships) {
            leaderships.get(NAME);
        }
    }
}
