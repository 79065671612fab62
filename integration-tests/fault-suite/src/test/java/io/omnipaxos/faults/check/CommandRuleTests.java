package io.omnipaxos.faults.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.faults.history.Event;
import io.omnipaxos.faults.history.Event.Kind;
import io.omnipaxos.faults.history.History;
import io.omnipaxos.faults.node.Condition;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Shows each rule about appended commands failing on a small history. */
class CommandRuleTests {

    private final List<Event> events = new ArrayList<>();

    /** Commands 1, 2 and 4 of the first process are applied. The outcome of the last one is unknown to its writer. */
    @BeforeEach
    void addCorrectHistory() {
        add("node1.1", Kind.ACKNOWLEDGED, "command", 1);
        add("node1.1", Kind.ACKNOWLEDGED, "command", 2);
        add("node1.1", Kind.REFUSED, "command", 3);
        add("node1.1", Kind.DIGEST, "7", 70);
        add("node2.1", Kind.DIGEST, "7", 70);
        add("node2.1", Kind.DIGEST, "8", 80);
        add("node2.1", Kind.DISK, "storage", (192L << 20) - 1);
        add("node2.1", Kind.APPLIED, "node1.1@1", 2);
        add("node2.1", Kind.APPLIED, "node1.1@4", 4);
        add("node2.1", Kind.STATE, Condition.COMMAND_REPORT.name(), 0);
    }

    @Test
    void correctHistoryPasses() {
        assertThat(violatedSafetyRules()).isEmpty();
    }

    @Test
    void acknowledgedCommandOfAnotherProcessIsMissing() {
        add("node1.2", Kind.ACKNOWLEDGED, "command", 1);
        assertThat(violatedSafetyRules()).containsExactly(Rule.NO_LOST_COMMAND);

        events.removeIf(event -> event.kind() == Kind.STATE);
        assertThat(violatedSafetyRules()).as("before the report is complete").isEmpty();
    }

    @Test
    void refusedCommandIsApplied() {
        add("node1.1", Kind.REFUSED, "command", 4);

        assertThat(violatedSafetyRules()).containsExactly(Rule.REFUSAL_IS_FINAL);
    }

    @Test
    void commandIsAppliedTwice() {
        add("node2.1", Kind.APPLIED_AGAIN, "node1.1", 2);

        assertThat(violatedSafetyRules()).containsExactly(Rule.COMMAND_APPLIED_ONCE);
    }

    @Test
    void nodesDifferAtOneIndex() {
        add("node1.1", Kind.DIGEST, "8", 81);

        assertThat(violatedSafetyRules()).containsExactly(Rule.SAME_COMMANDS);
    }

    @Test
    void storageKeepsGrowing() {
        add("node2.1", Kind.DISK, "storage", 192L << 20);

        assertThat(violatedSafetyRules()).containsExactly(Rule.BOUNDED_DISK);
    }

    @Test
    void nodeGetsNoAcknowledgement() {
        Event due = add("suite", Kind.APPENDS_DUE, "node1,node2", 0);
        add("node1.1", Kind.WRITE, "key", 1);
        add("node2.1", Kind.WRITE, "key", 2);
        add("node1.1", Kind.ACKNOWLEDGED, "command", 4);

        assertThat(Progress.missing(new History(events), due)).containsExactly("an append of node2");
    }

    private Event add(String source, Kind kind, String subject, long value) {
        events.add(new Event(source, kind, subject, value, events.size(), events.size()));
        return events.getLast();
    }

    private Set<Rule> violatedSafetyRules() {
        Set<Rule> rules = EnumSet.complementOf(EnumSet.of(Rule.PROGRESS, Rule.ENOUGH_WORK));
        rules.removeIf(rule -> rule.check(new History(events)).isEmpty());
        return rules;
    }
}
