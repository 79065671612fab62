package io.omnipaxos.spring.scheduling;

import static io.omnipaxos.spring.scheduling.SimulatedCluster.JOB;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.internal.jobs.runtime.JobOptions;
import io.omnipaxos.internal.jobs.runtime.JobTicker;
import io.omnipaxos.internal.spring.guard.leaderonly.CallObserver;
import io.omnipaxos.internal.spring.timers.CronRule;
import io.omnipaxos.internal.spring.timers.DaylightSaving;
import io.omnipaxos.service.job.JobRecord.Totals;
import io.omnipaxos.service.job.RunRecord;
import io.omnipaxos.service.job.RunRecord.Outcome;
import io.omnipaxos.service.job.RunRecord.Trigger;
import io.omnipaxos.spring.Share;
import io.omnipaxos.spring.scheduling.SimulatedCluster.Started;
import io.omnipaxos.spring.scheduling.SimulatedNode.Fault;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@ExtendWith(OutputCaptureExtension.class)
@Tag("component")
class JobSimulationTests {

    private static final String MINUTELY = "0 * * * * *";
    private static final Duration HOUR = Duration.ofHours(1);

    private SimulatedCluster cluster = new SimulatedCluster("2027-01-01T00:00:30Z", Duration.ofSeconds(1));
    private SimulatedNode first;
    private SimulatedNode second;

    private void start(UnaryOperator<SimulatedNode> declaration) {
        first = declaration.apply(cluster.node());
        second = declaration.apply(cluster.node());
        cluster.elect(first);
        cluster.pass("1s");
    }

    private void failOver(String gap) {
        cluster.crash(first);
        cluster.pass(gap);
        cluster.elect(second);
    }

    // Cron

    @Test
    void aTimeInAFailoverIsRunByTheNextLeader() {
        start(node -> node.cron(MINUTELY));

        failOver("40s");
        cluster.pass("60s");

        assertThat(cluster.times()).containsExactly("00:01:00", "00:02:00");
        assertThat(cluster.starts()).containsExactly("00:01:12", "00:02:00");
    }

    @Test
    void aSuccessorWithASlowerClockDoesNotRepeatATime() {
        start(node -> node.cron(MINUTELY));
        second.clock(Duration.ofSeconds(-10));
        cluster.pass("30s");

        cluster.elect(second);
        cluster.pass("75s");

        assertThat(cluster.times()).containsExactly("00:01:00", "00:02:00");
    }

    @Test
    void timesOlderThanTheGracePeriodAreLoggedAndCounted(CapturedOutput output) {
        start(node -> node.cron(MINUTELY));

        failOver("3m");
        cluster.pass("5s");

        assertThat(cluster.times()).containsExactly("00:03:00");
        assertThat(cluster.record().totals()).isEqualTo(new Totals(1, 0, 2, 0));
        assertThat(second.jobs.count(JOB, ScheduledJobs.Event.MISSED)).isEqualTo(2);
        assertThat(output).containsPattern("WARN.*job missed 2 scheduled time.*2027-01-01T00:01:00Z");
    }

    @Test
    void catchUpRunsOnlyTheLatestMissedTime() {
        start(node -> node.options(JOB, true, false).cron("0 0 * * * *"));

        failOver("3h30m");
        cluster.pass("5m");

        assertThat(cluster.times()).containsExactly("03:00:00");
        assertThat(cluster.record().runs().get(0).claim().trigger()).isEqualTo(Trigger.CATCH_UP);
        assertThat(cluster.record().totals().missed()).isEqualTo(2);
    }

    @Test
    void theGracePeriodDoesNotCountTheDrain() {
        start(node -> node.cron("0 1 0 * * *"));
        first.drain();
        cluster.pass("10m");

        failOver("50s");
        cluster.pass("2s");

        assertThat(cluster.times()).containsExactly("00:01:00");
    }

    @Test
    void theGracePeriodCountsFromTheEndOfTheDrain() {
        start(node -> node.cron("0 1 0 * * *"));
        first.drain();
        cluster.pass("10m");

        failOver("70s");
        cluster.pass("2s");

        assertThat(cluster.record().totals()).isEqualTo(new Totals(0, 0, 1, 0));
    }

