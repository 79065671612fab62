package io.omnipaxos.internal.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnipaxos.internal.node.apply.AppliedState;
import io.omnipaxos.internal.node.apply.Journal;
import io.omnipaxos.internal.node.apply.Services;
import io.omnipaxos.log.Command;
import io.omnipaxos.log.ProposalId;
import io.omnipaxos.node.AppendException;
import io.omnipaxos.node.Committed;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class FeatureLevelsTest {

    private static final int SERVICE = 2;

    private final Journal journal = new Journal(SERVICE, 5);
    private final AppliedState state = new AppliedState(new Services(new Journal(1, 1), List.of(journal), null));
    private final Map<Long, FeatureLevels.Support> members = new HashMap<>();
    private final List<Integer> addresses = new ArrayList<>();
    private CompletableFuture<Long> barrier = new CompletableFuture<>();
    private final FeatureLevels levels =
            new FeatureLevels(state, () -> members, this::commit, () -> barrier, Runnable::run);

    @Test
    void commandsWaitForOneRaiseAndKeepTheirOrder() {
        CompletableFuture<Committed> first = append("a");
        CompletableFuture<Committed> second = append("b");
        assertThat(addresses).isEmpty();

        barrier.complete(0L);

        assertThat(List.of(first, second, append("c"))).allMatch(CompletableFuture::isDone);
        assertThat(addresses).containsExactly(Services.FEATURE_LEVEL, SERVICE, SERVICE, SERVICE);
        assertThat(journal.text()).isEqualTo("abc");
        assertThat(levels.level()).isEqualTo(3);
    }

    @Test
    void aNodeThatHasNotReadTheLogYetDoesNotRaiseItAgain() {
        CompletableFuture<Committed> command = append("a");

        commit(Services.raiseCommand(3), Command.address(Services.FEATURE_LEVEL, 0))
                .join();
        barrier.complete(1L);

        assertThat(command.join().index()).isEqualTo(2);
    }

    @Test
    void aFailedRaiseRefusesItsCommandsAndIsRepeatedForTheNext() {
        CompletableFuture<Committed> refused = append("a");
        barrier.completeExceptionally(new AppendException(AppendException.Outcome.UNKNOWN, "no response"));
        barrier = CompletableFuture.completedFuture(0L);

        assertThat(refused.handle((committed, failure) -> failure).join())
                .isInstanceOfSatisfying(
                        AppendException.class,
                        failure -> assertThat(failure.outcome()).isEqualTo(AppendException.Outcome.NO_LEADER))
                .hasMessageContaining("no response");
        assertThat(append("b")).isCompleted();
        assertThat(journal.text()).isEqualTo("b");
    }

    @Test
    void theNumberOfWaitingCommandsIsBounded() {
        for (int i = 0; i < 1000; i++) {
            assertThat(append("a")).isNotDone();
        }

        assertThatThrownBy(append("b")::join).hasMessageContaining("Too many commands");
    }

    @Test
    void ticketsWaitUntilEveryMemberCanUseThem() {
        barrier.complete(0L);
        members.put(7L, new FeatureLevels.Support("0.10.0", 4, 4));

        levels.upgrade();

        assertThat(levels.level()).isEqualTo(3);
        assertThat(levels.status().message()).contains("node 7 runs an earlier release");

        members.clear();
        levels.upgrade();

        assertThat(levels.level()).isEqualTo(5);
        assertThat(levels.status().message()).isNull();
    }

    private CompletableFuture<Committed> append(String text) {
        return levels.append(SERVICE, Journal.bytes(text), 0);
    }

    private CompletableFuture<Committed> commit(byte[] payload, long address) {
        long index = addresses.size() + 1L;
        Command command = new Command(new ProposalId(1, 1, index), index, address, payload);
        addresses.add(command.service());
        CompletableFuture<Committed> committed = new CompletableFuture<>();
        state.applyUnique(index, command, new AppliedState.Results() {
            @Override
            public void committed(Command applied, long at, byte[] result) {
                committed.complete(new Committed(at, result));
            }

            @Override
            public void stale(Command stale, long newestToken) {
                throw new AssertionError(stale);
            }
        });
        return committed;
    }
}
