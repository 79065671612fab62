package io.omnipaxos.internal.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import io.omnipaxos.internal.tenure.work.AdmittedWork;
import io.omnipaxos.internal.tenure.work.CallbackProgress;
import io.omnipaxos.internal.tenure.work.WorkOwner;
import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.LeaseState;
import io.omnipaxos.leadership.NotLeaderException;
import io.omnipaxos.leadership.WorkContext;
import org.junit.jupiter.api.Test;

/** The lease lapses while a runner waits for a slow callback. */
class PreparationWaitTests {

    private static final long TOKEN = 5;

    private final Leadership leadership = mock();
    private final Preparations preparations = new Preparations();
    private final PreparedBeans beans = preparations.get("");

    @Test
    void theCallRunsAfterTheCallbackIfTheTokenResumes() {
        when(leadership.leaseState(TOKEN))
                .thenReturn(LeaseState.SUSPENDED, LeaseState.HELD)
                .thenAnswer(poll -> {
                    beans.prepared(this, TOKEN);
                    return LeaseState.HELD;
                });

        assertThat(runner().await()).isTrue();
        assertThat(beans.findUnprepared(this, TOKEN, false)).isNull();
    }

    @Test
    void theCallDoesNotRunIfAnotherNodeHasTakenOver() {
        when(leadership.leaseState(TOKEN)).thenReturn(LeaseState.SUSPENDED, LeaseState.ENDED);

        assertThatThrownBy(runner()::await).isInstanceOf(NotLeaderException.class);
    }

    @Test
    void theWaitOfARunnerDependsOnTheTokenUntilItEnds() {
        AdmittedWork work = mock();
        Admission admission = mock();
        when(admission.bind()).thenAnswer(call -> new WorkContext.Key<AdmittedWork>().bind(work));
        when(leadership.admit()).thenReturn(admission);
        when(leadership.leaseState(TOKEN)).thenAnswer(poll -> {
            beans.prepared(this, TOKEN);
            return LeaseState.HELD;
        });
        preparations.onApplicationEvent(mock());

        assertThat(runner().await()).isTrue();

        verify(work).dependOnToken();
        verify(admission).close();
    }

    @Test
    void anInterruptAtTheLossOfTheLeaseGivesTheResultOfAFollower() {
        when(leadership.leaseState(TOKEN)).thenReturn(LeaseState.SUSPENDED);
        PreparationWait wait = runner();

        Thread.currentThread().interrupt();

        assertThatThrownBy(wait::await).isInstanceOf(NotLeaderException.class);
        assertThat(Thread.interrupted()).isTrue();
    }

    private PreparationWait runner() {
        WorkOwner callbacks = mock();
        when(callbacks.callbackProgress(TOKEN)).thenReturn(CallbackProgress.SLOW);
        beans.add(new PreparedBeans.Bean(this, "load()", false, () -> false));
        return new PreparationWait(
                preparations, beans, new PreparationWait.Call("run()", this, true, leadership, callbacks, TOKEN));
    }
}
