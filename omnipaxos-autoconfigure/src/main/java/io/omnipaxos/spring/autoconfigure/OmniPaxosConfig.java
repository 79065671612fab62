package io.omnipaxos.spring.autoconfigure;

import io.omnipaxos.node.ElectionAlgorithm;
import io.omnipaxos.spring.jdbc.SchemaInitialization;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.StringUtils;
import org.springframework.util.unit.DataSize;
import org.springframework.validation.Errors;
import org.springframework.validation.Validator;

/**
 * Configuration properties for OmniPaxos. Defaults that depend on other properties are derived after binding.
 *
 * @param enabled Whether to enable OmniPaxos on this node. When disabled, leader-only work never runs here, lock requests fail, and the
 *     beans ReplicatedLog and ClusterReconfiguration are absent.
 * @param pid Unique id of this node in the cluster. Must be positive. Required with peers and to join, otherwise
 *     defaults to 1.
 * @param pidFromHostname Whether to derive the pid from the ordinal at the end of the host name, as in a StatefulSet. The host app-0 has
 *     pid 1. Cannot be combined with pid.
 * @param peers Base URLs of the members by pid, as in omnipaxos.peers.2 or OMNIPAXOS_PEERS_2, with their context path and up to 200
 *     characters. The entry of this node is optional. Entries from several files are merged, and an empty value for omnipaxos.peers removes
 *     them all. Once the cluster exists, only the URLs are read, unless reconfigure-from-peers is set. If all URLs are empty, only pid 1
 *     starts. Defaults to none, which means a single-node cluster.
 * @param join Base URL, with the context path, of any member of the running cluster to join. Use instead of peers.
 *     Ignored once this node knows the members. Defaults to none.
 * @param clusterId Name of the cluster, with 1 to 63 lower-case letters, digits and hyphens. Messages from other clusters are rejected.
 *     Applications that share a database or a working directory need different values. Never change it in a rolling update.
 * @param configurationId Id of the initial configuration, or with reconfigure-from-peers of the wanted one. Each membership
 *     change increments it.
 * @param election Leader election algorithm. Must be the same on every node, so stop all nodes to change it.
 * @param tickInterval Interval between protocol ticks.
 * @param electionTickTimeout Election timeout in ticks: how long a silent leader keeps the leadership. Three heartbeats and a tick must fit
 *     into the lease.
 * @param resendMessageTickTimeout Number of ticks after which a message without a response is resent.
 * @param leaderPriority Priority that breaks ties between candidates for leadership, as any integer. The higher value wins. It deposes a
 *     working leader only with handover.failback-delay.
 * @param participate Whether this node is a candidate for leadership. When false, it votes and stores the log, but never leads. It takes no
 *     names either. Keep at least two candidates.
 * @param flexibleQuorum Sizes of quorums.
 * @param lease Lease of the leader.
 * @param storage Persistent storage of the node.
 * @param transport Messages between peers.
 * @param advertisedUrl Base URL at which clients and other nodes reach this node, with its context path and up to 200 characters. Defaults
 *     to the peer URL, unless peers use a dedicated port. Database mode has no default.
 * @param routing Forwarding of requests to the leader.
 * @param handover Planned leadership handovers.
 * @param callback Leadership callbacks.
 * @param health Health indicator.
 * @param map Limits of the replicated maps. Keep them the same on every node.
 * @param redis Publication of the leader in Redis, which takes no part in elections.
 * @param dashboard Live view of the cluster.
 * @param singleNode Whether this node may run without peers. Such a node always leads, so several of them all run leader-only work. True
 *     confirms a single instance, and false fails startup. Defaults to false in a deployed process, which runs on a cloud platform or was
 *     started by a container runtime or service manager. Tests and other processes may run alone, with the health detail singleNode.
 * @param featureLevel Highest feature level to which this node raises the stored data: 3, 4 or 5. Below 5, locks do not use the
 *     ticket table. Defaults to the highest level that the node can use.
 * @param bootstrap Whether a node with an empty storage may create an empty cluster, once all members have responded.
 * @param recovery Restore from a backup, and quorum recovery.
 * @param mode Where the log is kept: on the nodes themselves, or in the database of the application.
 * @param database Tables of database mode.
 * @param stepAside Handover of the leadership when the application is unhealthy.
 * @param scheduling Run records of leader-only scheduled methods.
 * @param session Lease that covers all names and locks of this process.
 * @param names Named leaderships.
 * @param locks Limits of fenced locks.
 * @param fencing Fenced transactions.
 * @param nodeName Name of this node in logs, run records and the live view, with up to 100 characters. Defaults to the pod name, or to the
 *     host name with the port or process id.
 * @param reconfigureFromPeers Whether edited peers and quorum sizes change the membership when the configuration id is raised. The peers
 *     must then list all members, including this node. Ignored with join.
 */
