package io.omnipaxos.internal.leadership.tenure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.cluster.Quorums;
import io.omnipaxos.effect.ClockReading;
import io.omnipaxos.effect.Lease;
import io.omnipaxos.internal.leadership.work.StopListener;
import io.omnipaxos.internal.protocol.directory.NodeDirectory;
import io.omnipaxos.internal.support.concurrent.SerialExecutor;
import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.Leader;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.LeadershipListener;
import io.omnipaxos.leadership.LeaseState;
import io.omnipaxos.leadership.NotLeaderException;
import io.omnipaxos.leadership.Tenure;
import io.omnipaxos.leadership.WorkContext;
import io.omnipaxos.node.NodeObserver;
import io.omnipaxos.node.NodeSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The lease runs out and is renewed before its grantor reports anything. */
class BriefLapseTest {

    private static final Tenure TENURE = new Tenure(new Ballot(1, 1, 0, 1), 7);
    private static final long LEASE = 1_000_000_000;

    private final List<String> calls = new ArrayList<>();
    private final List<Runnable> timers = new ArrayList<>();
    private final AtomicReference<ClockReading> now = new AtomicReference<>(new ClockReading(0, 0));
    private final Node node = new Node();
    private final LocalLeadership leadership = new LocalLeadership("", now::get, node);

    @BeforeEach
    void electAndLapse() {
        NodeSettings settings =
                NodeSettings.defaults("test", 1, new ClusterConfiguration(1, List.of(1L), Quorums.majority(1)));
        leadership.addListener(node);
        leadership.start(new LeadershipContext(
                settings,
                node,
                Runnable::run,
                Runnable::run,
                new NodeObserver() {},
                (kind, event) -> {},
                NodeDirectory.NONE,
                () -> false));
        renew();
        leadership.elected(TENURE);
        now.set(new ClockReading(LEASE + 1, 1000));
    }

    static List<Predicate<Leadership>> checks() {
        return List.of(Leadership::isLeader, each -> each.holdsLease(7), each -> {
            try {
                return each.call(token -> true);
            } catch (NotLeaderException refused) {
                return false;
            }
        });
    }

    @ParameterizedTest
    @MethodSource("checks")
    void anApplicationThatHasSeenItIsElectedAgainOnce(Predicate<Leadership> check) {
        assertThat(check.test(leadership)).isFalse();
        assertThat(check.test(leadership)).isFalse();

        renew();

        assertThat(calls).containsExactly("elected 7", "revoked 7", "elected 7");
    }

    @ParameterizedTest
    @ValueSource(strings = {"direct", "forwarded", "decorated"})
    void theLibrarysOwnChecksHaveNoEffect(String path) {
        LeadershipView view = view(path);
        assertThat(view.admitsWork()).isFalse();
        assertThat(view.admitsWork(7)).isFalse();
        assertThat(view.leaseState(7)).isEqualTo(LeaseState.SUSPENDED);
        assertThatThrownBy(view::admitWork).isInstanceOf(NotLeaderException.class);
        assertThat(leadership.leader()).isEmpty();
        assertThat(leadership.leaseState(7)).isEqualTo(LeaseState.SUSPENDED);

        renew();

        assertThat(calls).containsExactly("elected 7");
    }

    @ParameterizedTest
    @ValueSource(strings = {"direct", "forwarded", "decorated"})
    @SuppressWarnings("try")
    void onlyTheApplicationsCheckTellsItsWorkToStop(String path) {
        renew();
        leadership.run(token -> {
            try (Admission.Scope scope = new WorkContext.Key<StopListener>().bind(() -> calls.add("stop"))) {
                leadership.admissions().stopFor(TENURE.ballot());

                assertThat(view(path).isDraining()).isTrue();
                assertThat(calls).doesNotContain("stop");

                assertThat(leadership.isLeader()).isFalse();
                assertThat(calls).contains("stop");
            }
        });
    }

    /** The decorator calls {@code holdsLease} for the lease's state, as the interface's default method does. */
    private LeadershipView view(String path) {
        return switch (path) {
            case "direct" -> LeadershipView.of(leadership);
            case "forwarded" -> LeadershipView.of(new ForwardingLeadership(() -> leadership) {});
            default ->
                new LeadershipAdapter(new ForwardingLeadership(() -> leadership) {
                    @Override
                    public LeaseState leaseState(long token) {
                        return holdsLease(token) ? LeaseState.HELD : super.leaseState(token);
                    }
                });
        };
    }

    @Test
    void aLapseThatTheGrantorReportsIsNotReportedTwice() {
        assertThat(leadership.isLeader()).isFalse();
        leadership.suspend("not renewed");

        renew();

        assertThat(calls).containsExactly("elected 7", "revoked 7", "elected 7");
        assertThat(timers).isEmpty();
    }

    @Test
    void anEarlierTokenHasNoEffect() {
        assertThat(leadership.holdsLease(6)).isFalse();

        renew();

        assertThat(calls).containsExactly("elected 7");
    }

    @Test
    void withInterruptsOnLossAResumptionDoesNotSpareAnOverdueCallback() {
        NodeSettings settings =
                NodeSettings.defaults("test", 1, new ClusterConfiguration(1, List.of(1L), Quorums.majority(1)));
        LocalLeadership strict = new LocalLeadership("", now::get, node);
        CompletableFuture<Void> interrupted = new CompletableFuture<>();
        strict.addListener(new LeadershipListener() {
            @Override
            public void elected(Tenure tenure) {
                while (!interrupted.isDone() && !Thread.interrupted()) {
                    LockSupport.park();
                }
                interrupted.complete(null);
            }
        });
        Executor threads = task -> new Thread(task).start();
        strict.start(new LeadershipContext(
                settings.toBuilder()
                        .interruptsOnLoss(true)
                        .revokeTimeout(Duration.ofSeconds(1))
                        .build(),
                node,
                threads,
                threads,
                new NodeObserver() {},
                (kind, event) -> {},
                NodeDirectory.NONE,
                () -> false));
        strict.elected(TENURE);

        strict.suspend("not renewed");
        strict.elected(TENURE);

        assertThat(interrupted).succeedsWithin(Duration.ofSeconds(15));
    }

    private void renew() {
        leadership.admissions().publish(new Lease(TENURE.ballot(), 7, now.get(), LEASE));
        leadership.resume();
        List<Runnable> due = List.copyOf(timers);
        timers.clear();
        due.forEach(Runnable::run);
    }

    private final class Node implements Grantor, SerialExecutor, LeadershipListener {

        @Override
        public void elected(Tenure tenure) {
            calls.add("elected " + tenure.fencingToken());
        }

        @Override
        public void revoked(Tenure tenure, String reason) {
            calls.add("revoked " + tenure.fencingToken());
        }

        @Override
        public long pid() {
            return 1;
        }

        @Override
        public Leader knownLeader() {
            return null;
        }

        @Override
        public void endLeadership(long successor, boolean evenIfNobodyFollows) {}

        @Override
        public void release(Ballot ballot, long successor) {}

        @Override
        public void execute(Runnable task, Runnable otherwise) {
            task.run();
        }

        @Override
        public Future<?> later(Duration delay, Runnable task) {
            timers.add(task);
            return new CompletableFuture<>();
        }

        @Override
        public void fail(Throwable failure) {
            throw new AssertionError(failure);
        }
    }
}
