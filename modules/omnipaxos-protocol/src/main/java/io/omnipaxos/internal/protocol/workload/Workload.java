package io.omnipaxos.internal.protocol.workload;

import io.omnipaxos.log.Command;
import java.util.List;

/** What a node's work and properties ask of its replica. The lease and the log are safe with any answers. Called within a step. */
public interface Workload {

    /** Asks for nothing. */
    Workload NONE = new Workload() {};

    default LeaseWorkload lease() {
        return LeaseWorkload.NONE;
    }

    default MembershipWorkload membership() {
        return MembershipWorkload.NONE;
    }

    /** Returns the commands that follow the first entry of a new log. They are stored, sent and decided with it. */
    default List<Command> foundingCommands() {
        return List.of();
    }

    /** Returns whether a node, which may be this one, should lead only if no other can. */
    default boolean isLastChoice(long pid) {
        return false;
    }
}
