package io.omnipaxos.internal.leadership.tenure;

import io.omnipaxos.internal.leadership.work.AdmittedWork;
import java.time.Duration;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the moment for a handover that nobody is waiting for, such as a failback. Tasks, calls and other jobs continue until then.
 *
 * <ul>
 *   <li>When the last long run has ended, the next one is held back for as long as the handover needs to begin.
 *   <li>If runs always overlap, the job with the oldest run is held back after that run, at first for as long as the run took. So a
 *       long job waits for the shorter ones, and not the reverse.
 *   <li>Calls cannot be held back. If they always overlap and end within a limit, the handover begins and waits for them.
 *   <li>A write must just have succeeded. An idle leader outlasts a stalled disk, but a handover would not.
 * </ul>
 *
 * <p>A <em>generation</em> is the work that runs at one moment. The next one begins when all of it has ended. Thread-safe.
 */
public final class IdleWait {

    /** The number of generations after which work is taken to overlap always. */
    private static final int GENERATIONS = 3;

    private static final long SHORT_NANOS = AdmittedWork.SHORT_RUN.toNanos();

    /** Covers a few polls and a write. */
    private static final long MOMENT_NANOS = Duration.ofSeconds(1).toNanos();

    private static final long MIN_PROBE_NANOS = Duration.ofMillis(50).toNanos();
    private static final long LOST_PROBE_NANOS = Duration.ofSeconds(5).toNanos();

    private final LocalLeadership leadership;
    private final Supplier<BooleanSupplier> probes;
    private final long drainNanos;
    private final long callLimitNanos;
    private final IdentityHashMap<Object, Long> heldUntilNanos = new IdentityHashMap<>();
    private long allHeldUntilNanos;
    private long polledNanos;

    private final Generations longWork = new Generations(SHORT_NANOS);
    private final Generations calls = new Generations(0);
    private long calledNanos;

    /** The oldest work that delayed the handover at the last poll. */
    private @Nullable AdmittedWork oldest;

    private @Nullable BooleanSupplier probe;
    private long probedNanos;

    /**
     * @param callLimit the length of overlapping calls for which the handover may stop other work, if that exceeds the drain timeout
     * @param probes starts a write, and returns a test of whether it has succeeded; must not block
     */
    public IdleWait(LocalLeadership leadership, Duration callLimit, Supplier<BooleanSupplier> probes, long nowNanos) {
        this.leadership = leadership;
        this.probes = probes;
        this.drainNanos = leadership.drainTimeout().toNanos();
        this.callLimitNanos = Math.max(drainNanos, callLimit.toNanos());
        this.allHeldUntilNanos = nowNanos;
        this.polledNanos = nowNanos;
        this.calledNanos = nowNanos;
        this.probedNanos = nowNanos - MIN_PROBE_NANOS;
    }

    /** Returns whether the handover should begin now. Call it several times a second. */
    public synchronized boolean isOver(long nowNanos) {
        if (!isPolled(nowNanos)) {
            probe = null;
        }
        polledNanos = nowNanos;
        List<? extends AdmittedWork> running = leadership.awaitedWork().toList();
        longWork.update(running, nowNanos);
        boolean drainsCalls =
                drainsCalls(running.stream().filter(work -> work.job() == null).toList(), nowNanos);
        followOldest(
                running.stream()
                        .filter(work -> work.job() != null || !drainsCalls)
                        .toList(),
                nowNanos);
        if (oldest != null) {
            allHeldUntilNanos = nowNanos;
            probe = null;
            return false;
        }
        if (!hasJustWritten(nowNanos)) {
            return false;
        }
        // First, because a run that begins before the handover does may be a long one.
        allHeldUntilNanos = nowNanos + MOMENT_NANOS / 2;
        return leadership.awaitedWork().allMatch(work -> work.job() == null && drainsCalls);
    }

    /** Returns whether a job must not start a run now. */
    public synchronized boolean holdsBack(Object job, long nowNanos) {
        boolean hasJustEnded = oldest != null && job.equals(oldest.job()) && !oldest.isAwaited();
        return isPolled(nowNanos)
                && (hasJustEnded
                        || nowNanos - allHeldUntilNanos < 0
                        || nowNanos - heldUntilNanos.getOrDefault(job, nowNanos) < 0);
    }

    /** Returns whether the handover is still wanted. */
    public synchronized boolean isPolled(long nowNanos) {
        return nowNanos - polledNanos < MOMENT_NANOS;
    }

    /** A call that outlasts those before it may never end, so the handover does not begin beside it. */
    private boolean drainsCalls(List<? extends AdmittedWork> running, long nowNanos) {
        calls.update(running, nowNanos);
        if (!running.isEmpty()) {
            calledNanos = nowNanos;
        } else if (nowNanos - calledNanos >= MOMENT_NANOS) {
            calls.ended = 0;
        }
        return calls.ended >= GENERATIONS
                && calls.lastNanos < (longWork.ended >= GENERATIONS ? callLimitNanos : drainNanos)
                && nowNanos - calls.beganNanos < calls.lastNanos + MOMENT_NANOS;
    }

    /** The hold grows with each further generation, because jobs with runs of different lengths may otherwise never meet. */
    private void followOldest(List<? extends AdmittedWork> running, long nowNanos) {
        int factor = Math.max(0, longWork.ended - GENERATIONS + 1);
        Object job = oldest == null || oldest.isAwaited() ? null : oldest.job();
        if (oldest != null && job != null) {
            heldUntilNanos.put(job, nowNanos + MOMENT_NANOS + factor * oldest.ageNanos(nowNanos));
        }
        oldest = running.stream()
                .filter(work -> work.ageNanos(nowNanos) >= SHORT_NANOS)
                .max(Comparator.comparingLong(work -> work.ageNanos(nowNanos)))
                .orElse(null);
        // Holding jobs back does not help against a long call.
        if (oldest != null && (factor == 0 || (oldest.job() == null && oldest.ageNanos(nowNanos) > drainNanos))) {
            heldUntilNanos.clear();
        }
    }

    private boolean hasJustWritten(long nowNanos) {
        if (nowNanos - probedNanos >= (probe == null ? MIN_PROBE_NANOS : LOST_PROBE_NANOS)) {
            probe = probes.get();
            probedNanos = nowNanos;
        }
        boolean written = probe != null && probe.getAsBoolean();
        probe = written ? null : probe;
        return written;
    }

    /** Counts the generations that have lasted for a minimum time. */
    private static final class Generations {

        private final long minNanos;
        private List<? extends AdmittedWork> current = List.of();
        private long beganNanos;
        private long lastNanos;
        private int ended;

        Generations(long minNanos) {
            this.minNanos = minNanos;
        }

        void update(List<? extends AdmittedWork> running, long nowNanos) {
            if (current.stream().noneMatch(AdmittedWork::isAwaited)) {
                if (!current.isEmpty()) {
                    lastNanos = nowNanos - beganNanos;
                    ended += lastNanos >= minNanos ? 1 : 0;
                }
                current = running;
                beganNanos = nowNanos;
            }
        }
    }
}