    @Test
    void aTimeThatWaitsBehindAnotherJobSurvivesACrash() {
        start(node -> node.cron("0 1 0 * * *"));
        first.submit(() -> {
            cluster.pass("30m");
            failOver("5s");
        });

        cluster.pass("31m");

        assertThat(cluster.started).extracting(Started::node).containsExactly(second.pid);
    }

    @Test
    void aBusySchedulerRunsTheJobOnceAndLate() {
        start(node -> node.cron(MINUTELY));
        first.submit(() -> cluster.pass("5m"));

        cluster.pass("5m10s");

        assertThat(cluster.times()).containsExactly("00:05:00");
        assertThat(cluster.record().totals()).isEqualTo(new Totals(1, 0, 0, 4));
    }

    @Test
    void aNewJobHasNoMissedPast() {
        first = cluster.node();
        cluster.elect(first);
        second = cluster.node().options(JOB, true, false).cron("0 0 * * * *");
        cluster.pass("5h30m");

        cluster.elect(second);
        cluster.pass("5m");

        assertThat(cluster.record().totals()).isEqualTo(new Totals(0, 0, 0, 0));
    }

    @Test
    void timesDuringALongRunStaySkippedAfterAHandover() {
        start(node -> node.cron(MINUTELY));
        List<CompletableFuture<Void>> drained = new ArrayList<>();
        first.work = () -> {
            cluster.pass("90s");
            drained.add(first.drain());
            cluster.pass("31s");
        };
        cluster.pass("30s");
        assertThat(drained.get(0)).isDone();

        cluster.elect(second);
        cluster.pass("60s");

        assertThat(cluster.times()).containsExactly("00:01:00", "00:04:00");
        assertThat(cluster.record().totals()).isEqualTo(new Totals(2, 0, 0, 2));
    }

    @Test
    void aCrashedRunIsRecordedAsInterruptedAndNotRepeated() {
        start(node -> node.cron("0 1 0 * * *"));
        first.work = () -> failOver("1s");

        cluster.pass("5m");

        assertThat(cluster.times()).containsExactly("00:01:00");
        assertThat(cluster.record().runs()).extracting(RunRecord::outcome).containsExactly(Outcome.INTERRUPTED);
        assertThat(second.jobs.count(JOB, ScheduledJobs.Event.INTERRUPTED)).isOne();
    }

    @Test
    void anInterruptedRunIsRepeatedOnRequestButNotForever() {
        for (int leader = 0; leader < 5; leader++) {
            SimulatedNode node = cluster.node().options(JOB, false, true).cron("0 1 0 * * *");
            node.work = () -> cluster.crash(node);
            cluster.elect(node);
            cluster.pass("5m");
        }

        assertThat(cluster.times()).containsExactly("00:01:00", "00:01:00", "00:01:00");
    }

    @Test
    void theNextLeaderRunsTheTimesThatWaitedForAnExecutor() {
        first = cluster.node();
        first.asynchronous = true;
        List<CallObserver> queued = new ArrayList<>();
        first.cron("*/20 * * * * *").work = () -> queued.add(CallObserver.CURRENT.get());
        second = cluster.node().cron("*/20 * * * * *");
        cluster.elect(first);
        cluster.pass("35s");
        cluster.started.clear();

        CompletableFuture<Void> drained = first.drain();
        cluster.pass("1s");
        cluster.elect(second);
        cluster.pass("5s");

        assertThat(drained).isDone();
        assertThat(queued).hasSize(2).noneMatch(CallObserver::admit);
        assertThat(cluster.times()).containsExactly("00:00:40", "00:01:00");
    }

    @Test
    void aTimeThatTwoSchedulesShareRunsOnce() {
        start(node -> node.cron("0 */2 * * * *").cron("0 */3 * * * *"));

        cluster.pass("6m");

        assertThat(cluster.times()).containsExactly("00:02:00", "00:03:00", "00:04:00", "00:06:00");
    }

    @Test
    void aChangedExpressionNeitherRepeatsNorMissesATime() {
        first = cluster.node().cron("0 */2 * * * *");
        second = cluster.node().clock(Duration.ofSeconds(-5)).cron(MINUTELY);
        cluster.elect(first);
        cluster.pass("91s");

        cluster.elect(second);
        cluster.pass("70s");

        assertThat(cluster.times()).containsExactly("00:02:00", "00:03:00");
        assertThat(cluster.record().totals().missed()).isZero();
    }

