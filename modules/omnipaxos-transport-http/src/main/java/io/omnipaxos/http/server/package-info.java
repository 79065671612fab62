/**
 * The receiving side: an endpoint that any web server can call, and a server for a dedicated peer port.
 *
 * <p>A request from a non-member waits for its response for at most a quarter of an election timeout, and only a few
 * wait at once, because each holds a server thread.
 */
@NullMarked
package io.omnipaxos.http.server;

import org.jspecify.annotations.NullMarked;
