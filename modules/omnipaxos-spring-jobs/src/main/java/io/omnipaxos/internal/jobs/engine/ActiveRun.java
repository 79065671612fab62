package io.omnipaxos.internal.jobs.engine;

import io.omnipaxos.service.job.RunRecord.Claim;
import io.omnipaxos.service.job.Turn;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** A run of this node, from its claim until the log has its result and its work has ended. */
final class ActiveRun {

    /** How far the job has gone in stopping a run. */
    enum Stopping {
        NO,
        /** It has one drain timeout to end. */
        TOLD,
        GIVEN_UP
    }

    private final RunRef ref;
    private final @Nullable JobTimer timer;
    private final Source source;
    private boolean admitted;
    private RunState state = RunState.CLAIMED;
    private @Nullable RunStatus status;
    private long beganNanos;
    private Stopping stopping = Stopping.NO;
    private Duration stoppedAfter = Duration.ZERO;
    private boolean outlivesToken;
    private boolean overtaken;

    /**
     * Where a run gets its thread.
     *
     * @param thread that waits for a run without a record, or {@link JobInput#NO_THREAD} until a claim is committed
     * @param isTimer whether that is the thread of Spring's own timer
     */
    record Source(long thread, boolean isTimer) {
        static final Source AFTER_CLAIM = new Source(JobInput.NO_THREAD, false);
    }

    /** @param timer null for a late call of a run whose timer is gone */
    ActiveRun(RunRef ref, @Nullable JobTimer timer, Source source) {
        this.ref = ref;
        this.timer = timer;
        this.source = source;
    }

    void admit() {
        admitted = true;
    }

    void begin(long nanos) {
        state = RunState.RUNNING;
        beganNanos = nanos;
    }

    /** The method was not called, and never will be. */
    void giveBack() {
        state = RunState.RETURNED;
    }

    void update(RunStatus latest, long nanos) {
        status = latest;
        state = latest.state();
        beganNanos = nanos - latest.elapsed().toNanos();
    }

    void stop(long nanos) {
        stopping = Stopping.TOLD;
        stoppedAfter = elapsed(nanos);
    }

    void giveUp() {
        stopping = Stopping.GIVEN_UP;
    }

    /** Returns false if that was known. */
    boolean outliveToken() {
        boolean isNews = !outlivesToken;
        outlivesToken = true;
        return isNews;
    }

    void overtake() {
        overtaken = true;
    }

    /** Whether its time cannot go back to the schedule, as when later times may have been recorded as skipped or missed. */
    boolean isOvertaken() {
        return overtaken;
    }

    RunRef ref() {
        return ref;
    }

    Turn id() {
        return ref.id();
    }

    long token() {
        return ref.id().token();
    }

    Claim claim() {
        return ref.claim();
    }

    boolean isRecorded() {
        return ref.isRecorded();
    }

    @Nullable
    JobTimer timer() {
        return timer;
    }

    Source source() {
        return source;
    }

    boolean isAdmitted() {
        return admitted;
    }

    RunState state() {
        return state;
    }

    Stopping stopping() {
        return stopping;
    }

    Duration elapsed(long nanos) {
        return state == RunState.CLAIMED ? Duration.ZERO : Duration.ofNanos(nanos - beganNanos);
    }

    Duration sinceStop(long nanos) {
        return elapsed(nanos).minus(stoppedAfter);
    }

    boolean isWorking() {
        return status != null && status.working();
    }

    boolean isInCall() {
        return status != null && status.inCall();
    }

    boolean hasThreadReturned() {
        return status != null && status.threadReturned();
    }

    boolean wasInterrupted() {
        return status != null && status.interrupted();
    }
}
