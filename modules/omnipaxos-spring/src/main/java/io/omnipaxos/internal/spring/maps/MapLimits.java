package io.omnipaxos.internal.spring.maps;

/**
 * The size limits of the replicated maps.
 *
 * <p>Key and value sizes are checked before a write is proposed. Whether a map has room is known only when the write is
 * applied, and every node must reach the same result. Each command therefore carries the limits of the node that
 * proposed it, so nodes with different settings, as during a rolling change, never diverge.
 *
 * <p>A node checks the total against its own maps and pending writes, so concurrent writes on other nodes can exceed it
 * by what those have pending.
 *
 * @param maxKeyBytes the maximum size of a key or map name in UTF-8; positive
 * @param maxValueBytes the maximum size of an encoded value; positive
 * @param maxEntries the maximum number of entries in one map; positive
 * @param maxBytes the maximum size of all keys and values in one map; positive
 * @param maxTotalBytes the maximum estimated heap use of all maps together, checked before a write is proposed;
 *     positive
 */
public record MapLimits(int maxKeyBytes, int maxValueBytes, int maxEntries, long maxBytes, long maxTotalBytes) {

    public MapLimits {
        if (maxKeyBytes < 1 || maxValueBytes < 1 || maxEntries < 1 || maxBytes < 1 || maxTotalBytes < 1) {
            throw new IllegalArgumentException("limits must be positive");
        }
    }

    /** Limits under which all maps together may use half of the maximum heap size. */
    public MapLimits(int maxKeyBytes, int maxValueBytes, int maxEntries, long maxBytes) {
        this(maxKeyBytes, maxValueBytes, maxEntries, maxBytes, defaultTotalBytes());
    }

    /** Half of the maximum heap size. */
    public static long defaultTotalBytes() {
        return Runtime.getRuntime().maxMemory() / 2;
    }
}
