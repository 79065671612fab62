package io.omnipaxos.internal.protocol.wire;

/**
 * Derives all size limits from the maximum message size, so that the uncommitted suffix of a log fits into one message. A
 * leader that has almost a quarter of a message uncommitted accepts one more batch of proposals, which has almost a quarter
 * plus one command of less than a half. All sizes are in bytes.
 */
public final class MessageLimits {

    /** The smallest permitted maximum message size. */
    public static final int MIN_MESSAGE_BYTES = 4096;

    /** Upper bound of what the encoding adds to the entries of one message. */
    private static final int ENVELOPE_BYTES = 768;

    /** Upper bound of what the encoding adds to the payload of one command. */
    private static final int COMMAND_OVERHEAD_BYTES = ENVELOPE_BYTES + 256;

    private static final int PENDING_MESSAGES = 16;

    private MessageLimits() {}

    /** Returns the size of a batch of entries or of a snapshot chunk. */
    public static int batchBytes(int maxMessageBytes) {
        return maxMessageBytes / 2;
    }

    /** Returns the largest payload of a command. */
    public static long commandBytes(long maxMessageBytes) {
        return maxMessageBytes / 2 - COMMAND_OVERHEAD_BYTES;
    }

    /** Returns the largest value of a command that carries a key and two values. */
    public static long valueBytes(long maxMessageBytes) {
        return maxMessageBytes / 8;
    }

    /** Returns the size at which a batch of proposals is complete. */
    public static int proposalBytes(int maxMessageBytes) {
        return maxMessageBytes / 4;
    }

    /** Returns the size of uncommitted entries at which a leader stops appending, given {@link #batchBytes}. */
    public static int uncommittedBytes(int batchBytes) {
        return batchBytes / 2;
    }

    /** Returns the total size of the appends that may wait on one node. */
    public static long pendingBytes(int maxMessageBytes) {
        return (long) PENDING_MESSAGES * maxMessageBytes;
    }

    /** Returns the message size needed to send entries of the given total size together. */
    public static long messageBytesFor(long entryBytes) {
        return entryBytes + ENVELOPE_BYTES;
    }
}
