package io.omnipaxos.spring.scheduling;

import io.omnipaxos.internal.jobs.engine.Schedule;
import java.util.ArrayList;
import java.util.List;

/** When a condition of the random simulation has held, in true time. */
final class Periods {

    private final Timeline time;
    private final List<long[]> periods = new ArrayList<>();
    private int open;

    Periods(Timeline time) {
        this.time = time;
    }

    void begin() {
        if (open++ == 0) {
            periods.add(new long[] {time.now, Schedule.NEVER});
        }
    }

    void end() {
        if (--open == 0) {
            periods.get(periods.size() - 1)[1] = time.now;
        }
    }

    void set(boolean holds) {
        if (holds && !isOn()) {
            begin();
        } else if (!holds && isOn()) {
            end();
        }
    }

    void holdFor(long millis) {
        begin();
        time.after(millis, this::end);
    }

    boolean isOn() {
        return open > 0;
    }

    boolean hasLasted(long millis) {
        return isOn() && periods.get(periods.size() - 1)[0] <= time.now - millis;
    }

    /** Whether it has held at any moment since a time. */
    boolean since(long from) {
        return !periods.isEmpty() && periods.get(periods.size() - 1)[1] >= from;
    }

    /** Whether it has held for longer than a moment at any time since then. */
    boolean lastedSince(long from) {
        return lastedSince(from, 250);
    }

    boolean lastedSince(long from, long millis) {
        return periods.stream()
                .anyMatch(period -> period[1] >= from && Math.min(period[1], time.now) - period[0] >= millis);
    }

    /** For how long it has held, or zero. */
    long age() {
        return isOn() ? time.now - periods.get(periods.size() - 1)[0] : 0;
    }

    boolean touches(long from, long to) {
        return periods.stream().anyMatch(period -> period[0] <= to && period[1] >= from);
    }

    boolean covers(long from, long to) {
        return to <= time.now && periods.stream().anyMatch(period -> period[0] <= from && period[1] >= to);
    }

    /** Goes back from now by a duration, not counting the time in which the condition has held. */
    long backOutside(long millis) {
        long from = time.now - millis;
        for (int i = periods.size() - 1; i >= 0 && periods.get(i)[1] >= from; i--) {
            from -= Math.min(periods.get(i)[1], time.now) - periods.get(i)[0];
        }
        return from;
    }
}
