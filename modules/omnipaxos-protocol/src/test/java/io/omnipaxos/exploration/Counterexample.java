package io.omnipaxos.exploration;

/** A schedule that breaks an invariant or makes a replica throw, with the command that replays it. */
final class Counterexample extends AssertionError {

    private static final long serialVersionUID = 1;

    private final transient Schedule schedule;

    Counterexample(Schedule schedule, RuntimeException cause) {
        super(
                (cause instanceof Violation ? cause.getMessage() : cause.toString())
                        + "\nReplay it with:\n./mvnw -q test -pl :omnipaxos-protocol -Dtest=ScheduleReplayTest -Dschedule='"
                        + schedule + "'",
                cause);
        this.schedule = schedule;
    }

    Schedule schedule() {
        return schedule;
    }
}
