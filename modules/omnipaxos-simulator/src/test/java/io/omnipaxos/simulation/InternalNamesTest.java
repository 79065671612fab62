package io.omnipaxos.simulation;

import static io.omnipaxos.simulation.Clusters.timeouts;
import static io.omnipaxos.simulation.CoordinatedCluster.numbered;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnipaxos.QuietNodes;
import io.omnipaxos.internal.coordination.session.CoordinationSettings;
import io.omnipaxos.internal.coordination.session.Placement;
import io.omnipaxos.internal.leadership.work.AdmittedWork;
import io.omnipaxos.internal.support.keys.DynamicNames;
import io.omnipaxos.internal.support.keys.KeyNames;
import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.NameStatus;
import io.omnipaxos.leadership.WorkContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@QuietNodes
@Tag("component")
class InternalNamesTest {

    private static final String KEY = KeyNames.leadership("export", "0");

    private final CoordinatedCluster cluster = new CoordinatedCluster(1);
    private final Simulation simulation = cluster.simulation;

    private static List<String> keys(String job, int count) {
        return IntStream.range(0, count)
                .mapToObj(key -> KeyNames.leadership(job, String.valueOf(key)))
                .toList();
    }

    private DynamicNames names(long pid) {
        return DynamicNames.of(cluster.node(pid).leaderships());
    }

    private void declare(List<String> keys, long... pids) {
        for (long pid : pids) {
            keys.forEach(names(pid)::declare);
            simulation.run(timeouts(1));
        }
    }

    private boolean holds(long pid, String name) {
        return simulation.node(pid).isUp()
                && cluster.node(pid)
                        .leaderships()
                        .find(name)
                        .filter(Leadership::isLeader)
                        .isPresent();
    }

    private List<Long> loads(List<String> keys) {
        return LongStream.rangeClosed(1, 3)
                .mapToObj(pid -> keys.stream().filter(key -> holds(pid, key)).count())
                .toList();
    }

    private void rebalance() {
        simulation.run(Duration.ofSeconds(10));
    }

    @Test
    void eachJobAndTheOrdinaryNamesAreBalancedByThemselves() {
        cluster.start(numbered(6));
        cluster.events.clear();
        List<String> large = keys("large", 300);
        List<String> small = keys("small", 3);
        List<String> partial = keys("partial", 40);

        declare(large, 1, 2, 3);
        declare(small, 2, 1, 3);
        declare(partial, 1, 2);
        rebalance();

        assertThat(loads(large)).containsExactly(100L, 100L, 100L);
        assertThat(loads(small)).containsExactly(1L, 1L, 1L);
        assertThat(loads(partial)).containsExactly(20L, 20L, 0L);
        assertThat(cluster.events).isEmpty();

        declare(keys("large", 306), 3, 2, 1);
        rebalance();
        assertThat(loads(keys("large", 306))).containsExactly(102L, 102L, 102L);
    }

    @Test
    void rollingUpdateEndsBalanced() {
        cluster.start(numbered(6));
        List<String> keys = keys("export", 90);
        declare(keys, 1, 2, 3);

        for (long pid = 1; pid <= 3; pid++) {
            cluster.perform(ActionKind.SHUT_DOWN, pid);
            simulation.run(timeouts(2));
            assertThat(loads(keys).stream().mapToLong(Long::longValue).sum()).isEqualTo(90);
            cluster.perform(ActionKind.START, pid);
            declare(keys, pid);
            simulation.run(timeouts(5));
        }
        rebalance();

        assertThat(loads(keys)).containsExactly(30L, 30L, 30L);
        assertThat(cluster.loads()).containsExactly(2, 2, 2);
    }

    @Test
    void undeclaredNameIsKeptByItsWorkAndThenLeavesNothing() {
        cluster.start();
        declare(List.of(KEY), 1, 2);
        Leadership leadership = cluster.name(1, KEY);
        Admission work = leadership.admit();
        AtomicBoolean interrupted = new AtomicBoolean();
        work.onInterrupt(() -> interrupted.set(true));

        names(1).undeclare(KEY);
        simulation.runWhile(() -> leadership.holdsLease(work.fencingToken()) && !holds(2, KEY), timeouts(50));
        assertThat(leadership.isLeader()).isFalse();
        assertThat(interrupted).isFalse();
        assertThat(names(3).isLive(work.fencingToken(), pid -> pid == 1)).isTrue();
        assertThat(names(3).isLive(work.fencingToken(), pid -> pid == 2)).isFalse();

        work.close();
        simulation.run(timeouts(1));
        assertThat(holds(2, KEY)).isTrue();
        assertThat(names(3).isLive(work.fencingToken(), pid -> true)).isFalse();
        assertThat(cluster.node(1).leaderships().find(KEY)).isEmpty();

        names(2).undeclare(KEY);
        simulation.run(timeouts(1));
        assertThat(names(3).hasCandidates(KEY)).isFalse();
        assertThat(cluster.node(2).leaderships().find(KEY)).isEmpty();
    }

