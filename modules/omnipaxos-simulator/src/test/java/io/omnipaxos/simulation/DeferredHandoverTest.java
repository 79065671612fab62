package io.omnipaxos.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.QuietNodes;
import io.omnipaxos.internal.node.runtime.ClusterLeadership;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A failback or a readmission waits for an idle moment. The drain timeout is ten seconds. */
@QuietNodes
@Tag("component")
class DeferredHandoverTest {

    private static final Duration POLL = Duration.ofMillis(100);

    private final CoordinatedCluster cluster = new CoordinatedCluster(1);
    private final Simulation simulation = cluster.simulation;
    private final List<Work> work = new ArrayList<>();
    private SimulatedNode leader;
    private SimulatedNode preferred;
    private ClusterLeadership leadership;

    /** Runs back to back, unless it has a rest or is a job that is held back. */
    private final class Work {

        final boolean job;
        final Duration length;
        LongRun run;
        boolean hasRun;
        Duration end;
        Duration rest = Duration.ZERO;
        Duration longestGap = Duration.ZERO;

        Work(boolean job, long millis, long delayMillis) {
            this.job = job;
            this.length = Duration.ofMillis(millis);
            this.end = simulation.now().plusMillis(delayMillis);
            work.add(this);
        }

        void step() {
            if (simulation.now().compareTo(end) < 0) {
                return;
            }
            if (run != null) {
                run.end();
                run = null;
            }
            Duration gap = simulation.now().minus(end);
            longestGap = gap.compareTo(longestGap) > 0 ? gap : longestGap;
            if ((!hasRun || gap.compareTo(rest) >= 0) && (!job || !leadership.holdsBack(this))) {
                hasRun = true;
                run = new LongRun(leadership.local());
                end = simulation.now().plus(length);
                if (job) {
                    run.work().setJob(this);
                }
            }
        }
    }

    @BeforeEach
    void start() {
        cluster.start();
        leader = Clusters.leader(simulation);
        preferred = Clusters.others(simulation, leader).get(0);
        leadership = ClusterLeadership.of(leader.node().leadership());
    }

    @Test
    void takesTheEndOfARunThatTheNextOneWouldFollowAtOnce() {
        Work export = new Work(true, 20_000, 0);

        assertThat(isIdleWithin(Duration.ofSeconds(21))).isTrue();
        assertThat(export.run).isNull();
    }

    @Test
    void holdsBackOnlyTheJobsThatAlwaysOverlap() {
        new Work(true, 24_000, 0);
        new Work(true, 19_000, 7000);
        Work reminder = new Work(true, 100, 0);
        Work poller = new Work(true, 2000, 0);

        assertThat(isIdleWithin(Duration.ofMinutes(3))).isTrue();

        assertThat(work).allMatch(each -> each.run == null);
        assertThat(List.of(reminder, poller)).allMatch(each -> each.longestGap.toMillis() <= 2000);
    }

    @Test
    void holdsNothingBackForARunThatDoesNotEnd() {
        new Work(true, 3_600_000, 0);
        Work poller = new Work(true, 2000, 100);

        assertThat(isIdleWithin(Duration.ofMinutes(1))).isFalse();
        assertThat(poller.longestGap).isZero();
    }

    @ParameterizedTest
    @CsvSource({"100, true", "3000, true", "24000, false"})
    void waitsInTheDrainOnlyForCallsThatEndWithinItsTimeout(long millis, boolean begins) {
        new Work(false, millis, 0);
        new Work(false, millis, millis / 2);

        assertThat(isIdleWithin(Duration.ofMinutes(2))).isEqualTo(begins);
    }

