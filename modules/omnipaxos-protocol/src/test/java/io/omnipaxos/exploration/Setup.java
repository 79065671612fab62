package io.omnipaxos.exploration;

import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.cluster.Quorums;
import io.omnipaxos.lease.LeaseTerms;
import io.omnipaxos.replica.ReplicaSettings;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/** The cluster that a schedule runs on. Durations are nanoseconds unless their name says ticks. */
record Setup(Quorums quorums, Set<Option> options) {

    /** The election timeout, which is also the duration of the ordinary lease. */
    static final long TIMEOUT = 500_000_000;

    static final long EXTENDED_LEASE = 2 * TIMEOUT;

    static final long LEASE_AFTER_PAUSE = 7 * TIMEOUT / 5;

    /** Far above the default, so that a lease that ignores drift is wrong by almost a tick. */
    static final int DRIFT_PERCENT = 10;

    /** The only node with a priority. It has a lower and a higher pid beside it. */
    static final long PREFERRED = 2;

    /** Five commands, so that a node that lags for two election timeouts must fetch what it lacks. */
    private static final int MESSAGE_BYTES = 1000;

    enum Option {
        /** No node has started yet. Otherwise the schedule begins in a cluster that has an established leader. */
        COLD,
        /** A process becomes a candidate only one and a half election timeouts after its start, when its application is ready. */
        LATE,
        /** The leader asks for the extended lease from the beginning. */
        EXTENDED,
        /** Unless it needs the extended lease, a leader asks for one between that and the ordinary one, as after a short pause. */
        PAUSING,
        /** Ten ticks per election timeout and staggered heartbeats, as with the default settings, instead of five ticks. */
        FINE;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    Setup {
        options = Set.copyOf(options);
    }

    static Setup of(int nodes, int read, int write, Option... options) {
        return new Setup(new Quorums(nodes, read, write), Set.of(options));
    }

    boolean has(Option option) {
        return options.contains(option);
    }

    int timeoutTicks() {
        return has(Option.FINE) ? 10 : 5;
    }

    int heartbeatTicks() {
        return timeoutTicks() / 5;
    }

    int ticksUntilCandidacy() {
        return has(Option.LATE) ? 3 * timeoutTicks() / 2 : 0;
    }

    long tickNanos() {
        return TIMEOUT / timeoutTicks();
    }

    ClusterConfiguration firstConfiguration() {
        return new ClusterConfiguration(
                1, LongStream.rangeClosed(1, quorums.nodes()).boxed().toList(), quorums);
    }

    /** The pid of the node that a membership change can add. */
    long spare() {
        return quorums.nodes() + 1L;
    }

    /** A cluster with flexible quorums keeps its write quorum of two when its size changes. */
    Quorums quorumsFor(int nodes) {
        boolean flexible = quorums.write() < quorums.read() && nodes > 3;
        return flexible ? new Quorums(nodes, nodes - 1, 2) : Quorums.majority(nodes);
    }

    ReplicaSettings replicaSettings(long pid, long boot) {
        return new ReplicaSettings(
                "explored",
                pid,
                boot,
                firstConfiguration(),
                timeoutTicks(),
                2 * heartbeatTicks(),
                heartbeatTicks(),
                new LeaseTerms(TIMEOUT, DRIFT_PERCENT / 100.0),
                MESSAGE_BYTES);
    }

    @Override
    public String toString() {
        return quorums.nodes() + "/" + quorums.read() + "/" + quorums.write()
                + options.stream().sorted().map(option -> " " + option).collect(Collectors.joining());
    }
}
