package io.omnipaxos.internal.spring.names;

import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.Leaderships;
import java.util.function.Supplier;

/** Resolves a name to its leadership. The empty name stands for the cluster's. Calls a supplier only when it is needed. */
public record LeadershipResolver(Supplier<Leadership> cluster, Supplier<Leaderships> named) {

    /** Returns the leadership of a name, and declares the name on this node. */
    public Leadership get(String name) {
        return name.isEmpty() ? cluster.get() : named.get().get(name);
    }
}
