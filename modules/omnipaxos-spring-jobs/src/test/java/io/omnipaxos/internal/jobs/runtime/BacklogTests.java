package io.omnipaxos.internal.jobs.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.internal.jobs.engine.JobPolicy;
import io.omnipaxos.leadership.Leader;
import io.omnipaxos.leadership.Leadership;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BacklogTests {

    private final AppendWindow window = new AppendWindow(() -> 0);
    private final Backlog backlog = new Backlog(window);

    private static Job job(boolean isKey, Leadership leadership) {
        JobPolicy policy = mock(JobPolicy.class);
        given(policy.isKey()).willReturn(isKey);
        return new Job("job", policy, mock(JobScope.class), leadership, mock(JobTicker.class), Clock.systemUTC());
    }

    private static Leadership leadership(boolean held) {
        Leadership leadership = mock(Leadership.class);
        given(leadership.isLeader()).willReturn(held);
        return leadership;
    }

    private List<Job> tick() {
        backlog.beginTick(0);
        List<Job> stepped = new ArrayList<>();
        for (Job job = backlog.next(); job != null; job = backlog.next()) {
            backlog.remove(job);
            stepped.add(job);
        }
        return stepped;
    }

    @Test
    void methodsPrecedeOwnKeysWhichPrecedeThoseOfOtherNodes() {
        Job watched = job(true, leadership(false));
        Job own = job(true, leadership(true));
        Job method = job(false, leadership(false));

        Stream.of(watched, own, method).forEach(backlog::addChanged);

        assertThat(tick()).containsExactly(method, own, watched);
    }

    @Test
    void onlyKeysWaitWhileTheLogIsCongested() {
        Job key = job(true, leadership(true));
        Job method = job(false, leadership(true));
        Stream.of(key, method).forEach(backlog::add);
        while (!window.isCongested()) {
            window.enter();
        }

        assertThat(tick()).containsExactly(method);
        assertThat(backlog.defers(key)).isTrue();
        window.leave(null);
        assertThat(tick()).containsExactly(key);
    }

    @Test
    void keysOfOtherNodesStepAtALimitedRate() {
        Leadership elsewhere = leadership(false);

        Stream.generate(() -> job(true, elsewhere))
                .limit(Backlog.MIN_WATCHED_PER_TICK + 1)
                .forEach(backlog::addChanged);

        assertThat(tick()).hasSize(Backlog.MIN_WATCHED_PER_TICK);
        assertThat(tick()).hasSize(1);
    }

    @Test
    void keyWhoseLeaseHasRunOutIsNotDeferredUntilAnotherNodeHoldsIt() {
        Leadership leadership = leadership(true);
        Job key = job(true, leadership);
        assertThat(backlog.defers(key)).isFalse();

        given(leadership.isLeader()).willReturn(false);
        assertThat(backlog.defers(key)).isFalse();

        given(leadership.leader()).willReturn(Optional.of(new Leader(2, new Ballot(1, 5, 0, 2))));
        assertThat(backlog.defers(key)).isTrue();
    }
}
