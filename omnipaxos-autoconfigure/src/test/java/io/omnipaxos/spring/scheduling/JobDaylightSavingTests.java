package io.omnipaxos.spring.scheduling;

import static io.omnipaxos.internal.spring.timers.DaylightSaving.METHOD;
import static io.omnipaxos.internal.spring.timers.DaylightSaving.SPRING;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.internal.spring.timers.DaylightSaving;
import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.autoconfigure.OmniPaxosAutoConfiguration;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.scheduling.Trigger;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.scheduling.support.SimpleTriggerContext;

/** In 2027, Berlin changes its clocks on March 28 and on October 31, at 01:00 UTC. */
class JobDaylightSavingTests {

    private static final ZoneId BERLIN = ZoneId.of("Europe/Berlin");
    private static final String NIGHTLY = "0 30 2 * * *";
    private static final String MARCH = "2027-03-27T23:50:00Z";
    private static final String OCTOBER = "2027-10-30T23:50:00Z";

    private SimulatedCluster cluster;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0 30 2 * * *         | 01:00:00          | 00:30:00
            0 0,30 2 * * *       | 01:00:00          | 00:00:00 00:30:00
            0 30 * * * *         | 00:30:00 01:30:00 | 00:30:00 01:30:00
            0 30 0-23 * * *      | 00:30:00 01:30:00 | 00:30:00 01:30:00
            0 30 0-2,3-23 * * *  | 00:30:00 01:30:00 | 00:30:00 01:30:00
            """)
    @ExtendWith(OutputCaptureExtension.class)
    void aTimeOfDayRunsOnceAndAnIntervalContinues(
            String expression, String march, String october, CapturedOutput output) {
        assertThat(timesOfTheNight(MARCH, expression)).isEqualTo(march);
        assertThat(timesOfTheNight(OCTOBER, expression)).isEqualTo(october);
        assertThat(output).doesNotContain("Check the clocks");
    }

    private String timesOfTheNight(String start, String expression) {
        begin(start);
        cluster.elect(cluster.node().cron(expression, BERLIN));
        cluster.pass("2H");
        assertNothingIsReported();
        return String.join(" ", cluster.times());
    }

    @Test
    void aNodeWithSpringsRuleNeitherRunsNorReportsARepeatedTimeThatTheLeaderHasLeftOut() {
        begin(OCTOBER);
        cluster.elect(node(METHOD));
        SimulatedNode released = node(SPRING);
        cluster.pass("2H");
        assertThat(status(released).overdue()).isZero();

        cluster.elect(released);
        cluster.pass("1M");

        assertThat(cluster.times()).containsExactly("00:30:00");
        assertNothingIsReported();
    }

    @Test
    void anUpdateBetweenBothOccurrencesDoesNotRepeatTheTime() {
        begin(OCTOBER);
        cluster.elect(node(SPRING));
        cluster.pass("1H");

        cluster.elect(node(METHOD));
        cluster.pass("1H");

        assertThat(cluster.times()).containsExactly("00:30:00");
        assertNothingIsReported();
    }

    @Test
    void aTimeThatALeaderWithSpringsRuleHasLeftOutIsNeitherRunNorReportedLater() {
        begin(MARCH);
        SimulatedNode updated = node(METHOD);
        cluster.elect(updated);
        cluster.pass("1M");
        cluster.elect(node(SPRING));
        cluster.pass("2H");
        assertThat(status(updated).overdue()).isZero();

        cluster.elect(updated);
        cluster.pass("1M");

        assertThat(cluster.times()).isEmpty();
        assertNothingIsReported();
        assertThat(status(updated).nextRun()).isEqualTo("2027-03-29T00:30:00Z");
    }

    @Test
    void anUpdateWithinTheGracePeriodStillRunsTheAdjustedTime() {
        begin(MARCH);
        cluster.elect(node(SPRING));
        cluster.pass("1H10M20S");

        cluster.elect(node(METHOD));
        cluster.pass("1M");

        assertThat(cluster.times()).containsExactly("01:00:00");
    }

    @Test
    void anAdjustedTimeWithoutALeaderIsCaughtUp() {
        beginOutageInMarch(METHOD);

        cluster.elect(node(METHOD));
        cluster.pass("1M");

        assertThat(cluster.times()).containsExactly("01:00:00");
    }

    @ParameterizedTest
    @EnumSource(names = {"METHOD", "SPRING"})
    void aReplacedExpressionIsAccountedForWithItsOwnRule(DaylightSaving rule) {
        beginOutageInMarch(rule);

        cluster.elect(cluster.node().cron("0 0 12 * * *"));
        cluster.pass("1M");

        assertThat(cluster.record().totals().missed()).isEqualTo(rule == METHOD ? 1 : 0);
    }

    @ParameterizedTest
    @CsvSource({"true, 2027-11-01T01:30:00Z", "false, 2027-10-31T01:30:00Z"})
    void theTimerOfAJobWithoutRunRecordsFollowsTheProperty(boolean adjusts, Instant expected) {
        Instant first = Instant.parse("2027-10-31T00:30:00Z");

        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(OmniPaxosAutoConfiguration.class))
                .withBean(Billing.class)
                .withBean(RecordingScheduler.class)
                .withPropertyValues(
                        "omnipaxos.storage.type=memory",
                        "omnipaxos.scheduling.record-runs=false",
                        "omnipaxos.scheduling.adjust-for-daylight-saving=" + adjusts)
                .run(context -> assertThat(context.getBean(RecordingScheduler.class).triggers)
                        .extracting(trigger ->
                                trigger.nextExecution(new SimpleTriggerContext(first, first, first.minusMillis(1))))
                        .containsExactly(expected));
    }

    private void begin(String start) {
        cluster = new SimulatedCluster(start, Duration.ofSeconds(10));
    }

    private void beginOutageInMarch(DaylightSaving rule) {
        begin(MARCH);
        SimulatedNode leader = node(rule);
        cluster.elect(leader);
        cluster.pass("1M");
        cluster.crash(leader);
        cluster.pass("2H");
    }

    private SimulatedNode node(DaylightSaving rule) {
        return cluster.node().options(SimulatedCluster.JOB, true, false).cron(NIGHTLY, BERLIN, rule);
    }

    private static JobStatus status(SimulatedNode node) {
        return node.jobs.find(SimulatedCluster.JOB).orElseThrow();
    }

    private void assertNothingIsReported() {
        assertThat(cluster.record().totals()).isEqualTo(new JobRecord.Totals(cluster.started.size(), 0, 0, 0));
    }

    @EnableScheduling
    static class Billing {

        @LeaderOnly
        @Scheduled(cron = NIGHTLY, zone = "Europe/Berlin")
        void bill() {}
    }

    static class RecordingScheduler extends ThreadPoolTaskScheduler {

        final List<Trigger> triggers = new CopyOnWriteArrayList<>();

        @Override
        public ScheduledFuture<?> schedule(Runnable task, Trigger trigger) {
            triggers.add(trigger);
            return super.schedule(task, trigger);
        }
    }
}
