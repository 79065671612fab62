package io.omnipaxos.simulation;

import java.util.List;

/** What a plan may ask of a cluster. */
final class PlanRules {

    private static final long LATEST_MILLIS = 1_000_000_000;
    private static final long PER_MILLE = 1000;
    private static final long PER_MILLION = 1_000_000;

    private PlanRules() {}

    /**
     * Refuses what cannot be done.
     *
     * @param nodes how many there are, with pids from 1
     * @throws IllegalArgumentException if a node does not exist or a number makes no sense; the message says which
     */
    static void check(Action action, int nodes) {
        List<Long> arguments = action.arguments();
        refuseUnless(action.atMillis() <= LATEST_MILLIS, action, action.atMillis() + " ms is too late");
        for (int i = 0; i < arguments.size(); i++) {
            check(action, i, nodes);
        }
        boolean ofLink = arguments.size() > 1 && action.kind().isPid(1) && action.kind() != ActionKind.TRANSFER;
        refuseUnless(
                !ofLink || !arguments.getFirst().equals(arguments.get(1)) || action.kind() == ActionKind.RECONFIGURE,
                action,
                "a node has no link to itself");
        if (action.kind() == ActionKind.RECONFIGURE) {
            Object _ = SettingsChange.configuration(arguments);
        } else {
            Object _ =
                    SettingsChange.apply(action, SimulationSettings.of(0, nodes).of(1));
        }
    }

    private static void check(Action action, int place, int nodes) {
        List<String> parameters = action.kind().parameters();
        String parameter = parameters.get(Math.min(place, parameters.size() - 1));
        long value = action.argument(place);
        if (action.kind().isPid(place)) {
            refuseUnless(value >= 1 && value <= nodes, action, "there is no node " + value + ", only 1 to " + nodes);
        } else if (parameter.endsWith("permille")) {
            refuseUnless(value >= 0 && value <= PER_MILLE, action, value + " is not from 0 to " + PER_MILLE);
        } else if (action.kind() == ActionKind.DRIFT) {
            refuseUnless(Math.abs(value) < PER_MILLION, action, value + " is not within " + PER_MILLION);
        } else if (action.kind() != ActionKind.JUMP) {
            refuseUnless(value >= 0, action, value + " is negative");
        }
    }

    private static void refuseUnless(boolean holds, Action action, String otherwise) {
        if (!holds) {
            throw new IllegalArgumentException("'" + action + "': " + otherwise);
        }
    }
}