    @Test
    void aJobContinuesAfterAClockWasFarAheadAndDoesNotRepeatWhatRanThen(CapturedOutput output) {
        cluster = new SimulatedCluster("2027-01-01T00:30:00Z", Duration.ofMinutes(1));
        first = cluster.node().cron("0 0 * * * *");
        second = cluster.node().clock(Duration.ofDays(30)).cron("0 0 * * * *");
        cluster.elect(first);
        cluster.pass("2h");
        cluster.elect(second);
        cluster.pass("2h");

        cluster.elect(first);
        cluster.pass(Duration.ofDays(31));

        assertThat(cluster.started)
                .extracting(Started::scheduled)
                .doesNotHaveDuplicates()
                .hasSize(2 + 31 * 24);
        assertThat(cluster.started.get(4).scheduled()).isEqualTo("2027-01-01T05:00:00Z");
        assertThat(output).contains("Check the clocks of all nodes");
    }

    @Test
    void aJobContinuesWhenTheLeadersOwnClockIsCorrected() {
        start(node -> node.cron(MINUTELY));
        first.clock(Duration.ofHours(5));
        cluster.pass("40s");
        cluster.started.clear();

        first.clock(Duration.ZERO);
        cluster.pass("2m");

        assertThat(cluster.times()).containsExactly("00:02:00", "00:03:00");
    }

    @Test
    void aTimeWithoutABeanIsMissedAndNotRunHoursLate() {
        start(node -> node.cron("0 0 2 * * *"));
        first.cancelTimers();
        cluster.pass("3h");

        first.cron("0 0 2 * * *");
        cluster.pass("5s");

        assertThat(cluster.record().totals()).isEqualTo(new Totals(0, 0, 1, 0));
    }

    @Test
    void aTimeThatALeaderLacksIsMissedAlthoughOtherJobsRun() {
        start(node -> node.cron("0 1 0 * * *"));
        cluster.elect(cluster.node().options("other", false, false).cron(MINUTELY));
        cluster.pass("10m");

        cluster.elect(second);
        cluster.pass("5s");

        assertThat(cluster.record().totals()).isEqualTo(new Totals(0, 0, 1, 0));
    }

    @Test
    void aRenamedJobDoesNotRepeatTheTimeBeforeTheHandover() {
        first = cluster.node().cron(MINUTELY);
        second = cluster.node().options("renamed", false, false).cron(MINUTELY);
        cluster.elect(first);
        cluster.pass("40s");

        cluster.elect(second);
        cluster.pass("60s");

        assertThat(cluster.times()).containsExactly("00:01:00", "00:02:00");
    }

    /** Nodes without the job run the method under ShedLock, as in the first release of a migration. */
    @ParameterizedTest
    @CsvSource({"true, 00:03:00", "false, 00:02:00 00:03:00"})
    void aTimeThatAnotherLockMayHaveRunIsNotRunLate(boolean lockedElsewhere, String expected) {
        JobOptions options = new JobOptions(JOB, "", false, false, Duration.ZERO, false, lockedElsewhere, null);
        first = cluster.node();
        first.options = options;
        cluster.elect(first.cron(MINUTELY));
        cluster.pass("40s");
        cluster.crash(first);
        cluster.elect(cluster.node());
        second = cluster.node();
        second.options = options;
        second.cron(MINUTELY);
        cluster.pass("1m");

        cluster.elect(second);
        cluster.pass("1m");

        assertThat(String.join(" ", cluster.times())).isEqualTo("00:01:00 " + expected);
        assertThat(cluster.record().totals().missed()).isZero();
    }

    @Test
    void aJobWithAnotherLockStillRunsATimeThatWasDeferredBeforeItsNodeStarted() {
        JobOptions options = new JobOptions(JOB, "", false, false, Duration.ZERO, false, true, null);
        first = cluster.node();
        first.options = options;
        cluster.elect(first.cron("0 1 0 * * *"));
        cluster.pass("1s");
        first.drain();
        cluster.pass("1m");
        second = cluster.node();
        second.options = options;
        second.cron("0 1 0 * * *");
        cluster.pass("10s");

        cluster.elect(second);
        cluster.pass("2s");

        assertThat(cluster.times()).containsExactly("00:01:00");
    }

