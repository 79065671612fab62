package io.omnipaxos.internal.jobs.engine;

import io.omnipaxos.internal.service.job.JobCommand;
import io.omnipaxos.service.job.Turn;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Appends the commands of one job, one at a time, so that each is based on the result of the last. */
final class JobWriter {

    private static final int SHARED_TURNS = 1000;

    private final Step step;
    private long sequence;
    private @Nullable JobCommand pending;
    private List<JobNotice> ifAccepted = List.of();
    private boolean failing;

    JobWriter(Step step, DormantJob past) {
        this.step = step;
        this.sequence = past.sequence;
        this.failing = past.failing;
    }

    /** Returns false if a write is in progress. */
    boolean save(DormantJob past) {
        past.sequence = sequence;
        past.failing = failing;
        return !isBusy();
    }

    boolean isBusy() {
        return pending != null;
    }

    /** Whether the last command that has ended was not confirmed by the log. */
    boolean isFailing() {
        return failing;
    }

    Turn nextTurn(long token) {
        return new Turn(token, ++sequence);
    }

    /** For a record to which all nodes write. Each of them takes the next turn, which must not be one of this leader. */
    void stayAheadOf(Turn shared) {
        sequence = Math.max(sequence, shared.sequence() + SHARED_TURNS);
    }

    long sequence() {
        return sequence;
    }

    /** Whether this writer has reached the sequence of a turn. */
    boolean hasIssued(Turn turn) {
        return turn.sequence() <= sequence;
    }

    /** @param notices emitted if the log accepts the command */
    void write(JobCommand command, List<JobNotice> notices) {
        pending = command;
        ifAccepted = notices;
        send();
    }

    /** Writes the command of a run that publishes its events itself. */
    void writeObserved(JobCommand command) {
        reserve(command);
        step.emit(new Effect.Append(command, false));
    }

    /** Keeps other commands back until this one is sent or dropped. */
    void reserve(JobCommand command) {
        pending = command;
        ifAccepted = List.of();
    }

    void send() {
        step.emit(new Effect.Append(Objects.requireNonNull(pending), true));
    }

    void drop() {
        pending = null;
    }

    /** Returns the command that has ended. */
    JobCommand written(JobInput.Written result) {
        JobCommand command = Objects.requireNonNull(pending);
        pending = null;
        failing = result == JobInput.Written.UNKNOWN;
        if (result == JobInput.Written.ACCEPTED) {
            ifAccepted.forEach(step::emit);
        }
        return command;
    }
}
