package io.omnipaxos.internal.spring.work;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.internal.spring.node.ComponentProblem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class MemberRestartsTests {

    private final List<Integer> starts = new ArrayList<>();
    private int second;
    private boolean running;
    private boolean failed;
    private boolean startFails;
    private Executor executor = Runnable::run;

    private final MemberRestarts restarts = new MemberRestarts(
            new GroupMember("bean", 0, this::start, () -> running = false, () -> running, () -> failed),
            task -> executor.execute(task),
            Duration.ZERO);

    @Test
    void retriesWithAGrowingDelayUpToALimit() {
        startFails = true;

        runUntil(100);

        assertThat(starts).containsExactly(0, 2, 6, 14, 30, 60, 90);
        assertThat(restarts.problem()).isEqualTo(new ComponentProblem("bean", 7));
    }

    @Test
    void forgetsFailuresOnlyAfterAStableRun() {
        crashAt(10);
        crashAt(20);
        crashAt(100);
        runUntil(110);

        assertThat(starts).containsExactly(0, 12, 24, 102);
        assertThat(restarts.problem()).isNull();
    }

    @Test
    void leavesADeliberateStopUntilTheNextLeadership() {
        runUntil(1);
        running = false;
        runUntil(100);
        assertThat(restarts.problem()).isEqualTo(new ComponentProblem("bean", 0));

        restarts.reset();
        runUntil(101);

        assertThat(starts).containsExactly(0, 100);
    }

    @Test
    void theNextLeadershipStartsAMemberOnlyAfterItsOverdueStop() {
        List<Runnable> unfinished = new ArrayList<>();
        executor = unfinished::add;
        runUntil(1);
        restarts.reset();
        restarts.stop().join();

        runUntil(10);
        assertThat(restarts.problem()).isEqualTo(new ComponentProblem("bean", 3));
        unfinished.forEach(Runnable::run);
        runUntil(20);

        assertThat(starts).containsExactly(0, 10);
        assertThat(restarts.problem()).isNull();
    }

    @Test
    void aFailedMemberRestartsOnlyAfterItsOverdueStop() {
        List<Runnable> unfinished = new ArrayList<>();
        executor = unfinished::add;
        crashAt(1);

        runUntil(10);
        unfinished.forEach(Runnable::run);
        runUntil(20);

        assertThat(starts).containsExactly(0, 10);
    }

    private void crashAt(int time) {
        runUntil(time);
        running = false;
        failed = true;
    }

    private void runUntil(int end) {
        for (; second < end; second++) {
            restarts.check(TimeUnit.SECONDS.toNanos(second));
        }
    }

    private void start() {
        starts.add(second);
        if (startFails) {
            throw new IllegalStateException("The broker is down");
        }
        running = true;
        failed = false;
    }
}
