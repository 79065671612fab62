/**
 * The peer protocol, which client and server share. The package {@code io.omnipaxos.http.authentication} specifies
 * its signatures.
 *
 * <h2>Requests</h2>
 *
 * <p>A node keeps two connections to each peer: the {@code heartbeat} lane for elections and leases, and the
 * {@code log} lane for entries. Requests are POSTs of type {@code application/cbor} below the configured path. Errors
 * are problem details.
 *
 * <ul>
 *   <li>{@code /messages} delivers a batch. The response is a batch of messages for the sender.
 *   <li>{@code /members} returns the membership to a joining node.
 *   <li>{@code /frames} upgrades the connection to a stream.
 * </ul>
 *
 * <p>A request has these headers:
 *
 * <ul>
 *   <li>{@code Omnipaxos-Sender} and {@code Omnipaxos-Receiver} are pids. {@code /members} has no receiver.
 *   <li>{@code Omnipaxos-Lane} is {@code heartbeat} or {@code log}.
 *   <li>{@code Omnipaxos-Boot} is a random name for this start of the sender.
 *   <li>{@code Omnipaxos-Counter} rises from 1 with each request of this start to this receiver, across both lanes.
 *   <li>{@code Omnipaxos-Session}, with a secret, is the session that the receiver assigned in a signed 401 response.
 *       Within a session each counter is accepted once, and only if it is less than 8192 below the highest.
 *   <li>{@code Omnipaxos-Advertised-Url} is optional, also in responses.
 *   <li>{@code Omnipaxos-Signature} is present with a secret, also in responses.
 * </ul>
 *
 * <p>A batch is a CBOR map with {@code cluster}, {@code from}, {@code to}, {@code boot}, {@code messages}, and
 * {@code election} unless it is Ballot Leader Election. Each element of {@code messages} is a map with
 * {@code configuration} (its number), {@code body}, and optionally {@code origin} (the cluster identity).
 * {@code body} is a byte string that contains one message: a CBOR map with its {@code type} and the fields that
 * {@code io.omnipaxos.internal.protocol.wire.MessageWriter} writes.
 *
 * <h2>Frames</h2>
 *
 * <p>A frame has this layout, with big-endian integers:
 *
 * <ul>
 *   <li>4 bytes: the number of bytes that follow, at least 10 and at most the maximum message size + 256.
 *   <li>8 bytes: a counter.
 *   <li>2 bytes: the length of the signature, which is 0 without a secret, and 32 for each secret.
 *   <li>The signature, and then the body.
 * </ul>
 *
 * <p>A list of messages is
 * a CBOR map whose list {@code m} holds the messages, with {@code c}, {@code b} and {@code o} in place of
 * {@code configuration}, {@code body} and {@code origin}. A message's log entries are packed into one byte string:
 * for each a 4-byte length and its {@code io.omnipaxos.internal.protocol.wire.EntryEncoding}.
 *
 * <h2>Reversed streams</h2>
 *
 * <p>On a stream, the node that opened the connection only receives. This is format <b>streams 1</b>.
 *
 * <p>A node offers streams with the header {@code Omnipaxos-Invitation} in its requests: a random UUID for each peer. That
 * peer opens one stream per lane. It posts to {@code /frames} on a new connection, with
 * {@code Upgrade: omnipaxos-stream/1} and the invitation that it has received. The server responds with 101 if the
 * invitation is its own, and the request's boot is the one that last responded at the peer's URL. Otherwise it responds with 426.
 *
 * <p>The server then sends frames in the layout above. The first has position 0, and a batch without messages as its body.
 * Its counter is a random number, from which the positions of the following frames count up. Their counter is an
 * acknowledgement: the position of the last frame that arrived on the opposite stream of the lane. Their body is a list of
 * messages, or empty in a mere acknowledgement.
 *
 * <p>A frame with a list is acknowledged within a quarter of the election timeout, and at once when an eighth of the maximum
 * message size has gathered. A sender waits while more than a quarter of that size is unacknowledged. It sends an empty
 * list after 5 idle seconds, and a receiver closes a stream after 15, or after a wrong frame.
 */
@NullMarked
package io.omnipaxos.internal.http.protocol;

import org.jspecify.annotations.NullMarked;
