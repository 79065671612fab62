package io.omnipaxos.spring.state;

import io.omnipaxos.node.Committed;
import java.util.concurrent.CompletableFuture;

/**
 * Access to the replicated log from any node, for a {@link io.omnipaxos.statemachine.StateMachine}. Dependent stages of
 * the returned futures may block. Thread-safe.
 */
public interface ReplicatedLog {

    /**
     * Appends a command.
     *
     * @param command the bytes for the state machine; must not be changed afterwards
     * @return completes once the command is decided and applied here; fails with
     *     {@link io.omnipaxos.node.AppendException}. Within leader-only work the command carries the work's token and
     *     is rejected once a newer leadership has begun.
     */
    CompletableFuture<Committed> append(byte[] command);

    /**
     * Waits until this node has applied every command that any node acknowledged before this call.
     *
     * @return completes with the last applied index; fails with {@link io.omnipaxos.node.AppendException}
     */
    CompletableFuture<Long> readBarrier();
}
