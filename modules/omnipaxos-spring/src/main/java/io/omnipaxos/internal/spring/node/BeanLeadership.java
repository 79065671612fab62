package io.omnipaxos.internal.spring.node;

import io.omnipaxos.internal.spring.call.CallFencing;
import io.omnipaxos.internal.spring.call.FencedLeadership;
import io.omnipaxos.internal.spring.names.NamedWork;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.Leaderships;
import io.omnipaxos.leadership.LeaseState;
import java.time.Duration;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The leadership of the node as a bean that needs no other bean: a {@code BeanPostProcessor} or an advisor may use it
 * without making the node, its meters and its storage too early. Never leads before it serves a node. Safe for use by any
 * thread.
 */
public final class BeanLeadership extends FencedLeadership {

    private final AtomicReference<Leadership> present;
    private volatile @Nullable FirstLeader firstLeader;
    private volatile Duration patience = Duration.ZERO;

    private final NamedWork namedWork;

    /** Creates a bean that also reports the tokens of named work. */
    public BeanLeadership(Supplier<Leaderships> names, Supplier<CallFencing> fencing) {
        this(names, fencing, new AtomicReference<>(new NeverLeader(RestartableNode.NOT_STARTED)));
    }

    private BeanLeadership(
            Supplier<Leaderships> names, Supplier<CallFencing> fencing, AtomicReference<Leadership> present) {
        super("", () -> Objects.requireNonNull(present.get()), fencing);
        this.present = present;
        this.namedWork = new NamedWork(super::findFencingToken, names);
    }

    /**
     * Connects this bean to a node.
     *
     * @param patience for how long after its start {@link #awaitFirstLeader} waits at most
     */
    public void serve(RestartableNode node, NodeLifeCycle lifeCycle, Duration patience) {
        // Looked up now, because named work can outlast the context's beans.
        Objects.requireNonNull(namedWork.names().get());
        this.patience = patience;
        this.firstLeader = lifeCycle.firstLeader();
        present.set(node.leadership());
    }

    /**
     * Waits until the node has known a leader since its start: for work that every node begins by itself, and which would
     * otherwise be skipped on all of them. Returns at once from then on, once the time is up, and before the start.
     */
    public void awaitFirstLeader() {
        FirstLeader started = firstLeader;
        if (started != null) {
            started.await(patience);
        }
    }

    /** As {@link #awaitFirstLeader}, for the first holder of a name. The empty name stands for the cluster's leadership. */
    public void awaitFirstHolder(String name, Leadership named) {
        FirstLeader started = firstLeader;
        if (started != null) {
            started.await(patience, name, () -> named.leader().isPresent());
        }
    }

    @Override
    public boolean isLeader() {
        return namedWork.askedByApplication().orElseGet(delegate).isLeader();
    }

    @Override
    public long fencingToken() {
        return namedWork.leadership().orElseGet(delegate).fencingToken();
    }

    @Override
    public OptionalLong findFencingToken() {
        return namedWork.leadership().orElseGet(delegate).findFencingToken();
    }

    @Override
    public boolean holdsLease(long fencingToken) {
        return namedWork.leadership(fencingToken).orElseGet(delegate).holdsLease(fencingToken);
    }

    @Override
    public LeaseState leaseState(long fencingToken) {
        return namedWork.leadership(fencingToken).orElseGet(delegate).leaseState(fencingToken);
    }
}
