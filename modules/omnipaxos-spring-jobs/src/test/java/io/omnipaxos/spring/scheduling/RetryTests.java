package io.omnipaxos.spring.scheduling;

import static io.omnipaxos.spring.scheduling.SimulatedCluster.JOB;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnipaxos.internal.jobs.report.JobFigures;
import io.omnipaxos.service.job.RunRecord.Outcome;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Retries and runs for a chosen time, in virtual time. */
@Tag("component")
class RetryTests {

    private static final String DAILY = "0 1 0 * * *";
    private static final String EACH_MINUTE = "0 * * * * *";
    private static final Runnable FAIL = () -> {
        throw new IllegalStateException("the tax service is down");
    };

    private final SimulatedCluster cluster = new SimulatedCluster("2027-01-01T00:00:10Z", Duration.ofSeconds(1));
    private final List<Object> events = new ArrayList<>();

    RetryTests() {
        cluster.runsTimedTasks = true;
    }

    @Test
    void theDelayDoublesUntilTheAttemptsAreUsedUp() {
        SimulatedNode leader = lead(cluster.node().retries(3, "1M").cron(DAILY), FAIL);

        cluster.pass("1H");

        assertThat(cluster.times()).containsOnly("00:01:00");
        assertThat(startedMinutes()).containsExactly("00:01", "00:02", "00:04", "00:08");
        assertThat(only(leader).attempt()).isEqualTo(4);
        assertThat(only(leader).nextAttempt()).isNull();
    }

    @Test
    void nothingIsRetriedByDefault() {
        lead(cluster.node().cron(DAILY), FAIL);

        cluster.pass("1H");

        assertThat(cluster.started).hasSize(1);
    }

    @Test
    void metersAndEventsReportAFailureOnlyAfterTheLastAttempt() {
        SimulatedNode leader = lead(cluster.node().retries(1, "5M").cron(DAILY), FAIL);

        cluster.pass("2M");
        assertThat(only(leader).nextAttempt()).isEqualTo(at("00:06"));
        assertThat(status(leader).problem().message()).contains("attempt 1", "2027-01-01T00:06:00Z", "tax service");
        assertThat(alerting(leader)).containsOnly(0L);
        assertThat(events).isEmpty();

        cluster.pass("5M");
        assertThat(alerting(leader)).containsExactly(2L, 1L, 1L);
        assertThat(leader.jobs.count(JOB, ScheduledJobs.Event.RETRIED)).isOne();
        assertThat(events).singleElement().isInstanceOf(JobFailedEvent.class);
    }

    @Test
    void attemptsSurviveACrashAndASnapshot() throws IOException {
        SimulatedNode first = lead(cluster.node().retries(2, "5M").cron(DAILY), FAIL);
        cluster.pass("7M");
        cluster.crash(first);
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        cluster.machine.snapshot().writeTo(snapshot);
        cluster.machine.restore(new ByteArrayInputStream(snapshot.toByteArray()));

        SimulatedNode next = lead(cluster.node().retries(2, "5M").cron(DAILY), () -> {});
        cluster.pass("1H");

        assertThat(startedMinutes()).containsExactly("00:01", "00:06", "00:16");
        assertThat(next.jobs.unfinished(JOB).count()).isZero();
        assertThat(events).singleElement().isInstanceOfSatisfying(JobSucceededEvent.class, success -> {
            assertThat(success.scheduledTime()).isEqualTo(at("00:01"));
            assertThat(success.attempt()).isEqualTo(3);
        });
    }

    @Test
    void aRunThatTakesItsNodeDownUsesUpItsAttempts() {
        for (int leader = 0; leader < 7; leader++) {
            SimulatedNode node =
                    cluster.node().options(JOB, false, true).retries(4, "1S").cron(DAILY);
            lead(node, () -> cluster.crash(node));
            cluster.pass("5M");
        }

        assertThat(cluster.times()).hasSize(5).containsOnly("00:01:00");
    }

    @Test
    void aTimeIsRetriedAfterItHasLeftTheHistory() {
        SimulatedNode leader = lead(cluster.node().retries(1, "30M").cron(EACH_MINUTE), FAIL);
        cluster.pass("5M");
        leader.work = () -> {};
        cluster.pass("20M");
        assertThat(cluster.record().mentions(at("00:01").toEpochMilli())).isFalse();

        cluster.pass("15M");

        assertThat(cluster.times()).filteredOn("00:01:00"::equals).hasSize(2);
        assertThat(leader.jobs.unfinished(JOB).count()).isZero();
    }

    @Test
    void aDueTimeGoesFirst() {
        SimulatedNode leader = lead(cluster.node().retries(1, "30S").cron(EACH_MINUTE), FAIL);
        cluster.pass("1M");
        leader.work = () -> {};

        leader.submit(() -> cluster.pass("1M"));
        cluster.pass("70S");

        assertThat(cluster.times()).containsExactly("00:01:00", "00:02:00", "00:01:00");
    }

