/**
 * The lock requests of one process. {@code Locks} is the entry point. {@code TicketLocks} grants them in a table of the database, and
 * {@code LogLocks} with commands in the log.
 *
 * <p>A request in the log takes effect at its entry, which also decides between a timeout and a grant. A request with
 * an unknown outcome is repeated under the same number and keeps its place in the queue. If a lock is granted to a
 * request whose caller has given up, the process releases it.
 */
@NullMarked
package io.omnipaxos.internal.coordination.locks;

import org.jspecify.annotations.NullMarked;
