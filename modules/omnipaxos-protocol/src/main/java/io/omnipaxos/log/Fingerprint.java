package io.omnipaxos.log;

/**
 * Checksums of what a node has applied up to an index. Equal on nodes that applied the same.
 *
 * @param index the last entry that they cover
 * @param entries of the last entries, from the same one on every node; 0 if this node did not see them all
 * @param state of the state machine; 0 if it has none
 */
public record Fingerprint(long index, long entries, long state) {

    /** Whether nothing shows that the two nodes applied different things up to this index. */
    public boolean agreesWith(Fingerprint other) {
        return agree(entries, other.entries) && agree(state, other.state);
    }

    private static boolean agree(long one, long other) {
        return one == 0 || other == 0 || one == other;
    }

    @Override
    public String toString() {
        return Long.toHexString(entries) + "/" + Long.toHexString(state);
    }
}
