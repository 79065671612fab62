package io.omnipaxos.spring.scheduling;

import static io.omnipaxos.spring.scheduling.KeyedCluster.JOB;
import static java.time.Duration.ofSeconds;
import static java.time.ZoneOffset.UTC;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.service.job.PassedTimes;
import io.omnipaxos.service.job.RunRecord;
import io.omnipaxos.spring.scheduling.JobProblem.Reason;
import io.omnipaxos.spring.scheduling.KeyedCluster.Node;
import io.omnipaxos.spring.scheduling.KeyedCluster.Started;
import io.omnipaxos.spring.scheduling.ScheduledJobs.Event;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** Keyed jobs in virtual time, which begins at 00:00:00. Keys are listed every five seconds, and removed after a minute. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("component")
class KeyedJobSimulationTests {

    private final KeyedCluster keys = new KeyedCluster(Duration.ofMillis(500));

    private static Instant at(String minutesAndSeconds) {
        return Instant.parse("2027-01-01T00:" + minutesAndSeconds + "Z");
    }

    private static JobKey every(String key, int seconds) {
        return JobKey.cron(key, "*/" + seconds + " * * * * *", UTC);
    }

    private static long lines(CapturedOutput output, String level, String text) {
        return output.getAll()
                .lines()
                .filter(line -> line.contains(level) && line.contains(text))
                .count();
    }

    @Test
    void eachKindOfScheduleRunsOnTime() {
        keys.put(
                every("cron", 20),
                JobKey.fixedRate("rate", ofSeconds(3)),
                JobKey.fixedDelay("delay", ofSeconds(30)),
                JobKey.at("future", at("00:42")),
                JobKey.at("past", Instant.parse("2020-02-02T02:02:02Z")),
                JobKey.cron("off", "-", UTC));
        Node node = keys.node();
        keys.pass("61s");

        assertThat(keys.times("cron")).containsExactly("00:20", "00:40", "01:00");
        assertThat(keys.times("rate")).hasSize(21);
        assertThat(keys.record("rate").totals().started()).isEqualTo(21);
        assertThat(keys.times("delay")).containsExactly("00:00", "00:31", "01:01");
        assertThat(keys.times("future")).containsExactly("00:42");
        assertThat(keys.times("past")).containsExactly("02:02");
        assertThat(keys.times("off")).isEmpty();
        assertThat(node.status("future").nextRun()).isNull();
        assertThat(node.jobs.all()).extracting(JobStatus::name).containsExactly(JOB);
        assertThat(node.jobs.count(JOB, Event.SUCCEEDED)).isEqualTo(keys.started.size());
        assertThat(node.jobs.find(JOB).orElseThrow().totals().started()).isEqualTo(keys.started.size());

        node.jobs.requestRun(JOB + "/off").join();
        keys.pass("2s");
        assertThat(keys.times("off")).hasSize(1);
    }

    @Test
    void theResultOfARunDoesNotWaitForTheNextTick() {
        keys.put(every("a", 10));
        keys.node();

        keys.pass("10s");

        assertThat(keys.record("a").runs()).extracting(RunRecord::outcome).containsExactly(RunRecord.Outcome.SUCCEEDED);
    }

    @Test
    void aNewCronKeyBeginsWhenItIsListedEvenIfItsNameComesLater() {
        keys.put(every("a", 10));
        Node node = keys.node();
        node.setSession(false);
        keys.pass("15s");
        node.setSession(true);
        keys.pass("7s");

        assertThat(keys.times("a")).containsExactly("00:10", "00:20");
    }

    @Test
    void anInstantThatGetsNoHolderIsReported() {
        keys.put(JobKey.at("a", Instant.EPOCH));
        Node node = keys.node();
        node.setSession(false);
        keys.pass("90s");

        assertThat(node.status("a").problem().reason()).isEqualTo(Reason.NO_LEADER);
        assertThat(node.summary().overdue()).isOne();
    }

    @Test
    void aPeriodAndAnInstantContinueFromTheirRecordsAfterAColdStart() {
        keys.put(JobKey.fixedRate("rate", Duration.ofMinutes(1)), JobKey.at("once", at("00:01")));
        Node first = keys.node();
        keys.pass("10s");
        first.crash();
        keys.node();
        keys.pass("40s");

        assertThat(keys.started).extracting(Started::key).containsExactlyInAnyOrder("rate", "once");
    }

