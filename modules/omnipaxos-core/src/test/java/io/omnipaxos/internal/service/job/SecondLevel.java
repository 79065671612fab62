package io.omnipaxos.internal.service.job;

import io.omnipaxos.internal.service.job.JobCommand.Advance;
import io.omnipaxos.internal.service.job.JobCommand.Finish;
import io.omnipaxos.internal.service.job.JobCommand.Start;
import io.omnipaxos.service.job.RunRecord.Outcome;

/** Gives commands the form in which a stored log of feature level 2 has them. */
public final class SecondLevel {

    private SecondLevel() {}

    /** Returns the command without the parts of level 3. A rerun and a cancellation have no such form, and are returned as they are. */
    public static JobCommand reduce(JobCommand command) {
        if (command instanceof Start start) {
            return new Start(start.turn(), start.claim().onHost(null), start.from(), start.to());
        } else if (command instanceof Advance advance) {
            return advance.over(null);
        } else if (command instanceof Finish finish) {
            return switch (finish.outcome()) {
                case TIMED_OUT -> reduce(finish, Outcome.FAILED, "Timed out");
                case CANCELLED -> reduce(finish, Outcome.FAILED, "Cancelled");
                case SKIPPED -> reduce(finish, Outcome.SUCCEEDED, "Skipped");
                case RUNNING, SUCCEEDED, FAILED, INTERRUPTED -> finish;
            };
        }
        return command;
    }

    private static Finish reduce(Finish finish, Outcome outcome, String label) {
        String error = finish.error() == null ? label : label + ": " + finish.error();
        return new Finish(finish.run(), outcome, finish.durationMillis(), error, finish.rerunInterrupted());
    }
}
