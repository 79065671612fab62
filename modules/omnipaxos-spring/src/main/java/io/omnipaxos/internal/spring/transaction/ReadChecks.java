package io.omnipaxos.internal.spring.transaction;

import io.omnipaxos.leadership.Admission;
import org.jspecify.annotations.Nullable;

/**
 * Defers the checks of a lock against what its caller has read before it. The code that makes the request calls them
 * itself, later and on the same thread.
 */
public final class ReadChecks {

    private static final ThreadLocal<@Nullable ReadChecks> OPEN = new ThreadLocal<>();

    private Runnable entities = () -> {};
    private Runnable snapshots = () -> {};

    /** Takes the checks of the thread's next request within the scope. */
    public Admission.Scope defer() {
        OPEN.set(this);
        return OPEN::remove;
    }

    /** Passes the checks of a request to the thread's scope, and returns false if there is none. */
    public static boolean offer(Runnable entities, Runnable snapshots) {
        ReadChecks open = OPEN.get();
        if (open != null) {
            OPEN.remove();
            open.entities = entities;
            open.snapshots = snapshots;
        }
        return open != null;
    }

    /** Reads the caller's entities again, or throws. */
    public void updateEntities() {
        entities.run();
    }

    /** Throws if the thread's statements would read from a snapshot that is older than the lock. */
    public void refuseSnapshots() {
        snapshots.run();
    }
}