    @Test
    void aChangedInstantIsANewTimeAndAFormerOneDoesNotRunAgain() {
        keys.node();
        for (String time : List.of("00:01", "00:02", "00:01")) {
            keys.put(JobKey.at("a", at(time)));
            keys.pass("10s");
        }
        keys.put(JobKey.fixedRate("a", Duration.ofDays(1)));
        keys.pass("10s");
        keys.put(JobKey.at("a", at("00:02")));
        keys.pass("10s");

        assertThat(keys.times("a")).containsExactly("00:01", "00:02");
        assertThat(keys.record("a").totals().skipped()).isZero();
    }

    @Test
    void anInstantBetweenEarlierRunsIsReportedAndCanBeRerun() {
        keys.put(every("a", 10));
        Node node = keys.node();
        keys.pass("25s");
        keys.put(JobKey.at("a", at("00:15")));
        keys.pass("10s");
        assertThat(keys.record("a").passedTimes())
                .extracting(PassedTimes::first)
                .containsExactly(at("00:15").toEpochMilli());

        node.jobs.rerun(JOB + "/a", at("00:15")).join();
        keys.pass("2s");
        assertThat(keys.times("a")).containsExactly("00:10", "00:20", "00:15");
    }

    @Test
    void aRunContinuesWhenItsScheduleChangesAndTheNextOneWaitsForIt() {
        keys.put(every("a", 10));
        Node node = keys.node();
        node.work = key -> {
            node.work = next -> {};
            keys.put(JobKey.at("a", at("00:12")));
            keys.pass("20s");
        };
        keys.pass("40s");

        assertThat(keys.times("a")).containsExactly("00:10", "00:12");
        assertThat(keys.started.get(1).at()).isAfterOrEqualTo(at("00:30"));
        assertThat(keys.record("a").runs()).extracting(RunRecord::outcome).containsOnly(RunRecord.Outcome.SUCCEEDED);
    }

    @Test
    void aRemovedKeyDrainsAndThenLeavesNothing() {
        keys.put(every("a", 10));
        Node node = keys.node();
        List<Boolean> heldDuringRun = new ArrayList<>();
        node.work = key -> {
            keys.table.clear();
            keys.pass("100s");
            heldDuringRun.add(keys.holder("a") == node && !keys.record("a").isEmpty());
        };
        keys.pass("115s");
        assertThat(heldDuringRun).containsExactly(true);
        assertThat(keys.record("a").runs()).extracting(RunRecord::outcome).containsExactly(RunRecord.Outcome.SUCCEEDED);
        assertThat(node.status("a").declared()).isFalse();

        node.canForget = false;
        keys.pass("70s");
        assertThat(keys.record("a").isEmpty()).isFalse();

        node.canForget = true;
        keys.pass("6s");
        assertThat(keys.forgotten).containsExactly("a");
        assertThat(keys.cluster.records.records()).containsOnlyKeys(JOB);
        assertThat(node.declared).containsOnlyKeys("omnipaxos.job:" + JOB);
        assertThat(node.jobs.keys(JOB)).isEmpty();
        assertThat(node.jobs.find(JOB + "/a")).isEmpty();
        assertThat(node.jobs.node())
                .extracting("environment.events.lastResults")
                .hasToString("{}");
        assertThat(node.jobs.count(JOB, Event.SUCCEEDED)).isOne();
    }

    @Test
    void aKeyThatReturnsWhileItsRunDrainsDoesNotOverlapIt() {
        keys.put(every("a", 10));
        Node node = keys.node();
        node.work = key -> {
            node.work = next -> {};
            keys.table.clear();
            keys.pass("7s");
            keys.put(every("a", 10));
            keys.pass("8s");
        };
        keys.pass("35s");

        assertThat(keys.times("a")).doesNotHaveDuplicates().startsWith("00:10").endsWith("00:30");
        assertThat(keys.started.get(1).at()).isAfterOrEqualTo(at("00:25"));
    }

    @Test
    void oneEmptyListKeepsPausesAndHistory() {
        keys.put(JobKey.at("once", at("00:01")), every("paused", 10));
        Node node = keys.node();
        keys.pass("5s");
        node.jobs.pause(JOB + "/paused").join();
        node.supplier = List::of;
        keys.pass("30s");
        node.restoreListing();
        keys.pass("120s");

        assertThat(keys.started).extracting(Started::key).containsExactly("once");
        assertThat(keys.record("paused").paused()).isTrue();
    }

