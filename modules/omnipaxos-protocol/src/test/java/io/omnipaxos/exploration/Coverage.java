package io.omnipaxos.exploration;

import java.util.Locale;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** What a search has run. A state is a cluster at one moment, and counts once for each path that leads to it. */
final class Coverage {

    private long schedules;
    private long states;
    private double longestWait;
    private @Nullable Schedule slowest;

    /** Returns what a part of a search has recorded. */
    static Coverage of(Consumer<Coverage> part) {
        Coverage coverage = new Coverage();
        part.accept(coverage);
        return coverage;
    }

    long schedules() {
        return schedules;
    }

    void addStates(long count) {
        states += count;
    }

    void addSchedule(Schedule schedule, long waitedTicks) {
        schedules++;
        noteWait(schedule, (double) waitedTicks / schedule.setup().timeoutTicks());
    }

    void add(Coverage other) {
        schedules += other.schedules;
        states += other.states;
        noteWait(other.slowest, other.longestWait);
    }

    private void noteWait(@Nullable Schedule schedule, double timeouts) {
        if (timeouts > longestWait) {
            longestWait = timeouts;
            slowest = schedule;
        }
    }

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "%,d schedules, %,d states; at most %.1f election timeouts without a leader, in '%s'",
                schedules,
                states,
                longestWait,
                slowest);
    }
}
