package io.omnipaxos.internal.support.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class InterrupterTest {

    private final Interrupter interrupter = new Interrupter(Thread.currentThread());

    @Test
    void anInterruptAfterTheEndHasNoEffect() {
        assertThat(interrupter.end()).isFalse();

        interrupter.interrupt();

        assertThat(Thread.interrupted()).isFalse();
    }

    @Test
    void repeatingAnInterruptThatBlocksStartsNoFurtherThread() throws InterruptedException {
        StalledChannel file = new StalledChannel();
        Thread writer = new Thread(file::write);
        writer.start();
        file.writing.join();
        Interrupter stalled = new Interrupter(writer);
        ThreadGroup senders = new ThreadGroup("senders");
        Thread timer = new Thread(senders, () -> {
            stalled.interruptInBackground();
            file.closing.join();
            stalled.interruptInBackground();
        });

        timer.start();
        timer.join();
        int blocked = senders.activeCount();
        file.recovered.complete(null);

        assertThat(blocked).isOne();
    }

    @Test
    void theEndKeepsAnInterruptOfOtherCode() {
        Thread.currentThread().interrupt();

        interrupter.endAndClear();

        assertThat(Thread.interrupted()).isTrue();
    }
}
