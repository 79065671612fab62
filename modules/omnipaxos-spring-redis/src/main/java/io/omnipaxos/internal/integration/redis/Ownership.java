package io.omnipaxos.internal.integration.redis;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes a storage for this process, as a lock on a file does. There is no lock with an expiry, as that would rest on the
 * clock of the server: who finds an owner that has not let go watches its heartbeat for as long as it could still lead,
 * on the own clock, and takes over only if it stood still all the time. The former owner is refused from then on.
 */
final class Ownership {

    private static final Logger LOG = LoggerFactory.getLogger(Ownership.class);
    private static final Duration LOOK = Duration.ofMillis(200);

    private final RedisStorageSettings settings;
    private final RedisCalls calls;
    private final ServerDurability durability;
    private boolean checked;

    /** What a look at the storage shows. */
    private record Seen(
            boolean exists,
            String format,
            String cluster,
            String pid,
            String identity,
            String owner,
            boolean released,
            String beat,
            String server,
            String serverAtStart,
            boolean forgotten,
            String patience,
            boolean wasDurable,
            boolean isReconfigured,
            String diverged) {

        /** Whether the server may have loaded an older state since the storage was used. */
        boolean isServerChanged() {
            return !isServerKnown() || !server.equals(serverAtStart);
        }

        /** Whether INFO answers both parts of the server's name. */
        boolean isServerKnown() {
            return server.strip().contains(" ");
        }
    }

    /**
     * A storage that is taken.
     *
     * @param owner names this process in it
     * @param identity its name
     * @param at the monotonic clock just before
     */
    record Taken(String owner, UUID identity, long at) {}

    Ownership(RedisStorageSettings settings, RedisCalls calls) {
        this.settings = settings;
        this.calls = calls;
        this.durability = new ServerDurability(settings, calls);
    }

    /**
     * Takes the storage, or makes an empty one where there is none or it is not to be trusted. Waits where its owner has
     * not let go.
     *
     * @throws RedisStorageException if it is in use, belongs to another node, or is of an unknown format
     */
    Taken take() {
        String owner =
                UUID.randomUUID() + " (process " + ProcessHandle.current().pid() + " on " + hostName() + ")";
        while (true) {
            Seen seen = look();
            if (seen.exists) {
                checkWhose(seen);
                if (!seen.owner.isEmpty() && !seen.released) {
                    watch(seen);
                }
            }
            boolean isNew = isToBeginAnew(seen);
            String identity = isNew ? UUID.randomUUID().toString() : seen.identity;
            UUID name = identity(identity);
            long at = System.nanoTime();
            if (take(seen, owner, isNew, identity)) {
                return new Taken(owner, name, at);
            }
        }
    }

    private Seen look() {
        List<Object> found = calls.run(StorageScripts.OBSERVE, List.of(settings.metaKey()), List.of());
        if (!checked) {
            durability.check(found);
            checked = true;
        }
        List<String> rest = texts(found.subList(6, found.size()));
        return new Seen(
                found.get(5).equals(1L),
                rest.getFirst(),
                rest.get(1),
                rest.get(2),
                rest.get(3),
                rest.get(4),
                rest.get(5).equals("1"),
                rest.get(6),
                Bytes.text(found.get(4)),
                rest.get(7),
                rest.get(8).equals("1"),
                rest.get(9),
                !rest.get(10).equals("0"),
                isReconfigured(Bytes.text(found.get(1)), rest.get(11)),
                rest.get(12));
    }

    /**
     * Whether appendonly may have been switched on since the server started, so that it did not start from its append-only
     * file: that takes CONFIG SET, and begins with a rewrite of the file.
     */
    private static boolean isReconfigured(String persistence, String commands) {
        boolean isRewritten = !persistence.contains("aof_last_rewrite_time_sec:-1")
                || persistence.contains("aof_rewrite_in_progress:1")
                || persistence.contains("aof_rewrite_scheduled:1");
        // Before Redis 7 there is one counter for all of CONFIG.
        // CONFIG RESETSTAT forgets the others, and counts itself.
        return isRewritten
                && Stream.of("cmdstat_config|set:", "cmdstat_config|resetstat:", "cmdstat_config:")
                        .anyMatch(commands::contains);
    }

    private static List<String> texts(List<Object> answers) {
        return answers.stream().map(Bytes::text).toList();
    }

