package io.omnipaxos.replica;

import io.omnipaxos.election.Election.Outgoing;
import io.omnipaxos.message.ElectionMessage.HeartbeatReply;
import io.omnipaxos.message.ElectionMessage.KeepAliveReply;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongPredicate;

/**
 * Sends what the election wants to send, signs of life only while this node may promise something. A leader counts them: one
 * that nothing can be decided with would keep it in office, and those who could elect another would wait.
 */
final class ElectionAnswers {

    private final Parts parts;
    /** The last that each node would have got. */
    private final Map<Long, Outgoing> heldBack = new TreeMap<>();

    ElectionAnswers(Parts parts) {
        this.parts = parts;
    }

    /** @param mayCount whether the node with a pid may count on this node's promise */
    void send(LongPredicate mayCount) {
        if (!heldBack.isEmpty()) {
            // Before the present ones: of two answers to a round the later one counts.
            heldBack.values().stream().filter(out -> mayCount.test(out.to())).forEach(this::send);
            heldBack.keySet().removeIf(mayCount::test);
        }
        parts.election().drainOutgoing().forEach(out -> {
            boolean signOfLife = out.message() instanceof HeartbeatReply || out.message() instanceof KeepAliveReply;
            if (signOfLife && !mayCount.test(out.to())) {
                heldBack.put(out.to(), out);
            } else {
                send(out);
            }
        });
    }

    private void send(Outgoing out) {
        parts.send(out.to(), out.message());
    }
}
