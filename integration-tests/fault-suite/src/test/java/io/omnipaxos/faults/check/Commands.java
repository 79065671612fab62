package io.omnipaxos.faults.check;

import io.omnipaxos.faults.history.Event;
import io.omnipaxos.faults.history.Event.Kind;
import io.omnipaxos.faults.history.History;
import io.omnipaxos.faults.node.Condition;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/** Compares the commands that the nodes have applied with each other, and with the responses to their writers. */
final class Commands {

    private Commands() {}

    static Stream<Violation> losses(History history) {
        return responses(history, Kind.ACKNOWLEDGED, false)
                .map(response -> new Violation("an acknowledged command was not applied", response));
    }

    static Stream<Violation> appliedRefusals(History history) {
        return responses(history, Kind.REFUSED, true)
                .map(response -> new Violation("a refused command was applied", response));
    }

    static Stream<Violation> differences(History history) {
        return history.bySubject(Kind.DIGEST).stream()
                .flatMap(samples -> samples.stream()
                        .filter(sample -> sample.value() != samples.getFirst().value())
                        .limit(1)
                        .map(sample -> new Violation(
                                "the commands up to index " + sample.subject() + " differ",
                                samples.getFirst(),
                                sample)));
    }

    /** Returns the responses whose commands were applied, or were not. Is empty until a node has reported its commands. */
    private static Stream<Event> responses(History history, Kind kind, boolean applied) {
        if (history.of(Kind.STATE).noneMatch(state -> state.subject().equals(Condition.COMMAND_REPORT.name()))) {
            return Stream.empty();
        }
        Map<String, BitSet> numbers = new HashMap<>();
        history.of(Kind.APPLIED)
                .forEach(range -> numbers.computeIfAbsent(range.job(), _ -> new BitSet())
                        .set(Integer.parseInt(range.detail()), (int) range.value() + 1));
        return history.of(kind)
                .filter(response ->
                        numbers.getOrDefault(response.source(), new BitSet()).get((int) response.value()) == applied);
    }
}
