package io.omnipaxos.spring.scheduling;

import static io.omnipaxos.spring.scheduling.SimulatedCluster.JOB;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.omnipaxos.internal.service.job.JobCommand;
import io.omnipaxos.service.job.PassedTimes;
import io.omnipaxos.service.job.PassedTimes.Reason;
import io.omnipaxos.service.job.RunRecord;
import io.omnipaxos.service.job.RunRecord.Outcome;
import io.omnipaxos.service.job.RunRecord.Trigger;
import io.omnipaxos.service.job.Turn;
import io.omnipaxos.spring.scheduling.SimulatedNode.Fault;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The history, reruns and events of an hourly job, in virtual time. */
@Tag("component")
class JobHistoryTests {

    private static final String HOURLY = "0 30 * * * *";

    /** Its half hours are the full hours of UTC. */
    private static final ZoneId ZONE = ZoneId.of("Asia/Kolkata");

    private final SimulatedCluster cluster = new SimulatedCluster("2027-01-01T00:30:00Z", Duration.ofSeconds(1));
    private final List<JobEvent> events = new ArrayList<>();

    @Test
    void anyNodeRerunsAMissedTimeOnceWithItsScheduledTime() {
        missThreeTimes();
        SimulatedNode withoutTheJob = cluster.node();

        withoutTheJob.jobs.rerun(JOB, at("02:00")).join();
        withoutTheJob.jobs.rerun(JOB, at("02:00")).join();
        cluster.pass("1H");

        assertThat(cluster.times()).containsExactly("02:00:00", "04:00:00");
        assertThat(cluster.record().passedTimes())
                .extracting(PassedTimes::first, PassedTimes::last, PassedTimes::count, PassedTimes::reason)
                .containsExactly(tuple(at("01:00").toEpochMilli(), at("03:00").toEpochMilli(), 3L, Reason.NO_LEADER));
        RunRecord rerun = cluster.record().runs().get(0);
        assertThat(rerun.claim().trigger()).isEqualTo(Trigger.MANUAL_RERUN);
        assertThat(rerun.host()).isEqualTo(SimulatedNode.NAME);
    }

    @Test
    void aRerunIsRefusedWithItsReason() {
        SimulatedNode leader = missThreeTimes();
        List<CompletableFuture<Void>> duringTheRun = new ArrayList<>();
        leader.work = () -> duringTheRun.add(leader.jobs.rerun(JOB, at("04:00")));
        cluster.pass("1H");

        assertRefused(duringTheRun.get(0), IllegalStateException.class, "is in progress");
        assertRefused(leader.jobs.rerun(JOB, at("04:00")), IllegalStateException.class, "has succeeded");
        for (Instant time : List.of(at("00:00"), at("01:30"), at("02:00").plusNanos(1), at("05:00"), Instant.MAX)) {
            assertRefused(
                    leader.jobs.rerun(JOB, time), IllegalArgumentException.class, "include [2027-01-01T03:00:00Z");
        }
        assertRefused(leader.jobs.rerun("other", at("02:00")), IllegalArgumentException.class, "no job");
        assertRefused(leader.jobs.cancel(JOB), IllegalStateException.class, "run in progress");
    }

    @Test
    void aFailedTimeIsRerunAfterManySuccessesAndDuringAPause() {
        SimulatedNode leader = lead(node());
        leader.work = JobHistoryTests::fail;
        cluster.pass("1H");
        leader.work = () -> {};
        cluster.pass("12H");
        leader.jobs.pause(JOB).join();

        leader.jobs.rerun(JOB, at("01:00")).join();
        cluster.pass("1M");

        assertThat(cluster.times()).hasSize(14).endsWith("01:00:00");
    }

    @Test
    void missedTimesAndFailuresArePublishedOnceInTheCluster() {
        SimulatedNode leader = missThreeTimes();
        node();
        leader.work = JobHistoryTests::fail;

        cluster.pass("1H");

        assertThat(events)
                .containsExactly(
                        new JobMissedEvent(JOB, at("01:00"), at("03:00"), 3, Reason.NO_LEADER),
                        new JobFailedEvent(JOB, at("04:00"), "java.lang.IllegalStateException: no stock"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"LOST", "RESPONSE_LOST", "LATE"})
    void aWriteWithAnUnknownOutcomeNeitherLosesNorRepeatsAnEvent(Fault fault) {
        SimulatedNode leader = node();
        cluster.crash(lead(node()));
        cluster.pass("1H");
        int[] writes = {0};
        leader.faults = () -> ++writes[0] % 2 == 0 ? fault : Fault.NONE;

        lead(leader);

        assertThat(events).containsExactly(new JobMissedEvent(JOB, at("01:00"), at("01:00"), 1, Reason.NO_LEADER));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anInterruptionIsPublishedOnceWhicheverNodeRecordsIt(boolean successorIsFirst) {
        SimulatedNode first = lead(node());
        SimulatedNode second = node();
        first.work = () -> {
            cluster.loseLeader();
            if (successorIsFirst) {
                lead(second);
            }
            fail();
        };
        cluster.pass("31M");
        lead(second);

        assertThat(cluster.record().runs()).extracting(RunRecord::outcome).containsExactly(Outcome.INTERRUPTED);
        assertThat(events).containsExactly(new JobInterruptedEvent(JOB, at("01:00"), first.pid, false));
    }

    @Test
    void aResultThatIsReportedAgainIsPublishedOnce() {
        SimulatedNode leader = lead(node());
        leader.work = JobHistoryTests::fail;
        cluster.pass("1H");
        Turn run = cluster.record().runs().get(0).id();

        leader.environment
                .events()
                .accepted(JOB, new JobCommand.Finish(run, Outcome.FAILED, 9, "again", false), cluster.record());

        assertThat(events).hasSize(1);
    }

    @Test
    void theLastFailureOfAnUnrecordedJobIsPublishedAndKept() {
        SimulatedNode leader = listen(cluster.node()).fixedRate(Duration.ofSeconds(2), Duration.ofSeconds(2));
        leader.work = () -> {
            leader.work = () -> {};
            fail();
        };

        lead(leader);

        assertThat(events).singleElement().isInstanceOf(JobFailedEvent.class);
        assertThat(leader.jobs.find(JOB).orElseThrow().runs())
                .hasSize(10)
                .extracting(RunRecord::outcome)
                .containsOnlyOnce(Outcome.FAILED);
    }

    private SimulatedNode missThreeTimes() {
        cluster.crash(lead(node()));
        cluster.pass("3H");
        return lead(node());
    }

    private SimulatedNode node() {
        return listen(cluster.node()).cron(HOURLY, ZONE);
    }

    private SimulatedNode listen(SimulatedNode node) {
        node.environment.events().sendTo(event -> {
            if (event instanceof JobEvent problem) {
                events.add(problem);
            }
        });
        return node;
    }

    private SimulatedNode lead(SimulatedNode node) {
        cluster.elect(node);
        cluster.pass("1M");
        return node;
    }

    private static void fail() {
        throw new IllegalStateException("no stock");
    }

    private static Instant at(String time) {
        return Instant.parse("2027-01-01T" + time + ":00Z");
    }

    private static void assertRefused(CompletableFuture<Void> request, Class<?> type, String text) {
        assertThatThrownBy(request::join).cause().isInstanceOf(type).hasMessageContaining(text);
    }
}
