package io.omnipaxos.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A benchmark: the first manifest and an election on a Lease meet the same faults at the same time, with default settings. */
class LeaseComparisonTests {

    private static final int ROUNDS = Integer.getInteger("kubernetes.rounds", 3);

    private final Release ours = new Release();
    private final Release lease = new Release();
    private final List<Release> both = List.of(ours, lease);

    @AfterEach
    void end() {
        both.forEach(Release::close);
    }

    @Test
    void measuresEachFault() {
        lease.apply(Release.resource("lease.yml"));
        ours.start(Release.firstManifest());
        for (int round = 0; round < ROUNDS; round++) {
            strikeLeaders(
                    "kill -9, stays down",
                    (release, pod) ->
                            pod.restartAfter(Duration.ofHours(1)).process().kill(),
                    pod -> pod.restartAfter(Duration.ZERO));
            // A kubelet restarts a container at once after its first exit. The new process can resume its pod's Lease.
            strikeLeaders(
                    "kill -9, restarted at once",
                    (release, pod) -> pod.restartAfter(Duration.ZERO).process().kill(),
                    pod -> {});
            strikeLeaders(
                    "pod deleted",
                    (release, pod) -> release.cluster
                            .client
                            .pods()
                            .inNamespace(release.namespace)
                            .withName(pod.name)
                            .delete(),
                    pod -> {});
            strikeLeaders(
                    "pause",
                    (release, pod) -> pod.process().pause(),
                    pod -> pod.process().resume());
            strikeLeaders(
                    "network cut",
                    (release, pod) -> pod.sandbox.setConnected(false),
                    pod -> pod.sandbox.setConnected(true));
            deleteAllPods();
        }
        stopApiServer();
        ours.check("all faults", () -> {});
        Machine.report("repeated jobs in all faults: Lease "
                + lease.journal.repeatedJobs(host -> "").size());
    }

    /** The fault lasts until both applications have a successor. */
    private void strikeLeaders(String fault, BiConsumer<Release, RunningPod> strike, Consumer<RunningPod> mend) {
        settle();
        List<RunningPod> leaders = both.stream().map(Release::leader).toList();
        long[] began = new long[2];
        for (int side = 0; side < 2; side++) {
            began[side] = System.currentTimeMillis();
            strike.accept(both.get(side), leaders.get(side));
        }
        List<Journal.Entry> successors = IntStream.range(0, 2)
                .mapToObj(side -> awaitSuccessor(both.get(side), leaders.get(side), began[side]))
                .toList();
        ours.runFor(2);
        leaders.forEach(mend);
        Machine.report("%s, ms to the successor: OmniPaxos %d, Lease %d"
                .formatted(
                        fault,
                        successors.get(0).millis() - began[0],
                        successors.get(1).millis() - began[1]));
    }

    /** Returns the first step of another process, which may be in the same pod. */
    private static Journal.Entry awaitSuccessor(Release release, RunningPod leader, long began) {
        return release.journal.awaitStep(began, step -> {
            long started = leader.startedAt().toEpochMilli();
            return !step.host().equals(leader.name) || (started > began && step.millis() > started);
        });
    }

    private void deleteAllPods() {
        settle();
        long began = System.currentTimeMillis();
        List<List<RunningPod>> former = both.stream().map(Release::pods).toList();
        both.forEach(release ->
                release.cluster.client.pods().inNamespace(release.namespace).delete());
        ours.awaitGone(former.get(0));
        lease.awaitGone(former.get(1));
        both.forEach(release -> release.awaitReady(3));
        both.forEach(Release::leader);
        long secondProcess = ours.pods().stream()
                .map(RunningPod::startedAt)
                .sorted()
                .toList()
                .get(1)
                .toEpochMilli();
        long secondApplication =
                ours.journal.entries(Journal.Kind.READY, began).get(1).millis();
        long acts = ours.journal.awaitStep(secondProcess, step -> true).millis();
        Machine.report(
                "all pods deleted, ms without a leader: OmniPaxos %d (%d after the second process began, %d after it had started), Lease %d"
                        .formatted(
                                ours.journal.longestGap(began),
                                acts - secondProcess,
                                acts - secondApplication,
                                lease.journal.longestGap(began)));
        assertThat(acts - secondApplication).isLessThan(5000);
    }

    private void stopApiServer() {
        settle();
        long began = System.currentTimeMillis();
        ours.cluster.killApiServer();
        ours.runFor(40);
        ours.cluster.startApiServer();
        both.forEach(Release::leader);
        Machine.report("API server down for 40 s, ms without a leader: OmniPaxos %d, Lease %d"
                .formatted(ours.journal.longestGap(began), lease.journal.longestGap(began)));
    }

    private void settle() {
        both.forEach(release -> release.awaitReady(3));
        ours.runFor(6);
        both.forEach(release -> release.awaitReady(3));
    }
}
