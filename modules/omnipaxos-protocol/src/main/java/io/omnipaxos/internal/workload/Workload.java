package io.omnipaxos.internal.workload;

/** What a node's work and properties ask of its replica. The lease and the log are safe with any answers. Called within a step. */
public interface Workload {

    /** Asks for nothing. */
    Workload NONE = new Workload() {};

    /** Implemented by a replica's election factory, so that the replica's public constructors do not expose this type. */
    interface Provider {

        Workload workload();
    }

    static Workload of(Object part) {
        return part instanceof Provider provider ? provider.workload() : NONE;
    }

    default LeaseWorkload lease() {
        return LeaseWorkload.NONE;
    }

    default MembershipWorkload membership() {
        return MembershipWorkload.NONE;
    }

    /** Returns whether a node, which may be this one, should lead only if no other can. */
    default boolean isLastChoice(long pid) {
        return false;
    }
}
