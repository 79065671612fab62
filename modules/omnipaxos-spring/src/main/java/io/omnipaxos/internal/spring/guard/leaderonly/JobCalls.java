package io.omnipaxos.internal.spring.guard.leaderonly;

import io.omnipaxos.internal.spring.call.JobRun;
import io.omnipaxos.internal.spring.work.CallWait;
import io.omnipaxos.leadership.NotLeaderException;
import io.omnipaxos.spring.LockTakenException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Lets the calls of a scheduled method on this node take turns: its runs, whichever schedule they belong to, and direct calls. Thread-safe. */
final class JobCalls {

    private static final long DIRECT_WAIT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Map<BeanMethod, List<Turn>> open = new HashMap<>();

    /** Returns whether a timer must skip its call, because its previous one continues. A job decides that for its own runs. */
    synchronized boolean isSkipped(LeaderOnlyCall call) {
        return open.getOrDefault(call.beanMethod(), List.of()).stream().anyMatch(turn -> !turn.direct)
                && call.isByTimer();
    }

    /**
     * Adds an admitted call behind the open ones.
     *
     * @param isAdmitted whether its leadership would still admit it
     */
    Turn add(LeaderOnlyCall call, CallObserver observer, BooleanSupplier isAdmitted) {
        Turn turn = new Turn(call, observer, isAdmitted);
        synchronized (this) {
            open.computeIfAbsent(turn.method(), first -> new ArrayList<>()).add(turn);
        }
        return turn;
    }

    /** One call. A direct one waits for a limited time, and a run for as long as it takes. */
    final class Turn extends CallWait {

        private final LeaderOnlyCall call;
        private final @Nullable JobRun run;
        private final boolean direct;
        private final BooleanSupplier isAdmitted;
        private final long beganNanos = System.nanoTime();

        /** The thread that may call the method again within this call, or within its transaction. */
        private volatile @Nullable Thread thread;

        private boolean hasWaited;

        private Turn(LeaderOnlyCall call, CallObserver observer, BooleanSupplier isAdmitted) {
            this.isAdmitted = isAdmitted;
            this.call = call;
            this.run = observer instanceof JobRun ofJob ? ofJob : null;
            this.direct = run == null && !call.isByTimer();
            this.thread = call.isBlocking() ? Thread.currentThread() : null;
        }

        BeanMethod method() {
            return call.beanMethod();
        }

        void leaveThread() {
            thread = null;
        }

        @Override
        protected boolean isOver(boolean canWait) {
            boolean next = isNext();
            hasWaited |= !next;
            if (hasWaited && !isAdmitted.getAsBoolean()) {
                throw new NotLeaderException("the leadership ended while the call waited for the previous one", null);
            }
            if (!next && (!canWait || (direct && System.nanoTime() - beganNanos > DIRECT_WAIT_NANOS))) {
                throw new LockTakenException(
                        call.describe(),
                        call.describe()
                                + " is still running, and does not overlap itself. Call ScheduledJobs.requestRun instead,"
                                + " or write @LeaderOnly(preventOverlap = false)");
            }
            return next;
        }

        private boolean isNext() {
            List<Turn> earlier;
            synchronized (JobCalls.this) {
                List<Turn> all = open.getOrDefault(method(), List.of());
                earlier = List.copyOf(all.subList(0, Math.max(0, all.indexOf(this))));
            }
            return earlier.stream().anyMatch(other -> thread != null && thread.equals(other.thread))
                    || earlier.stream().allMatch(this::mayOverlap);
        }

        /** A scheduler can make several calls for one run, as for tenants, and the schedule continues after a timeout. */
        private boolean mayOverlap(Turn other) {
            return run != null
                    && other.run != null
                    && (other.run.scheduledAt() == run.scheduledAt() || other.run.isStopped());
        }

        void end() {
            synchronized (JobCalls.this) {
                open.computeIfPresent(method(), (same, turns) -> turns.remove(this) && turns.isEmpty() ? null : turns);
            }
        }
    }
}
