package io.omnipaxos.effect;

import java.time.Duration;

/**
 * What the time between the last sign of one leader and the first of the next was made of, as one node saw it.
 *
 * @param noticed from the last sign of the former leader until it counted as lost
 * @param elected from then until another candidate had this node's promise
 * @param able from then until that one might act
 */
public record Failover(Duration noticed, Duration elected, Duration able) {

    @Override
    public String toString() {
        return "noticed after " + noticed.toMillis() + " ms, elected after " + elected.toMillis()
                + " ms, able to act after " + able.toMillis() + " ms";
    }
}
