package io.omnipaxos.spring.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.node.AppendException;
import io.omnipaxos.node.AppendException.Outcome;
import io.omnipaxos.node.Committed;
import io.omnipaxos.spring.BusyServer;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Calls on a request thread that the peers need, to a log that never responds. */
class RefusedMapCallTests {

    private final ReplicatedMap<String> map =
            TestMaps.on(new SilentLog(), new MapStateMachine(), TestMaps.LIMITS).get("stock");
    private boolean sent;

    @Test
    void aNewWriteIsNotSent() {
        assertRefused(BusyServer.failureOf(() -> true, () -> map.put("a", "1")), Outcome.OVERLOADED);
        assertThat(sent).isFalse();
    }

    @Test
    void aWriteThatWasSentHasAnUnknownOutcome() {
        assertRefused(BusyServer.failureOf(() -> sent, () -> map.put("a", "1")), Outcome.UNKNOWN);
    }

    @Test
    void aReadThatWasSentCanBeRepeated() {
        assertRefused(BusyServer.failureOf(() -> sent, () -> map.get("a")), Outcome.OVERLOADED);
    }

    private static void assertRefused(Throwable failure, Outcome outcome) {
        assertThat(failure)
                .hasMessageContaining("omnipaxos.transport.port")
                .isInstanceOfSatisfying(
                        AppendException.class,
                        append -> assertThat(append.outcome()).isEqualTo(outcome));
    }

    private final class SilentLog implements ReplicatedLog {

        @Override
        public CompletableFuture<Committed> append(byte[] command) {
            sent = true;
            return new CompletableFuture<>();
        }

        @Override
        public CompletableFuture<Long> readBarrier() {
            sent = true;
            return new CompletableFuture<>();
        }
    }
}
