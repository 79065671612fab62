package io.omnipaxos.internal.coordination.locks;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WaitingThreadTest {

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void onlyAPlatformThreadSendsItsOwnStatements(boolean isVirtual) {
        CompletableFuture<Boolean> ranOnCaller = new CompletableFuture<>();
        Thread.Builder threads = isVirtual ? Thread.ofVirtual() : Thread.ofPlatform();

        threads.start(() -> {
            Thread caller = Thread.currentThread();
            WaitingThread waiting = new WaitingThread();
            waiting.execute(
                    () -> ranOnCaller.complete(caller.equals(Thread.currentThread())), Thread.ofPlatform()::start);
            var _ = waiting.workUntil(ranOnCaller);
        });

        assertThat(ranOnCaller.join()).isEqualTo(!isVirtual);
    }
}
