package io.omnipaxos.replica;

import static io.omnipaxos.replica.ReplicaFixture.ballot;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.message.Envelope;
import io.omnipaxos.message.LearningMessage.Fetch;
import io.omnipaxos.message.ReplicationMessage.AcceptSync;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/**
 * Five nodes between which single links are cut and mended. Node 1 stands with the promise of node 2, which has fetched what
 * node 4 decided in a higher ballot than that of node 1.
 */
class ForeignDecisionTest {

    private final Map<Long, ReplicaFixture> nodes = new TreeMap<>();
    private final Set<Set<Long>> links = new HashSet<>();
    private Predicate<Envelope> lost = envelope -> false;

    @Test
    void whatIsDecidedIsTheSameEverywhere() {
        for (long pid = 1; pid <= 5; pid++) {
            ReplicaFixture node = ReplicaFixture.of(pid, 5);
            node.maxMessageBytes = 402;
            nodes.put(pid, node.start());
        }
        // Node 1 leads while node 2 is away.
        linkOnly("1-3 1-4 1-5");
        stand(1, 1);
        ticks(4);
        List.of("a", "b", "c", "d").forEach(text -> propose(1, text));
        ticks(2);
        // Node 2 comes back and fetches, but for the last piece.
        lost = envelope -> envelope.message() instanceof Fetch fetch && fetch.nextIndex() == 5
                || envelope.message() instanceof AcceptSync && envelope.to() == 2;
        linkOnly("1-2 1-3 1-4 1-5");
        ticks(6);
        lost = envelope -> false;
        // Node 1 is cut off with an undecided command, and restarts.
        linkOnly("");
        propose(1, "x");
        ticks(12);
        nodes.get(1L).restart();
        // Nodes 1 and 4 stand at about the same time. Node 3 promises to node 1 first.
        linkOnly("1-3");
        stand(1, 2);
        nodes.get(1L).tick();
        deliver();
        linkOnly("3-4 4-5");
        stand(4, 2);
        ticks(3);
        propose(4, "y");
        ticks(2);
        assertThat(nodes.get(4L).contents()).contains("y");
        // Node 2 fetches from node 3, and then node 1 reaches node 2.
        linkOnly("3-4 4-5 2-3");
        ticks(24);
        linkOnly("3-4 4-5 2-3 1-2");
        ticks(12);
        linkOnly("1-2 1-3 1-4 1-5 2-3 2-4 2-5 3-4 3-5 4-5");
        ticks(15);
        stand(4, 9);
        ticks(40);
        propose(4, "z");
        ticks(5);

        List<String> right = nodes.get(4L).contents();
        assertThat(right).contains("a", "d", "y", "z").doesNotContain("x");
        nodes.values()
                .forEach(node -> assertThat(right)
                        .as("node %s", node.pid())
                        .startsWith(node.contents().toArray(new String[0])));
    }

    private void linkOnly(String pairs) {
        links.clear();
        for (String pair : pairs.split(" ", -1)) {
            if (!pair.isEmpty()) {
                links.add(Set.of((long) (pair.charAt(0) - '0'), (long) (pair.charAt(2) - '0')));
            }
        }
    }

    private void stand(long pid, long n) {
        nodes.get(pid).scripted().elect(ballot(n, pid));
    }

    private void propose(long pid, String text) {
        nodes.get(pid).propose(text);
        deliver();
    }

    private void ticks(int count) {
        for (int i = 0; i < count; i++) {
            nodes.values().forEach(ReplicaFixture::tick);
            deliver();
        }
    }

    private void deliver() {
        List<Envelope> underWay = new ArrayList<>();
        do {
            underWay.clear();
            nodes.values().forEach(node -> underWay.addAll(node.takeOutgoing()));
            for (Envelope envelope : underWay) {
                if (links.contains(Set.of(envelope.from(), envelope.to())) && !lost.test(envelope)) {
                    nodes.get(envelope.to()).receive(envelope);
                }
            }
        } while (!underWay.isEmpty());
    }
}
