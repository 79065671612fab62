package io.omnipaxos.spring.scheduling;

import static io.omnipaxos.spring.scheduling.SimulatedCluster.JOB;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.internal.jobs.engine.CronTimes;
import io.omnipaxos.internal.jobs.runtime.JobOptions;
import io.omnipaxos.internal.jobs.runtime.SpringTimes;
import io.omnipaxos.internal.spring.timers.DaylightSaving;
import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.service.job.PassedTimes;
import io.omnipaxos.service.job.RunRecord;
import io.omnipaxos.service.job.RunRecord.Outcome;
import io.omnipaxos.service.job.Turn;
import io.omnipaxos.spring.Share;
import io.omnipaxos.spring.scheduling.SimulatedCluster.Started;
import io.omnipaxos.spring.scheduling.SimulatedNode.Fault;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reruns, cancellation, shared times and changes of the name together, in virtual time. */
@Tag("component")
class JobSafetyTests {

    private static final String MINUTELY = "0 * * * * *";

    private final SimulatedCluster cluster = new SimulatedCluster("2027-01-01T00:00:30Z", Duration.ofSeconds(1));

    @Test
    void aTimeThatAnotherScheduleHasRunIsNotAmongTheSkippedOnesAroundIt() {
        cluster.elect(cluster.node().cron(MINUTELY).cron("* 2 * * * *"));
        cluster.pass("1s");
        cluster.elect(cluster.node().cron("* 2 * * * *").switchedOff());
        cluster.pass("3m");

        assertThat(cluster.times()).contains("00:02:00");
        assertThat(rerun("00:01:00")).isCompleted();
        assertThat(rerun("00:02:00")).isCompletedExceptionally();
        assertThat(rerun("00:03:00")).isCompleted();
    }

    @Test
    void aTimeThatHasRunUnderAWrongClockIsNotAmongTheMissedOnesAroundIt() {
        cluster.elect(cluster.node().clock(Duration.ofMinutes(30)).cron(MINUTELY));
        cluster.pass("1m");
        cluster.elect(cluster.node().cron(MINUTELY));
        cluster.pass("15m");
        cluster.loseLeader();
        cluster.pass("30m");
        cluster.elect(cluster.node().cron(MINUTELY));
        cluster.pass("1s");

        assertThat(cluster.times()).startsWith("00:31:00");
        assertThat(rerun("00:30:00")).isCompleted();
        assertThat(rerun("00:31:00")).isCompletedExceptionally();
        assertThat(rerun("00:32:00")).isCompleted();
    }

    @Test
    void anOperatorRerunsAnInterruptedTimeDuringAPause() {
        SimulatedNode crashing = cluster.node().options(JOB, false, true).cron(MINUTELY);
        crashing.work = () -> {
            crashing.jobs.pause(JOB).join();
            cluster.crash(crashing);
        };
        cluster.elect(crashing);
        cluster.pass("40s");
        cluster.elect(cluster.node().options(JOB, false, true).cron(MINUTELY));
        cluster.pass("46s");

        rerun("00:01:00").join();
        cluster.pass("1s");
        assertThat(cluster.times()).containsExactly("00:01:00", "00:01:00");

        cluster.leader.jobs.resume(JOB).join();
        cluster.pass("1s");
        assertThat(cluster.times()).hasSize(2);
    }

    /** A fenced job would commit only one of them, and record both as successes. */
    @Test
    void aRequestedRunDoesNotTakeTheTimeOfADuePeriod() {
        SimulatedNode node = cluster.node().clock(Duration.ofMillis(1)).fixedRate(Duration.ofMinutes(1), Duration.ZERO);
        cluster.pass("2m");
        node.jobs.requestRun(JOB).join();
        cluster.elect(node);
        cluster.pass("5s");

        assertThat(cluster.started).hasSize(2).extracting(Started::scheduled).doesNotHaveDuplicates();
    }

    /** @param lostWrites with one, the later adoption has the higher turn and is accepted too */
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void twoLeadershipsThatAdoptWithTheSameTokenDoNotOverlap(int lostWrites) {
        SimulatedNode holder = cluster.node().named().cron("*/2 * * * * *");
        SimulatedNode leader = cluster.node().clock(Duration.ofSeconds(1)).cron("*/2 * * * * *");
        cluster.nameTokenLead = 1;
        cluster.assignName(holder);
        cluster.elect(leader);
        leader.faults = () -> Fault.LOST;
        IntStream.range(0, lostWrites).forEach(write -> leader.jobs.node().tick());
        List<SimulatedNode> both = List.of(holder, leader);
        for (SimulatedNode node : both) {
            node.work = () -> {
                // Otherwise, the node could skip each time before the other one sees it.
                node.frozen = true;
                cluster.pass("20s");
                node.frozen = false;
            };
            node.faults = () -> Fault.STALLED;
            node.jobs.node().tick();
            node.faults = () -> Fault.NONE;
        }
        both.forEach(SimulatedNode::commitStalled);
        cluster.pass("1m");

        assertThat(cluster.started).hasSizeGreaterThan(1);
        for (int run = 1; run < cluster.started.size(); run++) {
            assertThat(cluster.started.get(run).at())
                    .isAfterOrEqualTo(cluster.started.get(run - 1).at().plusSeconds(20));
        }
    }

