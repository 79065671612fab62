package io.omnipaxos.spring.node;

import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.WorkContext;
import io.omnipaxos.node.OmniPaxosNode;
import org.jspecify.annotations.Nullable;

/**
 * Which node admitted the leader-only work that each thread runs. Work may outlive its node: one that the context starts
 * later knows nothing of it, and would take what it writes for writes outside of leader-only work.
 */
final class NodeWork {

    private final WorkContext.Key<OmniPaxosNode> admitting = new WorkContext.Key<>();

    /** The node of the work that the calling thread runs, or null if it runs none. */
    @Nullable
    OmniPaxosNode node() {
        return admitting.get();
    }

    /** Admits work of this node, see {@link io.omnipaxos.leadership.Leadership#admit}. */
    Admission admit(OmniPaxosNode node) {
        Admission admission = node.leadership().admit();
        return new Admission() {
            @Override
            public long fencingToken() {
                return admission.fencingToken();
            }

            @Override
            public Scope bind() {
                Scope scope = admission.bind();
                Scope ofNode = admitting.bind(node);
                return () -> {
                    ofNode.close();
                    scope.close();
                };
            }

            @Override
            public void onInterrupt(Runnable cancellation) {
                admission.onInterrupt(cancellation);
            }

            @Override
            public void close() {
                admission.close();
            }
        };
    }
}
