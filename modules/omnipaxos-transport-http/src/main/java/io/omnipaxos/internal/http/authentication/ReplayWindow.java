package io.omnipaxos.internal.http.authentication;

import java.util.BitSet;

/**
 * Lets each counter through once, in roughly rising order. Two lanes share one sequence of counters, so a long request
 * may be overtaken by many short ones; what is overtaken by more than the window holds is refused. Not safe for
 * concurrent use.
 *
 * @see <a href="https://www.rfc-editor.org/rfc/rfc4303#section-3.4.3">RFC 4303, anti-replay service</a>
 */
final class ReplayWindow {

    /** 1 KiB for each peer; at 1 000 requests a second it covers a request that takes 8 seconds. */
    static final int SIZE = 8192;

    private final BitSet seen = new BitSet(SIZE);
    private long highest;

    /** Whether the counter is seen for the first time. */
    boolean admit(long counter) {
        if (counter < 1 || counter <= highest - SIZE) {
            return false;
        }
        if (counter > highest) {
            if (counter - highest >= SIZE) {
                seen.clear();
            } else {
                for (long skipped = highest + 1; skipped <= counter; skipped++) {
                    seen.clear((int) (skipped % SIZE));
                }
            }
            highest = counter;
        }
        int slot = (int) (counter % SIZE);
        if (seen.get(slot)) {
            return false;
        }
        seen.set(slot);
        return true;
    }
}
