package io.omnipaxos.internal.node.runtime;

import io.omnipaxos.internal.node.apply.AppliedState;
import io.omnipaxos.internal.node.apply.Session;
import io.omnipaxos.internal.node.apply.SessionState;
import io.omnipaxos.node.Host;
import java.util.Collections;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Appends the commands that close expired sessions, one at a time for each session. Thread-safe. */
public final class SessionExpiry {

    private static final Logger LOG = LoggerFactory.getLogger(SessionExpiry.class);

    private final AppliedState state;
    private final FeatureLevels features;
    private final Host host;
    private final Set<Long> closing = ConcurrentHashMap.newKeySet();

    public SessionExpiry(AppliedState state, FeatureLevels features, Host host) {
        this.state = state;
        this.features = features;
        this.host = host;
    }

    public SortedMap<Long, Session> openSessions() {
        SessionState sessions = state.sessions();
        return sessions == null ? Collections.emptySortedMap() : sessions.sessions();
    }

    /** Closes a session under the token of a leadership, or 0. After a failure, the caller calls again. */
    public void close(Session session, long token) {
        SessionState sessions = state.sessions();
        if (sessions != null && closing.add(session.id())) {
            LOG.debug("Closing session {} of node {}, which was not renewed", session.id(), session.pid());
            byte[] command = sessions.closeCommand(session.id(), host.now().wallMillis());
            var _ = features.append(state.sessionService(), command, token)
                    .whenComplete((committed, failure) -> closing.remove(session.id()));
        }
    }
}