    @Test
    void aNodeWithAStaleListDoesNotRepeatAnInstantWhoseRecordWasRemoved() {
        keys.put(JobKey.at("gone", at("00:01")), JobKey.at("reused", at("00:01")), every("kept", 30));
        Node stale = keys.node();
        Node other = keys.node();
        keys.pass("10s");
        stale.failListing();
        stale.freeze();
        keys.table.keySet().retainAll(List.of("kept"));
        keys.pass("80s");
        assertThat(keys.forgotten).containsExactlyInAnyOrder("gone", "reused");
        keys.put(JobKey.at("reused", at("01:35")));
        keys.pass("10s");

        other.crash();
        stale.resume();
        keys.pass("25s");
        assertThat(keys.times("gone")).containsExactly("00:01");
        assertThat(keys.times("reused")).containsExactly("00:01", "01:35");
        assertThat(keys.times("kept")).containsExactly("00:30", "01:00", "01:30", "02:00");
        assertThat(stale.declared).containsOnlyKeys("omnipaxos.job:export/kept");
    }

    @Test
    void aNodeWhoseSupplierHasNeverSucceededRemovesNothing() {
        keys.put(every("a", 10));
        Node first = keys.node();
        keys.pass("15s");
        first.crash();
        keys.node().failListing();
        keys.pass("5m");

        assertThat(keys.record("a").totals().started()).isOne();
    }

    @Test
    void aKeyThatOnlyOneNodeListsRunsThereAndKeepsItsRecord() {
        Node without = keys.node();
        keys.pass("2s");
        Node with = keys.node();
        with.supplier = () -> List.of(every("a", 30));
        keys.pass("155s");

        assertThat(keys.started).hasSize(5).extracting(Started::node).containsOnly(with.process.pid);
        assertThat(keys.forgotten).isEmpty();
        assertThat(without.jobs.keys(JOB)).containsExactly("a");
    }

    @Test
    void aFailingSupplierKeepsTheLastListAndIsReportedOnce(CapturedOutput output) {
        keys.put(every("a", 30));
        Node node = keys.node();
        keys.pass("10s");
        node.failListing();
        CompletableFuture<Void> refreshed = node.runner.refresh();
        keys.pass("115s");

        assertThat(keys.times("a")).hasSize(4);
        assertThat(refreshed).failsWithin(Duration.ZERO).withThrowableThat().withMessageContaining("database down");
        assertThat(node.jobs.find(JOB).orElseThrow().problem().reason()).isEqualTo(Reason.KEYS_NOT_LISTED);
        assertThat(node.summary().listingError()).contains("database down");
        assertThat(lines(output, "WARN", "Could not list the keys of the job export"))
                .isOne();

        node.restoreListing();
        keys.pass("6s");
        assertThat(node.jobs.find(JOB).orElseThrow().problem()).isNull();
    }

    @Test
    void nullAndTooManyKeysAreRefusedAndKeepTheLastList() {
        keys.maxKeys = 2;
        keys.put(every("a", 10), every("b", 10));
        Node node = keys.node();
        keys.pass("2s");
        keys.put(every("c", 10));
        keys.pass("10s");
        assertThat(node.summary().listingError()).contains("returned 3 keys", "omnipaxos.scheduling.max-keys is 2");

        node.supplier = () -> null;
        keys.pass("10s");
        assertThat(node.summary().listingError()).contains("returned null");
        assertThat(keys.started).extracting(Started::key).containsExactlyInAnyOrder("a", "a", "b", "b");
    }

    @Test
    void aNewNodeWithTooManyKeysContinuesTheKnownOnesAndWorksOffDueInstants() {
        keys.maxKeys = 3;
        keys.put(every("y", 10), every("z", 10));
        Node old = keys.node();
        keys.pass("2s");
        keys.put(JobKey.at("a", at("59:00")), JobKey.at("b", at("00:01")), JobKey.at("c", Instant.EPOCH));
        old.crash();
        keys.started.clear();

        Node node = keys.node();
        keys.pass("15s");
        assertThat(keys.started).extracting(Started::key).containsOnly("c", "y", "z");
        assertThat(node.summary().listingError()).contains("returned 5 keys");

        keys.table.remove("c");
        keys.pass("15s");
        assertThat(keys.started).extracting(Started::key).containsOnlyOnce("b", "c");
    }

    @Test
    void anInstantBeyondALoweredLimitKeepsItsRecord() {
        keys.put(JobKey.at("a", Instant.EPOCH), JobKey.at("b", Instant.EPOCH));
        Node first = keys.node();
        keys.pass("2s");
        first.crash();

        keys.maxKeys = 1;
        Node limited = keys.node();
        keys.pass("10m");
        limited.crash();
        keys.maxKeys = 2;
        keys.node();
        keys.pass("1m");

        assertThat(keys.started).extracting(Started::key).containsExactlyInAnyOrder("a", "b");
    }

