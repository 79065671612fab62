package io.omnipaxos.internal.http.server;

import io.omnipaxos.internal.http.protocol.RequestIdentity;
import io.omnipaxos.internal.http.stream.ReversedStreams;
import io.omnipaxos.internal.http.stream.StreamOutput;

/** An accepted request for a stream, which the server completes with the connection. */
public final class StreamUpgrade {

    private final RequestIdentity upgrade;
    private final ReversedStreams streams;
    private final StreamConnections connections;

    StreamUpgrade(RequestIdentity upgrade, ReversedStreams streams, StreamConnections connections) {
        this.upgrade = upgrade;
        this.streams = streams;
        this.connections = connections;
    }

    /** The connection is open. It may be closed at once. */
    public void opened(StreamOutput output) {
        streams.opened(upgrade, output);
        connections.opened(upgrade, output);
    }

    /** The connection is closed. */
    public void closed(StreamOutput output) {
        connections.closed(upgrade, output);
        streams.closed(output);
    }
}