    @Test
    void theTimesThatPassDuringARetryRunAfterIt() {
        SimulatedNode leader = lead(cluster.node().retries(1, "30S").cron(EACH_MINUTE), FAIL);
        cluster.pass("1M");
        leader.work = () -> {
            leader.work = () -> {};
            cluster.pass("4M");
        };

        cluster.pass("4M40S");

        assertThat(cluster.times())
                .containsExactlyInAnyOrder("00:01:00", "00:01:00", "00:02:00", "00:03:00", "00:04:00", "00:05:00");
        assertThat(leader.jobs.unfinished(JOB).count()).isZero();
    }

    @Test
    void aPauseHoldsRetriesBack() {
        SimulatedNode leader = lead(cluster.node().retries(1, "5M").cron(DAILY), FAIL);
        cluster.pass("2M");

        leader.jobs.pauseAll().join();
        cluster.pass("1H");
        assertThat(cluster.started).hasSize(1);

        leader.jobs.resumeAll().join();
        cluster.pass("5S");
        assertThat(cluster.started).hasSize(2);
    }

    @Test
    void aCancellationEndsTheRetriesAndLeavesTheTimeListed() {
        SimulatedNode leader = lead(cluster.node().retries(5, "5M").cron(DAILY), FAIL);
        cluster.pass("2M");

        complete(leader.jobs.cancel(JOB));
        cluster.pass("1H");

        assertThat(cluster.started).hasSize(1);
        assertThat(only(leader).nextAttempt()).isNull();
    }

    @Test
    void aCancelledAttemptIsTheLastOne() {
        SimulatedNode leader = lead(cluster.node().retries(5, "5M").cron(DAILY), FAIL);
        cluster.pass("2M");
        leader.work = () -> {
            leader.jobs.cancel(JOB, cluster.now).join();
            cluster.pass("2S");
        };

        cluster.pass("1H");

        assertThat(status(leader).lastRun().outcome()).isEqualTo(Outcome.CANCELLED);
        assertThat(cluster.started).hasSize(2);
    }

    @Test
    void aDismissalEndsTheRetriesAndTheProblem() {
        SimulatedNode leader = lead(cluster.node().retries(5, "5M").cron(DAILY), FAIL);
        cluster.pass("2M");

        complete(leader.jobs.dismiss(JOB, at("00:01")));
        cluster.pass("1H");

        assertThat(cluster.started).hasSize(1);
        assertThat(status(leader).problem()).isNull();
        assertThat(alerting(leader)).containsOnly(0L);
    }

    @Test
    void aDeploymentWithoutRetriesEndsThem() {
        SimulatedNode first = lead(cluster.node().retries(5, "5M").cron(DAILY), FAIL);
        cluster.pass("2M");
        cluster.crash(first);

        SimulatedNode next = lead(cluster.node().cron(DAILY), FAIL);
        cluster.pass("1H");

        assertThat(cluster.started).hasSize(1);
        assertThat(only(next).nextAttempt()).isNull();
    }

    @Test
    void aRetryDoesNotWaitForAClockThatWasAhead() {
        SimulatedNode first =
                lead(cluster.node().clock(Duration.ofDays(300)).retries(1, "5M").cron(DAILY), FAIL);
        cluster.pass("2M");
        cluster.crash(first);

        lead(cluster.node().retries(1, "5M").cron(DAILY), () -> {});
        cluster.pass("10M");

        assertThat(cluster.started).hasSize(2);
    }

    @Test
    void theFirstScheduleOfAJobMayBeAPeriod() {
        lead(
                cluster.node()
                        .retries(2, "10S")
                        .fixedRate(Duration.ofDays(1), Duration.ofDays(1))
                        .cron(DAILY),
                FAIL);

        cluster.pass("1H");

        assertThat(cluster.times()).hasSize(3).containsOnly("00:01:00");
    }

    @Test
    void aDismissalSparesTheTimesThatWereAddedSinceTheList() {
        SimulatedNode leader = lead(cluster.node().cron(EACH_MINUTE), FAIL);
        cluster.pass("3M");
        long asOf = leader.jobs.allUnfinished(0, 1).asOf();
        cluster.pass("1M");

        complete(leader.jobs.dismissUnfinished(JOB, asOf));

        assertThat(only(leader).scheduledTime()).isEqualTo(at("00:04"));
    }

    @Test
    void aTimeFromBeforeTheJobRunsEvenInAPause() {
        SimulatedNode leader = lead(cluster.node().cron(DAILY), () -> {});
        Instant gap = at("00:01").minus(Duration.ofDays(40));
        leader.jobs.pause(JOB).join();

        complete(leader.jobs.requestRun(JOB, gap));

        assertThat(cluster.started)
                .extracting(SimulatedCluster.Started::scheduled)
                .containsExactly(gap);
        assertThat(leader.jobs.unfinished(JOB).count()).isZero();
        assertThatThrownBy(() -> complete(leader.jobs.requestRun(JOB, gap))).hasMessageContaining("may have succeeded");
    }

