package io.omnipaxos.internal.log.database;

import io.omnipaxos.internal.protocol.directory.NodeDirectory;
import io.omnipaxos.internal.protocol.directory.NodeProfile;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Exchanges the replicas' profiles in the entries that open their sessions. A replica repeats its entry once for each new
 * session, whose replica cannot tell how old the uptime in an earlier entry is, and may have started from a stored
 * snapshot without profiles. An idle cluster writes nothing.
 */
final class Profiles {

    private final NodeDirectory directory;

    private @Nullable NodeProfile own;
    private Set<Long> informed = Set.of();
    private Sessions recorded = Sessions.NONE;

    Profiles(NodeDirectory directory) {
        this.directory = directory;
    }

    /** Returns the profile that the log should have for this replica, or null if it has no name. */
    @Nullable
    NodeProfile own(Sessions sessions, long ownSession) {
        Set<Long> open = sessions.open().keySet();
        NodeProfile latest = directory.ownProfile();
        boolean changed = own != null && latest != null && own.lastChoice() != latest.lastChoice();
        if (changed || !informed.contains(ownSession) || !informed.containsAll(open)) {
            informed = new HashSet<>(open);
            informed.add(ownSession);
            own = latest;
        }
        return own;
    }

    /** Updates the directory after a poll. */
    @SuppressWarnings("ReferenceEquality") // An unchanged state is the same instance.
    void record(Sessions sessions, List<ClusterView.Other> others) {
        if (sessions != recorded) {
            recorded = sessions;
            for (Change.Open open : sessions.open().values()) {
                Participant participant = open.participant();
                directory.announced(participant.pid(), participant.version(), participant.url(), open.profile());
            }
        }
        directory.setMembers(
                others.stream().map(other -> other.participant().pid()).toList());
    }
}