    private CompletableFuture<Void> rerun(String time) {
        return cluster.leader.jobs.rerun(JOB, Instant.parse("2027-01-01T" + time + "Z"));
    }

    /** {@code -Dseeds=10000} runs more, from {@code -Dfrom}. */
    @Test
    @Tag("share")
    @Tag("seeded")
    void underRandomFaultsAndOperationsNoTimeIsRepeatedOrLost() {
        Share.forEachSeed(15, seed -> assertThat(new FaultyRun(seed).check()).isEmpty());
    }

    private static final class FaultyRun {

        private static final List<List<String>> EXPRESSIONS = List.of(
                List.of("*/2 * * * * *", "*/3 * * * * *"),
                List.of("*/10 * * * * *", "0-45 * * * * *"),
                List.of("0-45 * * * * *", "*/10 * * * * *"));

        private final SimulatedCluster cluster =
                new SimulatedCluster("2027-01-01T00:00:00.500Z", Duration.ofMillis(500));
        private final long begin = cluster.now.toEpochMilli();
        private final Random random;
        private final List<String> expressions;
        private final boolean hasNames;
        private final boolean isStable;
        private final boolean hasRate;
        private final List<SimulatedNode> nodes = new ArrayList<>();
        private final Map<String, Object> violations = new TreeMap<>();
        private final Set<PassedTimes> passed = new HashSet<>();
        private final Map<Turn, RunRecord> runs = new HashMap<>();
        private final Set<Long> succeeded = new HashSet<>();
        private final Set<Long> started = new HashSet<>();
        private final Map<SimulatedNode, Long> running = new HashMap<>();
        private final Set<Long> committed = new HashSet<>();

        /** The times in the fencing table. */
        private final Set<Long> stored = new HashSet<>();

        private long token;
        private boolean isFaulty = true;

        FaultyRun(long seed) {
            this.random = new Random(seed * 0x9E3779B97F4A7C15L);
            this.expressions = EXPRESSIONS.get(random.nextInt(EXPRESSIONS.size()));
            this.hasNames = random.nextBoolean();

            this.isStable = random.nextInt(4) != 0;
            this.hasRate = random.nextInt(4) == 0;
        }

        Map<String, Object> check() {
            cluster.gracePeriod = Duration.ofSeconds(10);
            cluster.afterApply = this::remember;
            cluster.afterTick = () -> nodes.forEach(SimulatedNode::commitStalled);
            nodes.add(cluster.node().cron(expressions.get(0)).cron(expressions.get(1)));
            nodes.get(0).work = () -> work(nodes.get(0));
            cluster.elect(nodes.get(0));
            cluster.pass("0.5s");
            cluster.crash(nodes.remove(0));
            nodes.addAll(List.of(node(), node(), node()));
            for (int round = 0; round < 50; round++) {
                injectFault();
                operate();
                cluster.pass(Duration.ofMillis(random.nextInt(8000)));
            }
            checkRecovery();
            checkAccount();
            return violations;
        }

        private void checkRecovery() {
            isFaulty = false;
            nodes.forEach(node -> node.frozen = false);
            lead(node());
            cluster.pass("1s");
            var unused = nodes.get(0).jobs.resume(JOB);
            if (hasNames) {
                lead(node());
            }
            cluster.pass("60s");
            int renewals = cluster.renewals;
            int runsBefore = cluster.started.size();
            cluster.pass("20s");
            require(cluster.renewals == renewals, "endless renewals", renewals);
            require(
                    cluster.started.size() > runsBefore,
                    "stopped",
                    cluster.record().turn());
            require(
                    cluster.record().requestedReruns().isEmpty(),
                    "rerun not started",
                    cluster.record().turn());
        }

        private void checkAccount() {
            runs.values().stream()
                    .filter(run -> !run.isRunning())
                    .forEach(run -> started.add(run.claim().scheduledAt()));
            long end = cluster.now.toEpochMilli() - 20_000;
            for (String expression : isStable ? expressions : List.<String>of()) {
                CronTimes times = new CronTimes(expression, ZoneOffset.UTC, DaylightSaving.METHOD, SpringTimes.PARSER);
                for (long next = times.after(begin + 1000); next < end; next = times.after(next)) {
                    long time = next;
                    boolean isKnown = started.contains(time) || passed.stream().anyMatch(range -> range.spans(time));
                    require(isKnown, "lost", Instant.ofEpochMilli(time));
                }
            }
        }

