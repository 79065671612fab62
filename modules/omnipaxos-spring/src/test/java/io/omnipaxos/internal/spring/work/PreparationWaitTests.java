package io.omnipaxos.internal.spring.work;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.omnipaxos.internal.leadership.tenure.CallbackQueue;
import io.omnipaxos.internal.leadership.work.AdmittedWork;
import io.omnipaxos.internal.leadership.work.CallbackProgress;
import io.omnipaxos.internal.leadership.work.WorkOwner;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.LeaseState;
import io.omnipaxos.leadership.NotLeaderException;
import org.junit.jupiter.api.Test;

/** The lease lapses while a call waits for a slow callback. */
class PreparationWaitTests {

    private static final long TOKEN = 5;

    private final Leadership leadership = mock();
    private final Preparations preparations = new Preparations();
    private final WorkGate gate = preparations.get("");
    private final AdmittedWork work = mock();

    @Test
    void theCallRunsAfterTheCallbackIfTheTokenResumes() {
        when(leadership.leaseState(TOKEN))
                .thenReturn(LeaseState.SUSPENDED, LeaseState.HELD)
                .thenAnswer(poll -> {
                    gate.open(TOKEN, CallbackQueue.currentTerm());
                    return LeaseState.HELD;
                });

        call().await();

        assertThat(gate.isClosed(TOKEN, false)).isFalse();
    }

    @Test
    void theCallDoesNotRunIfAnotherNodeHasTakenOver() {
        when(leadership.leaseState(TOKEN)).thenReturn(LeaseState.SUSPENDED, LeaseState.ENDED);

        assertThatThrownBy(call()::await).isInstanceOf(NotLeaderException.class);
    }

    @Test
    void anInterruptAtTheLossOfTheLeaseGivesTheResultOfAFollower() {
        when(leadership.leaseState(TOKEN)).thenReturn(LeaseState.SUSPENDED);
        PreparationWait wait = call();

        Thread.currentThread().interrupt();

        assertThatThrownBy(wait::await).isInstanceOf(NotLeaderException.class);
        assertThat(Thread.interrupted()).isTrue();
    }

    private PreparationWait call() {
        WorkOwner callbacks = mock();
        when(callbacks.callbackProgress(TOKEN)).thenReturn(CallbackProgress.RUNNING);
        when(work.owner()).thenReturn(callbacks);
        when(work.fencingToken()).thenReturn(TOKEN);
        gate.require(() -> false);
        return new PreparationWait(preparations, gate, leadership, work);
    }
}
