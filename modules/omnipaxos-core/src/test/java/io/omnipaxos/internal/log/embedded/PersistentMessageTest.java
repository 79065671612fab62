package io.omnipaxos.internal.log.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PersistentMessageTest {

    @Test
    void reportsEachLastingMessageOnceAndNoTransientOne() {
        List<String> reported = new ArrayList<>();
        PersistentMessage<String> message = new PersistentMessage<>(2, reported::add);

        Stream.of("transient", null, null, "first", "first", "first", "second", "second")
                .forEach(message::tick);

        assertThat(reported).containsExactly("first", "second");
    }
}
