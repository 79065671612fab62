package io.omnipaxos.internal.http.server;

import io.omnipaxos.internal.http.protocol.Lane;
import io.omnipaxos.internal.http.protocol.RequestIdentity;
import io.omnipaxos.internal.http.stream.StreamOutput;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The upgraded connections of peers on the application's web server. The server does not close idle ones, and some servers
 * wait for open ones when they end: so both are done here. Each peer and lane has one stream; if a
 * second one comes, the peer has lost the first. Safe for use by any thread.
 */
public final class StreamConnections {

    /** Longer than a peer keeps one without using it. */
    public static final Duration IDLE = Duration.ofSeconds(30);

    private final Map<Key, StreamOutput> open = new ConcurrentHashMap<>();
    private volatile boolean ended;

    private record Key(long pid, Lane lane) {}

    void opened(RequestIdentity peer, StreamOutput connection) {
        StreamOutput older = open.put(keyOf(peer), connection);
        if (older != null) {
            older.close();
        }
        if (ended) {
            connection.close();
        }
    }

    void closed(RequestIdentity peer, StreamOutput connection) {
        open.remove(keyOf(peer), connection);
    }

    void closeIdle(long now) {
        for (StreamOutput connection : open.values()) {
            if (now - connection.lastUsed() > IDLE.toNanos()) {
                connection.close();
            }
        }
    }

    /** Closes all, now and from now on. */
    void end() {
        ended = true;
        open.values().forEach(StreamOutput::close);
    }

    boolean isEnded() {
        return ended;
    }

    private static Key keyOf(RequestIdentity peer) {
        return new Key(peer.sender(), peer.lane());
    }
}
