package io.omnipaxos.internal.http.stream;

import io.omnipaxos.internal.http.protocol.RequestIdentity;

/** The reversed streams between this node and one peer, as the server and the transport use them. Thread-safe. */
public interface ReversedStreams {

    /** The name of the protocol in the {@code Upgrade} header. */
    String PROTOCOL = "omnipaxos-stream/1";

    /** The header with the sender's invitation. A request for a stream returns the receiver's invitation in it. */
    String INVITATION = "Omnipaxos-Invitation";

    /** Makes this node neither offer nor open streams. */
    void disable();

    /** Ends the streams. They are opened again as far as both nodes accept them. */
    void closeAll();

    /** Notes the invitation that an authenticated request from this start of the peer has brought. */
    void invited(String boot, String invitation);

    /** Returns whether a request for a stream comes from the process at the peer's URL. */
    boolean accepts(RequestIdentity request, String invitation);

    /** Takes over the connection of an accepted request. */
    void opened(RequestIdentity request, StreamOutput output);

    /** Stops using a connection that has ended. */
    void closed(StreamOutput output);

    /** Sends the queued messages if the streams are in use, without waiting for the peer. */
    void flush();
}
