package io.omnipaxos.sample.demo.playground;

import io.omnipaxos.node.NodeSettings;
import io.omnipaxos.simulation.Simulation.NodeTuning;
import java.util.List;

/**
 * The priorities of the simulated nodes.
 *
 * @param values in the order of the pids; further nodes have the priority 0
 */
record Priorities(List<Integer> values) implements NodeTuning {

    /**
     * Reads numbers that are separated by spaces.
     *
     * @throws IllegalArgumentException if a word is not a number, or if there are more numbers than nodes
     */
    static Priorities parse(String text, int nodes) {
        List<String> words = text.isBlank() ? List.of() : List.of(text.strip().split("\\s+", -1));
        if (words.size() > nodes || !words.stream().allMatch(word -> word.matches("-?\\d{1,9}"))) {
            throw new IllegalArgumentException("The priorities must be at most " + nodes
                    + " whole numbers, separated by spaces, not '" + text + "'.");
        }
        return new Priorities(words.stream().map(Integer::valueOf).toList());
    }

    @Override
    public NodeSettings of(NodeSettings node) {
        return node.pid() > values.size()
                ? node
                : node.toBuilder().priority(values.get((int) node.pid() - 1)).build();
    }
}
