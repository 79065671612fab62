package io.omnipaxos.internal.checks;

/** The annotations that guard methods, as messages refer to them. */
public enum Guard {
    LEADER_ONLY("@LeaderOnly", "leader-only", "on every node", "Leadership.run(token -> ...)"),
    EXCLUSIVE("@Exclusive", "exclusive", "without its lock", "a lock of FencedLocks"),
    RUN_ONCE("@RunOnce", "run-once", "at every call", "RunOnceTasks.run(id, waitFor, task)");

    public final String annotation;
    public final String adjective;

    /** How a method runs that the guard does not see. */
    public final String bypassed;

    /** What does the same without a proxy. */
    public final String alternative;

    Guard(String annotation, String adjective, String bypassed, String alternative) {
        this.annotation = annotation;
        this.adjective = adjective;
        this.bypassed = bypassed;
        this.alternative = alternative;
    }
}
