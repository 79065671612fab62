package io.omnipaxos.replica;

/**
 * Detects that a leader's disk is persistently slower than those of its followers. The leader sends entries before it writes
 * them, so the disks race for the same entries. A write is slow if it takes several times as long as the followers needed.
 * Disks that are equally slow therefore never count as slow, and neither does a single stall.
 *
 * <p>Writes below about half an election timeout may go unnoticed. A leader that has handed over for this reason is not a
 * successor for 120 election timeouts, regardless of its priority, or until one of its writes is fast again. If the new
 * leader fails meanwhile, it lets the other nodes campaign first.
 */
final class SlowDiskWatch {

    /** A slow write takes more than this multiple of the followers' time. */
    private static final int FACTOR = 4;

    private static final int MIN_SLOW_WRITES = 3;

    private final long toleratedTicks;
    private final int reportTicks;

    /** For how long the followers have been ahead of the write in progress. */
    private long behindTicks;

    // Recent slow writes, and the time that they cost. Every other write halves both.
    private int slowWrites;
    private long lostTicks;

    /**
     * @param toleratedTicks how much time slow writes may cost together
     * @param reportTicks how late the leader may learn that a follower has written
     */
    SlowDiskWatch(long toleratedTicks, int reportTicks) {
        this.toleratedTicks = toleratedTicks;
        this.reportTicks = reportTicks;
    }

    /** Counts a tick at which the followers had stored entries that the leader was still writing. */
    void behind() {
        behindTicks++;
    }

    /** Records the end of a write of entries that took the given time. */
    void written(long writingTicks) {
        if (isSlowWrite(writingTicks)) {
            slowWrites++;
            lostTicks += behindTicks;
        } else {
            slowWrites /= 2;
            lostTicks /= 2;
        }
        behindTicks = 0;
    }

    /** Returns whether the disk is slow, including the write in progress, which has taken the given time so far. */
    boolean isSlow(long writingTicks) {
        return isSlowWrite(writingTicks)
                && slowWrites + 1 >= MIN_SLOW_WRITES
                && lostTicks + behindTicks > toleratedTicks;
    }

    private boolean isSlowWrite(long writingTicks) {
        long followerTicks = writingTicks - behindTicks - reportTicks;
        return behindTicks > 0 && writingTicks > FACTOR * followerTicks;
    }
}
