package io.omnipaxos.internal.jobs.engine;

import io.omnipaxos.service.job.RunRecord.Claim;
import io.omnipaxos.service.job.Turn;

/** Identifies a run on its node. Each run has one instance, because runs without a record can have the same values. Immutable. */
public final class RunRef {

    private final int timer;
    private final Turn id;
    private final Claim claim;
    private final long previousCursor;

    RunRef(int timer, Turn id, Claim claim, long previousCursor) {
        this.timer = timer;
        this.id = id;
        this.claim = claim;
        this.previousCursor = previousCursor;
    }

    /** Creates the reference to a run that has an {@link ExternalLock} in place of a token and a claim in the log. */
    public static RunRef observed(int timer, Claim claim) {
        return new RunRef(timer, new Turn(0, 0), claim, 0);
    }

    boolean isObserved() {
        return id.token() == 0;
    }

    public int timer() {
        return timer;
    }

    /** Its sequence is 0 if the run is not claimed in the log. */
    public Turn id() {
        return id;
    }

    public Claim claim() {
        return claim;
    }

    /** Where the schedule continues if the claim is returned. */
    long previousCursor() {
        return previousCursor;
    }

    public boolean isRecorded() {
        return id.sequence() != 0;
    }
}