    private void checkWhose(Seen seen) {
        if (!seen.format.equals("1")) {
            throw new RedisStorageException(
                    "the storage " + settings.keys() + " has the format '" + seen.format + "', which this version does"
                            + " not know",
                    "Start the version that wrote it, or a newer one; or check who else uses these keys",
                    null);
        }
        if (!seen.cluster.equals(settings.clusterId()) || !seen.pid.equals(String.valueOf(settings.pid()))) {
            throw new RedisStorageException(
                    "the storage " + settings.keys() + " belongs to node " + seen.pid + " of the cluster '"
                            + seen.cluster + "'",
                    "If the keys were renamed, undo that, and restore the former pid and cluster id. If another node has the original keys,"
                            + " delete the copy, and start this node with omnipaxos.peers and omnipaxos.bootstrap=never",
                    null);
        }
        if (!seen.diverged.isEmpty()) {
            throw new RedisStorageException(
                    "the storage " + settings.keys() + " differs from that of the other nodes: " + seen.diverged,
                    "Delete the keys " + settings.keys()
                            + "* and start this node again: it fetches everything from the others",
                    null);
        }
    }

    /** Until the owner can neither write nor lead. */
    private void watch(Seen first) {
        Duration time = longer(settings.takeoverTime(), first.patience);
        LOG.info(
                "The storage {} was not closed by its owner {}; waiting for {} to see whether the owner is still"
                        + " running",
                settings.keys(),
                first.owner,
                time);
        long began = System.nanoTime();
        while (System.nanoTime() - began < time.toNanos()) {
            try {
                TimeUnit.NANOSECONDS.sleep(LOOK.toNanos());
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                throw new RedisStorageException("interrupted while the storage was opened", RedisCalls.RESTART, null);
            }
            Seen now = look();
            if (!now.exists || now.released) {
                return;
            }
            if (!now.beat.equals(first.beat) || !now.owner.equals(first.owner)) {
                throw new RedisStorageException(
                        "the storage " + settings.keys() + " is in use by another process: " + now.owner,
                        "Stop that process. For several replicas, set the same omnipaxos.peers on all, and give each a unique pid."
                                + " Only if this is another application, give it its own omnipaxos.storage.redis.key-prefix",
                        null);
            }
        }
    }

    /** The owner keeps to its own settings, which may differ from those here. */
    private Duration longer(Duration own, String ofOwner) {
        try {
            Duration other = Duration.ofMillis(Long.parseLong(ofOwner));
            return other.compareTo(own) > 0 ? other : own;
        } catch (NumberFormatException damaged) {
            throw Content.damaged(settings, "its owner timeout is '" + ofOwner + "' ms");
        }
    }

    private boolean isToBeginAnew(Seen seen) {
        if (!seen.exists || seen.forgotten) {
            return true;
        }
        if (!seen.isServerChanged()) {
            return false;
        }
        if (!seen.isServerKnown()) {
            LOG.warn(
                    "INFO does not show whether Redis was restarted since the storage {} was used: the storage"
                            + " starts empty, like a lost disk, at each start of this node. Allow INFO to the user"
                            + " in spring.data.redis.username to keep it",
                    settings.keys());
            return true;
        }
        if (settings.acceptDataLoss() || !seen.wasDurable) {
            LOG.warn(
                    "Redis was restarted or failed over since the storage {} was used, and may have lost writes:"
                            + " the storage starts empty, like a lost disk",
                    settings.keys());
            return true;
        }
        if (seen.isReconfigured) {
            throw new RedisStorageException(
                    "Redis was restarted since the storage " + settings.keys()
                            + " was used, and CONFIG SET may have changed"
                            + " its settings since then: if it started without appendonly yes, it has an older state",
                    "Write the settings into the configuration file of Redis. If they were there when it started,"
                            + " restart Redis, then this node. If not, and the other nodes have a leader, delete the keys "
                            + settings.keys()
                            + "*, then start this node: it rejoins like a node that lost its disk. "
                            + RedisCalls.RESTORE,
                    null);
        }
        return false;
    }

    /** False if somebody else was faster, or the owner has let go or found a loss meanwhile. */
    private boolean take(Seen seen, String owner, boolean isNew, String identity) {
        List<String> keys = new ArrayList<>(
                List.of(settings.metaKey(), settings.logKey(), settings.snapshotsKey(), settings.stagedKey()));
        List<byte[]> arguments = new ArrayList<>(List.of(
                Bytes.of(seen.owner),
                Bytes.of(seen.beat),
                Bytes.of(owner),
                Bytes.of(seen.server),
                Bytes.of(settings.takeoverTime().toMillis()),
                Bytes.of(settings.acceptDataLoss() ? 0 : 1)));
        if (isNew) {
            Content content = Content.of(settings, calls);
            content.snapshots().keySet().forEach(index -> keys.add(settings.snapshotKey(index)));
            keys.addAll(content.staged());
            arguments.add(Bytes.of(identity));
            arguments.add(Bytes.of(settings.clusterId()));
            arguments.add(Bytes.of(settings.pid()));
        }
        return calls.run(StorageScripts.TAKE, keys, arguments) == 1;
    }

    private UUID identity(String text) {
        try {
            return UUID.fromString(text);
        } catch (IllegalArgumentException damaged) {
            throw Content.damaged(settings, "its identity is '" + text + "'");
        }
    }

    private static String hostName() {
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException nameless) {
            return "an unnamed host";
        }
    }
}