    @Test
    void closedAdmissionSeesLaterWorkAndRenewsTheTokenAfterAnIdleTime() {
        cluster.start();
        declare(List.of(KEY), 1);
        Leadership leadership = cluster.name(1, KEY);
        Admission first = leadership.admit();
        AdmittedWork closed = AdmittedWork.of(first);
        first.close();
        simulation.run(timeouts(2));

        Admission later = leadership.admit();
        CompletableFuture<Boolean> renewed = closed.owner().renew(later.fencingToken());
        simulation.run(timeouts(1));

        assertThat(closed.isLeadershipIdle()).isFalse();
        assertThat(leadership.isLeader()).isFalse();
        assertThat(leadership.holdsLease(later.fencingToken())).isTrue();
        later.close();
        simulation.run(timeouts(2));
        assertThat(renewed).isCompletedWithValue(true);
        assertThat(closed.isLeadershipIdle()).isTrue();
        assertThat(leadership.<Long>call(token -> token)).isGreaterThan(later.fencingToken());
    }

    @Test
    void inheritedContextKeepsItsTokenAfterAnIdleTimeAndCannotUseALaterOne() {
        cluster.start();
        declare(List.of(KEY), 1);
        Leadership leadership = cluster.name(1, KEY);
        AtomicLong admitted = new AtomicLong();
        WorkContext inherited = leadership.call(token -> {
            admitted.set(token);
            return WorkContext.current();
        });
        simulation.run(timeouts(2));
        cluster.node(1).revoke(KEY, "lost");
        simulation.run(timeouts(2));

        assertThat(leadership.isLeader()).isTrue();
        inherited
                .wrap((Runnable) () -> {
                    assertThat(leadership.fencingToken()).isEqualTo(admitted.get());
                    assertThatThrownBy(leadership::admit).hasMessage("the work belongs to an earlier leadership");
                })
                .run();
    }

    @Test
    void nameCanBeDeclaredAgainWhileItDrains() {
        cluster.start();
        declare(List.of(KEY), 1);
        Leadership leadership = cluster.name(1, KEY);
        Admission work = leadership.admit();
        names(1).undeclare(KEY);
        simulation.run(timeouts(1));

        assertThat(names(1).declare(KEY)).isSameAs(leadership);
        simulation.runWhile(() -> leadership.holdsLease(work.fencingToken()), timeouts(2));
        work.close();
        simulation.run(timeouts(1));

        assertThat(leadership.<Long>call(token -> token)).isGreaterThan(work.fencingToken());
    }

    @Test
    void workThatOutlastsItsTenureKeepsTheUndeclaredNameKnown() {
        cluster.start();
        declare(List.of(KEY), 1);
        Admission work = cluster.name(1, KEY).admit();

        cluster.node(1).revoke(KEY, "lost");
        names(1).undeclare(KEY);
        simulation.run(timeouts(2));
        assertThat(names(1).hasCandidates(KEY)).isFalse();
        assertThat(cluster.node(1).leaderships().find(KEY)).isPresent();

        work.close();
        simulation.run(timeouts(2));
        assertThat(cluster.node(1).leaderships().find(KEY)).isEmpty();
    }

    @Test
    void runningAndDrainingKeysStayAndDoNotHoldUpTheOthers() {
        cluster.start();
        List<String> keys = keys("export", 31);
        declare(keys, 1);
        Admission draining = cluster.name(1, keys.get(0)).admit();
        Admission running = cluster.name(1, keys.get(1)).admit();
        names(1).undeclare(keys.get(0));

        declare(keys.subList(1, 31), 2, 3);
        rebalance();

        assertThat(loads(keys)).containsExactly(10L, 10L, 10L);
        assertThat(cluster.name(1, keys.get(0)).holdsLease(draining.fencingToken()))
                .isTrue();
        assertThat(cluster.name(1, keys.get(1)).<Long>call(token -> token)).isEqualTo(running.fencingToken());
    }

    @Test
    void internalNamesAreHiddenUnlimitedAndPlacedByTheirJob() {
        cluster.settings = new CoordinationSettings(
                null, Duration.ofSeconds(2), 8, 1, 1, 1, Map.of("export", new Placement(Set.of(2L), Set.of())));
        cluster.start(numbered(1));
        List<String> keys = List.of(KEY, KeyNames.leadership("export", "\u0000/é😀".repeat(50)));

        declare(keys, 1, 2, 3);
        rebalance();

        assertThat(loads(keys)).containsExactly(0L, 2L, 0L);
        assertThat(cluster.node(2).leaderships().status())
                .extracting(NameStatus::name)
                .containsExactly("name-0");
        assertThat(cluster.node(2).status().namesHeld())
                .isEqualTo(cluster.held(2).size());
        assertThatIllegalArgumentException()
                .isThrownBy(() -> cluster.node(2).leaderships().get(KEY))
                .withMessageContaining("reserved");
    }

    @Test
    void watcherLearnsOfEachStepOfAMove() {
        cluster.start();
        List<String> seen = new ArrayList<>();
        Leadership leadership = names(1).declare(KEY);
        names(1).watch(name -> seen.add(leadership.isLeader() + " "
                + names(1).holder(name).map(holder -> holder.pid()).orElse(0L)));
        simulation.run(timeouts(1));
        declare(List.of(KEY), 2);
        assertThat(seen).last().isEqualTo("true 1");
        Admission work = leadership.admit();

        var unused = leadership.resign();
        simulation.run(timeouts(1));
        assertThat(seen).last().isEqualTo("false 1");

        work.close();
        simulation.run(timeouts(1));
        assertThat(seen).last().isEqualTo("false 2");
    }
}
