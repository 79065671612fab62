package io.omnipaxos.internal.spring.names;

/** The prefixes of the names and keys that features reserve, for code that must not know those features. */
public final class ReservedNames {

    /** Of ShedLock's locks, and of the named leaderships of the jobs that have one. */
    public static final String SHEDLOCK = "shedlock:";

    private ReservedNames() {}
}
