package io.omnipaxos.internal.log.database;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.internal.node.runtime.FeatureLevels;
import io.omnipaxos.internal.node.runtime.Log;
import io.omnipaxos.internal.node.runtime.LogStatus;
import io.omnipaxos.internal.node.runtime.NodeContext;
import io.omnipaxos.internal.node.runtime.NodeRuntime;
import io.omnipaxos.internal.node.runtime.SessionService;
import io.omnipaxos.internal.protocol.directory.LibraryVersion;
import io.omnipaxos.node.Host;
import io.omnipaxos.transport.PeerConnection;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Opens a log in a database, and presents the sessions of the other replicas as its members. */
public final class DatabaseSource implements Log.Source, FeatureLevels.Members {

    private final LogTables tables;
    private final LongSupplier ids;
    private final Host host;
    private final Participant self;

    private volatile Published published = new Published(ClusterView.NONE, false, 0);

    private record Published(ClusterView cluster, boolean inSync, long snapshotIndex) {}

    /**
     * @param url where clients reach this node, or null
     * @param random supplies the ids of sessions
     */
    public DatabaseSource(NodeContext node, LogTables tables, @Nullable URI url, Random random) {
        this.tables = tables;
        this.ids = () -> random.nextLong() >>> 1 | 1;
        this.host = node.host();
        SessionService sessions = SessionService.of(node.services());
        if (sessions != null) {
            sessions.setTickets(tables.tickets() != null);
        }
        this.self = new Participant(
                node.settings().pid(),
                node.settings().priority(),
                url == null ? "" : url.toString(),
                LibraryVersion.VALUE,
                node.services().supportedLevel(),
                node.services().allowedLevel());
    }

    @Override
    public Log.Opener prepare() {
        return node -> {
            // The replica repeats its own statements, so a call only waits for its timeout.
            Duration timeout = node.settings().appendTimeout();
            return new NodeRuntime(
                    node,
                    new Log.Parameters(ids.getAsLong(), this, timeout, timeout, timeout),
                    runtime -> new DatabaseLog(runtime, tables, self, ids, this));
        };
    }

    void publish(ClusterView cluster, boolean inSync, long snapshotIndex) {
        published = new Published(cluster, inSync, snapshotIndex);
    }

    @Override
    public LogStatus status(boolean running) {
        Published latest = published;
        ClusterView cluster = latest.cluster();
        SortedMap<Long, String> urls =
                byPid(cluster, other -> other.participant().url());
        urls.put(self.pid(), self.url());
        List<Long> members = List.copyOf(urls.keySet());
        urls.values().removeIf(String::isEmpty);
        long now = host.nanos();
        return new LogStatus(
                "database",
                members,
                urls,
                Objects.requireNonNullElse(cluster.leader(), Ballot.NONE),
                latest.inSync(),
                cluster.index(),
                latest.snapshotIndex(),
                byPid(
                        cluster,
                        other -> new PeerConnection(
                                other.isResponsive(now),
                                Duration.ofNanos(now - other.renewedNanos()),
                                null,
                                other.isResponsive(now) ? null : "no recent renewal of its session was seen")),
                null);
    }

    /** A session belongs to one process, so what it announces never becomes outdated. */
    @Override
    public Map<Long, FeatureLevels.Support> latest() {
        return byPid(
                published.cluster(),
                other -> new FeatureLevels.Support(
                        other.participant().version(),
                        other.participant().supportedLevel(),
                        other.participant().allowedLevel()));
    }

    private static <T> SortedMap<Long, T> byPid(ClusterView cluster, Function<ClusterView.Other, T> value) {
        SortedMap<Long, T> values = new TreeMap<>();
        cluster.others().forEach(other -> values.put(other.participant().pid(), value.apply(other)));
        return values;
    }
}
