package io.omnipaxos.internal.operations.actuate;

import io.omnipaxos.internal.coordination.Coordinator;
import io.omnipaxos.internal.coordination.session.SessionStatus;
import io.omnipaxos.internal.spring.node.AdvertisedUrls;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Names, locks and the session as the endpoint shows them. The locks themselves have a paged list of their own.
 *
 * @param names sorted by name
 * @param nameCount the number of all names
 */
@Description
public record CoordinationDescription(
        List<NameDescription> names, LocksDescription locks, SessionDescription session, int nameCount) {

    /**
     * The numbers of locks.
     *
     * @param held by this process
     * @param waiting the unfinished requests of this process
     * @param taken in the whole cluster
     */
    @Description
    public record LocksDescription(int held, int waiting, int taken) {}

    /**
     * The session of this process.
     *
     * @param id null if it has none
     * @param leaseRemaining in ISO 8601, null without a session
     * @param lost how many sessions of this process have ended unplanned
     * @param problem why this process needs a session and has none, or null
     */
    @Description
    public record SessionDescription(
            @Nullable Long id,
            @Nullable String leaseRemaining,
            long lost,
            @Nullable String problem) {}

    /** Describes the current state. */
    public static CoordinationDescription of(Coordinator coordinator, AdvertisedUrls urls) {
        SessionStatus status = coordinator.status();
        boolean open = status.session() != 0;
        var names = coordinator.leaderships().status();
        return new CoordinationDescription(
                names.stream().map(name -> NameDescription.of(name, urls)).toList(),
                new LocksDescription(status.locksHeld(), status.locksWaiting(), coordinator.countLocks()),
                new SessionDescription(
                        open ? status.session() : null,
                        open ? NodeDescription.text(status.leaseRemaining()) : null,
                        status.sessionsLost(),
                        status.problem()),
                names.size());
    }
}