    @ParameterizedTest
    @CsvSource({"true, 0", "false, 1"})
    void aJobWithAnotherLockCatchesUpOnlyATimeWithoutALeader(boolean rolledBack, int runs) {
        JobOptions options = new JobOptions(JOB, "", true, false, Duration.ZERO, false, true, null);
        first = cluster.node();
        first.options = options;
        cluster.elect(first.cron("0 1 0 * * *"));
        cluster.pass("1s");
        cluster.crash(first);
        if (rolledBack) {
            cluster.elect(cluster.node());
        }
        cluster.pass("10m");
        second = cluster.node();
        second.options = options;
        second.cron("0 1 0 * * *");
        cluster.pass("20s");

        cluster.elect(second);
        cluster.pass("5s");

        assertThat(cluster.times()).hasSize(runs);
    }

    @Test
    void aJobWithAnotherLockStillRunsTheTimeOfAFailover() {
        start(node -> {
            node.options = new JobOptions(JOB, "", false, false, Duration.ZERO, false, true, null);
            return node.cron(MINUTELY);
        });

        failOver("40s");
        cluster.pass("5s");

        assertThat(cluster.times()).containsExactly("00:01:00");
    }

    // Periods

    @Test
    void aPeriodCanContinueAfterAColdStart() {
        start(node -> node.fixedRate(HOUR, Duration.ZERO));
        cluster.crash(first);
        cluster.crash(second);
        SimulatedNode restarted = cluster.node();
        restarted.restartsPeriods = false;

        cluster.elect(restarted.fixedRate(HOUR, Duration.ZERO));
        cluster.pass("61m");

        assertThat(cluster.starts()).containsExactly("00:00:31", "01:00:31");
    }

    @Test
    void aNewLeaderDoesNotRunAFixedRateEarly() {
        start(node -> node.fixedRate(HOUR, Duration.ZERO));
        cluster.pass("10m");

        SimulatedNode deployed = cluster.node().fixedRate(HOUR, Duration.ofMinutes(1));
        cluster.pass("5s");
        cluster.elect(deployed);
        cluster.pass("2h");

        assertThat(cluster.starts()).containsExactly("00:00:31", "01:00:31", "02:00:31");
    }

    @Test
    void anOverdueJobRunsOnce() {
        start(node -> node.fixedRate(HOUR, Duration.ZERO));

        failOver("3h30m");
        cluster.pass("61m");

        assertThat(cluster.starts()).containsExactly("00:00:31", "03:30:32", "04:30:32");
    }

    @Test
    void aFixedDelayCountsFromTheEndOfTheLastRunOnAnyNode() {
        first = cluster.node().fixedDelay(HOUR);
        second = cluster.node().fixedDelay(HOUR);
        first.work = () -> cluster.pass("90m");
        cluster.elect(first);
        cluster.pass("1s");

        cluster.elect(second);
        cluster.pass("61m");

        assertThat(cluster.starts()).containsExactly("00:00:31", "02:30:31");
    }

    @Test
    void theFirstRunAfterAColdStartIsSprings() {
        start(node -> node.fixedRate(HOUR, Duration.ZERO));
        cluster.crash(first);
        cluster.crash(second);

        cluster.elect(cluster.node().fixedRate(HOUR, Duration.ofMinutes(1)));
        cluster.pass("5m");

        assertThat(cluster.starts()).containsExactly("00:00:31", "00:01:31");
    }

    @Test
    void aChangedPeriodCountsFromTheLastRun() {
        start(node -> node.fixedRate(HOUR, Duration.ZERO));
        SimulatedNode deployed = cluster.node().fixedRate(Duration.ofMinutes(20), Duration.ZERO);
        cluster.pass("5m");

        cluster.elect(deployed);
        cluster.pass("20m");

        assertThat(cluster.starts()).containsExactly("00:00:31", "00:20:31");
    }

    @Test
    void aPeriodContinuesAfterAClockWasFarAhead() {
        first = cluster.node().clock(Duration.ofDays(365)).fixedRate(HOUR, Duration.ZERO);
        second = cluster.node().fixedRate(HOUR, Duration.ZERO);
        cluster.elect(first);
        cluster.pass("1s");

        cluster.elect(second);
        cluster.pass("61m");

        assertThat(cluster.starts()).containsExactly("00:00:31", "01:00:32");
    }

    @Test
    void aShortPeriodCostsNoWritesAfterItsAdoption() {
        start(node -> node.fixedRate(Duration.ofSeconds(9), Duration.ZERO));

        cluster.pass("30s");

        assertThat(cluster.started).hasSize(4);
        assertThat(cluster.appends).isOne();
        assertThat(first.jobs.find(JOB).orElseThrow().lastRun().outcome()).isEqualTo(Outcome.SUCCEEDED);
    }

