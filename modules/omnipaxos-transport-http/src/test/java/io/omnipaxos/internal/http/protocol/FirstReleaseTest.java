package io.omnipaxos.internal.http.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.http.Nodes;
import io.omnipaxos.message.Envelope;
import io.omnipaxos.message.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** While a cluster is updated node by node, nodes of the first release read what is written here, and the other way round. */
@Tag("component")
class FirstReleaseTest {

    private final MessageCodec codec = new MessageCodec(1_000_000);
    private final JacksonCodec first = new JacksonCodec();

    @Test
    void everyMessageIsTheSameBytes() throws Exception {
        for (long seed = 1; seed <= 200; seed++) {
            RandomMessages random = new RandomMessages(seed);
            List<Envelope> envelopes = new ArrayList<>();
            List<JacksonCodec.WireMessage> wire = new ArrayList<>();
            for (Class<?> kind : RandomMessages.kindsOf(Message.class)) {
                Message message = random.message(kind);
                envelopes.add(new Envelope("omnipaxos", seed, 1, 2, message));
                wire.add(new JacksonCodec.WireMessage(seed, first.encode(message)));
            }
            Batch batch = new Batch("omnipaxos", 1, 2, "boot", envelopes);

            byte[] sentByTheFirst = first.encode(new JacksonCodec.WireBatch("omnipaxos", 1, 2, "boot", wire));

            assertThat(codec.encode(batch)).as("seed %d", seed).isEqualTo(sentByTheFirst);
            assertThat(codec.decode(sentByTheFirst)).as("seed %d", seed).isEqualTo(batch);
        }
    }

    @Test
    void theFirstReleaseUnderstandsEveryMessage() {
        for (long seed = 201; seed <= 250; seed++) {
            RandomMessages random = new RandomMessages(seed);
            for (Class<?> kind : RandomMessages.kindsOf(Message.class)) {
                Message message = random.message(kind);
                Batch batch =
                        new Batch("omnipaxos", 1, 2, "boot", List.of(new Envelope("omnipaxos", seed, 1, 2, message)));

                JacksonCodec.WireBatch read = first.batch(codec.encode(batch));

                assertThat(first.message(read.messages().get(0).body()))
                        .as("seed %d", seed)
                        .isEqualTo(message);
            }
        }
    }

    @Test
    void theMembersAreToldInTheSameBytes() throws Exception {
        MembersCodec members = new MembersCodec(10_000);
        MembersCodec.Answer answer = new MembersCodec.Answer(
                "omnipaxos", 1, Nodes.membersAt(6, Map.of(2L, "http://two:8080/app"), 1L, 2L, 3L));

        byte[] sentByTheFirst = first.encode(new JacksonCodec.WireAnswer("omnipaxos", 1, answer.configuration()));

        assertThat(members.encode(answer)).isEqualTo(sentByTheFirst);
        assertThat(members.decodeAnswer(sentByTheFirst)).isEqualTo(answer);
        assertThat(first.answer(members.encode(answer)).configuration()).isEqualTo(answer.configuration());
    }
}