        /** The history is bounded, so it is read after each write. */
        private void remember() {
            JobRecord record = cluster.record();
            passed.addAll(record.passedTimes());
            for (RunRecord run : record.runs()) {
                runs.put(run.id(), run);
                if (run.outcome() == Outcome.SUCCEEDED) {
                    succeeded.add(run.claim().scheduledAt());
                }
            }
            record.requestedReruns()
                    .forEach(time ->
                            require(!succeeded.contains(time), "rerun of a success", Instant.ofEpochMilli(time)));
        }

        private SimulatedNode node() {
            SimulatedNode node = cluster.node().options(JOB, random.nextBoolean(), random.nextBoolean());
            node.clock(Duration.ofMillis(random.nextInt(6000) - 3000)).overlaps = random.nextInt(4) == 0;
            if (random.nextInt(3) == 0) {
                // Each run that lasts for a tick times out.
                node.options =
                        new JobOptions(JOB, "", node.options.catchUp(), true, Duration.ofNanos(1), false, false, null);
                node.drainTimeout = random.nextBoolean() ? Duration.ZERO : Duration.ofDays(1);
            }
            if (hasNames && random.nextBoolean()) {
                node.named();
            }
            switch (isFaulty ? random.nextInt(6) : -1) {
                case 0 -> node.switchedOff();
                case 1 -> node.cron(expressions.get(1)).switchedOff();
                case 2 -> node.cron(expressions.get(0)).cron(isStable ? expressions.get(1) : "*/5 * * * * *");
                default -> expressions.forEach(node::cron);
            }
            if (hasRate) {
                node.fixedRate(Duration.ofSeconds(10), Duration.ofMillis(random.nextInt(10_000)));
            }
            node.faults = () -> isFaulty && random.nextInt(6) == 0 ? Fault.values()[random.nextInt(5)] : Fault.NONE;
            node.work = () -> work(node);
            return node;
        }

        /** Acts as a fenced job that stores its time. */
        private void work(SimulatedNode node) {
            Instant scheduled = ScheduledRun.current().orElseThrow().scheduledTime();
            long time = scheduled.toEpochMilli();
            long own = node.fencingToken();
            boolean isScheduled = cluster.record().runs().stream()
                    .filter(run -> run.claim().scheduledAt() == time && run.id().token() == own)
                    .reduce((earlier, later) -> later)
                    .map(run -> run.claim().isScheduled())
                    .orElse(false);
            require(started.add(time) || !isScheduled, "started twice", scheduled);
            require(own >= token, "token fell", scheduled);
            token = own;
            running.forEach((other, held) -> require(!other.holdsLease(held), "overlap", scheduled));
            boolean wasStored = stored.contains(time);
            running.put(node, own);
            if (isFaulty && random.nextInt(15) == 0) {
                injectFault();
                operate();
                cluster.pass(Duration.ofMillis(random.nextInt(12_000)));
            }
            running.remove(node);
            if (own != token || (isFaulty && random.nextInt(10) == 0)) {
                throw new IllegalStateException("rolled back");
            }
            require(wasStored || committed.add(time), "committed twice", scheduled);
            stored.add(time);
            stored.removeIf(old -> old != time && !cluster.record().mentions(old));
        }

        private void operate() {
            ScheduledJobs jobs = nodes.get(random.nextInt(nodes.size())).jobs;
            Instant recent = Instant.ofEpochSecond(cluster.now.getEpochSecond() - random.nextInt(120));
            Instant round = Instant.ofEpochSecond(recent.getEpochSecond() / 10 * 10);
            var unused = switch (random.nextInt(12)) {
                case 0 -> jobs.pause(JOB);
                case 1, 2, 3 -> jobs.resume(JOB);
                case 4 -> jobs.cancel(JOB);
                case 5 -> jobs.requestRun(JOB);
                case 6, 7, 8 -> jobs.rerun(JOB, round);
                default -> jobs.rerun(JOB, recent);
            };
        }

        private void injectFault() {
            int chosen = random.nextInt(nodes.size());
            SimulatedNode node = nodes.get(chosen);
            switch (random.nextInt(16)) {
                case 0, 1 -> {
                    cluster.crash(node);
                    nodes.set(chosen, node());
                }
                case 2 -> node.frozen = !node.frozen;
                case 3 -> node.drain();
                case 4 -> cluster.loseLeader();
                case 5 -> cluster.assignName(null);

                case 7, 8, 9, 10 -> lead(node);
                default -> {}
            }
        }

        private void lead(SimulatedNode node) {
            node.frozen = false;
            cluster.nameTokenLead = random.nextInt(3);
            if (node.options.leadership().isEmpty()) {
                cluster.elect(node);
            } else {
                cluster.assignName(node);
            }
        }

        /** An assertion within a run would only fail that run. */
        private void require(boolean holds, String violation, Object detail) {
            if (!holds) {
                violations.putIfAbsent(violation, detail);
            }
        }
    }
}
