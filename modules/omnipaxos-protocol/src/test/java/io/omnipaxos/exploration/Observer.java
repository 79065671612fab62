package io.omnipaxos.exploration;

import io.omnipaxos.effect.Effects;
import io.omnipaxos.effect.WriteBatch;
import io.omnipaxos.log.LogEntry;
import io.omnipaxos.message.Envelope;
import io.omnipaxos.replica.Input;
import java.util.List;

/** Watches a cluster. An invariant throws a {@link Violation}. Observers are part of the state, and are copied with it. */
interface Observer {

    /** The replica is about to handle these inputs. */
    default void stepping(Node node, List<Input> inputs) {}

    /** The lease of these effects is published. Nothing else of them is done yet. */
    default void stepped(Node node, Effects effects) {}

    /** The message leaves the node, whether or not it will arrive. */
    default void sent(Node node, Envelope envelope) {}

    default void written(Node node, WriteBatch batch) {}

    default void applied(Node node, long index, LogEntry entry) {}

    /** The time of a tick has come, and no node has handled it yet. */
    default void ticking() {}

    default void disturbed(Disturbance disturbance) {}
}
