package io.omnipaxos.faults.outbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnipaxos.faults.history.Event;
import io.omnipaxos.faults.history.Event.Kind;
import io.omnipaxos.faults.history.History;
import java.util.List;
import org.junit.jupiter.api.Test;

class RelayChecksTests {

    @Test
    void duplicatesAndLaterRowsDoNotHideALostRow() {
        assertThat(Damage.of(List.of(1L, 2L, 3L), List.of(1L, 1L, 3L, 4L, 4L))).isEqualTo(new Damage(1, 2));
    }

    @Test
    void findsAFormerLeaderBesideItsSuccessor() {
        History history = new History(List.of(
                event("node1.1", Kind.RELAY_ENTERED, 10),
                event("node2.1", Kind.RELAY_ENTERED, 20),
                event("node1.1", Kind.RELAY_LEFT, 30)));

        assertThat(TaskCalls.openBefore(25, history)).containsOnly("node1.1", "node2.1");
        assertThat(TaskCalls.openBefore(35, history)).containsOnly("node2.1");
    }

    @Test
    void rejectsTwoCallsInOneProcess() {
        History history = new History(
                List.of(event("node1.1", Kind.RELAY_ENTERED, 10), event("node1.1", Kind.RELAY_ENTERED, 20)));

        assertThatThrownBy(() -> TaskCalls.openBefore(25, history)).hasMessageContaining("twice at once");
    }

    private static Event event(String source, Kind kind, long instant) {
        return new Event(source, kind, Outbox.FENCED.name(), 0, instant, instant);
    }
}
