package io.omnipaxos.internal.spring.checks;

/** The annotations that guard methods, as messages refer to them. */
public enum Guard {
    LEADER_ONLY("@LeaderOnly", "Leadership.run(token -> ...)"),
    EXCLUSIVE("@Exclusive", "a lock of FencedLocks"),
    RUN_ONCE("@RunOnce", "RunOnceTasks.run(id, waitFor, task)");

    public final String annotation;

    /** What does the same without a proxy. */
    public final String alternative;

    Guard(String annotation, String alternative) {
        this.annotation = annotation;
        this.alternative = alternative;
    }
}
