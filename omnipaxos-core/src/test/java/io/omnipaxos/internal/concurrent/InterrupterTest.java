package io.omnipaxos.internal.concurrent;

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
    void theEndKeepsAnInterruptOfOtherCode() {
        Thread.currentThread().interrupt();

        interrupter.endAndClear();

        assertThat(Thread.interrupted()).isTrue();
    }
}
