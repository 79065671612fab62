package io.omnipaxos.internal.jobs.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class AppendWindowTests {

    private final AtomicLong nanos = new AtomicLong();
    private final AppendWindow window = new AppendWindow(nanos::get);

    @Test
    void commandsBeyondTheWindowFollowInOrder() {
        assertThat(enter(AppendWindow.SIZE)).allMatch(CompletableFuture::isDone);
        List<CompletableFuture<Boolean>> waiting = enter(2);

        window.leave(null);

        assertThat(waiting.get(0)).isCompletedWithValue(true);
        assertThat(waiting.get(1)).isNotDone();
    }

    @Test
    void aFailureFailsTheWaitingCommandsAndFreesOnePlace() {
        enter(AppendWindow.SIZE);
        List<CompletableFuture<Boolean>> waiting = enter(3);

        window.leave(new IllegalStateException("no leader"));

        assertThat(waiting).allMatch(CompletableFuture::isCompletedExceptionally);
        assertThat(window.enter()).isCompletedWithValue(true);
        assertThat(window.enter()).isNotDone();
    }

    @Test
    void aCommandThatHasWaitedTooLongIsNotSent() {
        enter(AppendWindow.SIZE);
        CompletableFuture<Boolean> old = window.enter();
        nanos.addAndGet(AppendWindow.MAX_WAIT_NANOS + 1);
        CompletableFuture<Boolean> recent = window.enter();

        window.leave(null);

        assertThat(old).isCompletedExceptionally();
        assertThat(recent).isCompletedWithValue(true);
    }

    private List<CompletableFuture<Boolean>> enter(int commands) {
        return Stream.generate(window::enter).limit(commands).toList();
    }
}
