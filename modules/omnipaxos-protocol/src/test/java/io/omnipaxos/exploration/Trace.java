package io.omnipaxos.exploration;

import io.omnipaxos.effect.DurableState;
import io.omnipaxos.effect.Effects;
import io.omnipaxos.effect.Notice;
import io.omnipaxos.effect.WriteBatch;
import io.omnipaxos.log.LogEntry;
import io.omnipaxos.replica.Input;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/** Describes a run line by line, from the end of the warm-up. Each line begins with the true time in milliseconds. */
final class Trace implements Observer {

    private final Cluster cluster;
    private final Consumer<String> lines;

    private Trace(Cluster cluster, Consumer<String> lines) {
        this.cluster = cluster;
        this.lines = lines;
    }

    /** Returns a cluster that is traced before its invariants are checked, so that the last line shows what broke one. */
    static Cluster cluster(Setup setup, Consumer<String> lines) {
        return new Cluster(setup, Defect.NONE, cluster -> {
            List<Observer> observers = new ArrayList<>(Observers.invariants(cluster));
            observers.add(0, new Trace(cluster, lines));
            return observers;
        });
    }

    @Override
    public void disturbed(Disturbance disturbance) {
        print("=== " + disturbance);
    }

    @Override
    public void stepping(Node node, List<Input> inputs) {
        for (Input input : inputs) {
            if (input instanceof Input.Received received) {
                print(node + " from " + received.envelope().from() + ": "
                        + received.envelope().message());
            }
        }
    }

    @Override
    public void stepped(Node node, Effects effects) {
        for (Notice notice : effects.notices()) {
            if (!(notice instanceof Notice.ReadIndex)) {
                print(node + " * " + notice);
            }
        }
    }

    @Override
    public void written(Node node, WriteBatch batch) {
        DurableState state = node.disk().state();
        print(node + " stores promise " + state.promise() + ", round " + state.acceptedRound() + ", accepted "
                + state.acceptedIndex() + ", decided " + state.decidedIndex() + ", compacted "
                + state.compactedIndex());
    }

    @Override
    public void applied(Node node, long index, LogEntry entry) {
        print(node + " applies " + index + ": " + entry);
    }

    private void print(String line) {
        if (cluster.setup().has(Setup.Option.COLD) || cluster.now() >= Cluster.warmUpTime()) {
            lines.accept(String.format(Locale.ROOT, "%7.1f %s", cluster.now() / 1e6, line));
        }
    }
}