    // Operators

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void aPauseOutlastsAFailoverAndStillAllowsARequestedRun(boolean cron) {
        start(node -> cron ? node.cron(MINUTELY) : node.fixedRate(Duration.ofSeconds(5), Duration.ofSeconds(5)));
        second.jobs.pause(JOB).join();
        failOver("5m");
        cluster.pass("5m");
        assertThat(cluster.started).isEmpty();

        second.jobs.requestRun(JOB).join();
        second.jobs.requestRun(JOB).join();
        cluster.pass("5s");
        assertThat(cluster.record().runs())
                .extracting(run -> run.claim().trigger())
                .containsExactly(Trigger.MANUAL);

        second.jobs.resume(JOB).join();
        cluster.pass("25s");
        assertThat(cluster.times()).hasSize(cron ? 2 : 6).last().isEqualTo("00:11:00");
        assertThat(cluster.record().totals().missed()).isZero();
    }

    @Test
    void aRenamedJobStartsAnewAndTheOldRecordExpires() {
        cluster = new SimulatedCluster("2027-01-01T00:30:00Z", Duration.ofMinutes(1));
        start(node -> node.cron("0 0 * * * *"));
        cluster.pass("1h");
        SimulatedNode renamed = cluster.node().options("renamed", true, false).cron("0 0 * * * *");
        cluster.crash(first);
        cluster.crash(second);
        cluster.elect(renamed);

        cluster.pass(Duration.ofDays(29));
        assertThat(renamed.jobs.all()).extracting(JobStatus::declared).containsExactly(false, true);

        cluster.pass(Duration.ofDays(2));
        assertThat(renamed.jobs.all()).extracting(JobStatus::name).containsExactly("renamed");
        assertThat(cluster.records.record("renamed").totals()).isEqualTo(new Totals(31 * 24, 0, 0, 0));
    }

    // Many jobs

    @Test
    void claimsThatWereMadeAheadAreReturnedWhenTheSchedulerStaysBusy() {
        int jobs = 2 * JobTicker.CLAIM_AHEAD_THRESHOLD;
        start(node -> {
            IntStream.range(0, jobs)
                    .forEach(job -> node.options("job" + job, false, true).cron("0 1 0 * * *"));
            return node;
        });
        List<Long> claimed = new ArrayList<>();
        first.work = () -> {
            claimed.add(totalStarted());
            cluster.pass("5s");
            claimed.add(totalStarted());
            failOver("1s");
        };

        cluster.pass("2m");

        assertThat(claimed).containsExactly((long) jobs, 1L);
        // The run that was in progress is repeated.
        assertThat(cluster.started).hasSize(jobs + 1);
        assertThat(totalStarted()).isEqualTo(jobs + 1);
    }

    private long totalStarted() {
        return cluster.records.records().values().stream()
                .mapToLong(record -> record.totals().started())
                .sum();
    }

    // Long and random runs

    /** Each day's deployment comes a little later, so that some fall on the job's time. */
    @ParameterizedTest
    @CsvSource({"0 30 2 * * *, Europe/Berlin", "0 0 * * * *, America/New_York", "0 15 2 * * SUN, Australia/Lord_Howe"})
    @Tag("long")
    void aYearWithDailyDeploymentsHasEachLocalTime(String expression, ZoneId zone) {
        cluster = new SimulatedCluster("2027-01-01T00:00:00Z", Duration.ofMinutes(5));
        cluster.gracePeriod = Duration.ofMinutes(15);
        ZonedDateTime begin = cluster.now.atZone(zone);

        deployDaily(node -> node.cron(expression, zone));

        CronRule cron = new CronRule(expression, DaylightSaving.KEY);
        assertThat(cluster.started.stream().map(Started::scheduled).toList())
                .isEqualTo(Stream.iterate(cron.next(begin), cron::next)
                        .map(ZonedDateTime::toInstant)
                        .takeWhile(time -> !time.isAfter(cluster.now))
                        .toList());
        assertThat(cluster.record().runs()).hasSize(10);
    }

