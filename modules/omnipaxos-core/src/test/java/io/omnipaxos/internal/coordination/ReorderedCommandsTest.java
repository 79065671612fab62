package io.omnipaxos.internal.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.effect.Lease;
import io.omnipaxos.internal.coordination.session.CoordinationSettings;
import io.omnipaxos.internal.node.apply.Session;
import io.omnipaxos.internal.node.apply.SessionState;
import io.omnipaxos.internal.node.runtime.NodeEnvironment;
import io.omnipaxos.internal.node.runtime.SessionLog;
import io.omnipaxos.lock.FencedLock;
import io.omnipaxos.log.Command;
import io.omnipaxos.log.ProposalId;
import io.omnipaxos.node.AppendException;
import io.omnipaxos.node.Committed;
import io.omnipaxos.node.Host;
import io.omnipaxos.node.NodeSettings;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A coordinator on a log whose commands the test applies and acknowledges in any order. */
@Timeout(60)
class ReorderedCommandsTest {

    private final Coordinator coordinator = new Coordinator(CoordinationSettings.DEFAULTS);
    private final SessionState table = coordinator.start();
    private final Host host = Host.machine();
    private final BlockingQueue<Append> appends = new LinkedBlockingQueue<>();
    private long index;

    private record Append(byte[] command, CompletableFuture<Committed> result) {}

    @BeforeEach
    void attach() {
        SessionLog log = new SessionLog() {
            @Override
            public long owner() {
                return 1;
            }

            @Override
            public Duration duration(Duration configured) {
                return Duration.ofHours(1);
            }

            @Override
            public CompletableFuture<Committed> append(int service, byte[] command) {
                Append append = new Append(command, new CompletableFuture<>());
                appends.add(append);
                return append.result();
            }

            @Override
            public void renew(Session session, Consumer<Lease> confirmed) {
                confirmed.accept(new Lease(Ballot.NONE, session.id(), host.now(), session.durationNanos()));
            }
        };
        coordinator.attach(
                log,
                NodeSettings.defaults("test", 1, ClusterConfiguration.majority(1, List.of(1L))),
                NodeEnvironment.of(host));
    }

    @AfterEach
    void detach() {
        coordinator.detach(false);
    }

    private void apply(Append append) {
        index++;
        table.apply(index, new Command(new ProposalId(1, 1, index), index, 0, append.command()));
    }

    private void acknowledge(Append append) {
        append.result().complete(new Committed(index, new byte[0]));
    }

    @Test
    void requestFollowsAFailedReleaseOfItsKey() throws InterruptedException {
        CompletableFuture<Optional<FencedLock>> first = coordinator.locks().acquire("key", Duration.ZERO);
        apply(appends.take());
        apply(appends.take());
        CompletableFuture<Boolean> released = first.join().orElseThrow().release();
        appends.take()
                .result()
                .completeExceptionally(new AppendException(AppendException.Outcome.NO_LEADER, "no leader"));
        assertThat(released.join()).isFalse();
        assertThat(coordinator.isUsingLocks()).isTrue();

        CompletableFuture<Optional<FencedLock>> second = coordinator.locks().acquire("key", Duration.ZERO);
        for (Append next = appends.poll(); next != null; next = appends.poll()) {
            apply(next);
            acknowledge(next);
        }

        assertThat(second.join()).isPresent();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void requestThatIsAppliedAfterItsWithdrawalIsReleased(boolean withdrawalAcknowledgedFirst)
            throws InterruptedException {
        CompletableFuture<?> call = coordinator.locks().acquire("key", Duration.ofMinutes(1));
        apply(appends.take());
        Append request = appends.take();
        call.cancel(false);
        Append withdrawal = appends.take();

        apply(withdrawal);
        if (withdrawalAcknowledgedFirst) {
            acknowledge(withdrawal);
        }
        apply(request);
        acknowledge(withdrawal);
        assertThat(appends).hasSize(1);
        apply(appends.take());

        assertThat(coordinator.countLocks()).isZero();
    }
}