    @Test
    void onlyAPastTimeOfTheScheduleCanBeChosen() {
        SimulatedNode leader = lead(cluster.node().cron(DAILY), () -> {});

        for (Instant time : List.of(
                at("00:01"), at("00:00"), Instant.MIN, Instant.MAX, Instant.parse("2026-12-01T00:01:00.001Z"))) {
            assertThatThrownBy(() -> complete(leader.jobs.runAgain(JOB, time))).hasMessageContaining("not a past time");
        }
    }

    @Test
    void aTimeThatHasSucceededRunsAgainOnlyWithAConfirmation() {
        SimulatedNode leader = lead(cluster.node().cron(EACH_MINUTE), () -> {});

        for (String wait : List.of("1M", "5S", "30M")) {
            cluster.pass(wait);
            assertThatThrownBy(() -> complete(leader.jobs.requestRun(JOB, at("00:01"))))
                    .hasMessageContaining("confirm");
            complete(leader.jobs.runAgain(JOB, at("00:01")));
        }

        assertThat(cluster.started)
                .filteredOn(run -> run.scheduled().equals(at("00:01")))
                .hasSize(4);
    }

    @Test
    void aRepetitionIsRetriedAndRequestedOnlyOnceAtATime() {
        SimulatedNode leader = lead(cluster.node().retries(1, "5M").cron(DAILY), () -> {});
        cluster.pass("2M");
        leader.work = FAIL;

        complete(leader.jobs.runAgain(JOB, at("00:01")));
        assertThatThrownBy(() -> complete(leader.jobs.runAgain(JOB, at("00:01"))))
                .hasMessageContaining("already");
        leader.work = () -> {};
        cluster.pass("10M");

        assertThat(cluster.started)
                .extracting(SimulatedCluster.Started::scheduled)
                .hasSize(3)
                .containsOnly(at("00:01"));
        assertThat(leader.jobs.unfinished(JOB).count()).isZero();
    }

    @Test
    void theRetriesOfKeysWaitBehindTheDueTimesOfOtherKeys() {
        KeyedCluster keys = new KeyedCluster(Duration.ofSeconds(1));
        keys.cluster.runsTimedTasks = true;
        keys.options = keys.options.concurrency(1).maxRetries(1).delay(Duration.ofSeconds(50));
        for (int key = 0; key < 60; key++) {
            keys.put(JobKey.cron("failing" + key, DAILY, "UTC"));
        }
        keys.put(JobKey.cron("due", "0 3 0 * * *", "UTC"));
        KeyedCluster.Node node = keys.node();
        node.work = key -> {
            if (keys.times(key).size() > 1) {
                keys.pass("5S");
            }
            FAIL.run();
        };

        keys.pass("15M");

        assertThat(keys.started).hasSize(122);
        assertThat(keys.started)
                .filteredOn(run -> run.key().equals("due"))
                .first()
                .satisfies(run -> assertThat(run.at()).isBefore(at("00:03").plusSeconds(20)));
    }

    @Test
    void aKeyThatNoNodeListsIsNotRerun() {
        KeyedCluster keys = new KeyedCluster(Duration.ofSeconds(1));
        keys.put(JobKey.cron("gone", DAILY, "UTC"));
        KeyedCluster.Node node = keys.node();
        node.work = key -> FAIL.run();
        keys.pass("2M");

        keys.table.clear();
        keys.pass("15S");

        assertThatThrownBy(node.jobs.rerun("export/gone", at("00:01"))::join)
                .hasMessageContaining("No node lists the key");
    }

    private SimulatedNode lead(SimulatedNode node, Runnable work) {
        node.work = work;
        node.environment.events().sendTo(events::add);
        cluster.elect(node);
        cluster.pass("3S");
        return node;
    }

    private void complete(CompletableFuture<Void> request) {
        cluster.pass("6S");
        assertThat(request).isDone();
        request.join();
    }

    /** The values of the meters that the alerts read. */
    private List<Long> alerting(SimulatedNode node) {
        return List.of(
                (long) JobFigures.of(status(node), cluster.records.openTimes(JOB))
                        .failures(),
                node.jobs.node().unfinished().sum(JOB).infrequent(),
                node.jobs.count(JOB, ScheduledJobs.Event.FAILED));
    }

    private List<String> startedMinutes() {
        return cluster.starts().stream().map(time -> time.substring(0, 5)).toList();
    }

    private static JobStatus status(SimulatedNode node) {
        return node.jobs.find(JOB).orElseThrow();
    }

    private static UnfinishedTimes.Time only(SimulatedNode node) {
        List<UnfinishedTimes.Time> times = node.jobs.unfinished(JOB).times();
        assertThat(times).hasSize(1);
        return times.getFirst();
    }

    private static Instant at(String time) {
        return Instant.parse("2027-01-01T" + time + ":00Z");
    }
}
