package com.example.programs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.example.support.Application;
import com.example.support.Member;
import com.example.support.Program;
import io.omnipaxos.fixtures.FreePorts;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.NotLeaderException;
import io.omnipaxos.spring.LeaderOnly;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;

/** A follower restarts with an empty disk, while the leader serves calls that take longer than the drain timeout. */
class SlowReadmissionProgram {

    private static final List<Integer> PIDS = List.of(1, 2, 3);
    private static final Duration POLL = Duration.ofSeconds(4);
    private static final Duration BETWEEN_POLLS = Duration.ofMillis(500);

    private final List<Integer> ports = FreePorts.find(PIDS.size());
    private final Map<Integer, ConfigurableApplicationContext> nodes = new ConcurrentHashMap<>();
    private final List<CompletableFuture<Void>> calls = new ArrayList<>();
    private final List<String> responses = new CopyOnWriteArrayList<>();
    private final CountDownLatch news = new CountDownLatch(1);
    private int leader;
    private int follower;

    @BeforeEach
    void startAllNodes() {
        PIDS.stream().map(this::startEmpty).toList().forEach(CompletableFuture::join);
        await().until(() -> PIDS.stream().allMatch(this::isInSync));
        leader = await().until(() -> PIDS.stream().filter(this::leads).findAny(), Optional::isPresent)
                .orElseThrow();
        follower = leader % PIDS.size() + 1;
        nodes.remove(follower).close();
    }

    @AfterEach
    void stopAllNodes() {
        news.countDown();
        nodes.values().stream()
                .map(node -> Program.inBackground(node::close))
                .toList()
                .forEach(CompletableFuture::join);
    }

    @Test
    void longPollsThatAlwaysOverlapAreAnsweredAndTheNodeRegainsItsVote() {
        call(POLL);

        CompletableFuture<Void> ready = startEmpty(follower);
        await("the readmission").pollInterval(BETWEEN_POLLS).until(() -> {
            call(POLL);
            return ready.isDone() && isInSync(follower);
        });

        calls.forEach(CompletableFuture::join);
        assertThat(responses).contains("answered").doesNotContain("interrupted");
    }

    @Test
    void oneMuchLongerCallStopsNoOtherCall() {
        call(Duration.ofHours(1));

        CompletableFuture<Void> ready = startEmpty(follower);
        await("readiness without a vote").pollInterval(BETWEEN_POLLS).until(() -> {
            call(POLL);
            return ready.isDone();
        });
        await().until(() -> responses.size() >= calls.size() - 1);
        news.countDown();

        calls.forEach(CompletableFuture::join);
        assertThat(responses).containsOnly("answered");
        await("the readmission").until(() -> isInSync(follower));
    }

    private void call(Duration timeout) {
        Updates updates = nodes.get(leader).getBean(Updates.class);
        calls.add(Program.inBackground(() -> {
            try {
                updates.poll(news, timeout);
                responses.add("answered");
            } catch (NotLeaderException rejected) {
                responses.add("rejected");
            } catch (InterruptedException interrupted) {
                responses.add("interrupted");
            }
        }));
    }

    private CompletableFuture<Void> startEmpty(int pid) {
        List<String> arguments = new ArrayList<>(List.of(
                "--omnipaxos.cluster-id=readmission",
                "--omnipaxos.pid=" + pid,
                "--omnipaxos.transport.address=127.0.0.1",
                "--omnipaxos.transport.port=" + ports.get(pid - 1),
                "--omnipaxos.storage.type=file",
                "--omnipaxos.storage.directory=readmission/" + UUID.randomUUID(),
                "--omnipaxos.election-tick-timeout=60",
                "--omnipaxos.handover.drain-timeout=2s"));
        PIDS.forEach(peer -> arguments.add("--omnipaxos.peers." + peer + "=http://127.0.0.1:" + ports.get(peer - 1)));
        SpringApplicationBuilder application = new SpringApplicationBuilder(Shop.class)
                .web(WebApplicationType.NONE)
                .registerShutdownHook(false);
        return Program.inBackground(() -> nodes.put(pid, application.run(arguments.toArray(String[]::new))));
    }

    private boolean leads(int pid) {
        return nodes.get(pid).getBean(Leadership.class).isLeader();
    }

    private boolean isInSync(int pid) {
        return Member.in(nodes.get(pid)).isInSync();
    }

    @Application(modules = {})
    @Import(Updates.class)
    static class Shop {}

    static class Updates {

        @LeaderOnly
        public boolean poll(CountDownLatch news, Duration timeout) throws InterruptedException {
            return news.await(timeout.toMillis(), TimeUnit.MILLISECONDS);
        }
    }
}
