package io.omnipaxos.internal.jobs.runtime;

import io.omnipaxos.internal.jobs.engine.Schedule;
import java.time.Clock;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The due runs that wait for the threads of one scheduler. A limited number is submitted to it, and the others follow in the order of
 * their due times.
 *
 * <p>If their jobs allow it, the first submitted runs are claimed ahead of their threads, so that the log commits many claims together. A crash records those
 * as interrupted, so their number follows what the threads can start at once: it grows with each short run, and shrinks with long runs
 * and with claims that have waited. Thread-safe; calls no job while it holds its lock.
 */
public final class StartQueue {

    /** Also limits the runs that are claimed and not started. */
    public static final int MAX_SUBMITTED = 128;

    public static final int INITIAL_AHEAD = 32;

    /** A run or a wait that takes longer gains little from saving the time of a commit. */
    private static final long SHORT_MILLIS = 100;

    /** A run that is later than this has waited for a leader. */
    private static final long BACKLOG_MILLIS = 1000;

    private final Clock clock;

    private final int maxSubmitted;
    private final Runnable onChange;

    private final NavigableSet<Place> queued = new TreeSet<>();

    /** The submitted runs that may claim ahead and were not told to, the oldest first. */
    private final Set<Place> unclaimed = new LinkedHashSet<>();

    private volatile int size;
    private int submitted;
    private int ahead;
    private int aheadLimit = INITIAL_AHEAD;
    private int running;
    private long progressAt = Schedule.LONG_AGO;
    private long sequence;

    private enum State {
        ABSENT,
        QUEUED,
        SUBMITTED
    }

    /** @param onChange asks for a call of {@link #advance}; must not block */
    StartQueue(Clock clock, int maxSubmitted, Runnable onChange) {
        this.maxSubmitted = Math.min(maxSubmitted, MAX_SUBMITTED);
        this.clock = clock;

        this.onChange = onChange;
    }

    /**
     * @param onTurn asks for the run's thread, after it has waited in the queue
     * @param onClaimAhead null if the run must not be claimed ahead
     */
    Place newPlace(Runnable onTurn, @Nullable Runnable onClaimAhead) {
        return new Place(onTurn, onClaimAhead);
    }

    /** The number of due runs that have not begun. */
    int size() {
        return size;
    }

    /** Whether a run waits for a place that is free. */
    synchronized boolean canSubmit() {
        return submitted < maxSubmitted && !queued.isEmpty();
    }

    /** Fills the free places, and adds what tells their jobs. */
    synchronized void advance(boolean claimAhead, List<Runnable> wakes) {
        while (submitted < maxSubmitted && !queued.isEmpty()) {
            Place next = queued.first();
            queued.remove(next);
            next.submit();
            wakes.add(next.onTurn);
        }
        if (!claimAhead || (running > 0 && Math.abs(clock.millis() - progressAt) > SHORT_MILLIS)) {
            return;
        }
        Iterator<Place> places = unclaimed.iterator();
        while (places.hasNext() && ahead < aheadLimit) {
            Place next = places.next();
            places.remove();
            next.isAhead = true;
            ahead++;
            wakes.add(Objects.requireNonNull(next.onClaimAhead));
        }
    }

    /** Calls a run on a thread of the scheduler. */
    void call(Run run) {
        long began = clock.millis();
        synchronized (this) {
            running++;
            progressAt = began;
        }
        try {
            run.call();
        } finally {
            ended(began, clock.millis());
        }
    }

    private synchronized void ended(long began, long now) {
        running--;
        progressAt = now;
        aheadLimit = now - began > SHORT_MILLIS ? aheadLimit / 2 : Math.min(MAX_SUBMITTED, aheadLimit + 1);
    }

    /** A committed claim has found a thread, or is returned. */
    synchronized void claimWaited(long millis) {
        if (millis > SHORT_MILLIS) {
            aheadLimit = Math.max(0, aheadLimit - 2);
        }
    }

    /** The place of one schedule, from a due time until its run begins. */
    final class Place implements Comparable<Place> {

        private final Runnable onTurn;
        private final @Nullable Runnable onClaimAhead;
        private volatile State state = State.ABSENT;
        private long due;
        private long number;
        private boolean isAhead;

        private Place(Runnable onTurn, @Nullable Runnable onClaimAhead) {
            this.onTurn = onTurn;
            this.onClaimAhead = onClaimAhead;
        }

        /** Returns whether the run may be submitted. Otherwise the job is told when it may. */
        boolean enter(long time) {
            if (state == State.ABSENT) {
                synchronized (StartQueue.this) {
                    // A backlog arrives in any order, so it is sorted first.
                    boolean isBacklog = submitted > 0 && clock.millis() - time > BACKLOG_MILLIS;
                    if (submitted < maxSubmitted && queued.isEmpty() && !isBacklog) {
                        submit();
                    } else {
                        due = time;
                        number = ++sequence;
                        state = State.QUEUED;
                        queued.add(this);
                    }
                    size = submitted + queued.size();
                }
                onChange.run();
            }
            return isSubmitted();
        }

        private void submit() {
            state = State.SUBMITTED;
            submitted++;
            if (onClaimAhead != null) {
                unclaimed.add(this);
            }
        }

        void leave() {
            if (state == State.ABSENT) {
                return;
            }
            synchronized (StartQueue.this) {
                if (state == State.QUEUED) {
                    queued.remove(this);
                } else {
                    unclaimed.remove(this);
                    submitted--;
                }
                state = State.ABSENT;
                if (isAhead) {
                    isAhead = false;
                    ahead--;
                }
                size = submitted + queued.size();
            }
            onChange.run();
        }

        boolean isSubmitted() {
            return state == State.SUBMITTED;
        }

        @Override
        public int compareTo(Place other) {
            return due == other.due ? Long.compare(number, other.number) : Long.compare(due, other.due);
        }
    }
}
