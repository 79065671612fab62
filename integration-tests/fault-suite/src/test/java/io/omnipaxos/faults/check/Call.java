package io.omnipaxos.faults.check;

import io.omnipaxos.faults.history.Event;

/** One call of a job's method. Without a recorded end, it lasts until the last event of its process. */
record Call(Event begin, long end, boolean returned) {

    long time() {
        return begin.value();
    }

    long start() {
        return begin.start();
    }

    boolean beginsDuring(Call other) {
        return other.start() < start() && start() < other.end;
    }
}
