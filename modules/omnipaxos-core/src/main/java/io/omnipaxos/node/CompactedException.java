package io.omnipaxos.node;

/** Commands were asked for that are replaced by a snapshot already. */
public class CompactedException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final long firstIndex;

    public CompactedException(long wanted, long firstIndex) {
        super("the log from index " + wanted
                + " on has been compacted into a snapshot, and the first index that can be read is "
                + firstIndex + "; subscribe from there, with a state that includes all earlier entries");
        this.firstIndex = firstIndex;
    }

    /** The first index that was still there. */
    public long firstIndex() {
        return firstIndex;
    }
}
