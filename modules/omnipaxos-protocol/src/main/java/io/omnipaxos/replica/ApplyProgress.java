package io.omnipaxos.replica;

/** Whether this node's state machine keeps up: leadership needs one that has applied what is decided. */
final class ApplyProgress {

    private final long patienceTicks;
    private long appliedIndex;
    /** What could be applied when everything before it had been. */
    private long dueIndex;

    private long ticksSinceDue;
    private long ticksWithoutProgress;
    private long appliedAtLastTick;

    /** @param patienceTicks for how long a state machine may take for what is decided */
    ApplyProgress(long patienceTicks) {
        this.patienceTicks = patienceTicks;
    }

    void applied(long index) {
        appliedIndex = index;
    }

    /** @param applicableIndex up to where entries may be applied now */
    void tick(long applicableIndex) {
        ticksSinceDue++;
        ticksWithoutProgress++;
        if (appliedIndex >= dueIndex) {
            dueIndex = applicableIndex;
            ticksSinceDue = 0;
        }
        if (appliedIndex != appliedAtLastTick || appliedIndex >= dueIndex) {
            appliedAtLastTick = appliedIndex;
            ticksWithoutProgress = 0;
        }
    }

    /** Whether something is not applied that could have been applied long ago. */
    boolean isBehind() {
        return ticksSinceDue > patienceTicks;
    }

    /** Whether nothing was applied for long, though something could have been. */
    boolean hangs() {
        return ticksWithoutProgress > patienceTicks;
    }

    long appliedIndex() {
        return appliedIndex;
    }
}
