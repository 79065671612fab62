package io.omnipaxos.spring.scheduling;

import static io.omnipaxos.spring.scheduling.SimulatedCluster.JOB;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnipaxos.internal.jobs.runtime.SpringTimes;
import io.omnipaxos.internal.service.job.JobService;
import io.omnipaxos.spring.Share;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The list of unfinished times, in virtual time. */
@Tag("component")
class UnfinishedTimesTests {

    private static final String EACH_MINUTE = "0 * * * * *";

    private final SimulatedCluster cluster = new SimulatedCluster("2027-01-01T00:00:10Z", Duration.ofSeconds(1));

    UnfinishedTimesTests() {
        cluster.runsTimedTasks = true;
        cluster.gracePeriod = Duration.ofSeconds(5);
    }

    @Test
    void failedTimesOutlastTheHistoryAndAFailover() {
        SimulatedNode next = failFiveTimesAndSucceed();

        assertThat(cluster.record().mentions(at("00:01").toEpochMilli())).isFalse();
        assertThat(listed(next))
                .containsExactly("00:01 FAILED", "00:02 FAILED", "00:03 FAILED", "00:04 FAILED", "00:05 FAILED");
    }

    @Test
    void aTimeThatHasLeftTheHistoryIsRerunOnceAndLeavesNoSkippedTime() {
        SimulatedNode leader = failFiveTimesAndSucceed();
        SimulatedNode withoutTheJob = cluster.node();

        complete(withoutTheJob.jobs.rerun(JOB, at("00:01")));

        assertThat(cluster.times()).filteredOn("00:01:00"::equals).hasSize(2);
        assertThat(listed(leader)).hasSize(4).doesNotContain("00:01 FAILED");
        assertThat(leader.jobs.record(JOB).passedTimes()).isEmpty();
        assertThat(leader.jobs.record(JOB).totals().skipped()).isZero();
        cluster.pass("20M");
        assertThatThrownBy(() -> complete(leader.jobs.rerun(JOB, at("00:01"))))
                .cause()
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void aTimeThatHasLeftTheHistoryNeedsALeader() {
        SimulatedNode leader = failFiveTimesAndSucceed();
        cluster.loseLeader();

        CompletableFuture<Void> request = leader.jobs.rerun(JOB, at("00:01"));
        cluster.pass("2M");

        assertThat(request).isCompletedExceptionally();
        assertThatThrownBy(request::join).hasMessageContaining("no leader of the job has responded");
    }

    @Test
    void allTimesAreRerunInTheirOrderUnlessTheJobIsPaused() {
        SimulatedNode leader = failFiveTimesAndSucceed();
        leader.jobs.pause(JOB).join();
        assertThatThrownBy(() -> complete(leader.jobs.rerunUnfinished(JOB))).hasMessageContaining("is paused");
        leader.jobs.resume(JOB).join();

        assertThat(complete(leader.jobs.rerunUnfinished(JOB))).isEqualTo(5);

        assertThat(cluster.times()).endsWith("00:01:00", "00:02:00", "00:03:00", "00:04:00", "00:05:00");
        assertThat(listed(leader)).isEmpty();
    }

    @Test
    void aFailedRerunOfAMissedTimeChangesOnlyThatTime() {
        cluster.crash(lead(node()));
        cluster.pass("4M");
        SimulatedNode leader = lead(node());
        leader.work = UnfinishedTimesTests::fail;

        complete(leader.jobs.rerun(JOB, at("00:02")));
        leader.jobs.dismiss(JOB, at("00:03")).join();

        assertThat(listed(leader)).containsExactly("00:01 MISSED", "00:02 FAILED", "00:04 MISSED");
        assertThatThrownBy(leader.jobs.dismiss(JOB, at("00:03"))::join).hasMessageContaining("no unfinished time");
    }

    @Test
    void aRerunOfOneScheduleLeavesTheMissedTimesOfAnother() {
        cluster.crash(lead(node().cron("30 * * * * *")));
        cluster.pass("3M");
        SimulatedNode leader = lead(node().cron("30 * * * * *"));

        complete(leader.jobs.rerun(JOB, at("00:02")));

        assertThat(leader.jobs.unfinished(JOB).count()).isEqualTo(5);
        assertThat(listed(leader)).hasSize(5);
    }

    @Test
    void timesThatAWrongClockHasMissedAreListedOnlyIfTheyArePast() {
        cluster.crash(lead(node()));
        cluster.pass("2M");
        cluster.crash(lead(cluster.node().clock(Duration.ofHours(2)).cron(EACH_MINUTE)));

        SimulatedNode leader = lead(node());

        assertThat(listed(leader)).containsExactly("00:01 MISSED", "00:02 MISSED");
        assertThat(leader.jobs.unfinished(JOB).count()).isEqualTo(2);
    }

    @Test
    void timesThatPassBehindASlowRunOrBehindRerunsAreListed() {
        SimulatedNode leader = failFiveTimesAndSucceed();
        leader.work = () -> {
            leader.work = () -> {};
            cluster.pass("150S");
        };
        cluster.pass("1M");
        assertThat(cluster.record().totals().skipped()).isPositive();
        assertThat(listed(leader)).hasSize(7).endsWith("00:22 SKIPPED", "00:23 SKIPPED");
        assertThat(cluster.records.openTimes(JOB).ranges()).hasSize(6);
        long skipped = cluster.record().totals().skipped();
        leader.work = () -> {
            if (ScheduledRun.current().orElseThrow().scheduledTime().isBefore(at("00:06"))) {
                cluster.pass("50S");
            }
        };

        CompletableFuture<Integer> requested = leader.jobs.rerunUnfinished(JOB);
        cluster.pass("10M");

        assertThat(requested).isCompletedWithValue(7);
        long displaced = cluster.record().totals().skipped() - skipped;
        assertThat(listed(leader)).isNotEmpty().hasSize((int) displaced).allMatch(time -> time.endsWith("MISSED"));
    }

    @Test
    void theSkippedTimesOfAJobThatAlwaysOverrunsDoNotDisplaceAFailure() {
        SimulatedNode leader = failFiveTimesAndSucceed();
        leader.work = () -> cluster.pass("70S");

        cluster.pass("5H");

        assertThat(leader.jobs.unfinished(JOB).dropped()).isPositive();
        assertThat(listed(leader)).startsWith("00:01 FAILED");
    }

    @Test
    void extraRunsAndPeriodsAreNotListed() {
        SimulatedNode leader = lead(cluster.node().cron("0 0 0 1 6 *").fixedRate(Duration.ofMinutes(1), Duration.ZERO));
        leader.work = UnfinishedTimesTests::fail;

        leader.jobs.requestRun(JOB).join();
        cluster.pass("3M");

        assertThat(leader.jobs.find(JOB).orElseThrow().consecutiveFailures()).isEqualTo(4);
        assertThat(listed(leader)).isEmpty();
    }

    @Test
    void aJobThatFailsEverySecondDoesNotGrowTheStateAndKeepsItsLastSuccess() throws IOException {
        SimulatedNode leader = lead(cluster.node().cron("* * * * * *"));
        Instant lastSuccess = cluster.started.get(cluster.started.size() - 1).at();
        int successes = cluster.started.size();
        leader.work = UnfinishedTimesTests::fail;
        cluster.pass("3M");
        int size = snapshot().length;

        cluster.pass("3M");

        assertThat(snapshot()).hasSize(size);
        UnfinishedTimes times = leader.jobs.unfinished(JOB);
        assertThat(times.count()).isEqualTo(100);
        assertThat(times.dropped()).isEqualTo(cluster.started.size() - successes - 100);
        leader.jobs.dismissUnfinished(JOB).join();
        assertThat(leader.jobs.unfinished(JOB)).isEqualTo(new UnfinishedTimes(List.of(), 0, 0, 0));
        assertThat(cluster.records.openTimes(JOB).lastSuccess()).isEqualTo(lastSuccess.toEpochMilli());
    }

    @Test
    void aKeyedJobListsRerunsAndDismissesTheTimesOfItsKeys() {
        KeyedCluster keys = new KeyedCluster(Duration.ofSeconds(1));
        keys.cluster.runsTimedTasks = true;
        for (String key : List.of("a", "b", "c")) {
            keys.put(JobKey.cron(key, EACH_MINUTE, "UTC"));
        }
        KeyedCluster.Node node = keys.node();
        node.work = key -> fail();
        keys.pass("12M30S");
        node.work = key -> {};
        keys.pass("12M");
        assertThat(node.jobs.unfinished(KeyedCluster.JOB).count()).isEqualTo(30);
        assertThat(node.jobs.unfinished(KeyedCluster.JOB).dropped()).isEqualTo(6);
        node.jobs.dismissUnfinished("export/a").join();
        node.jobs.pause("export/b").join();

        CompletableFuture<Integer> requested = node.jobs.rerunUnfinished(KeyedCluster.JOB);
        keys.pass("2M");

        assertThat(requested).isCompletedWithValue(10);
        assertThat(node.jobs.unfinished(KeyedCluster.JOB).times())
                .extracting(UnfinishedTimes.Time::name)
                .hasSize(10)
                .containsOnly("export/b");
        node.jobs.dismissUnfinished(KeyedCluster.JOB).join();
        assertThat(node.jobs.unfinished(KeyedCluster.JOB).count()).isZero();
    }

    static LongStream seeds() {
        return Share.seeds(100);
    }

    /** The expected list is kept from what the method and the operator have done. */
    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("share")
    @Tag("seeded")
    void exactlyThePastTimesWithoutASuccessOrADismissalAreListed(long seed) throws IOException {
        Random random = new Random(seed);
        SortedSet<Instant> settled = new TreeSet<>();
        List<Instant> repeated = new ArrayList<>();
        Runnable work = () -> {
            Instant time = ScheduledRun.current().orElseThrow().scheduledTime();
            if (random.nextInt(3) == 0) {
                fail();
            } else if (!settled.add(time)) {
                repeated.add(time);
            }
        };
        SimulatedNode leader = lead(node());
        for (int step = 0; step < 40; step++) {
            leader.work = work;
            List<UnfinishedTimes.Time> times = leader.jobs.unfinished(JOB).times();
            Instant chosen = times.isEmpty()
                    ? null
                    : times.get(random.nextInt(times.size())).scheduledTime();
            int action = random.nextInt(6);
            if (action == 0) {
                cluster.crash(leader);
                cluster.pass(Duration.ofMinutes(1 + random.nextInt(4)));
                leader = node();
                leader.work = work;
                cluster.elect(leader);
            } else if (action == 1 && chosen != null) {
                leader.jobs.dismiss(JOB, chosen).join();
                settled.add(chosen);
            } else if (action == 2 && chosen != null) {
                assertThat(leader.jobs.rerun(JOB, chosen)).isNotCompletedExceptionally();
            } else if (action == 3) {
                cluster.machine.restore(new ByteArrayInputStream(snapshot()));
            }
            cluster.pass("2M");

            List<Instant> expected = new ArrayList<>();
            for (Instant time = at("00:01"); time.isBefore(cluster.now); time = time.plusSeconds(60)) {
                expected.add(time);
            }
            expected.removeAll(settled);
            UnfinishedTimes listed = leader.jobs.unfinished(JOB, 0, 1000);
            assertThat(listed.times())
                    .extracting(UnfinishedTimes.Time::scheduledTime)
                    .isEqualTo(expected);
            assertThat(listed.count()).isEqualTo(expected.size());
            assertThat(leader.jobs.unfinished(JOB, 3, 4).times())
                    .isEqualTo(listed.times().stream().skip(3).limit(4).toList());
        }
        assertThat(repeated).isEmpty();
        JobService restored = new JobService(SpringTimes::nextTime);
        restored.start().restore(new ByteArrayInputStream(snapshot()));
        assertThat(restored.openTimes(JOB)).isEqualTo(cluster.records.openTimes(JOB));
    }

    private SimulatedNode failFiveTimesAndSucceed() {
        SimulatedNode leader = lead(node());
        leader.work = UnfinishedTimesTests::fail;
        cluster.pass("5M");
        cluster.crash(leader);
        SimulatedNode next = lead(node());
        cluster.pass("15M");
        return next;
    }

    private SimulatedNode node() {
        return cluster.node().cron(EACH_MINUTE);
    }

    private SimulatedNode lead(SimulatedNode node) {
        cluster.elect(node);
        cluster.pass("3S");
        return node;
    }

    private <T> T complete(CompletableFuture<T> request) {
        cluster.pass("12S");
        assertThat(request).isDone();
        return request.join();
    }

    private byte[] snapshot() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        cluster.machine.snapshot().writeTo(bytes);
        return bytes.toByteArray();
    }

    private static List<String> listed(SimulatedNode node) {
        return node.jobs.unfinished(JOB).times().stream()
                .map(time -> time.scheduledTime().toString().substring(11, 16) + " " + time.reason())
                .toList();
    }

    private static void fail() {
        throw new IllegalStateException("no stock");
    }

    private static Instant at(String time) {
        return Instant.parse("2027-01-01T" + time + ":00Z");
    }
}
