package io.omnipaxos.exploration;

import java.util.Locale;

/** The kinds of disturbance. A fault lasts until {@link #HEAL}, or until the end of the schedule. */
enum Kind {
    /** The process ends and stays down. */
    CRASH(Target.NODE),
    /** A new process starts at once. Writes that were not synced are lost. */
    RESTART(Target.NODE),
    /** The process stands still while its clocks run. Its messages wait for it. */
    PAUSE(Target.NODE),
    /** As {@link #PAUSE}, but the monotonic clock stands still too. */
    SUSPEND(Target.NODE),
    /** The disk completes no write. A restart then falls between a step and its write. */
    STALL(Target.NODE),
    /** The node restarts with an empty disk. */
    WIPE(Target.NODE),
    /** Exactly these links lose all messages in both directions. Other links that were cut work again. */
    CUT(Target.LINKS),
    /** One direction of a link loses all messages. */
    DROP(Target.DIRECTION),
    /** One direction of a link keeps its messages. When it heals, it delivers each of them twice. */
    HOLD(Target.DIRECTION),
    /** The node's messages take two fifths of an election timeout. */
    DELAY(Target.NODE),
    /** The node's clocks run as slowly as the drift bound allows, and those of the other nodes as fast. */
    DRIFT(Target.NODE),
    /** The node's election proposes a ballot without a reason. */
    CAMPAIGN(Target.NODE),
    /** The node is no candidate any more, and still votes. */
    WITHDRAW(Target.NODE),
    /** The leader is asked to hand over to the node, which may be itself. */
    HANDOVER(Target.NODE),
    /** The work begins or ceases to need the extended lease. */
    EXTEND(Target.NONE),
    /** A new node starts, and the leader is asked to add it. */
    ADD(Target.NONE),
    /** The leader is asked to remove the node, which keeps running. */
    REMOVE(Target.NODE),
    /** {@link #ADD} and {@link #REMOVE} in one membership change. */
    REPLACE(Target.NODE),
    /** All links, processes and disks work again, and withdrawn nodes are candidates. */
    HEAL(Target.NONE),
    /** Nothing happens. This only lets a schedule last longer. */
    WAIT(Target.NONE);

    /** What a disturbance names, with an example in the notation of schedules. */
    enum Target {
        NONE(""),
        NODE(" 1"),
        DIRECTION(" 1>2"),
        LINKS(" 1-2 1-3");

        private final String example;

        Target(String example) {
            this.example = example;
        }
    }

    private final Target target;

    Kind(Target target) {
        this.target = target;
    }

    Target target() {
        return target;
    }

    String example() {
        return this + target.example;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
