/**
 * The HTTP transport. {@link io.omnipaxos.http.HttpTransport} connects a node to the client and the server side,
 * which do not depend on each other. The package {@code io.omnipaxos.internal.http.protocol} specifies the peer protocol.
 */
@NullMarked
package io.omnipaxos.http;

import org.jspecify.annotations.NullMarked;