    @Test
    void aWeekdayThatQuartzCountsDifferentlyIsReportedOnce(CapturedOutput output) {
        keys.put(
                JobKey.cron("quartz", "0 0 8 ? * 2-6", "UTC"),
                JobKey.cron("named", "0 0 8 ? * MON#2", "UTC"),
                JobKey.cron("spring", "0 0 8 * * 1-5", "UTC"));
        keys.node();
        keys.pass("20s");

        assertThat(lines(output, "WARN", "Sunday in Quartz")).isOne();
        assertThat(lines(output, "WARN", "export/quartz")).isOne();
    }

    @Test
    void aThousandRefreshesListTheKeysOnAllNodesAFewTimes() {
        keys.options = keys.options.refreshInterval(Duration.ofHours(1));
        Node asked = keys.node();
        Node other = keys.node();
        keys.pass("5s");
        asked.listings = 0;
        other.listings = 0;
        long appends = keys.cluster.appends;
        keys.put(JobKey.at("a", at("59:00")));
        List<CompletableFuture<Void>> requests =
                IntStream.range(0, 1000).mapToObj(i -> asked.runner.refresh()).toList();
        keys.pass("5s");

        assertThat(requests).allMatch(request -> request.isDone() && !request.isCompletedExceptionally());
        assertThat(other.status("a").declared()).isTrue();
        assertThat(asked.listings).isBetween(1, 2);
        assertThat(other.listings).isOne();
        assertThat(keys.cluster.appends - appends)
                .as("the signal and the adoption")
                .isEqualTo(2);
    }

    @Test
    void aRefreshReachesTheOtherNodesAfterALostWrite() {
        keys.options = keys.options.refreshInterval(Duration.ofHours(1));
        Node asked = keys.node();
        Node other = keys.node();
        keys.pass("5s");
        keys.put(JobKey.at("a", at("59:00")));
        asked.process.faults = () -> SimulatedNode.Fault.LOST;
        CompletableFuture<Void> unused = asked.runner.refresh();
        keys.pass("5s");
        assertThat(other.jobs.keys(JOB)).isEmpty();

        asked.process.faults = () -> SimulatedNode.Fault.NONE;
        keys.pass("3s");
        assertThat(other.status("a").declared()).isTrue();
    }

    @Test
    void anInvalidKeyFailsAloneIsReportedOnceAndKeepsItsRecord(CapturedOutput output) {
        keys.put(every("good", 30), every("a\nb", 10));
        Node node = keys.node();
        keys.pass("12s");
        keys.put(JobKey.cron("a\nb", "0 2 * * *", UTC));
        keys.pass("170s");

        assertThat(keys.times("good")).hasSize(6);
        assertThat(keys.record("a\nb").totals().started()).isOne();
        assertThat(node.status("a\nb").problem().reason()).isEqualTo(Reason.INVALID_KEY);
        assertThat(node.jobs.find(JOB).orElseThrow().problem().message()).contains("Use '0 0 2 * * *'");
        assertThat(node.summary().invalid()).isOne();
        assertThat(lines(output, "WARN", "The job export/a\\u000Ab has an invalid key"))
                .isOne();
    }

    @Test
    void pausingTheJobPausesAllKeysAndKeepsTheirOwnPauses() {
        keys.put(every("a", 10), every("b", 10), JobKey.at("once", at("00:20")));
        Node node = keys.node();
        keys.node();
        keys.pass("15s");
        node.jobs.pause(JOB + "/b").join();
        node.jobs.pause(JOB).join();
        keys.pass("20s");
        assertThat(keys.started).hasSize(2);
        assertThat(node.summary().paused()).isEqualTo(3);

        node.jobs.resume(JOB).join();
        keys.pass("8s");
        assertThat(keys.times("a")).containsExactly("00:10", "00:40");
        assertThat(keys.times("b")).containsExactly("00:10");
        assertThat(keys.times("once")).containsExactly("00:20");
        assertThat(keys.record("a").totals()).isEqualTo(new JobRecord.Totals(2, 0, 0, 2));
    }

    @Test
    void timesOfAPauseThatEndsWithoutAHolderAreNotRun() {
        keys.put(every("a", 10));
        Node node = keys.node();
        keys.pass("15s");
        node.jobs.pause(JOB).join();
        node.setSession(false);
        keys.pass("20s");
        node.jobs.resume(JOB).join();
        keys.pass("1s");
        node.setSession(true);
        keys.pass("6s");

        assertThat(keys.times("a")).containsExactly("00:10", "00:40");
    }

