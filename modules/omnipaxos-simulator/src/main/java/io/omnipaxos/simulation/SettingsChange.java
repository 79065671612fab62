package io.omnipaxos.simulation;

import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.cluster.Quorums;
import io.omnipaxos.node.NodeSettings;
import java.time.Duration;
import java.util.List;

/** Translates the {@code set-} actions of a plan into node settings. */
final class SettingsChange {

    private static final int ELECTION_TICKS = 10;

    private SettingsChange() {}

    /**
     * Returns the settings after an action, unchanged if the action is of another kind.
     *
     * @throws IllegalArgumentException if a node cannot run with them
     */
    static NodeSettings apply(Action action, NodeSettings settings) {
        List<Long> arguments = action.arguments();
        NodeSettings.Builder builder = settings.toBuilder();
        NodeSettings.Builder changed = switch (action.kind()) {
            case SET_TIMEOUTS ->
                builder.ticks(
                                Duration.ofMillis(toInt(arguments.get(1))).dividedBy(ELECTION_TICKS),
                                ELECTION_TICKS,
                                settings.resendTicks())
                        .lease(Duration.ofMillis(toInt(arguments.get(2))), settings.maxClockDrift());
            case SET_PEERS -> builder.configuration(configuration(arguments.subList(1, arguments.size())));
            case SET_ALONE -> builder.configuration(ClusterConfiguration.majority(1, arguments));
            case SET_MESSAGE_SIZE -> builder.maxMessageBytes(toInt(arguments.get(1)));
            default -> builder;
        };
        return changed.build();
    }

    /**
     * Returns an initial configuration.
     *
     * @param arguments the read quorum, the write quorum and the members
     * @throws IllegalArgumentException if the quorums do not fit or a member is named twice
     */
    static ClusterConfiguration configuration(List<Long> arguments) {
        List<Long> members = arguments.subList(2, arguments.size());
        return new ClusterConfiguration(
                1, members, new Quorums(members.size(), toInt(arguments.getFirst()), toInt(arguments.get(1))));
    }

    private static int toInt(long value) {
        if (value > Integer.MAX_VALUE) {
            throw new IllegalArgumentException(value + " is greater than " + Integer.MAX_VALUE);
        }
        return (int) value;
    }
}
