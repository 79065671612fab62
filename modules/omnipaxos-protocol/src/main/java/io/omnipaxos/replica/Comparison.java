package io.omnipaxos.replica;

import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.effect.Notice;
import io.omnipaxos.internal.protocol.effect.EffectsBuilder;
import io.omnipaxos.internal.protocol.identity.DivergedException;
import io.omnipaxos.log.Fingerprint;
import io.omnipaxos.message.LearningMessage.Fingerprints;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Compares what this node has applied with what the other members have. They never differ, unless a rule of the protocol, a
 * state machine or a disk is broken. Then a node that differs from most members stops, and one that differs from fewer
 * reports it, as either may be wrong.
 */
final class Comparison {

    /** How many indexes are remembered, of this node and of those that it has not reached. */
    private static final int REMEMBERED = 512;

    private final ReplicaSettings settings;
    private final EffectsBuilder effects;
    private final NavigableMap<Long, Fingerprint> own = new TreeMap<>();
    private final NavigableMap<Long, SortedMap<Long, Fingerprint>> others = new TreeMap<>();
    private final List<Fingerprint> untold = new ArrayList<>();
    private boolean reported;

    Comparison(ReplicaSettings settings, EffectsBuilder effects) {
        this.settings = settings;
        this.effects = effects;
    }

    /** This node has applied everything up to an index. */
    void applied(Fingerprint fingerprint, ClusterConfiguration configuration) {
        remember(own, fingerprint.index(), fingerprint);
        untold.add(fingerprint);
        if (untold.size() > REMEMBERED) {
            untold.remove(0);
        }
        compare(fingerprint.index(), configuration);
    }

    /** So has another member. */
    void told(long from, Fingerprints fingerprints, ClusterConfiguration configuration) {
        for (Fingerprint fingerprint : fingerprints.fingerprints()) {
            long index = fingerprint.index();
            if (!others.containsKey(index)) {
                remember(others, index, new TreeMap<>());
            }
            SortedMap<Long, Fingerprint> there = others.get(index);
            if (there != null) {
                there.put(from, fingerprint);
                compare(index, configuration);
            }
        }
    }

    /** Tells the other members, where there is anything new. */
    void tell(List<Long> peers) {
        if (!untold.isEmpty()) {
            Fingerprints message = new Fingerprints(List.copyOf(untold));
            peers.forEach(peer -> effects.send(peer, message));
            untold.clear();
        }
    }

    private static <V> void remember(NavigableMap<Long, V> map, long index, V value) {
        map.put(index, value);
        if (map.size() > REMEMBERED) {
            map.pollFirstEntry();
        }
    }

    private void compare(long index, ClusterConfiguration configuration) {
        Fingerprint here = own.get(index);
        SortedMap<Long, Fingerprint> there = others.get(index);
        if (here == null || there == null) {
            return;
        }
        List<Long> different = largestGroupThatDiffers(here, there, configuration);
        if (different.isEmpty()) {
            return;
        }
        Fingerprint theirs = there.get(different.getFirst());
        String what = "up to index " + index + " node " + settings.pid() + " has applied " + here + ", but "
                + (different.size() == 1 ? "node " : "nodes ") + different + " " + theirs
                + " (checksums of entries and state)";
        if (2 * different.size() > configuration.nodes().size()) {
            throw new DivergedException(what);
        }
        if (!reported) {
            reported = true;
            effects.notice(new Notice.Difference(what));
        }
    }

    /** Of the members that differ from this node the most that agree with one another. */
    private static List<Long> largestGroupThatDiffers(
            Fingerprint here, SortedMap<Long, Fingerprint> there, ClusterConfiguration configuration) {
        List<Long> largest = List.of();
        for (Fingerprint one : there.values()) {
            if (!one.agreesWith(here)) {
                List<Long> group = there.entrySet().stream()
                        .filter(other -> configuration.contains(other.getKey()))
                        .filter(other -> other.getValue().equals(one))
                        .map(Map.Entry::getKey)
                        .toList();
                largest = group.size() > largest.size() ? group : largest;
            }
        }
        return largest;
    }
}
