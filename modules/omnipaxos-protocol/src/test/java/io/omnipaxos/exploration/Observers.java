package io.omnipaxos.exploration;

import io.omnipaxos.effect.Effects;
import io.omnipaxos.effect.WriteBatch;
import io.omnipaxos.log.LogEntry;
import io.omnipaxos.message.Envelope;
import io.omnipaxos.replica.Input;
import java.util.List;

/** Passes each event to several observers, in order. */
final class Observers implements Observer {

    private final Observer[] all;

    Observers(List<Observer> all) {
        this.all = all.toArray(Observer[]::new);
    }

    /** Returns the invariants that a search checks in addition to the {@link DecidedLog}. */
    static List<Observer> invariants(Cluster cluster) {
        return List.of(
                new SingleLease(cluster),
                new RisingTokens(cluster),
                new Grants(cluster),
                new DurableVotes(cluster),
                new LeaderQuorums(cluster),
                new ChosenEntries(cluster),
                new FreshReads(),
                new Retransmission(cluster),
                new StableLeader(cluster));
    }

    @Override
    public void stepping(Node node, List<Input> inputs) {
        for (Observer observer : all) {
            observer.stepping(node, inputs);
        }
    }

    @Override
    public void stepped(Node node, Effects effects) {
        for (Observer observer : all) {
            observer.stepped(node, effects);
        }
    }

    @Override
    public void sent(Node node, Envelope envelope) {
        for (Observer observer : all) {
            observer.sent(node, envelope);
        }
    }

    @Override
    public void written(Node node, WriteBatch batch) {
        for (Observer observer : all) {
            observer.written(node, batch);
        }
    }

    @Override
    public void applied(Node node, long index, LogEntry entry) {
        for (Observer observer : all) {
            observer.applied(node, index, entry);
        }
    }

    @Override
    public void ticking() {
        for (Observer observer : all) {
            observer.ticking();
        }
    }

    @Override
    public void disturbed(Disturbance disturbance) {
        for (Observer observer : all) {
            observer.disturbed(disturbance);
        }
    }
}
