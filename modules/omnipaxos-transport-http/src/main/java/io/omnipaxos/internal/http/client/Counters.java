package io.omnipaxos.internal.http.client;

import java.util.concurrent.atomic.LongAdder;

/** How many messages went which way. Safe for use by any thread. */
public final class Counters {

    private final LongAdder sent = new LongAdder();
    private final LongAdder received = new LongAdder();
    private final LongAdder dropped = new LongAdder();
    private final LongAdder replaced = new LongAdder();

    public void sent(int messages) {
        sent.add(messages);
    }

    public void received(int messages) {
        received.add(messages);
    }

    public void dropped(int messages) {
        dropped.add(messages);
    }

    void replaced() {
        replaced.increment();
    }

    public long sent() {
        return sent.sum();
    }

    public long received() {
        return received.sum();
    }

    public long dropped() {
        return dropped.sum();
    }

    long replacedByNewer() {
        return replaced.sum();
    }
}
