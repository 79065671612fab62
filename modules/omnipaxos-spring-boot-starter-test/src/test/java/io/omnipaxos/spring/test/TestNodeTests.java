package io.omnipaxos.spring.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.internal.node.apply.Services;
import io.omnipaxos.log.Command;
import io.omnipaxos.node.Committed;
import io.omnipaxos.node.NodeSettings;
import io.omnipaxos.statemachine.StateMachine;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 20, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class TestNodeTests {

    private final Stuck machine = new Stuck();
    private final TestNode node = new TestNode(
            NodeSettings.defaults("test", 1, ClusterConfiguration.majority(1, List.of(1L))),
            () -> Services.of(machine),
            Duration.ofMillis(1));

    @AfterEach
    void end() {
        machine.end.countDown();
        node.close();
    }

    @Test
    void namesTheStateMachineThatDoesNotReturn() throws InterruptedException {
        CompletableFuture<Committed> appended = node.log().append(new byte[0]);
        machine.entered.await();

        assertThatIllegalStateException()
                .isThrownBy(node::undo)
                .withMessageContaining("within 1 ms")
                .withMessageContaining("TestNodeTests$Stuck.apply");
        assertThat(appended).isNotDone();
    }

    @Test
    void saysThatItIsClosed() {
        node.close();

        assertThatIllegalStateException().isThrownBy(node::undo).withMessageContaining("is closed");
    }

    /** Takes no notice of interrupts. */
    private static final class Stuck implements StateMachine {

        private final CountDownLatch entered = new CountDownLatch(1);
        private final CountDownLatch end = new CountDownLatch(1);

        @Override
        public byte[] apply(long index, Command command) {
            entered.countDown();
            while (end.getCount() > 0) {
                try {
                    end.await();
                } catch (InterruptedException ignored) {
                    // Goes on waiting.
                }
            }
            return new byte[0];
        }

        @Override
        public Snapshot snapshot() {
            return target -> {};
        }

        @Override
        public void restore(InputStream source) {
            // There is nothing to restore.
        }
    }
}