@ConfigurationProperties(prefix = "omnipaxos", ignoreUnknownFields = false)
public record OmniPaxosConfig(
        @DefaultValue("true") boolean enabled,
        @Nullable Long pid,
        @DefaultValue("false") boolean pidFromHostname,
        @DefaultValue Map<String, String> peers,
        @Nullable String join,
        @DefaultValue("omnipaxos") String clusterId,
        @DefaultValue("1") long configurationId,
        @DefaultValue("ballot") ElectionAlgorithm election,
        @DefaultValue("50ms") Duration tickInterval,
        @DefaultValue("10") int electionTickTimeout,
        @DefaultValue("5") int resendMessageTickTimeout,
        @DefaultValue("0") int leaderPriority,
        @DefaultValue("true") boolean participate,
        @DefaultValue FlexibleQuorum flexibleQuorum,
        @DefaultValue Lease lease,
        @DefaultValue Storage storage,
        @DefaultValue Transport transport,
        @Nullable String advertisedUrl,
        @DefaultValue Routing routing,
        @DefaultValue Handover handover,
        @DefaultValue Callback callback,
        @DefaultValue Health health,
        @DefaultValue Limits map,
        @DefaultValue Redis redis,
        @DefaultValue Dashboard dashboard,
        @Nullable Boolean singleNode,
        @Nullable Integer featureLevel,
        @DefaultValue("auto") Bootstrap bootstrap,
        @DefaultValue Recovery recovery,
        @DefaultValue("embedded") Mode mode,
        @DefaultValue Scheduling scheduling,
        @DefaultValue Database database,
        @DefaultValue StepAside stepAside,
        @DefaultValue Session session,
        @DefaultValue Names names,
        @DefaultValue Locks locks,
        @DefaultValue Fencing fencing,
        @Nullable String nodeName,
        @DefaultValue("false") boolean reconfigureFromPeers)
        implements Validator {

    /** Where the log is kept. */
    public enum Mode {
        /** The nodes replicate the log with OmniPaxos. Each needs a stable name and its own storage. */
        EMBEDDED,
        /** A relational database stores the log. Replicas are identical and need no disk. */
        DATABASE
    }

    /**
     * Tables of database mode.
     *
     * @param initializeSchema When missing tables are created. The value embedded means only in an in-memory database.
     * @param tablePrefix Prefix of the table names, optionally after a schema name and a dot, unquoted and with up to 50 characters. The
     *     default schemas of Flyway and Hibernate do not apply to it.
     */
    public record Database(
            @DefaultValue("embedded") SchemaInitialization initializeSchema,
            @DefaultValue("omnipaxos_") String tablePrefix) {}

    /**
     * Run records of leader-only scheduled methods.
     *
     * @param recordRuns Whether runs are claimed in the log. If false, each node only follows its own timer, and jobs have no history,
     *     timeouts, events, pauses or requested runs. Use the same value on all nodes. Defaults to true, except in tests with
     *     TestLeadership.
     * @param gracePeriod Maximum delay with which the next leader still runs a cron time, from 0 to 7 days. The former leader's wait for
     *     its running work does not count.
     * @param timeout How long a run may take, unless its annotation sets a timeout. Zero means no timeout. Defaults to
     *     no timeout.
     * @param maxKeys Maximum number of keys of one keyed job, whose keys also count 4 kB each towards the heap budget. Of a
     *     longer list, the keys that have run before continue, and then those that are due first. The excess is reported as a problem.
     * @param keyRemovalDelay How long the record of a key is kept after no node lists it, from 1 second to 7 days, and at least four
     *     refresh intervals. A key supplier must return within half of that time.
     * @param adjustForDaylightSaving Whether a cron job runs once at a time of day that daylight saving leaves out or repeats. If
     *     false, it runs never or twice, as in Spring. Keyed jobs are always adjusted.
     * @param continuePeriods Whether a fixed rate or delay continues from its last run after all nodes have stopped. If false, it
     *     then begins with its initial delay, as in Spring. Keyed jobs always continue.
     * @param adoptShedlock Whether scheduled methods with ShedLock's SchedulerLock annotation become jobs. Their locks stay in
     *     force. A Spring Boot test must set this in its own properties.
     * @param shedlockRolloutComplete Whether all replicas adopt these methods, so that none runs a time without a record. Only
     *     needed for a lock provider whose table cannot be read.
     */
    public record Scheduling(
            @Nullable Boolean recordRuns,
            @DefaultValue("1m") Duration gracePeriod,
            @Nullable Duration timeout,
            @DefaultValue("100000") int maxKeys,
            @DefaultValue("1m") Duration keyRemovalDelay,
            @DefaultValue("true") boolean adjustForDaylightSaving,
            @DefaultValue("false") boolean continuePeriods,
            @DefaultValue("false") boolean adoptShedlock,
            @DefaultValue("false") boolean shedlockRolloutComplete) {}

    /**
     * Lease that covers all names and locks of this process.
     *
     * @param duration How long names and locks outlast a crashed process, from the election timeout to less than a day. Defaults to eleven
     *     election timeouts, or six if the lease is never extended. A shorter session shortens the pause that a long run survives, and
     *     below about three election timeouts a failover can end all sessions. Database mode uses the lease duration instead.
     */
    public record Session(@Nullable Duration duration) {}

    /**
     * Named leaderships. The lists apply to this node only, so they need no pids.
     *
     * @param preferred Names that this node takes before nodes that do not prefer them, also after a restart. They must be among the
     *     allowed ones. Defaults to none.
     * @param allowed The only names that this node takes, including those of keyed jobs. Defaults to all.
     * @param excluded Names that this node never takes. They must be neither preferred nor allowed. Defaults to none.
     * @param rebalanceInterval Time between two steps of rebalancing. Zero disables rebalancing.
     * @param maxNames Maximum number of names that this node declares.
     */
    public record Names(
            @DefaultValue List<String> preferred,
            @DefaultValue List<String> allowed,
            @DefaultValue List<String> excluded,
            @DefaultValue("2s") Duration rebalanceInterval,
            @DefaultValue("10000") int maxNames) {

        /** Ignores surrounding whitespace and empty elements. */
        public Names {
            preferred = stripped(preferred);
            allowed = stripped(allowed);
            excluded = stripped(excluded);
        }

        private static List<String> stripped(List<String> names) {
            return names.stream()
                    .filter(StringUtils::hasText)
                    .map(String::strip)
                    .distinct()
                    .toList();
        }
    }

    /**
     * Limits of fenced locks.
     *
     * @param maxKeyLength Maximum number of characters in a lock key or in the name of a leadership, up to 4096.
     * @param maxLocks Number of taken locks in the cluster at which this node rejects further keys. With the ticket table, only
     *     its own locks count. Unless it is set, locks are also
     *     limited by the heap budget, and to a quarter of the maximum heap size, at 500 bytes per lock, 8 per key character and 200 per
     *     waiter.
     * @param maxWaiters Maximum number of unfinished lock requests of this node.
     * @param longHeld Keys that are held for long on purpose, and are not reported as stuck while they have a holder. An
     *     asterisk matches any text. Defaults to none.
     */
    public record Locks(
            @DefaultValue("256") int maxKeyLength,
            @DefaultValue("250000") int maxLocks,
            @DefaultValue("5000") int maxWaiters,
            @DefaultValue List<String> longHeld) {}

    /**
     * Fenced transactions.
     *
     * @param allMethods Whether to fence all annotated methods and keyed jobs strictly, as if each had fenced = true. False fences only
     *     those that have it. Defaults to fencing all of them, but not strictly.
     * @param initializeSchema When a missing fencing table is created, in both modes. Defaults to omnipaxos.database.initialize-schema.
     * @param tableName Name of the fencing table, optionally after a schema name and a dot, unquoted and with up to 63 characters.
     */
    public record Fencing(
            @Nullable Boolean allMethods,
            @Nullable SchemaInitialization initializeSchema,
            @DefaultValue("omnipaxos_fence") String tableName) {}

    /** Whether empty nodes may create a cluster. */
    public enum Bootstrap {
        /** Join the peers' cluster, or create a cluster if they have none. */
        AUTO,
        /** Only join an existing cluster or restore a backup. */
        NEVER
    }

    /**
     * Restore from a backup, and quorum recovery.
     *
     * @param restoreFrom Backup file to create the cluster from. A node with data that does not stem from it fails to start. Defaults
     *     to none.
     * @param survivor Survivor id of the node to recover the cluster from, as shown in its log and endpoint. Defaults to none.
     * @param minimumToken Value that all fencing tokens exceed after a restore or recovery, up to 9,000,000,000,000,000. Needed only if a
     *     clock was wrong.
     */
    public record Recovery(
            @Nullable String restoreFrom,
            @Nullable String survivor,
            @DefaultValue("0") long minimumToken) {

        /** An empty variable in a deployment means that the setting is absent. */
        public Recovery {
            restoreFrom = StringUtils.hasText(restoreFrom) ? restoreFrom : null;
            survivor = StringUtils.hasText(survivor) ? survivor : null;
        }
    }

    /**
     * Sizes of quorums.
     *
     * @param readQuorumSize Number of nodes that must take part in an election, from 2. Both sizes together must exceed the number of
     *     nodes. The cluster tolerates the loss of the other nodes' disks. Defaults to the majority.
     * @param writeQuorumSize Number of nodes that must take part in a decision and in a lease, from 2 to the read quorum. Defaults to the
     *     majority.
     */
    public record FlexibleQuorum(
            @Nullable Integer readQuorumSize, @Nullable Integer writeQuorumSize) {}

    /**
     * Lease of the leader.
     *
     * @param duration Time for which followers promise not to follow another leader: up to the election timeout, or from 500ms to 1h in
     *     database mode. Defaults to the election timeout, or 5s in database mode. Unless it is set, an embedded leader extends it during
     *     long runs and after a pause of its process.
     * @param maxClockDrift Maximum drift of each machine's clock, as a fraction or a percentage from 0 to less than 100%.
     * @param interruptOnLoss Whether to interrupt the threads of leader-only work that still runs when the lease is lost.
     */
    public record Lease(
            @Nullable Duration duration,
            @DefaultValue("10%") String maxClockDrift,
            @DefaultValue("false") boolean interruptOnLoss) {}

    /**
     * Persistent storage of the node.
     *
     * @param type Kind of storage.
     * @param directory Directory of the storage files, as a path or a file URL. It may begin with ~/, and must not be shared with other
     *     nodes. With peers on other hosts, it must be outside the temporary directory. Defaults to ./omnipaxos/[cluster-id]/[pid].
     * @param snapshotAfterEntries Number of log entries after which a snapshot is taken.
     * @param snapshotAfterSize Amount of log data after which a snapshot is taken. The size of the last snapshot
     *     applies if it is larger.
     * @param redis Storage in Redis, for nodes without a persistent volume.
     */
    public record Storage(
            @DefaultValue("file") Type type,
            @Nullable String directory,
            @DefaultValue("100000") long snapshotAfterEntries,
            @DefaultValue("64MB") DataSize snapshotAfterSize,
            @DefaultValue RedisStorage redis) {

        /** Kind of storage. */
        public enum Type {
            /** Files on the local disk, synced before any response is sent. */
            FILE,
            /** Redis, with Spring Data Redis; for nodes without a persistent volume. */
            REDIS,
            /** In memory, for tests. All data is lost when the process ends. */
            MEMORY
        }
    }

    /**
     * Storage in Redis, for nodes without a persistent volume.
     *
     * @param keyPrefix Prefix of all storage keys, with up to 100 letters, digits and the characters ._:- as separators. The cluster id and
     *     the pid are appended.
     * @param commandTimeout Timeout of a Redis command. The node stops if a command times out.
     * @param ownerTimeout Time for which a node keeps running without a response from Redis, at least the command timeout. After a crash, a
     *     restart waits for 1.1 times the sum of this timeout and the longest lease, plus 500ms.
     * @param acceptDataLoss Whether to start with a Redis server that may lose acknowledged writes. Each restart or
     *     failover of it then counts as a lost disk.
     */
    public record RedisStorage(
            @DefaultValue("omnipaxos") String keyPrefix,
            @DefaultValue("2s") Duration commandTimeout,
            @DefaultValue("5s") Duration ownerTimeout,
            @DefaultValue("false") boolean acceptDataLoss) {}

    /**
     * Messages between peers.
     *
     * @param path Path at which peer requests are handled. Must be the same on all nodes.
     * @param connectTimeout How long to wait for a connection to a peer, for all addresses of its host together.
     * @param requestTimeout How long to wait for the response of a peer.
     * @param maxMessageSize Maximum size of a batch of messages to one peer, from 4KB to less than 2GB. Must be the same on all nodes.
     * @param port Dedicated port for peer requests, or 0 for a free one. Required without a servlet web server. Defaults to the
     *     application's port.
     * @param address Network address to which the dedicated peer port binds. Defaults to all addresses.
     * @param sharedSecret Shared secret that signs the messages between peers, with at least 32 random characters. Whitespace is
     *     significant. This or an SSL bundle is required as soon as a peer is on another host. Defaults to the content of
     *     .omnipaxos-secret in the home directory, which is generated, if all peers are on the loopback interface.
     * @param sharedSecretPrevious Previous secret, also used to sign and verify messages during secret rotation.
     *     Defaults to none.
     * @param sslBundle Name of the SSL bundle for mutual TLS between peers. All their URLs must then use https. Without a shared secret,
     *     it authenticates the peers. Defaults to none.
     * @param reversedStreams Whether peers receive on connections that they open themselves, so that their messages need no request
     *     threads. Otherwise, this node exchanges requests and responses with all peers.
     */
    public record Transport(
            @DefaultValue("/omnipaxos") String path,
            @DefaultValue("1s") Duration connectTimeout,
            @DefaultValue("5s") Duration requestTimeout,
            @DefaultValue("1MB") DataSize maxMessageSize,
            @Nullable Integer port,
            @Nullable InetAddress address,
            @Nullable String sharedSecret,
            @Nullable String sharedSecretPrevious,
            @Nullable String sslBundle,
            @DefaultValue("true") boolean reversedStreams) {

        /** Treats an empty secret as not set, regardless of how the properties are bound. */
        public Transport {
            sharedSecret = StringUtils.hasText(sharedSecret) ? sharedSecret : null;
            sharedSecretPrevious = StringUtils.hasText(sharedSecretPrevious) ? sharedSecretPrevious : null;
            sslBundle = StringUtils.hasText(sslBundle) ? sslBundle : null;
        }

        /** Keeps the secrets out of logs. */
        @Override
        public String toString() {
            return "Transport[path=" + path + ", port=" + port + ", sslBundle=" + sslBundle + "]";
        }
    }

    /**
     * Forwarding of requests to the leader.
     *
     * @param responseTimeout How long to wait for the leader to accept the next part of a forwarded request or to send
     *     the next part of its response.
     * @param maxConnections Maximum number of concurrently forwarded requests. Further requests are rejected with
     *     status 503.
     * @param sslBundle Name of the SSL bundle for forwarding to a leader at an https URL. Defaults to the bundle of the
     *     transport, or else to the JVM's truststore.
     */
    public record Routing(
            @DefaultValue("30s") Duration responseTimeout,
            @DefaultValue("100") int maxConnections,
            @Nullable String sslBundle) {}

    /**
     * Planned leadership handovers.
     *
     * @param drainTimeout Maximum time for which a handover waits for running leader-only work, from 0. Unless it is set, a shutdown waits
     *     longer, for nearly spring.lifecycle.timeout-per-shutdown-phase. Together with callback.revoke-timeout and one election timeout or
     *     database poll, it must fit into that phase. Startup verifies this, and shortens both timeouts to fit unless they are set.
     * @param failbackDelay Time for which a node with a higher leader priority must be stable before it receives the leadership, from 1s to
     *     7d. Set it on every node. Defaults to no failback.
     */
    public record Handover(
            @DefaultValue("10s") Duration drainTimeout,
            @Nullable Duration failbackDelay) {}

    /**
     * Leadership callbacks.
     *
     * @param revokeTimeout How long the successor waits for the OnLeaderRevoked callbacks of the outgoing leader, from 0. They run during
     *     the drain, and the time begins again for those that wait for work.
     *     An OnLeaderElected callback that has run for this long is reported, and is interrupted when the leadership ends.
     */
    public record Callback(@DefaultValue("10s") Duration revokeTimeout) {}

    /**
     * Health indicator.
     *
     * @param leaderlessAfter Time without a leader after which the node is out of service. Defaults to ten election
     *     timeouts, or three lease durations in database mode.
     */
    public record Health(@Nullable Duration leaderlessAfter) {}

    /**
     * Handover of the leadership when the application is unhealthy.
     *
     * @param enabled Whether an unhealthy node hands the leadership over to a healthy one.
     * @param healthGroup Name of the health group to check. Defaults to the readiness state of the application and
     *     its HikariCP pools.
     * @param interval Time between health checks.
     * @param failureThreshold Number of consecutive intervals without a passed check after which the node is unhealthy.
     * @param successThreshold Number of consecutive passed checks after which the node is healthy again.
     */
    public record StepAside(
            @DefaultValue("false") boolean enabled,
            @Nullable String healthGroup,
            @DefaultValue("1s") Duration interval,
            @DefaultValue("5") int failureThreshold,
            @DefaultValue("10") int successThreshold) {}

    /**
     * Limits of the replicated maps.
     *
     * @param maxKeySize Maximum size of a key and of a map name, up to an eighth of the maximum message size.
     * @param maxValueSize Maximum size of a value. Defaults to an eighth of the maximum message size, which is also the upper limit, or to
     *     less if a key and two values would not fit into one message.
     * @param maxEntries Maximum number of entries in one map.
     * @param maxSize Maximum total size of the keys and values in one map.
     * @param maxTotalSize Maximum estimated heap use of all maps together. Defaults to what the heap budget leaves, and at most half of the
     *     maximum heap size.
     */
    public record Limits(
            @DefaultValue("512B") DataSize maxKeySize,
            @Nullable DataSize maxValueSize,
            @DefaultValue("100000") int maxEntries,
            @DefaultValue("64MB") DataSize maxSize,
            @Nullable DataSize maxTotalSize) {}

    /**
     * Publication of the leader in Redis.
     *
     * @param publishLeader Whether to publish the leader in the key and channel omnipaxos:[cluster-id]:leader, for
     *     readers outside the cluster.
     */
    public record Redis(@DefaultValue("false") boolean publishLeader) {}

    /**
     * Live view of the cluster.
     *
     * @param enabled Whether to serve the live view at /omnipaxos-dashboard/. The application's security rules apply.
     * @param directActions Whether every client that may post to /omnipaxos-dashboard/** can perform the live view's actions, regardless of
     *     the port and the security rules of the endpoint. Defaults to sending them from the browser to the endpoint, with a warning if
     *     that is impossible. False turns that warning off. Both ways require unrestricted endpoint access.
     * @param showDetails When the live view shows keys and the messages of exceptions.
     */
    public record Dashboard(
            @DefaultValue("false") boolean enabled,
            @Nullable Boolean directActions,
            @DefaultValue("when-authorized") ShowDetails showDetails) {

        /** To whom details are shown. */
        public enum ShowDetails {
            /** To authenticated users. */
            WHEN_AUTHORIZED,
            /** To every client that reaches the page. */
            ALWAYS
        }
    }

    @Override
    public boolean supports(Class<?> type) {
        return type == OmniPaxosConfig.class;
    }

    /** Reports all errors together. A disabled node needs no peers, secret or directory. */
    @Override
    public void validate(Object target, Errors errors) {
        OmniPaxosConfig properties = (OmniPaxosConfig) target;
        if (properties.enabled) {
            new PropertyChecks(new DerivedSettings(properties), errors).run();
        }
    }
}
