package io.omnipaxos.internal.integration.redis;

import java.time.Duration;

/**
 * The identity and settings of a node's Redis storage.
 *
 * @param keyPrefix the prefix of all keys, without braces
 * @param lease how long this node may lead after its last contact with the other nodes
 * @param commandTimeout the time after which a command without a response fails; the node's event loop blocks for up to
 *     this long
 * @param ownerTimeout how long this process owns the storage without a response from Redis; at least the command
 *     timeout
 * @param acceptDataLoss whether to accept a server that may lose acknowledged writes
 */
public record RedisStorageSettings(
        String keyPrefix,
        String clusterId,
        long pid,
        Duration lease,
        Duration commandTimeout,
        Duration ownerTimeout,
        boolean acceptDataLoss) {

    /** Returns the common prefix of all keys, which places them in one hash slot. */
    String keys() {
        return keyPrefix + ":{" + clusterId + ":" + pid + "}:";
    }

    String metaKey() {
        return keys() + "meta";
    }

    String logKey() {
        return keys() + "log";
    }

    String snapshotsKey() {
        return keys() + "snapshots";
    }

    String stagedKey() {
        return keys() + "staged";
    }

    String snapshotKey(String index) {
        return keys() + "snapshot:" + index;
    }

    String stagingKey(String name) {
        return keys() + "staging:" + name;
    }

    /**
     * Returns how long another process waits before it takes over: until the owner has noticed its loss of contact with
     * Redis and its lease has expired. A margin of 10% plus half a second allows for slow clocks and threads.
     */
    Duration takeoverTime() {
        return ownerTimeout.plus(lease).multipliedBy(11).dividedBy(10).plusMillis(500);
    }
}