    @Test
    void dueKeysWaitInDueOrderForAThreadAndNoneIsMissed() {
        keys.options = keys.options.concurrency(1);
        // Their order by name is the reverse of that by time.
        IntStream.range(0, 30).forEach(i -> keys.put(JobKey.cron("k" + (99 - i), (10 + i) + " 0 * * * *", UTC)));
        Node first = keys.node();
        keys.pass("5s");
        first.crash();
        keys.pass("60s");
        Node node = keys.node();
        node.work = key -> keys.pass("5s");
        keys.pass("4m");

        assertThat(keys.started).hasSize(30);
        // The first one found the thread free.
        assertThat(keys.started.subList(1, 30)).extracting(Started::scheduled).isSorted();
        assertThat(node.jobs.find(JOB).orElseThrow().totals()).isEqualTo(new JobRecord.Totals(30, 0, 0, 0));
    }

    @Test
    void aBatchThatHasBegunContinuesAfterALongGap() {
        keys.options = keys.options.concurrency(1);
        IntStream.range(0, 30).forEach(i -> keys.put(JobKey.cron("k" + i, "10 0 * * * *", UTC)));
        keys.put(JobKey.cron("during the gap", "0 5 * * * *", UTC));
        Node first = keys.node();
        first.work = key -> {
            keys.pass("1s");
            if (keys.started.size() == 3) {
                first.crash();
            }
        };
        keys.pass("10m");

        Node next = keys.node();
        keys.pass("1m");

        assertThat(keys.started).extracting(Started::scheduled).hasSize(30).containsOnly(at("00:10"));
        assertThat(next.jobs.find(JOB).orElseThrow().totals().missed()).isOne();
    }

    @Test
    void aBatchThatHasBegunLateContinuesAfterAFailoverAtTheEndOfTheGracePeriod() {
        keys.options = keys.options.concurrency(1);
        keys.put(JobKey.at("earlier", at("00:05")));
        IntStream.range(0, 5).forEach(i -> keys.put(JobKey.cron("k" + i, "10 0 * * * *", UTC)));
        Node first = keys.node();
        first.work = key -> {
            if (key.equals("earlier")) {
                keys.pass("15s");
            } else if (keys.started.size() == 2) {
                keys.pass("53s");
                first.crash();
                keys.node();
            }
        };

        keys.pass("2m");

        assertThat(keys.started).extracting(Started::key).hasSize(6).doesNotHaveDuplicates();
    }

    @Test
    void aBurstOfFailuresWritesFewWarningsAndAnEventForEachKey(CapturedOutput output) {
        IntStream.range(0, 100).forEach(i -> keys.put(JobKey.at("k/" + i, at("00:05"))));
        Node node = keys.node();
        node.work = key -> {
            throw new IllegalStateException("no " + key);
        };
        keys.pass("80s");

        assertThat(keys.events).extracting(JobEvent::key).containsExactlyInAnyOrderElementsOf(keys.table.keySet());
        assertThat(node.summary().failing()).isEqualTo(100);
        assertThat(lines(output, "ERROR", "did not succeed")).isOne();
        assertThat(lines(output, "WARN", "99 more warnings and errors about keys of the job export"))
                .isOne();
    }

    @Test
    void aMissedTimeNamesTheOptionOfKeyedJobs(CapturedOutput output) {
        keys.put(JobKey.cron("a", "30 0 * * * *", UTC));
        Node first = keys.node();
        keys.pass("5s");
        first.crash();
        keys.pass("3m");
        Node node = keys.node();
        keys.pass("5s");

        assertThat(node.status("a").problem().message()).contains("KeyedJobOptions.catchUp()");
        assertThat(output).contains("With KeyedJobOptions.catchUp()").doesNotContain("@LeaderOnly");
    }

    @Test
    void idleKeysWriteNothingAndExpireOnlyWithTheirJob() {
        KeyedCluster slow = new KeyedCluster(Duration.ofMinutes(10));
        slow.options = slow.options.refreshInterval(Duration.ofHours(1));
        slow.put(JobKey.at("a", at("00:01")), JobKey.at("b", at("00:01")));
        Node node = slow.node();
        SimulatedNode leader = slow.cluster.node().cron("0 0 0 1 6 *");
        slow.cluster.elect(leader);
        slow.pass("2h");
        JobRecord record = slow.record("a");
        slow.pass("960h");
        assertThat(slow.record("a")).isEqualTo(record);
        assertThat(slow.started).hasSize(2);
        assertThat(leader.jobs.all()).extracting(JobStatus::name).containsExactly(JOB, SimulatedCluster.JOB);
        assertThat(leader.jobs.keys(JOB)).containsExactly("a", "b");

        node.crash();
        slow.pass("960h");
        assertThat(slow.cluster.records.records()).containsOnlyKeys(SimulatedCluster.JOB);
    }
}
