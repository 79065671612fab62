package io.omnipaxos.internal.grant;

import io.omnipaxos.internal.admission.Nesting;
import io.omnipaxos.leadership.Fence;
import io.omnipaxos.leadership.WorkContext;
import java.util.Optional;

/** A name or lock among the bindings of a thread. */
public interface BoundFence {

    /** Returns it as the application sees it, which may wait for a lock's token to be drawn. */
    Fence reveal();

    /** Returns the innermost binding of the calling thread, unless that is the cluster's leadership. */
    static Optional<BoundFence> innermost() {
        return WorkContext.current().isEmpty()
                ? Optional.empty()
                : Nesting.bindings()
                        .findFirst()
                        .filter(BoundFence.class::isInstance)
                        .map(BoundFence.class::cast);
    }
}
