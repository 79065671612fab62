package io.omnipaxos.internal.log.database;

import io.omnipaxos.internal.protocol.directory.NodeProfile;
import io.omnipaxos.log.Command;
import org.jspecify.annotations.Nullable;

/** An entry of the log. Its writer has read all earlier entries, so readers need not validate it. */
sealed interface Change {

    /** A command for a service. */
    record Append(Command command) implements Change {}

    /** Opens a session, or changes its candidacy or profile. */
    record Open(
            long session,
            boolean candidate,
            Participant participant,
            @Nullable NodeProfile profile) implements Change {

        /** Orders the claims of a vacant leadership: by priority, but after all others if it is the last choice. */
        long rank() {
            return participant.priority() - (profile != null && profile.lastChoice() ? 1L << Integer.SIZE : 0);
        }
    }

    /** Closes a session whose row is gone, and releases its names. */
    record Close(long session) implements Change {}

    /** Assigns a name to a session, or releases it if that is 0. The index of this entry is the fencing token. */
    record Assign(String name, long session) implements Change {}

    /** Continues at a higher index, after the database has lost entries. */
    record Recover(long index) implements Change {}
}
