package io.omnipaxos.internal.integration.redis;

import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.data.redis.connection.RedisConnection;

/**
 * Whether a server may lose what it has confirmed. A node that forgets what it promised breaks the cluster, so such a
 * server is refused unless the operator accepts it.
 *
 * <p>The settings are checked again after each restart of Redis, which {@code INFO} reveals, and the node stops if they
 * are weaker. A node does not start if Redis has restarted meanwhile and {@code appendonly} may have been enabled
 * afterwards with {@code CONFIG SET}, because Redis may have loaded an older state. Replicas are refused because a
 * failover loses unreplicated writes even with {@code WAIT}.
 */
final class ServerDurability {

    private static final Logger LOG = LoggerFactory.getLogger(ServerDurability.class);

    private final RedisStorageSettings settings;
    private final RedisCalls calls;

    ServerDurability(RedisStorageSettings settings, RedisCalls calls) {
        this.settings = settings;
        this.calls = calls;
    }

    /**
     * Looks at the server again, after it was restarted or has failed over.
     *
     * @return the name of the server that was looked at
     */
    byte[] checkAgain() {
        List<Object> observed = calls.run(StorageScripts.OBSERVE, List.of(settings.metaKey()), List.of());
        check(observed);
        return (byte[]) observed.get(4);
    }

    /**
     * Looks at a server.
     *
     * @param observed the answer to {@link StorageScripts#OBSERVE}
     * @throws RedisStorageException if it takes no writes, or may lose some and nobody has accepted that
     */
    void check(List<Object> observed) {
        String info = observed.subList(0, 4).stream().map(Bytes::text).collect(Collectors.joining("\n"));
        if (has(info, "role:slave")) {
            throw new RedisStorageException(
                    "the Redis server is a read-only replica",
                    "Connect to the server that accepts writes, in spring.data.redis",
                    null);
        }
        List<String> faults = faults(info);
        if (faults.isEmpty()) {
            return;
        }
        String all = String.join("; ", faults);
        if (!settings.acceptDataLoss()) {
            throw new RedisStorageException(
                    "the Redis server may lose acknowledged writes: " + all,
                    "Use a dedicated server with appendonly yes, appendfsync always, no-appendfsync-on-rewrite no,"
                            + " maxmemory-policy noeviction and without failover; or keep"
                            + " omnipaxos.storage.type=file; or set omnipaxos.storage.redis.accept-data-loss=true:"
                            + " then the storage counts as lost with each restart or failover of Redis, and data"
                            + " that a majority held may be lost with it",
                    true,
                    null);
        }
        LOG.warn(
                "The storage {} is in a Redis that may lose acknowledged writes, which the configuration accepts:"
                        + " {}. It counts as a lost disk with each restart or failover of Redis that this process"
                        + " does not outlast",
                settings.keys(),
                all);
    }

    private List<String> faults(String info) {
        List<String> faults = new ArrayList<>();
        if (!has(info, "role:master")) {
            String refusal = info.lines()
                    .filter(line -> line.startsWith("refused:"))
                    .map(line -> ": " + line.substring("refused:".length()))
                    .findFirst()
                    .orElse("");
            faults.add("INFO is not allowed, so replication and persistence cannot be checked" + refusal);
            return faults;
        }
        if (has(info, "cluster_enabled:1")) {
            faults.add("it is a Redis Cluster, which fails over to replicas that may lack writes");
        } else if (!has(info, "connected_slaves:" + backups(info))) {
            faults.add("it has replicas, and a failover to one loses unreplicated writes");
        }
        if (info.contains("maxmemory_policy:allkeys")) {
            faults.add("its maxmemory-policy evicts keys of any kind");
        }
        if (!has(info, "aof_enabled:1")) {
            faults.add("appendonly is not yes, so a crash loses many or all writes");
        } else if (!has(info, "cluster_enabled:1")) {
            expect("appendfsync", "always", "a crash loses about a second of promises", faults);
            expect("no-appendfsync-on-rewrite", "no", "writes during a rewrite are not synced", faults);
        }
        return faults;
    }

    /** {@code redis-cli --rdb} counts as a replica, but announces no port, and cannot be promoted. */
    private static long backups(String info) {
        return info.lines()
                .filter(line -> line.matches("slave\\d+:.*,port=0,.*"))
                .count();
    }

    private void expect(String name, String value, String otherwise, List<String> faults) {
        String present;
        try {
            Properties found = calls.command(
                    (RedisConnection connection) -> connection.serverCommands().getConfig(name));
            present = found == null ? null : found.getProperty(name);
        } catch (RedisStorageException refused) {
            faults.add("CONFIG GET " + name + " failed (" + RedisCalls.answerOf(refused) + "); unless it is " + value
                    + ", " + otherwise);
            return;
        }
        if (present == null) {
            faults.add("CONFIG GET " + name + " returned nothing; unless it is " + value + ", " + otherwise);
        } else if (!present.equals(value)) {
            faults.add(name + " is " + present + ", so that " + otherwise);
        }
    }

    private static boolean has(String info, String line) {
        return info.lines().collect(Collectors.toSet()).contains(line);
    }
}
