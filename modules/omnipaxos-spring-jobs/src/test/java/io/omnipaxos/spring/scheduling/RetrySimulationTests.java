package io.omnipaxos.spring.scheduling;

import static io.omnipaxos.spring.scheduling.SimulatedCluster.JOB;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.internal.jobs.runtime.JobOptions;
import io.omnipaxos.internal.jobs.runtime.RunCall;
import io.omnipaxos.internal.service.job.Retries;
import io.omnipaxos.internal.spring.guard.leaderonly.CallObserver;
import io.omnipaxos.spring.Share;
import io.omnipaxos.spring.scheduling.SimulatedNode.Fault;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A job with retries under random failures, crashes, lost and late writes, and requests for chosen times. Its method stands for a
 * transaction, whose commit is stored for as long as the fencing table would keep it.
 */
@Tag("component")
class RetrySimulationTests {

    private static final Instant START = Instant.parse("2027-01-01T00:00:00Z");

    private final SimulatedCluster cluster = new SimulatedCluster("2027-01-01T00:00:10Z", Duration.ofSeconds(1));
    private final Map<Instant, Integer> commits = new HashMap<>();
    private final List<Long> stored = new ArrayList<>();
    private final List<Request> requests = new ArrayList<>();
    private Random random;
    private boolean healed;
    private SimulatedNode leader;

    private record Request(Instant time, boolean again, CompletableFuture<Void> result) {}

    static LongStream seeds() {
        return Share.seeds(100);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("share")
    @Tag("seeded")
    void eachTimeCommitsOnceAndOnceMoreForEachConfirmation(long seed) throws IOException {
        random = new Random(seed);
        cluster.runsTimedTasks = true;
        cluster.gracePeriod = Duration.ofMinutes(30);
        replaceLeader();
        cluster.pass("30S");
        for (int step = 0; step < 30; step++) {
            switch (random.nextInt(6)) {
                case 0 -> replaceLeader();
                case 1 -> cluster.elect(leader);
                case 2 -> restoreSnapshot();
                case 3 -> choose(START.minusSeconds(60L * random.nextInt(5)), false);
                case 4 -> choose(START.plusSeconds(60L * (1 + random.nextInt(10))), random.nextBoolean());
                default -> {}
            }
            cluster.pass(Duration.ofSeconds(random.nextInt(90)));
        }
        healed = true;
        cluster.pass("1H");

        assertThat(leader.jobs.unfinished(JOB)).isEqualTo(new UnfinishedTimes(List.of(), 0, 0, 0));
        for (Instant time = START.minusSeconds(300);
                time.isBefore(cluster.now.minusSeconds(5));
                time = time.plusSeconds(60)) {
            long confirmed = requestsFor(time).filter(Request::again).count();
            boolean isOwed = time.isAfter(START)
                    || requestsFor(time)
                            .anyMatch(request -> request.result().isDone()
                                    && !request.result().isCompletedExceptionally());
            long atMost = time.isAfter(START) || requestsFor(time).findAny().isPresent() ? 1 + confirmed : 0;
            assertThat((long) commits.getOrDefault(time, 0))
                    .as("commits for %s", time)
                    .isBetween(isOwed ? 1L : 0L, atMost);
        }
    }

    private Stream<Request> requestsFor(Instant time) {
        return requests.stream().filter(request -> request.time().equals(time));
    }

    private void choose(Instant time, boolean again) {
        requests.add(
                new Request(time, again, again ? leader.jobs.runAgain(JOB, time) : leader.jobs.requestRun(JOB, time)));
    }

    private void replaceLeader() {
        if (leader != null) {
            cluster.crash(leader);
        }
        SimulatedNode node = cluster.node();
        node.options = new JobOptions(
                JOB,
                "",
                false,
                random.nextBoolean(),
                Duration.ZERO,
                false,
                false,
                null,
                new Retries(1000, 5000, 600_000));
        node.cron("0 * * * * *");
        node.faults = () -> !healed && leaderHasAdopted() && random.nextInt(6) == 0
                ? Fault.values()[random.nextInt(4)]
                : Fault.NONE;
        node.work = this::transaction;
        leader = node;
        cluster.elect(node);
    }

    private boolean leaderHasAdopted() {
        return !cluster.record().isEmpty();
    }

    private void transaction() {
        long own = ((RunCall) CallObserver.CURRENT.get()).scheduledAt();
        Instant time = ScheduledRun.current().orElseThrow().scheduledTime();
        stored.removeIf(other -> !((RunCall) CallObserver.CURRENT.get()).isOnRecord(other));
        if (stored.contains(own)) {
            return;
        }
        int fate = healed ? Integer.MAX_VALUE : random.nextInt(12);
        if (fate < 4) {
            throw new IllegalStateException("rolled back");
        } else if (fate > 4) {
            stored.add(own);
            commits.merge(time, 1, Integer::sum);
        }
        if (fate <= 5) {
            replaceLeader();
        }
    }

    private void restoreSnapshot() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        cluster.machine.snapshot().writeTo(bytes);
        cluster.machine.restore(new ByteArrayInputStream(bytes.toByteArray()));
    }
}
