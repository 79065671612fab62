package io.omnipaxos.internal.http.server;

import io.omnipaxos.http.settings.HttpTransportSettings;
import io.omnipaxos.internal.http.authentication.SenderSessions;
import io.omnipaxos.internal.http.protocol.RequestIdentity;

/** Whether a request whose sender is proven is new, and comes from where it says. */
record SenderChecks(HttpTransportSettings settings, boolean signed) {

    /** Before the body is decoded. What is not signed cannot be told from a repeated one, but TLS can. */
    void checkNew(RequestIdentity identity, SenderSessions sessions) throws RefusedException {
        if (identity.sender() == settings.pid()) {
            throw new RefusedException(
                    409,
                    "Conflict",
                    "the sender claims to be node " + identity.sender()
                            + ", but that is this node; compare pid and peers");
        }
        if (!signed) {
            return;
        }
        SenderSessions.Verdict verdict = sessions.check(identity);
        if (verdict instanceof SenderSessions.Verdict.Reopen reopen) {
            throw new RefusedException(
                    401, "Unauthorized", "send it again in the session named here", reopen.session());
        }
        if (verdict instanceof SenderSessions.Verdict.Refused refused) {
            throw new RefusedException(401, "Unauthorized", refused.reason());
        }
    }

    /** Compares the headers with what the body says. */
    void checkSender(RequestIdentity identity, String clusterId, long from) throws RefusedException {
        if (from != identity.sender()) {
            throw otherThanTheHeaders();
        }
        if (!clusterId.equals(settings.clusterId())) {
            throw new RefusedException(
                    403,
                    "Forbidden",
                    "this node belongs to the cluster " + settings.clusterId() + "; compare cluster-id");
        }
    }

    static RefusedException otherThanTheHeaders() {
        return new RefusedException(400, "Bad Request", "the headers name other nodes than the body");
    }
}
