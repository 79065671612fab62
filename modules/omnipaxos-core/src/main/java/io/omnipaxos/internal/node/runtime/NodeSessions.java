package io.omnipaxos.internal.node.runtime;

import io.omnipaxos.internal.leadership.tenure.Eligibility;
import io.omnipaxos.node.Committed;
import io.omnipaxos.node.NodeEvent;
import io.omnipaxos.node.NodeObserver;
import java.util.concurrent.CompletableFuture;

/** The part of a session log that is the same in both modes. Subclasses decide how sessions are renewed and when they expire. */
public abstract class NodeSessions implements SessionLog {

    protected final SessionExpiry expiry;
    private final NodeRuntime runtime;

    protected NodeSessions(NodeRuntime runtime) {
        this.runtime = runtime;
        this.expiry = new SessionExpiry(
                runtime.state(), runtime.features(), runtime.node().host());
    }

    @Override
    public boolean isResuming() {
        return runtime.isResuming();
    }

    @Override
    public Eligibility eligibility() {
        return runtime.node().leadership().eligibility();
    }

    @Override
    public NodeObserver observer() {
        return runtime.observer();
    }

    @Override
    public CompletableFuture<Committed> append(int service, byte[] command) {
        return runtime.features().append(service, command, 0);
    }

    @Override
    public CompletableFuture<?> readBarrier() {
        return runtime.readBarrier();
    }

    @Override
    public void lockReleasedByForce(String description) {
        runtime.node().view().happened(NodeEvent.Kind.LOCK_RELEASE, description);
    }
}
