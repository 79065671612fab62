package io.omnipaxos.simulation;

import io.omnipaxos.internal.leadership.work.AdmittedWork;
import io.omnipaxos.internal.node.runtime.NodeOptions;
import io.omnipaxos.internal.support.timing.Timings;
import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.LeaseState;
import java.time.Duration;

/** Leader-only work that lasts until it is closed. */
final class LongRun {

    /** The starter's defaults. */
    static final NodeOptions OPTIONS = new NodeOptions(Timings.UNLIMITED);

    final Admission admission;
    private final Leadership leadership;
    private boolean interrupted;

    LongRun(Leadership leadership) {
        this.leadership = leadership;
        this.admission = leadership.admit();
        admission.onInterrupt(() -> interrupted = true);
    }

    /** Begins as the run of a fenced nightly job does. */
    static LongRun fenced(Leadership leadership) {
        LongRun run = new LongRun(leadership);
        run.work().setLongAfter(Duration.ZERO);
        run.work().dependOnToken();
        return run;
    }

    AdmittedWork work() {
        return AdmittedWork.of(admission);
    }

    boolean wasInterrupted() {
        return interrupted;
    }

    boolean isIntact() {
        return !interrupted && leadership.leaseState(admission.fencingToken()) == LeaseState.HELD;
    }

    void end() {
        admission.close();
    }
}