    @Test
    @Tag("long")
    void aWeeklyRateRunsEveryWeekDespiteDailyDeployments() {
        cluster = new SimulatedCluster("2027-01-01T00:00:00Z", Duration.ofMinutes(5));

        deployDaily(node -> node.fixedRate(Duration.ofDays(7), Duration.ofDays(7)));

        assertThat(cluster.started).hasSize(52);
        for (int week = 1; week < 52; week++) {
            assertThat(Duration.between(
                            cluster.started.get(week - 1).at(),
                            cluster.started.get(week).at()))
                    .isBetween(Duration.ofDays(7), Duration.ofDays(7).plusMinutes(10));
        }
    }

    private void deployDaily(UnaryOperator<SimulatedNode> declaration) {
        cluster.elect(declaration.apply(cluster.node()));
        for (int day = 0; day < 365; day++) {
            cluster.pass("23h55m");
            SimulatedNode deployed = declaration.apply(cluster.node());
            cluster.pass("5m");
            cluster.crash(cluster.leader);
            cluster.pass("5m");
            cluster.elect(deployed);
        }
        cluster.pass("5m");
    }

    /** {@code -Dseeds=100000} runs more. */
    @Test
    @Tag("share")
    @Tag("seeded")
    void underRandomFaultsNoTimeStartsTwiceAndEveryTimeIsAccountedFor() {
        List<Totals> all = new ArrayList<>();
        Share.forEachSeed(150, seed -> all.add(runWithFaults(seed)));
        if (Share.hasDefaultSeeds()) {
            assertThat(all).anyMatch(totals -> totals.interrupted() > 0).anyMatch(totals -> totals.missed() > 0);
        }
    }

    private Totals runWithFaults(long seed) {
        Random random = new Random(seed);
        cluster = new SimulatedCluster("2027-01-01T00:00:00.500Z", Duration.ofMillis(500));
        cluster.gracePeriod = Duration.ofSeconds(10);
        List<SimulatedNode> nodes = new ArrayList<>(List.of(cluster.node().cron("*/2 * * * * *")));
        cluster.elect(nodes.get(0));
        cluster.pass("1s");
        nodes.add(faultyNode(random, nodes));
        nodes.add(faultyNode(random, nodes));
        for (int round = 0; round < 40; round++) {
            injectFault(random, nodes);
            cluster.pass(Duration.ofMillis(random.nextInt(6000)));
        }
        nodes.forEach(cluster::crash);
        cluster.elect(cluster.node().clock(Duration.ofSeconds(4)).cron("*/2 * * * * *"));
        // The last leader waits for an unreported run.
        cluster.pass("55s");

        Totals totals = cluster.record().totals();
        long times = Duration.between(Instant.parse("2027-01-01T00:00:00Z"), cluster.now.plusSeconds(4))
                        .toSeconds()
                / 2;
        assertThat(cluster.started).extracting(Started::scheduled).doesNotHaveDuplicates();
        assertThat(totals.started() + totals.missed() + totals.skipped()).isEqualTo(times);
        assertThat((long) cluster.started.size()).isBetween(totals.started() - totals.interrupted(), totals.started());
        return totals;
    }

    private SimulatedNode faultyNode(Random random, List<SimulatedNode> nodes) {
        SimulatedNode node = cluster.node()
                .clock(Duration.ofMillis(random.nextInt(6000) - 3000))
                .cron("*/2 * * * * *");
        node.faults = () -> random.nextInt(4) == 0 ? Fault.values()[random.nextInt(4)] : Fault.NONE;
        node.work = () -> {
            if (random.nextInt(8) == 0) {
                injectFault(random, nodes);
                cluster.pass(Duration.ofMillis(random.nextInt(3000)));
            }
        };
        return node;
    }

    private void injectFault(Random random, List<SimulatedNode> nodes) {
        int chosen = random.nextInt(nodes.size());
        SimulatedNode node = nodes.get(chosen);
        switch (random.nextInt(9)) {
            case 0 -> {
                cluster.crash(node);
                nodes.set(chosen, faultyNode(random, nodes));
            }
            case 1 -> node.frozen = !node.frozen;
            case 2 -> node.drain();
            case 3 -> cluster.loseLeader();
            case 4 -> Optional.ofNullable(cluster.leader).ifPresent(SimulatedNode::suspend);
            case 5 -> Optional.ofNullable(cluster.leader).ifPresent(SimulatedNode::resume);
            default -> {
                node.frozen = false;
                cluster.elect(node);
            }
        }
    }
}