    @Test
    void releasesItsJobsOnceItIsNoLongerWanted() {
        Work export = new Work(true, 5000, 0);
        assertThat(isIdleWithin(Duration.ofSeconds(6))).isTrue();
        assertThat(leadership.holdsBack(export)).isTrue();

        simulation.run(Duration.ofSeconds(1));

        assertThat(leadership.holdsBack(export)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void waitsForTheStalledDiskOfTheLeaderOrItsSuccessor(boolean ofLeader) {
        Work reminder = new Work(true, 100, 0);
        cluster.perform(ActionKind.STALL_DISK, (ofLeader ? leader : preferred).pid(), 3000);

        assertThat(isIdleWithin(Duration.ofMillis(2900))).isFalse();
        assertThat(reminder.longestGap).isZero();
        assertThat(isIdleWithin(Duration.ofSeconds(2))).isTrue();
    }

    @Test
    void letsAReadmissionGoFirst() {
        new Work(true, 20_000, 0);
        cluster.perform(
                ActionKind.REPLACE_DISK,
                Clusters.others(simulation, leader).get(1).pid());

        boolean failsBack = isIdleWithin(Duration.ofSeconds(30));
        simulation.run(Duration.ofSeconds(2));

        assertThat(failsBack).isFalse();
        assertThat(simulation.allMembersVote()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 100, 2000, 7000})
    void aReadmissionDrainsLongPollsButNoRunOfAJob(long jobMillis) {
        List<Work> polls = List.of(new Work(false, 12_000, 0), new Work(false, 12_000, 1000));
        if (jobMillis > 0) {
            new Work(true, jobMillis, 0);
        }

        assertThat(readmissionBeginsWithin(Duration.ofSeconds(38).plusMillis(jobMillis)))
                .isTrue();
        assertThat(work).allMatch(each -> !each.job || each.run == null);
        simulation.runWhile(() -> polls.stream().allMatch(poll -> poll.run.isIntact()), Duration.ofSeconds(12));
        polls.forEach(poll -> poll.run.end());
        simulation.run(Duration.ofSeconds(2));

        assertThat(simulation.allMembersVote()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReadmissionStopsNothingForAnExportBesideLongPolls(boolean job) {
        new Work(false, 12_000, 0);
        new Work(false, 12_000, 6000);
        new Work(job, 3_600_000, 10_000);
        Work poller = new Work(true, 2000, 0);

        assertThat(readmissionBeginsWithin(Duration.ofMinutes(2))).isFalse();
        assertThat(poller.longestGap).isLessThan(POLL);
    }

    @Test
    void aReadmissionDoesNotDrainTwoLongCallsThatOverlapOnce() {
        new Work(false, 500, 0);
        new Work(true, 10_000, 0).rest = Duration.ofDays(1);
        new Work(false, 20_000, 5000).rest = Duration.ofDays(1);
        new Work(false, 3_600_000, 20_000);

        assertThat(readmissionBeginsWithin(Duration.ofMinutes(1))).isFalse();
    }

    @Test
    void aReadmissionDoesNotDrainCallsThatLeaveGaps() {
        Work export = new Work(true, 50_000, 0);
        export.rest = Duration.ofDays(1);
        Work report = new Work(false, 12_000, 0);
        report.rest = Duration.ofSeconds(3);

        assertThat(readmissionBeginsWithin(Duration.ofMinutes(1))).isTrue();
        assertThat(report.run).isNull();
    }

    private boolean readmissionBeginsWithin(Duration limit) {
        cluster.perform(ActionKind.REPLACE_DISK, preferred.pid());
        Duration end = simulation.now().plus(limit);
        long token = leadership.local().call(current -> current);
        while (simulation.now().compareTo(end) < 0) {
            work.forEach(Work::step);
            simulation.run(POLL.dividedBy(2));
            if (leadership.local().isHandingOver() || !leadership.local().holdsLease(token)) {
                return true;
            }
        }
        return false;
    }

    /** Polls as a failback does, for as long as the leader admits work. */
    private boolean isIdleWithin(Duration limit) {
        Duration end = simulation.now().plus(limit);
        long token = leadership.local().call(current -> current);
        for (int step = 0;
                simulation.now().compareTo(end) < 0
                        && leader.isLeader()
                        && leadership.local().holdsLease(token);
                step++) {
            work.forEach(Work::step);
            if (step % 2 == 0 && leadership.isIdleFor(preferred.pid())) {
                return true;
            }
            simulation.run(POLL.dividedBy(2));
        }
        return false;
    }
}
