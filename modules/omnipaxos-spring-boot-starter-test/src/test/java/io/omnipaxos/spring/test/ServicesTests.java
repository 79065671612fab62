package io.omnipaxos.spring.test;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.log.Command;
import io.omnipaxos.spring.state.ReplicatedLog;
import io.omnipaxos.spring.state.ReplicatedMaps;
import io.omnipaxos.statemachine.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import org.junit.jupiter.api.RepeatedTest;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

/** The test kit runs maps next to the application's state machine, and resets both. */
@SpringBootTest(classes = ServicesTests.Counter.class)
@AutoConfigureTestLeadership
class ServicesTests {

    @RepeatedTest(2)
    void eachTestStartsWithEmptyServices(@Autowired ReplicatedMaps maps, @Autowired ReplicatedLog log) {
        assertThat(maps.get("m").putIfAbsent("k", "v").applied()).isTrue();
        assertThat(maps.get("m").get("k")).contains("v");
        assertThat(log.append(new byte[0]).join().result()).containsExactly(1);
    }

    static class Counter implements StateMachine {

        private byte count;

        @Override
        public byte[] apply(long index, Command command) {
            return new byte[] {++count};
        }

        @Override
        public Snapshot snapshot() {
            byte captured = count;
            return target -> target.write(captured);
        }

        @Override
        public void restore(InputStream source) throws IOException {
            count = (byte) source.read();
        }
    }
}
