package io.omnipaxos.faults.node;

import io.omnipaxos.faults.history.Event.Kind;
import io.omnipaxos.faults.history.Recorder;
import io.omnipaxos.faults.workload.Workload;
import io.omnipaxos.internal.coordination.Coordinator;
import io.omnipaxos.internal.coordination.locks.LockRelease;
import java.nio.file.Path;
import java.time.Duration;

/** Releases the workloads' locks by force, with the call that the endpoint's {@code release-lock} action makes. */
final class LockOperator implements Workload.Step {

    private static final Duration WAIT = Duration.ofMillis(500);

    private final Coordinator coordinator;
    private final Path directory;
    private final Recorder recorder;

    LockOperator(Coordinator coordinator, Path directory, Recorder recorder) {
        this.coordinator = coordinator;
        this.directory = directory;
        this.recorder = recorder;
    }

    @Override
    public void run() {
        if (Condition.FORCED_RELEASE.isActive(directory)) {
            Workload.EXCLUSIVE_COUNTER.subjects().forEach(this::release);
            if (Workload.LOCKS.subjects().stream().allMatch(this::release)) {
                recorder.record(Kind.STATE, Condition.FORCED_RELEASE.name(), 0);
            }
        }
    }

    private boolean release(String key) {
        return coordinator.releaseLock(key, 0, WAIT).join().outcome() == LockRelease.Outcome.RELEASED;
    }
}
