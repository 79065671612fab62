package io.omnipaxos.internal.jdbc.fencing;

import io.omnipaxos.internal.jdbc.SpringJdbc;
import io.omnipaxos.internal.jdbc.fencing.protocol.Grant;
import io.omnipaxos.internal.jdbc.fencing.protocol.Resource;
import io.omnipaxos.internal.jdbc.fencing.transaction.ManagerListener;
import io.omnipaxos.internal.spring.call.TokenFencing;
import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.WorkContext;

/**
 * The grant of an admission or lock whose work is not one blocking call. It lasts as long as that, and not as long as a scope, because
 * other threads and coroutines continue with the context of a closed one. Thread-safe.
 */
final class BoundGrant implements TokenFencing {

    private final Grant grant;
    private final WorkContext.Key<Grant> key = new WorkContext.Key<>();

    BoundGrant(Grant grant) {
        this.grant = grant;
        // No transaction surrounds the method of a reactive job, so none stores its time.
        grant.isInMethod.set(true);
    }

    @Override
    public Admission.Scope bind() {
        if (SpringJdbc.IS_PRESENT && !grant.isReleased()) {
            FencedCall.join(grant, ManagerListener.current(), grant.resource.toString());
        }
        Admission.Scope own = key.bind(grant);
        Admission.Scope ofJob = grant.bindJob();
        return () -> {
            ofJob.close();
            own.close();
        };
    }

    @Override
    public void requireLease() {
        grant.requireLeaseNow();
    }

    @Override
    public void end(boolean mayBlock) {
        if (!grant.isReleased()) {
            grant.callEnded();
            if (mayBlock && grant.resource.kind() == Resource.Kind.LOCK) {
                FencedCall.deleteRows(grant);
            }
        }
    }
}
