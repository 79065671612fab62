package io.omnipaxos.internal.http.stream;

import java.io.IOException;

/** The server's end of a connection on which a peer receives. It may be closed during a write. */
public interface StreamOutput {

    /** Writes and flushes a frame without the server's threads. Blocks while the socket's send buffer is full. */
    void write(byte[] frame) throws IOException;

    /** When it was used last, as {@link System#nanoTime()}. */
    long lastUsed();

    /** Closes it soon, on any thread, without waiting. */
    void close();
}
